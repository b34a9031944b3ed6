// Prints types and signatures for people. The declarations compute the columns of each result with type parameters and
// helper types. The reference shows the arguments that a call accepts instead, and `…` for a computed type.
import {
  ReflectionKind,
  type DeclarationReflection,
  type ParameterReflection,
  type Reflection,
  type SignatureReflection,
  type SomeType,
} from "typedoc";

/** State of the printing of one declaration. */
export interface TypeScope {
  /** Type parameters that are shown as their constraints. */
  readonly constraints: ReadonlyMap<string, SomeType>;
  /** True in the type arguments of a result, where types that depend on the arguments are `…`. */
  readonly isComputed: boolean;
  /** Receives the types that have a page, for links. */
  readonly used: Set<Reflection>;
}

const computed = "…";
const lineLengthMax = 80;
const literalsMax = 20;

/** Readable forms of helper types. `$0` and `$1` are their arguments. An empty form is left out of a union. */
const helperForms: Readonly<Record<string, string>> = {
  Added: "V",
  AllNull: "null",
  Args: "Column[]",
  AnyFrame: "DataFrame",
  AnyType: "Type",
  ArrayColumn: "Column<$0[]> | string",
  Column: "Column<$0>",
  ColumnOrName: "Column<$0> | string",
  EitherNull: "",
  GuessedFrom: "$1",
  GuessedFromOperands: "$1",
  Item: "keyof $0 | Column | ((c: Columns<$0>) => Column)",
  Like: "$0",
  MapColumn: "Column<Map<$0, $1>> | string",
  Moment: "Date | Timestamp",
  Named: "Column<$0>",
  NamedColumns: "Record<string, Column>",
  NoInfer: "$0",
  NonNullable: "$0",
  NullAmong: "",
  NullIn: "",
  NullIfUnseen: "",
  NullOf: "",
  Numeric: "number | bigint | Decimal",
  NumericName: "keyof $0",
  Operands: "(Literal | Column)[]",
  Nullable: "$0 | null",
  NullableColumns: "$0 | null",
  Operand: "$0 | Column<$0>",
  Pairs: "Rdd<[$0, $1]>",
  Paths: "string | string[]",
  Plain: "$0",
  Readonly: "$0",
  ReadonlyMap: "Map<$0, $1>",
  RowWithin: "RowOf<$0>",
  Suffixes: "[left: string, right: string]",
  Unknown: "$0",
  ValueArg: "$0 | Column<$0>",
  Values: "unknown[]",
  Valued: "Column<$0>",
  Whole: "number | bigint",
  Widen: "$0",
};

export function createScope(used: Set<Reflection>): TypeScope {
  return { constraints: new Map(), isComputed: false, used };
}

/** Prints a type on one line. */
export function typeText(type: SomeType | undefined, scope: TypeScope): string {
  if (type === undefined) return "unknown";
  const print = (inner: SomeType | undefined): string => typeText(inner, scope);
  switch (type.type) {
    case "reference":
      return referenceText(type, scope);
    case "union":
      return unionText(type.types.map((one) => (isFunction(one) ? `(${print(one)})` : print(one))));
    case "intersection":
      return intersectionText(type.types, scope);
    case "array":
      return `${asOperand(print(type.elementType))}[]`;
    case "tuple":
      return `[${type.elements.map(print).join(", ")}]`;
    case "namedTupleMember":
      return `${type.name}${type.isOptional ? "?" : ""}: ${print(type.element)}`;
    case "rest":
      return `...${print(type.elementType)}`;
    case "typeOperator":
      return type.operator === "readonly" ? print(type.target) : `${type.operator} ${print(type.target)}`;
    case "reflection":
      return literalText(type.declaration, scope);
    case "indexedAccess":
      return scope.isComputed ? computed : `${print(type.objectType)}[${print(type.indexType)}]`;
    case "conditional":
      return computed;
    case "mapped": {
      const text = `{ [${type.parameter} in ${print(type.parameterType)}]${type.optionalModifier === "+" ? "?" : ""}: ${print(type.templateType)} }`;
      if (scope.isComputed || text.includes(computed)) return computed;
      return print(type.parameterType) === "string" ? `Record<string, ${print(type.templateType)}>` : text;
    }
    case "unknown":
      // TypeDoc keeps a type as text if it occurs inside itself.
      return type.name
        .replaceAll("readonly ", "")
        .replaceAll(/\b(Moment|Numeric|Whole)\b/g, (name) => helperForms[name] ?? name);
    default:
      return type.toString();
  }
}

function isFunction(type: SomeType): boolean {
  return type.type === "reflection" && type.declaration.signatures !== undefined;
}

/** Replaces all that is in brackets by blanks, so that only the outer operators remain. */
export function outerText(text: string): string {
  let depth = 0;
  return text.replaceAll(/=>|./g, (token) => {
    if (")]}>".includes(token)) depth -= 1;
    const shown = depth === 0 ? token : " ".repeat(token.length);
    if ("([{<".includes(token)) depth += 1;
    return shown;
  });
}

function asOperand(text: string): string {
  return /[|&]|=>|keyof/.test(outerText(text)) ? `(${text})` : text;
}

function unionText(texts: readonly string[]): string {
  const variants = texts.flatMap((text) => {
    const ends = [...outerText(text).matchAll(/ \| |$/g)].map(({ index }) => index);
    return ends.map((end, index) => text.slice(index === 0 ? 0 : (ends[index - 1] ?? 0) + 3, end));
  });
  const distinct = [...new Set(variants)].filter(
    (text) => text !== "" && !(text.startsWith("Column<") && variants.includes("Column")),
  );
  const known = distinct.filter((text) => text !== computed && text !== "null");
  return [...known, ...distinct.filter((text) => !known.includes(text))].join(" | ");
}

/** Leaves out the parts that only check an argument, such as `& HasColumns<S, N>`. */
function intersectionText(types: readonly SomeType[], scope: TypeScope): string {
  const isCheck = (type: SomeType): boolean => type.type === "reference" && /^(Unionable|HasColumns)$/.test(type.name);
  const texts = types.filter((type) => !isCheck(type)).map((type) => typeText(type, scope));
  if (scope.isComputed && texts.some((text) => text.includes(computed))) return computed;
  const shown = texts.some((text) => text.startsWith("keyof ")) ? texts.filter((text) => text !== "string") : texts;
  return shown.map((text) => (/\||=>/.test(outerText(text)) ? `(${text})` : text)).join(" & ");
}

/** Other folders have helper types with the same names. */
function formOf({
  name,
  symbolId,
  refersToTypeParameter,
}: Extract<SomeType, { type: "reference" }>): string | undefined {
  const isForeign =
    symbolId?.packageName.startsWith("@tutti/") === true && !/^src\/(frame|rdd)\//.test(symbolId.packagePath);
  return refersToTypeParameter || isForeign || !Object.hasOwn(helperForms, name) ? undefined : helperForms[name];
}

function referenceText(type: Extract<SomeType, { type: "reference" }>, scope: TypeScope): string {
  const constraint = type.refersToTypeParameter ? scope.constraints.get(type.name) : undefined;
  if (constraint !== undefined) {
    if (scope.isComputed) return computed;
    // TypeDoc expands the constraint `Operand<V>` to the operands of all types.
    return constraint.toString().includes("Kin<") ? "V | Column<V>" : typeText(constraint, scope);
  }
  const form = formOf(type);
  const args = (type.typeArguments ?? []).map((one) => typeText(one, scope)).filter((text) => text !== "any");
  if (type.name.startsWith("Nullable") && args[0] === computed) return computed;
  if (form === undefined || type.name === "Column") {
    if (type.reflection !== undefined && !type.refersToTypeParameter) scope.used.add(type.reflection);
  }
  if (form !== undefined) {
    const filled = form.replaceAll(/\$(\d)(\[\])?/g, (_, index: string, array = "") => {
      const text = args[Number(index)] ?? "unknown";
      return array === "" ? text : `${asOperand(text)}[]`;
    });
    return filled.replaceAll(/Column<(unknown|never)>/g, "Column");
  }
  const isHelper = type.reflection === undefined && type.package?.startsWith("@tutti/") === true;
  if (scope.isComputed && args.length > 0 && (isHelper || /^(Pick|Omit|Exclude)$/.test(type.name))) return computed;
  const isReplaced = (one: SomeType): boolean => one.type === "reference" && scope.constraints.has(one.name);
  if (type.name.endsWith("Options") && type.typeArguments?.every(isReplaced) === true) return type.name;
  if (args.length === 0 || args.join() === "ArrayBufferLike") return type.name;
  return `${type.name}<${args.every((text) => text === computed) ? computed : args.join(", ")}>`;
}

function literalText(literal: DeclarationReflection, scope: TypeScope): string {
  const [signature] = literal.signatures ?? [];
  if (signature === undefined) {
    const fields = fieldTexts(literal, scope);
    return fields.length === 0 ? "{}" : `{ ${fields.join("; ")} }`;
  }
  const parameters = (signature.parameters ?? []).map((one) => parameterText(one, nameOf(one), scope));
  const start = signature.kindOf(ReflectionKind.ConstructorSignature) ? "new " : "";
  return `${start}(${parameters.join(", ")}) => ${typeText(signature.type, scope)}`;
}

function fieldTexts(literal: DeclarationReflection, scope: TypeScope): string[] {
  return [
    ...(literal.children ?? []).map((field) => {
      const [method] = field.signatures ?? [];
      const type = method === undefined ? typeText(field.type, scope) : literalText(field, scope);
      return `${field.name}${field.flags.isOptional ? "?" : ""}: ${type}`;
    }),
    ...(literal.indexSignatures ?? []).map(({ type }) => `[name: string]: ${typeText(type, scope)}`),
  ];
}

/** Returns the name of a parameter. A destructured one has none, so its type suggests one. */
export function nameOf({ name, type }: ParameterReflection): string {
  if (!name.startsWith("__")) return name;
  const noun = type?.type === "reference" ? /[A-Z][a-z]+$/.exec(type.name)?.[0] : undefined;
  return noun?.toLowerCase() ?? "options";
}

/** Shortens a long list of literals. TypeDoc expands an alias of a `keyof` to such a list. */
function argumentText(type: SomeType | undefined, scope: TypeScope): string {
  if (type?.type !== "union" || type.types.length <= literalsMax || type.types.some((one) => one.type !== "literal"))
    return typeText(type, scope);
  return [...type.types.slice(0, 3).map((one) => typeText(one, scope)), computed].join(" | ");
}

function parameterText(parameter: ParameterReflection, name: string, scope: TypeScope): string {
  const { flags, defaultValue, type } = parameter;
  const isOptional = flags.isOptional || defaultValue !== undefined;
  // TypeDoc drops the dots of `[T, ...T[]]`, a list with at least one element.
  const [first, second] =
    flags.isRest && type?.type === "tuple" ? type.elements.map((one) => typeText(one, scope)) : [];
  const text = first !== undefined && first === second ? `${asOperand(first)}[]` : argumentText(type, scope);
  return `${flags.isRest ? "..." : ""}${name}${isOptional ? "?" : ""}: ${text}`;
}

/** Prints a signature. `names` replace the names of its parameters. */
export function signatureText(
  signature: SignatureReflection,
  { name, names = [], used }: { name: string; names?: readonly string[]; used: Set<Reflection> },
): string {
  const generics = signature.typeParameters ?? [];
  // A type parameter stays if the result shows it, or if its constraint is a name such as `Key`. Otherwise its constraint replaces it.
  const fullResult = resultText(signature.type, createScope(new Set()));
  const replaced = generics.flatMap(({ name: generic, type, flags }): [string, SomeType][] => {
    const isPlain = type?.type === "reference" && type.typeArguments === undefined;
    const isKept = !flags.isConst && (isPlain || new RegExp(`\\b${generic}\\b`).test(fullResult));
    return type === undefined || isKept ? [] : [[generic, type]];
  });
  const scope: TypeScope = { constraints: new Map(replaced), isComputed: false, used };
  const receiver = signature.parameters?.find((one) => one.name === "this");
  const onlyFor = receiver === undefined ? "" : typeText(receiver.type, scope);
  const parameters = (signature.parameters ?? [])
    .filter((one) => one !== receiver)
    .map((one, index) => parameterText(one, names[index] ?? nameOf(one), scope));
  if (onlyFor.startsWith("Rdd<")) parameters.unshift(`this: ${onlyFor}`);
  const result = resultText(signature.type, scope);
  const shown = generics
    .filter(
      (one) =>
        !scope.constraints.has(one.name) && new RegExp(`\\b${one.name}\\b`).test(`${parameters.join()} ${result}`),
    )
    .map((one) => {
      const constraint = one.type === undefined ? "" : ` extends ${typeText(one.type, scope)}`;
      // TypeDoc expands a record of functions, such as the commands of a machine. The options of the call explain it.
      return constraint.length > lineLengthMax || constraint.startsWith(" extends Record<string, (")
        ? one.name
        : `${one.name}${constraint}`;
    });
  const start = shown.length === 0 ? name : `${name}<${shown.join(", ")}>`;
  const line = `${start}(${parameters.join(", ")}): ${result}`;
  if (line.length <= lineLengthMax || parameters.length === 0) return line;
  return `${start}(\n${parameters.map((one) => `  ${one},\n`).join("")}): ${result}`;
}

/** Only the columns of frames and the values of columns are computed. Other results keep their constraints. */
function resultText(type: SomeType | undefined, scope: TypeScope): string {
  const isComputed = type?.type === "reference" && /^(Column|DataFrame|\w+Frame|Type|Struct)$/.test(type.name);
  return typeText(type, { ...scope, isComputed });
}

/** Prints the right side of a type alias, with one variant of a long union on each line. undefined: it is computed. */
export function aliasText(type: SomeType, scope: TypeScope): string | undefined {
  const line = typeText(type, scope);
  if (line.includes(computed) && type.type !== "union") return undefined;
  if (line.length <= lineLengthMax - 20 || type.type !== "union") return ` ${line}`;
  return type.types.map((variant) => `\n  | ${typeText(variant, scope)}`).join("");
}
