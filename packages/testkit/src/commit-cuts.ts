import { deepStrictEqual } from "node:assert";
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";

/** The moment at which a server becomes unreachable. */
export interface Cut {
  /** Matches a request, as Latin-1. */
  readonly at: RegExp;
  /** `response`: the server has carried out the request. */
  readonly lost: "request" | "response";
}

/** A proxy on the loopback address that ends all connections at a chosen request, and rejects new ones. */
export interface CuttingProxy extends AsyncDisposable {
  readonly port: number;
  targetPort: number;
  /** Plans the next cut, and accepts connections until then. undefined: none. */
  plan(cut: Cut | undefined): void;
}

export async function startCuttingProxy(targetPort: number = 0): Promise<CuttingProxy> {
  const sockets = new Set<Socket>();
  let cut: Cut | undefined;
  let isDown = false;
  const goDown = (): void => {
    isDown = true;
    for (const socket of sockets) socket.destroy();
  };
  const server = createServer({ noDelay: true }, (client) => {
    if (isDown) return void client.destroy();
    const target = connect({ host: "127.0.0.1", port: proxy.targetPort, noDelay: true });
    let losesResponse = false;
    client.on("data", (bytes: Buffer) => {
      const lost = cut?.at.test(bytes.toString("latin1")) === true ? cut.lost : undefined;
      losesResponse ||= lost === "response";
      if (lost === "request") goDown();
      else target.write(bytes);
    });
    target.on("data", (bytes: Buffer) => (losesResponse ? goDown() : client.write(bytes)));
    for (const [one, other] of [
      [client, target],
      [target, client],
    ] as const) {
      sockets.add(one);
      one.on("error", () => other.destroy());
      one.on("close", () => {
        sockets.delete(one);
        other.end();
      });
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy: CuttingProxy = {
    port: (server.address() as AddressInfo).port,
    targetPort,
    plan: (next) => void ([cut, isDown] = [next, false]),
    async [Symbol.asyncDispose]() {
      goDown();
      await once(server.close(), "close");
    },
  };
  return proxy;
}

/** A store behind a {@link CuttingProxy}. */
export interface CutStore {
  /** Matches a request that a write sends before its commit. */
  readonly early: RegExp;
  /** Matches the request that commits. */
  readonly commit: RegExp;
  /** Creates a table or a topic. `write` adds one row through the proxy. */
  readonly create: () => Promise<{ readonly write: () => Promise<unknown>; readonly count: () => Promise<number> }>;
}

/** Cuts the connection before, at and after a commit. Compares `maybeApplied` of each error with the stored rows. */
export async function checkCommitCuts(
  proxy: Pick<CuttingProxy, "plan">,
  { early, commit, create }: CutStore,
): Promise<void> {
  const outcomeOf = async (cut: Cut): Promise<object> => {
    const { write, count } = await create();
    const before = await count();
    proxy.plan(cut);
    const maybeApplied = await write().then(
      () => "no error",
      (thrown: { readonly maybeApplied?: boolean }) => thrown.maybeApplied,
    );
    proxy.plan(undefined);
    return { maybeApplied, added: (await count()) - before };
  };
  deepStrictEqual(await outcomeOf({ at: early, lost: "response" }), { maybeApplied: false, added: 0 });
  deepStrictEqual(await outcomeOf({ at: commit, lost: "request" }), { maybeApplied: true, added: 0 });
  deepStrictEqual(await outcomeOf({ at: commit, lost: "response" }), { maybeApplied: true, added: 1 });
}
