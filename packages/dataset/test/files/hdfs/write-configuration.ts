import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";

/**
 * Writes the configuration of a Hadoop client for the nameservice `tutti`. Its first NameNode is a standby, its second one has the
 * given address.
 */
export async function writeConfiguration(address: string): Promise<{ directory: string; close: () => Promise<void> }> {
  const standby = createServer((_, response) => {
    const exception = {
      exception: "StandbyException",
      message: "Operation category READ is not supported in state standby",
    };
    response.writeHead(403).end(JSON.stringify({ RemoteException: exception }));
  });
  standby.listen(0, "127.0.0.1");
  await once(standby, "listening");
  const directory = await mkdtemp(path.join(tmpdir(), "tutti-hadoop-"));
  const settings = {
    "dfs.nameservices": "tutti",
    "dfs.ha.namenodes.tutti": "nn1, nn2",
    "dfs.namenode.http-address.tutti.nn1": `127.0.0.1:${(standby.address() as AddressInfo).port}`,
    "dfs.namenode.http-address.tutti.nn2": address,
  };
  const properties = Object.entries(settings).map(
    ([name, value]) => `  <property>\n    <name>${name}</name>\n    <value>${value}</value>\n  </property>\n`,
  );
  await writeFile(
    path.join(directory, "hdfs-site.xml"),
    `<?xml version="1.0"?>\n<configuration>\n${properties.join("")}</configuration>\n`,
  );
  return {
    directory,
    async close() {
      standby.closeAllConnections();
      standby.close();
      await rm(directory, { recursive: true });
    },
  };
}
