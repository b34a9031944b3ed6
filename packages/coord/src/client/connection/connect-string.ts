import { parseAddress, type HostPort } from "@tutti/stdx";
import { CoordError } from "../../coord-error.ts";
import { validatePath } from "../session/client-path.ts";

export interface ConnectTarget {
  readonly hosts: readonly HostPort[];
  /** Prefix for all paths; empty for none. */
  readonly chroot: string;
}

const portDefault = 2181;

/** Parses `host:port,host:port/chroot`. The port is optional. IPv6 addresses need brackets. */
export function parseConnectString(text: string): ConnectTarget {
  const slash = text.indexOf("/");
  const list = slash < 0 ? text : text.slice(0, slash);
  const path = slash < 0 ? "" : text.slice(slash);
  const chroot = path === "/" ? "" : path;
  // A password may contain a slash, so an @ belongs to the chroot only after a valid list of servers.
  const isList = list.split(",").every((part) => parseAddress(part.trim(), portDefault) !== undefined);
  if (list.includes("@") || (!isList && path.includes("@"))) {
    const shown = `…${text.slice(text.lastIndexOf("@"))}`;
    throw new CoordError(
      "invalid-options",
      `the connect string must have no login, got "${shown}"; use the option sasl or auth`,
    );
  }
  if (chroot !== "") validatePath(chroot, "connect");
  const hosts = list.split(",").map((part) => {
    const parsed = parseAddress(part.trim(), portDefault);
    const isPath = /^\.{0,2}$/.test(list);
    if (parsed === undefined || parsed.port === 0 || isPath) {
      const hint = isPath ? "; for a shared directory, use { directory }" : "";
      throw new CoordError(
        "invalid-options",
        `each server in the connect string "${text}" must be host:port, got "${part}"${hint}`,
      );
    }
    return parsed;
  });
  return { hosts, chroot };
}
