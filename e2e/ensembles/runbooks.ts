import assert from "node:assert/strict";
import { connect } from "@tutti/coord";
import { eventually, makeCertificate } from "@tutti/testkit";
import type { ServerProcesses } from "./server-processes.ts";
import type { SteadyLoad } from "./steady-load.ts";

export interface Scene {
  readonly servers: ServerProcesses;
  readonly load: SteadyLoad;
  /** Runs the first command of the guide that contains `part` on a server. It must succeed. Returns its output. */
  readonly run: (id: number, part: string) => Promise<string>;
  /** The same for a command that must fail. */
  readonly fail: (id: number, part: string) => Promise<string>;
}

const ids = [1, 2, 3];

async function emptyDirectory({ run }: Scene, id: number): Promise<void> {
  await run(id, "mktemp");
}

async function untilVoters({ run }: Scene, count: number): Promise<void> {
  await eventually(async () => assert.equal((await run(1, "ensemble members")).match(/voter/g)?.length, count));
  await eventually(() => run(1, "ensemble status"));
}

async function check({ load, run }: Scene): Promise<void> {
  await load.during(async () => {
    assert.match(await run(1, "ensemble status"), /leading/);
    assert.equal(await run(1, "/health"), "ok\n");
    assert.match(await run(1, "ensemble compare"), /all 3 replicas are equal/);
  });
}

async function restart({ servers, load, run }: Scene): Promise<void> {
  await load.during(async () => {
    assert.match(await run(1, "move-leader"), /server 2 leads/);
    await servers.restart(3);
  });
}

async function replaceDisk(scene: Scene): Promise<void> {
  const { servers, load, run, fail } = scene;
  await load.during(async () => {
    await servers.stop([3], "SIGKILL");
    assert.match(await fail(1, "ensemble status"), /ECONNREFUSED/);
    assert.match(await run(3, "ensemble inspect"), /members +voters 1, 2, 3\n[^]*damage +none/);
    await emptyDirectory(scene, 3);
    await servers.restart(3);
    await run(3, "ensemble compare");
  });
}

async function editLists(scene: Scene): Promise<void> {
  const { servers, load } = scene;
  await load.during(async () => {
    for (const listed of [[4, ...ids], ids]) {
      servers.settings.listed = listed;
      for (const id of listed) await servers.restart(id);
      await untilVoters(scene, listed.length);
    }
    await servers.stop([4]);
    await emptyDirectory(scene, 4);
  });
}

async function addAndRemove(scene: Scene): Promise<void> {
  const { servers, load, run, fail } = scene;
  await load.during(async () => {
    assert.match(await fail(1, "members add"), /start server 4 first/);
    servers.settings.listed = [...ids, 4];
    await servers.restart(4);
    servers.settings.listed = ids;
    await run(1, "members add");
    assert.match(await run(1, "ensemble compare"), /all 4 replicas are equal/);
    // Clients must find the new leader, although only the log has its address. Its removal then needs an election.
    assert.ok((await servers.shell(1, `tutti-${servers.kind} move-leader 4 $SERVE_FLAGS`)).isOk);
    await load.untilProgress();
    assert.match(await fail(1, "members remove"), /Nothing was changed/);
    await untilVoters(scene, 4);
    await run(1, "members remove 4 --confirm");
    await servers.stop([4]);
    await untilVoters(scene, 3);
  });
}

async function rotateSecret({ servers, load, run }: Scene): Promise<void> {
  await load.during(async () => {
    await run(1, "openssl rand");
    const secret = servers.read(1, "accepted");
    servers.distribute("accepted", secret);
    for (const command of [undefined, "mv secret", "rm accepted"]) {
      servers.settings.acceptsSecret = command !== "rm accepted";
      for (const id of ids) {
        if (command !== undefined) await run(id, command);
        await servers.restart(id);
        await load.untilProgress(3);
      }
    }
    assert.equal(servers.read(3, "secret"), secret);
  });
}

async function renewCertificates({ servers, load, run }: Scene): Promise<void> {
  const { cert, key } = makeCertificate();
  servers.distribute("renewed.pem", key + cert);
  servers.distribute("ca.pem", cert);
  servers.ca = cert;
  for (const id of ids) await run(id, "renewed.pem");
  // The command, the restarted server and the client trust only the new certificate.
  await eventually(() => run(1, "ensemble status"));
  await load.during(() => servers.restart(1));
}

async function recover(scene: Scene): Promise<void> {
  const { servers, load, run, fail } = scene;
  assert.match(await fail(1, "recover --confirm"), /storage-in-use/);
  await servers.stop([1]);
  assert.match(await fail(1, "recover --confirm"), /recover is rejected/);
  await servers.stop([2]);
  assert.match(await fail(1, "recover --confirm"), /recover is rejected/);
  await servers.stop([3]);
  assert.match(await fail(1, "ensemble recover"), /will be lost[^]*Nothing was changed/);
  assert.match(await run(1, "recover --confirm"), /before-recovery-/);
  await emptyDirectory(scene, 2);
  for (const id of ids) servers.start(id);
  await servers.untilServing([1, 2]);
  // Server 3 has come back with its old directory.
  await eventually(async () =>
    assert.match(await fail(1, "ensemble status"), /is rejected: it has the history \w{16}/),
  );
  assert.match(await fail(3, "/health"), /503/);
  await servers.stop([3]);
  await emptyDirectory(scene, 3);
  servers.start(3);
  await untilVoters(scene, 3);
  await load.during(async () => void (await run(1, "ensemble compare")));
}

async function restore(scene: Scene): Promise<void> {
  const { servers, load, run } = scene;
  const drawToken = async (): Promise<bigint> => {
    const session = await connect(servers.clientAddresses);
    const { stat } = await session.create("/token");
    await session.close();
    return stat.czxid;
  };
  assert.match(await run(1, "tutti-coord backup"), /\d+ nodes and \d+ sessions? up to zxid 0x/);
  assert.match(await run(1, "tutti-coord inspect"), /nodes +\d+/);
  const before = await drawToken();
  await servers.stop(ids);
  for (const id of ids) {
    await emptyDirectory(scene, id);
    await run(id, "tutti-coord import");
  }
  for (const id of ids) servers.start(id);
  await servers.untilServing();
  assert.ok((await drawToken()) > before + 1000n);
  await load.during(async () => void (await run(1, "ensemble compare")));
}

const shared = [check, restart, replaceDisk, editLists, addAndRemove, rotateSecret, renewCertificates, recover];

/** The runbooks for each kind of server. Each one finds and leaves three healthy servers. */
export const runbooks: Readonly<Record<ServerProcesses["kind"], readonly ((scene: Scene) => Promise<void>)[]>> = {
  coord: [...shared, restore],
  topics: shared,
};
