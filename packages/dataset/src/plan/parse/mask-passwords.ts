// Finds passwords by patterns instead of tokens, because the text of an error may not be valid SQL.
const name = String.raw`[\w.-]{0,80}(?:password|passwd|pwd|secret|token|credential|(?:access|account|api|private)[._-]?key)[\w.-]{0,80}`;
const quotedName = `'${name}'|"${name}"|\`${name}\``;
/** A string, up to the end of the text if it is not closed. */
const string = String.raw`'(?:[^'\\]|\\[^]|'')*'?|"(?:[^"\\]|\\[^]|"")*"?`;

/** An option with a string, such as `password 'x'` or `'password' = 'x'`. */
const stringOption = new RegExp(
  String.raw`((?:${quotedName}|(?<![\w.'"-])${name}(?=[\s=])|(?<=[(,]\s?)${name})\s*(?:=\s*)?r?)(${string})`,
  "gi",
);
/** An option without quotes. Only a list of options has it; elsewhere these are a column and a keyword. */
const wordOption = new RegExp(String.raw`((?<![\w.-])${name}(?:\s*=\s*|\s+))([^\s'",)=]+)`, "gi");
const optionList = /(?:\boptions|properties)\s*\(|^\s*set\s/i;
/** A parameter of a JDBC URL. */
const parameter = new RegExp(String.raw`([?&;]${name}=)([^\s&;'"]+)`, "gi");
/** The login of an address. An excerpt may end before the `@` by which `hideSecrets` knows it. */
const login = /(:\/\/[^\s/:'"`]*:)([^\s/'"`]+)(?=@)/g;

function mask(text: string, pattern: RegExp): string {
  return text.replaceAll(pattern, (_, before: string, value: string) => before + value.replaceAll(/[^\n'"]/g, "*"));
}

/** Replaces the passwords in an SQL text by asterisks, for messages. All positions stay the same. */
export function maskPasswords(sql: string): string {
  const masked = [stringOption, parameter, login].reduce(mask, sql);
  const at = masked.search(optionList);
  return at === -1 ? masked : masked.slice(0, at) + mask(masked.slice(at), wordOption);
}
