import path from "node:path";
import ts from "typescript";
import { filesThatMatchMessages, messageMatchesIn } from "./message-matches.ts";

/** A broken rule, its position, and what to write instead. */
export interface Finding {
  readonly rule: string;
  readonly line: number;
  readonly message: string;
}

/** Folders without clocks, random numbers and I/O. They get these as arguments. */
const pureFolders: ReadonlySet<string> = new Set(["core", "plan", "protocol", "pipeline"]);

/** Names that pure folders must not use, and their replacements. */
const impureNames: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/\bDate\.now\b|\bnew Date\(\s*\)|\bperformance\.now\b/, "take `nowMs` or a tick as an argument"],
  [/\bMath\.random\b|\bcrypto\b/, "take a `Prng` as an argument"],
  [/\bset(Timeout|Interval|Immediate)\b|\bqueueMicrotask\b/, "return an effect and let the driver wait"],
  [/\bprocess\.|\bconsole\.|\bfetch\(/, "return an effect and let an edge do it"],
  [/\basync\b|\bawait\b/, "a pure step is synchronous"],
];

const bannedFileNames: ReadonlySet<string> = new Set([
  "utils",
  "util",
  "helpers",
  "helper",
  "types",
  "common",
  "misc",
  "lib",
]);

const bannedWords: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/\bFIXME\b|\bXXX\b|\bHACK\b/, "repair it, or assert the wrong behaviour in a test with an issue number"],
  [/\bTODO\b(?!\(#\d+\))/, "write TODO(#number) with the number of an issue"],
];

const queryCode = /^packages\/(dataset|connectors)\//;

/** Ways around the scope of a query, the fields of errors and the codes of warnings, with the files that may use them. */
const hiddenState: readonly { pattern: RegExp; within: RegExp; except: readonly string[]; instead: string }[] = [
  {
    pattern: /\bWeak(?:Map|Set)<\s*AbortSignal\b/g,
    within: queryCode,
    except: ["query-scope.ts"],
    instead: "keep no state by signal: make it a field of QueryScope",
  },
  {
    pattern: /\bWeak(?:(?:Map|Set)<\s*\w*Error\b|Set<object>)/g,
    within: queryCode,
    except: ["per-query.ts"],
    instead: "mark an error by a field or a subclass, and name the type of other members",
  },
  {
    pattern: /^export const \w+(?:: Weak(?:Map|Set)\b|\s*=\s*new Weak(?:Map|Set)\b)/gm,
    within: /^packages\//,
    except: [],
    instead: "export no weak table: give its keys a field, or export functions that say what it holds",
  },
  {
    pattern: /\bnew AsyncLocalStorage\b/g,
    within: queryCode,
    except: [
      "accumulator.ts",
      "ask-service.ts",
      "enclosing-work.ts",
      "job-label.ts",
      "location.ts",
      "open-write.ts",
      "query-stop.ts",
      "write-keys.ts",
    ],
    instead: "pass the state as an argument, or as a field of QueryScope",
  },
  {
    pattern: /\b(?:(?:\w*[fF]iles|storage)\.list|treeOf|dataFilesIn|withListing|readdir(?:Sync)?|opendir)\(/g,
    within:
      /^packages\/(?:dataset\/src\/(?:rdd|frame|warehouse|streaming\/sources|duckdb\/scan)|connectors\/src\/hive)\//,
    // Two list a checkpoint, and two the files that a command must remove or must not adopt. One compares a save with its job.
    except: ["found-files.ts", "removed-files.ts", "drop-objects.ts", "create-table.ts", "holds-parts.ts"],
    instead: "list files with rows by findFiles or listTableFiles, which leave out what is not committed",
  },
  {
    pattern: /\bprocess\.emitWarning\(/g,
    within: /^packages\//,
    except: ["warnings.ts"],
    instead: "call warnOnce with a code",
  },
  {
    pattern: /\b(server|http)\.listen\(/gi,
    within: /^packages\/(?!testkit)/,
    except: ["listen-on.ts", "listen-at-once.ts", "local-socket.ts"],
    instead: "call listenOn, because workers of node:cluster would share the port",
  },
  {
    pattern: /\bAbortSignal\.timeout\(|\bsetTimeout\(.*\btimeoutMs\b/g,
    within: /^packages\/(?!testkit)/,
    except: [],
    instead: "call startDeadline, linkSignals or deadlineSignal, which accept fractions, long times and Infinity",
  },
  {
    pattern: /\binstanceof Error\b/g,
    within: /^packages\/(?!testkit)/,
    except: ["is-error.ts"],
    instead: "call isError or messageOf, because the errors of Node.js belong to another realm under jest",
  },
];

/** Beginnings of comments that hide the subject. Begin with "Returns", "True if", or the subject. */
const unclearOpening =
  /(?:\/\*\*?\s+(?:\*\s*)?|^\s*\/\/ )(What|Who|Whoever|Whatever|Whom|Whose|Of|Those|Where|Whether|Nobody)\s/gm;

/** Returns all findings in a source file. `file` is relative to the root of the repository. */
export function findingsIn(file: string, text: string): readonly Finding[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.ESNext, true);
  return [
    ...fileFindings(file),
    ...wordFindings(text),
    ...openingFindings(text),
    ...(file.startsWith("packages/") ? widthFindings(text) : []),
    ...syntaxFindings(source),
    ...scopeFindings(file, text),
    ...messageFindings(file, source),
    ...(isPure(file) ? purityFindings(source) : []),
  ];
}

export function isPure(file: string): boolean {
  const [, , , folder = ""] = file.split("/");
  return file.startsWith("packages/") && pureFolders.has(folder);
}

function fileFindings(file: string): Finding[] {
  const findings: Finding[] = [];
  const name = path.basename(file).replace(/(\.\w+)*$/, "");
  if (!/^[a-z0-9]+(-[a-z0-9]+)*$/.test(name)) findings.push(finding("file-name", 1, `${name} is not in kebab-case`));
  if (bannedFileNames.has(name))
    findings.push(finding("file-name", 1, `${name} says nothing: name the file after its main symbol`));
  return findings;
}

function wordFindings(text: string): Finding[] {
  return text
    .split("\n")
    .flatMap((line, index) =>
      bannedWords.filter(([pattern]) => pattern.test(line)).map(([, instead]) => finding("words", index + 1, instead)),
    );
}

/** The formatter does not wrap comments. Examples and tables are exempt, because their lines have a meaning. */
function widthFindings(text: string): Finding[] {
  const prose = text.replaceAll(/\* ```[\s\S]*?```|@example[\s\S]*?\*\//g, (code) => code.replaceAll(/./g, ""));
  const isWide = (line: string): boolean =>
    line.length > 120 && /^ *(?:\/\/|\/\*\*|\*) (?!\||oxlint|@ts-| {4})/.test(line);
  return prose
    .split("\n")
    .flatMap((line, index) => (isWide(line) ? [finding("width", index + 1, "wrap the comment at 120 columns")] : []));
}

function openingFindings(text: string): Finding[] {
  return [...text.matchAll(unclearOpening)].map(({ index, 1: word }) => {
    const line = text.slice(0, index).split("\n").length;
    return finding("words", line, `a comment begins with ${word}: begin with the subject, "Returns" or "True if"`);
  });
}

/** State that hangs on a signal is lost when code derives another signal. */
function scopeFindings(file: string, text: string): Finding[] {
  return hiddenState.flatMap(({ pattern, within, except, instead }) =>
    within.test(file) && !except.includes(path.basename(file))
      ? [...text.matchAll(pattern)].map(({ index }) =>
          finding("scope", text.slice(0, index).split("\n").length, instead),
        )
      : [],
  );
}

/** A better sentence must not change behavior, and messages contain the paths and names of users. */
function messageFindings(file: string, source: ts.SourceFile): Finding[] {
  const inPackages = /^packages\/(?!testkit)(.*)/.exec(file)?.[1];
  if (inPackages === undefined || filesThatMatchMessages.includes(inPackages)) return [];
  const instead = "read the code or a detail of the error (detailOf); only adapters of other systems match text";
  return messageMatchesIn(source).map((node) => finding("messages", lineOf(source, node), instead));
}

function syntaxFindings(source: ts.SourceFile): Finding[] {
  const findings: Finding[] = [];
  const add = (node: ts.Node, rule: string, message: string): void => {
    findings.push(finding(rule, lineOf(source, node), message));
  };
  const visit = (node: ts.Node): void => {
    if (ts.isExportDeclaration(node) && node.exportClause === undefined) add(node, "exports", "name what you export");
    if (ts.isExportAssignment(node)) add(node, "exports", "no default export: a name is found, a default is guessed");
    if (ts.isVariableDeclarationList(node) && (node.flags & ts.NodeFlags.Using) !== 0) {
      add(node, "syntax", "no `using` in sources: Node.js 22 runs them as they stand; try and finally");
    }
    if (ts.isClassDeclaration(node) && extendsEmitter(node)) add(node, "syntax", "hold an emitter, do not be one");
    if (isPackedDeclaration(node)) add(node, "packed", "declare one name at a time");
    if (ts.isSpreadAssignment(node) && ts.isObjectLiteralExpression(node.expression))
      add(node, "packed", "write the properties without a spread");
    ts.forEachChild(node, visit);
  };
  visit(source);
  return findings;
}

/** True for `const [a, b] = [x, y]`. */
function isPackedDeclaration(node: ts.Node): boolean {
  if (!ts.isVariableDeclaration(node) || !ts.isArrayBindingPattern(node.name)) return false;
  const { initializer } = node;
  return (
    initializer !== undefined &&
    ts.isArrayLiteralExpression(initializer) &&
    !initializer.elements.some(ts.isSpreadElement)
  );
}

function extendsEmitter(node: ts.ClassDeclaration): boolean {
  return node.heritageClauses?.some((clause) => /\bEventEmitter\b/.test(clause.getText())) ?? false;
}

/** Checks names in code, but not in comments. */
function purityFindings(source: ts.SourceFile): Finding[] {
  const code = ts
    .transpileModule(source.text, {
      compilerOptions: { removeComments: true, target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext },
    })
    .outputText.replaceAll(/(["'`])(?:\\.|(?!\1)[^\\])*\1/g, '""');
  return impureNames
    .filter(([pattern]) => pattern.test(code))
    .map(([pattern, instead]) => {
      const line = source.text.split("\n").findIndex((one) => pattern.test(one) && !/^\s*(\*|\/\/|\/\*)/.test(one));
      return finding("purity", line + 1, instead);
    });
}

function lineOf(source: ts.SourceFile, node: ts.Node): number {
  return source.getLineAndCharacterOfPosition(node.getStart()).line + 1;
}

function finding(rule: string, line: number, message: string): Finding {
  return { rule, line, message };
}
