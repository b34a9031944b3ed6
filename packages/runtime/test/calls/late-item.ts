import type { WorkBehavior } from "@tutti/testkit";

export interface LateItem {
  /** Name of the `BroadcastChannel` to the test. */
  readonly channel: string;
  readonly item: number;
  readonly behavior: WorkBehavior;
  /** True if it awaits the order `go` before it shows its behavior. */
  readonly isGated: boolean;
}

export interface ItemReport {
  readonly kind: "start" | "end" | "block";
  readonly item: number;
  readonly threadId: number;
}

/** `kill` ends the thread of the item. `leave` is for all items, at the end of the test. */
export interface ItemOrder {
  readonly kind: "go" | "kill" | "leave";
  readonly item?: number;
  readonly threadId?: number;
}

/** The function of the generated calls. It uses only globals, so that it is cheap to send. */
export function runLateItem({ channel: name, item, behavior, isGated }: LateItem): unknown {
  const { threadId } = process.getBuiltinModule("node:worker_threads");
  const channel = new BroadcastChannel(name);
  const report = (kind: ItemReport["kind"]): void => channel.postMessage({ kind, item, threadId });
  const act = (): number => {
    if (behavior === "exit") process.exit(1);
    report(behavior === "block" ? "block" : "end");
    if (behavior === "block") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    channel.close();
    if (behavior === "throw") throw new Error("bad item");
    return item;
  };
  report("start");
  if (!isGated) return act();
  return new Promise<void>((resolve) => {
    channel.onmessage = ({ data }) => {
      const order = data as ItemOrder;
      if (order.kind === "leave") channel.close();
      if (order.item !== item || order.threadId !== threadId) return;
      if (order.kind === "kill") process.exit(1);
      resolve();
    };
  }).then(act);
}
