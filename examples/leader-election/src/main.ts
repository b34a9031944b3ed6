// Two processes elect a leader through a directory. The leader is killed, and the other one takes over.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { connect } from "@tutti/coord";
import { createElection } from "@tutti/coord/recipes";

const [role, given = ""] = process.argv.slice(2);

if (role === "ann") {
  // The open session keeps this process alive.
  const session = await connect({ directory: given });
  await createElection(session, "/leader", { id: "ann" }).campaign();
  process.send?.("leading");
} else {
  // Your processes would name a fixed directory, such as /var/lib/shop.
  const directory = await mkdtemp(path.join(tmpdir(), "election-"));
  const ann = fork(import.meta.filename, ["ann", directory]);
  await once(ann, "message");

  const session = await connect({ directory });
  const election = createElection(session, "/leader", { id: "bob" });
  const leading = election.campaign();
  console.log("in a shared directory, the leader is", await election.leader());

  ann.kill("SIGKILL");
  await leading;
  console.log("ann is killed, and the leader is", await election.leader());
  await session.close();
  await rm(directory, { recursive: true });

  await import("./on-an-ensemble.ts");
}
