import type { Pipeline } from "../../pipeline/pipeline.ts";
import { adminPages, type HttpPort, metricsPages, openHttpPort, withHostCheck } from "../admin/http-port.ts";
import {
  type ClientPort,
  createAdmission,
  openClientPort,
  openSecurePort,
  type SecureClientPort,
} from "./client-port.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import type { ServerContext } from "../shared/server-context.ts";

/** The ports of a server. It has a plain or a secure port for clients, or both. */
export interface ServerPorts {
  readonly plain: ClientPort | undefined;
  readonly secure: SecureClientPort | undefined;
  readonly admin: HttpPort | undefined;
  readonly metrics: HttpPort | undefined;
  close(): Promise<void>;
}

/**
 * Opens all configured ports. If one fails, it closes the others and throws. `context` provides the state for
 * operators' requests.
 */
export async function openPorts(
  pipeline: Pipeline,
  options: ResolvedOptions,
  context: () => ServerContext,
): Promise<ServerPorts> {
  const { tls, admin, metrics } = options;
  const client = { pipeline, options, admission: createAdmission(pipeline, options), refused: new Set<never>() };
  const opened: { close(): Promise<void> }[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(opened.map((port) => port.close()));
  };
  const keep = async <Port extends { close(): Promise<void> }>(opening: Promise<Port>): Promise<Port> => {
    const port = await opening;
    opened.push(port);
    return port;
  };
  try {
    return {
      plain: tls?.isOnly === true ? undefined : await keep(openClientPort(client)),
      secure: tls === undefined ? undefined : await keep(openSecurePort(client, tls)),
      admin:
        admin === undefined ? undefined : await keep(openHttpPort(admin, withHostCheck(admin, adminPages(context)))),
      metrics: metrics === undefined ? undefined : await keep(openHttpPort(metrics, metricsPages(context))),
      close,
    };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}
