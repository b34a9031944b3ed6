import type { EnsembleProgram } from "@tutti/consensus/internal";
import { addressFormat } from "../server/state/config-node.ts";
import { describeSource } from "../server/state/import-data.ts";
import { locateData } from "../server/state/locate-data.ts";
import { hexOf } from "../server/shared/server-context.ts";
import { idMax } from "../server/start/start-member.ts";
import { readEnsembleTarget } from "./read-config.ts";

/** Adapts the commands for ensembles to `zoo.cfg`. */
export const ensembleProgram: EnsembleProgram = {
  name: "tutti-coord",
  flagsHelp: "  --config FILE  the zoo.cfg of a server, with its server.N lines",
  flags: { config: { type: "string" } },
  serverSyntax: "N=HOST:PORT:PORT[;CLIENTPORT]",
  idMax,
  form: addressFormat,
  locate: ({ config }) => {
    if (typeof config !== "string") throw new TypeError("--config must name the zoo.cfg of a server");
    return readEnsembleTarget(config, process.env);
  },
  logDirectoryOf: locateData,
  inspectOther: async (directory) => {
    const { lastZxid, nodeCount, sessionCount } = await describeSource(directory);
    return { content: "a source for import", zxid: hexOf(lastZxid), nodes: nodeCount, sessions: sessionCount };
  },
};
