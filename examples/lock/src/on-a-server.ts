// On a server, a lock ends with its holder's session. Ann is paused while she holds it, and Bob gets it. Ann's late write is rejected.
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
import { startServer } from "@tutti/coord/server";
import { startFaultProxy } from "@tutti/coord/testing";

/** A resource outside of the coordination service. It rejects old fencing tokens. */
class Ledger {
  readonly #lines: string[] = [];
  #highestToken = 0n;

  write(line: string, fencingToken: bigint): boolean {
    if (fencingToken < this.#highestToken) return false;
    this.#highestToken = fencingToken;
    this.#lines.push(line);
    return true;
  }
  get lines(): readonly string[] {
    return this.#lines;
  }
}

const server = await startServer({ tickTimeMs: 100 });
// Ann's connection goes through a proxy that will drop all data, as if her process were paused.
const proxy = await startFaultProxy(server.address);
const ann = await connect(proxy.connectString, { sessionTimeoutMs: 500 });
const bob = await connect(server);
const ledger = new Ledger();

const annsLease = await createLock(ann, "/locks/ledger").acquire();
console.log("\non a server, ann holds the lock and writes:", ledger.write("ann was here", annsLease.fencingToken));

const lost = new Promise((resolve) => annsLease.signal.addEventListener("abort", resolve));
proxy.silence(true);
const bobsLease = await createLock(bob, "/locks/ledger").acquire();
console.log("ann is paused, and bob gets the lock");
console.log("bob writes:", ledger.write("bob was here", bobsLease.fencingToken));

// Ann has not noticed that she lost the lock. The ledger rejects her write, because her token is lower than Bob's.
console.log("ann writes:", ledger.write("ann again", annsLease.fencingToken));
await lost;
console.log("ann's signal has aborted:", annsLease.signal.aborted);

// Within the coordination service no token is needed, because the transaction checks the lock.
await bob.create("/ledger", "");
proxy.silence(false);
const outcome = await bob
  .transaction()
  .guard({ path: annsLease.path })
  .set("/ledger", "ann's")
  .commit()
  .then(
    () => "written",
    () => "rejected",
  );
await bob.transaction().guard(bobsLease.check).set("/ledger", "bob's").commit();
console.log(
  "guarded by ann's lock:",
  outcome,
  "- guarded by bob's:",
  Buffer.from((await bob.get("/ledger")).data).toString(),
);

console.log(ledger.lines.join(", "));
await bobsLease.release();
for (const session of [ann, bob]) await session.close();
await proxy.close();
await server.close();
