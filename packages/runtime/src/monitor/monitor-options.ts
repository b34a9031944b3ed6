import { kinds, type OptionNames } from "@tutti/stdx";
import type { Logger } from "../logger.ts";

/** The address of a web page. */
export interface WebAddress {
  /** An address of this machine's loopback, such as `127.0.0.1`. */
  readonly host: string;
  /** The port. */
  readonly port: number;
}

/** Shows the work of a program: its jobs, queries, maps, actors and streams. */
export interface MonitorOptions {
  /**
   * Serves a read-only page that shows the work. Port 0 picks a free port, and `webAddress` has the address. The page
   * has no authentication, so `host` must be on loopback. It keeps no process alive. Default: no page; `host` is
   * 127.0.0.1. Spark: `spark.ui.port`.
   */
  readonly web?: { readonly port: number; readonly host?: string } | undefined;
  /**
   * File to which every event is appended, as a line of JSON. `tutti history FILE` shows it on the same page, also
   * after the program has ended. Default: none. Spark: `spark.eventLog.dir`.
   */
  readonly eventLog?: string | undefined;
  /** Also receives the warnings of the executor. Default: none. */
  readonly logger?: Logger;
}

export const monitorNames: OptionNames<MonitorOptions> = { web: true, eventLog: kinds.text, logger: kinds.logger };
