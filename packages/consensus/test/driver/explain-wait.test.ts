import { expect, test } from "vitest";
import { explainWait, type WaitFacts } from "../../src/driver/calls/explain-wait.ts";
import type { ReplicaStatus } from "../../src/index.ts";

const looking = { id: 1, role: "looking", acceptedEpoch: 1, voting: true, isRemoved: false, rejections: [] };
const configuration = { voters: [1, 2, 3], observers: [], outgoing: undefined, position: 0n };
const rejections = [{ id: 2, reason: "member 2 is rejected" }];
const all = { linked: new Set([2, 3]) };

test.each<[string, Partial<ReplicaStatus>, Partial<WaitFacts>, RegExp | undefined]>([
  ["a removed member", { isRemoved: true }, {}, /^member 1 was removed/],
  ["a slow disk", { leader: 2 }, { delay: "slow disk" }, /^slow disk$/],
  ["a known leader", { leader: 2, damagedMembers: "2 is damaged" }, {}, undefined],
  ["a rejected member", { rejections }, {}, /member 2 is rejected$/],
  ["a rejected member during a join", { rejections, role: "following" }, {}, /is joining a leader$/],
  ["another protocol", {}, { foreignProtocol: "2 runs Paxos" }, /2 runs Paxos$/],
  ["a member outside the configuration", { id: 4 }, {}, /^member 4 is not in/],
  ["a new leader", { role: "leading" }, {}, /waits for a quorum to catch up$/],
  ["a leader without a link", { reach: "followers" }, {}, /follow \(there is no link to 3\); another member/],
  ["a leader whose link is new", { reach: "followers" }, all, /follow; another member/],
  ["an election", { reach: "quorum" }, all, /an election is in progress$/],
  ["voters without data", {}, all, /a voter without data has no vote/],
  ["a new ensemble", { acceptedEpoch: 0, voting: false }, {}, /no link to 3; a new ensemble waits/],
  ["a bootstrapped member", { acceptedEpoch: 0 }, {}, /no link to 3; if a quorum is lost/],
  ["a member that has lost its vote", { voting: false }, {}, /no link to 3; if a quorum is lost/],
  ["a connected quorum", { reach: "quorum" }, {}, /a quorum is connected, so try again/],
  ["logged voters", {}, { configuration: { ...configuration, position: 1n } }, /the voters come from the log/],
  ["damaged members", { damagedMembers: "2 is damaged" }, {}, /recoverQuorum; 2 is damaged$/],
])("the reason for a wait names %s", (_, status, facts, reason) => {
  const usual = { configuration, linked: new Set([2]), delay: undefined, foreignProtocol: undefined };
  const found = explainWait({ ...usual, ...facts, status: { ...looking, ...status } as ReplicaStatus });
  expect(found).toEqual(reason && expect.stringMatching(reason));
});
