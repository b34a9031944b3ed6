import { parseArgs } from "node:util";

/** The flags of Node.js that decide how modules load. */
export interface ModuleFlags {
  /** Preloaded packages that compile modules. Other preloads, such as agents and dotenv, belong to their process. */
  readonly loaders: readonly (readonly [flag: string, specifier: string])[];
  readonly others: readonly string[];
}

const compilers = /^(?:tsx|ts-node|jiti|tsconfig-paths|esbuild-register|@swc-node\/register)(?:\/|$)/;

const withValue = { type: "string" } as const;
const options = {
  import: withValue,
  loader: withValue,
  "experimental-loader": withValue,
  require: { ...withValue, short: "r" },
  conditions: { ...withValue, short: "C" },
};

/** Returns the flags among these arguments that concern modules, by long name. */
export function flagsIn(args: readonly string[]): readonly (readonly [flag: string, value: string | undefined])[] {
  return parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens.flatMap((token) =>
    token.kind === "option" && (token.name in options || token.name === "experimental-transform-types")
      ? [[`--${token.name}`, token.value] as const]
      : [],
  );
}

export function joinFlag([flag, value]: readonly [string, string | undefined]): string {
  return value === undefined ? flag : `${flag}=${value}`;
}

/** Returns the flags of this process that a worker needs to load the same modules. */
export function ownModuleFlags(): ModuleFlags {
  const flags = flagsIn([...(process.env["NODE_OPTIONS"]?.split(/\s+/) ?? []), ...process.execArgv]);
  const loaders = flags.flatMap(([flag, value = ""]) => {
    // The command `tsx` passes the path of its loader.
    const specifier = value.endsWith("/tsx/dist/loader.mjs") ? "tsx" : value;
    return flag !== "--conditions" && compilers.test(specifier) ? [[flag, specifier] as const] : [];
  });
  // An installed Tutti has no sources.
  const others = flags.filter(
    ([flag, value]) => value === undefined || (flag === "--conditions" && value !== "@tutti/source"),
  );
  return { loaders, others: others.map(joinFlag) };
}
