import { guardListeners, type EventNames } from "@tutti/stdx";
import { EventEmitter } from "eventemitter3";
import { invalidOptions } from "../consensus-error.ts";
import type { ReplicaEvents } from "./replica.ts";

const eventNames: EventNames<ReplicaEvents> = {
  owner: "a replica",
  toError: invalidOptions,
  names: {
    role: true,
    leader: true,
    commit: true,
    members: true,
    snapshot: true,
    applyThrew: true,
    slowDisk: true,
    warning: true,
    removed: true,
    stopped: true,
  },
};

export function createReplicaEmitter(): EventEmitter<ReplicaEvents> {
  return guardListeners(new EventEmitter<ReplicaEvents>(), eventNames);
}
