import { randomUuid } from "@tutti/stdx/files";
import { contextClosed } from "../../base/aborted.ts";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import { sqlName } from "../../plan/functions/sql-type.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { addInstance, connectEngine, leaveSharedInstance } from "../connection/engine-instance.ts";
import type { FrameEngineOptions, TaskOptions } from "../stages/engine-options.ts";

/** The connections of one context, and its instance of the engine if it has limits of its own. */
export interface ContextConnections {
  readonly taskOptions: TaskOptions;
  readonly isRemote: boolean;
  readonly connect: (scope: QueryScope) => Promise<EngineConnection>;
  /**
   * Opens a connection that is not in `open`, so that nothing waits for its end. It must not read files, and its owner
   * closes it.
   */
  readonly connectLasting: () => Promise<EngineConnection>;
  /** Connections that have not closed yet. */
  readonly open: ReadonlySet<EngineConnection>;
  /** Returns the table of a kept result. Contexts can share an instance, and each keeps its own copy of a frame. */
  readonly tableOf: (id: string) => string;
  readonly setTimeZone: (timeZone: string) => void;
  readonly close: () => Promise<void>;
}

export function openContextConnections({ timeZone, limits, isRemote = false }: FrameEngineOptions): ContextConnections {
  const instanceId = randomUuid();
  const closeInstance = limits && addInstance(instanceId, limits);
  const open = new Set<EngineConnection>();
  let isClosed = false;
  return {
    taskOptions: isRemote ? { timeZone } : { timeZone, instanceId, spillDirectory: limits?.spillDirectory },
    isRemote,
    open,
    setTimeZone(zone) {
      timeZone = zone;
      Object.assign(this.taskOptions, { timeZone });
    },
    tableOf: (id) => sqlName(`${id}_${instanceId.replaceAll("-", "")}`),
    connectLasting: () => connectEngine({ timeZone, instanceId }),
    async connect(scope) {
      const connection = isClosed ? undefined : await connectEngine({ timeZone, scope, instanceId });
      if (connection === undefined || isClosed) {
        await connection?.close();
        throw contextClosed();
      }
      open.add(connection);
      void connection.closed.then(() => open.delete(connection));
      return connection;
    },
    async close() {
      isClosed = true;
      await Promise.all(Array.from(open, (connection) => connection.close()));
      await closeInstance?.();
      leaveSharedInstance();
    },
  };
}
