// Three candidates on an ensemble of three servers. The session of the first leader ends, then the leading server
// stops, then the second leader resigns. There is never more than one leader.
import { connect, type Session } from "@tutti/coord";
import { createElection, type Lease } from "@tutti/coord/recipes";
import { startEnsemble } from "@tutti/coord/server";

interface Candidate {
  readonly session: Session;
  /** Resolves when the candidate leads. */
  readonly leads: Promise<Lease>;
}

const ensemble = await startEnsemble({ size: 3, tickTimeMs: 100 });
const watcher = await connect(ensemble.connectString);
const line = async (): Promise<string> => (await createElection(watcher, "/leader").participants()).join(", ");

/** Joins the election. Resolves when the candidate has its position. */
async function stand(id: string): Promise<Candidate> {
  const session = await connect(ensemble.connectString, { sessionTimeoutMs: 1000 });
  const election = createElection(session, "/leader", { id });
  const leads = election.campaign();
  while (!(await election.participants()).includes(id)) await new Promise((resolve) => setImmediate(resolve));
  return { session, leads };
}

const ann = await stand("ann");
const bob = await stand("bob");
const eve = await stand("eve");
const anns = await ann.leads;
await watcher.sync();
console.log(`\non an ensemble, ann leads; in line: ${await line()}`);

await ann.session.close();
const bobs = await bob.leads;
await watcher.sync();
console.log(`ann's session has ended, bob leads; in line: ${await line()}`);
console.log(`ann's signal has aborted: ${anns.signal.aborted}`);

await ensemble.servers.find(({ server }) => server?.mode === "leader")?.stop();
await bob.session.sync();
console.log(`the server that led the ensemble is stopped; bob still leads: ${!bobs.signal.aborted}`);

await bobs.release();
const eves = await eve.leads;
await watcher.sync();
console.log(`bob has resigned, eve leads; in line: ${await line()}`);
console.log(`tokens grow: ${anns.fencingToken < bobs.fencingToken && bobs.fencingToken < eves.fencingToken}`);

for (const session of [bob.session, eve.session, watcher]) await session.close();
await ensemble.close();
