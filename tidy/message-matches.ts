import ts from "typescript";

const messageNames = /^(?:message|plainMessage|rawMessage|stderr)$/;
const messageFunctions = /^(?:\w*[mM]essagesOf|\w*[mM]essageOf|thrownText|withoutCode)$/;
const errorNames = /^(?:thrown|error|cause|reason|failure)$/;
const matchingMethods =
  /^(?:includes|startsWith|endsWith|indexOf|lastIndexOf|search|match|matchAll|replace|replaceAll|split)$/;

/** Files that may match messages, by the system whose words they match. */
const adapters: Readonly<Record<string, readonly string[]>> = {
  DuckDB: [
    "dataset/src/duckdb/connection/engine-error.ts",
    "dataset/src/duckdb/run/retries.ts",
    "dataset/src/duckdb/scan/locate-error.ts",
    "dataset/src/duckdb/scan/read-error.ts",
    "dataset/src/duckdb/scan/scan.ts",
  ],
  Spark: [
    "connectors/src/delta/spark/spark-change.ts",
    "connectors/src/delta/spark/table-statements.ts",
    "dataset/src/spark/javascript/cluster-files.ts",
    "dataset/src/spark/javascript/spark-executor.ts",
    "dataset/src/spark/javascript/task-failure.ts",
    "dataset/src/spark/run-operation.ts",
    "dataset/src/spark/spark-error.ts",
    "dataset/src/spark/streams/start-stream.ts",
    "dataset/src/spark/tables/spark-cluster.ts",
  ],
  "drivers and clients": [
    "connectors/src/mysql/server-error.ts",
    "connectors/src/postgres/read-split.ts",
    "connectors/src/postgres/server-error.ts",
    "topics/src/remote/client-wire.ts",
  ],
  "Node.js and V8": [
    "connectors/src/shared/row-spool.ts",
    "consensus/src/driver/machine/call-machine.ts",
    "consensus/src/log/is-shortage.ts",
    "consensus/src/typed/run-command.ts",
    "dataset/src/base/too-deep.ts",
    "dataset/src/dstream/past-rows.ts",
    "dataset/src/explain-addon.ts",
    "dataset/src/files/buckets/credentials.ts",
    "dataset/src/shell/shell-options.ts",
    "runtime/src/jobs/module-file.ts",
    "stdx/src/is-out-of-space.ts",
  ],
};

/** Files that look for no words. They only choose how to show a message. */
const formatters: readonly string[] = [
  // The address of a server.
  "coord/src/client/connection/connection-report.ts",
  // A literal of the query.
  "dataset/src/duckdb/run/explain-failure.ts",
  // Ids.
  "dataset/src/files/publish/clean-up.ts",
  // The code at the start of each message.
  "stdx/src/without-code.ts",
  // Control characters.
  "topics/src/server/connection.ts",
];

/** Paths below `packages/`. */
export const filesThatMatchMessages: readonly string[] = [...Object.values(adapters).flat(), ...formatters];

/** Returns the expressions that search a message, or compare it with a string. It follows the variables of the file. */
export function messageMatchesIn(source: ts.SourceFile): readonly ts.Node[] {
  const matches: ts.Node[] = [];
  const visit = (node: ts.Node, outer: ReadonlySet<string>): void => {
    const variables = ts.isFunctionLike(node) ? new Set(outer) : (outer as Set<string>);
    if (isMatch(node, variables)) matches.push(node);
    if (ts.isVariableDeclaration(node) && ts.isIdentifier(node.name) && isMessage(node.initializer, variables))
      variables.add(node.name.text);
    if (ts.isBindingElement(node) && messageNames.test(node.propertyName?.getText() ?? ""))
      variables.add(node.name.getText());
    ts.forEachChild(node, (child) => visit(child, variables));
  };
  visit(source, new Set());
  return matches;
}

function isMatch(node: ts.Node, variables: ReadonlySet<string>): boolean {
  if (ts.isBinaryExpression(node) && /^[!=]==?$/.test(node.operatorToken.getText()))
    return (
      isMessage(node.left, variables) &&
      ts.isStringLiteralLike(node.right) &&
      !["", "[object Object]"].includes(node.right.text)
    );
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;
  const { name, expression } = node.expression;
  if (name.text === "test" || name.text === "exec") return isMessage(node.arguments[0], variables);
  if (!matchingMethods.test(name.text) || !isMessage(expression, variables)) return false;
  return !isWordless(name.text, node.arguments);
}

/** True for taking the first line, and for replacing a value that the code has as data. */
function isWordless(method: string, [first, second]: readonly ts.Expression[]): boolean {
  if (first === undefined) return false;
  if (method === "split") return /^"\\+n"$/.test(first.getText()) && second?.getText() === "1";
  return method.startsWith("replace") && !ts.isLiteralExpression(first) && !ts.isNewExpression(first);
}

/** True for a message, and for a string that is made from one. */
function isMessage(node: ts.Node | undefined, variables: ReadonlySet<string>): boolean {
  const has = (...parts: readonly (ts.Node | undefined)[]): boolean => parts.some((one) => isMessage(one, variables));
  if (node === undefined) return false;
  if (ts.isIdentifier(node)) return messageNames.test(node.text) || variables.has(node.text);
  if (ts.isPropertyAccessExpression(node)) return messageNames.test(node.name.text);
  if (ts.isParenthesizedExpression(node) || ts.isAsExpression(node)) return has(node.expression);
  if (ts.isConditionalExpression(node)) return has(node.whenTrue, node.whenFalse);
  if (ts.isBinaryExpression(node)) return has(node.left, node.right);
  if (ts.isTemplateExpression(node))
    return node.templateSpans.some(({ expression }) => has(expression) || errorNames.test(expression.getText()));
  if (!ts.isCallExpression(node)) return false;
  const callee = node.expression;
  if (ts.isPropertyAccessExpression(callee))
    return /^(?:trim\w*|to\w+Case|slice|toString)$/.test(callee.name.text) && has(callee.expression);
  const [first] = node.arguments;
  if (callee.getText() === "String") return has(first) || errorNames.test(first?.getText() ?? "");
  return messageFunctions.test(callee.getText());
}
