import type { Suite } from "./suites.ts";

/** The suites of `npm run sim`. */
export const simSuites: readonly Suite[] = [
  {
    kind: "sim",
    name: "consensus",
    about: "consensus under seeded faults; the default without a name",
    program: "packages/consensus/tools/sim.ts",
    nightly: "--seeds 2000 --membership",
    short: "--seeds 100 --membership",
  },
  {
    kind: "sim",
    name: "slow",
    about: "consensus with slow links, slow and stalled disks, long pauses and large snapshots",
    program: "packages/consensus/tools/sim.ts",
    nightly: "--slow --seeds 500 --events 0 --membership",
    short: "--slow --seeds 20 --events 0",
  },
  ...["zab", "paxos", "slot-paxos"].map((protocol): Suite => ({
    kind: "sim",
    name: `operator-${protocol}`,
    about: `the nightly run of --operator --protocol ${protocol}: consensus under the mistakes of an operator`,
    program: "packages/consensus/tools/sim.ts",
    nightly: `--operator --protocol ${protocol} --seeds 2000`,
    short: `--operator --protocol ${protocol} --seeds 30`,
  })),
  ...["zab", "paxos", "slot-paxos"].map((protocol): Suite => ({
    kind: "sim",
    name: `versions-${protocol}`,
    about: `the nightly run of --versions --protocol ${protocol}: a typed machine is deployed and rolled back under faults`,
    program: "packages/consensus/tools/sim.ts",
    nightly: `--versions --protocol ${protocol} --seeds 300`,
    short: `--versions --protocol ${protocol} --seeds 10`,
  })),
  {
    kind: "sim",
    name: "coord",
    about: "coordination servers and clients under seeded faults",
    program: "packages/coord/test/sim/main.ts",
    nightly: "--seeds 1000",
    short: "--seeds 100",
  },
  {
    kind: "sim",
    name: "coord-paxos",
    about: "the nightly run of coord --protocol paxos",
    program: "packages/coord/test/sim/main.ts",
    nightly: "--protocol paxos --seeds 300",
    short: "--protocol paxos --seeds 30",
  },
  {
    kind: "sim",
    name: "cluster",
    about: "masters, drivers and workers under seeded faults",
    program: "packages/runtime/test/sim/main.ts",
    nightly: "--seeds 5000",
    short: "--seeds 500",
  },
  {
    kind: "sim",
    name: "explore",
    about: "every state of a consensus protocol within bounds",
    program: "packages/consensus/tools/explore.ts",
  },
  {
    kind: "sim",
    name: "mutants",
    about: "small changes in the consensus core, which seeds or tests must find",
    program: "packages/consensus/tools/mutants.ts",
  },
  {
    kind: "sim",
    name: "catalogue",
    about: "known mistakes in consensus, which their scripts and random seeds must find",
    program: "packages/consensus/tools/catalogue.ts",
  },
];
