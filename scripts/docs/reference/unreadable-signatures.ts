import { outerText } from "./type-text.ts";

const signatureLengthMax = 420;
const typeParametersMax = 5;

/** Returns the reasons why a page is hard to read. The build of the site fails for each. */
export function unreadableSignatures(page: string): string[] {
  const faults = /__(namedParameters|type)\b/.test(page) ? ["a parameter or a type has no name"] : [];
  for (const [, code = "", name = "", generics = ""] of page.matchAll(
    /^#{2,3} .*\n\n```ts\n((\w+)(<.*?>)?\([\s\S]*?)\n```/gm,
  )) {
    if (code.length > signatureLengthMax)
      faults.push(`${name} has ${code.length} characters, at most ${signatureLengthMax}`);
    if (outerText(generics.slice(1, -1)).split(",").length > typeParametersMax)
      faults.push(`${name} has more than ${typeParametersMax} type parameters`);
    if (/\b(infer|const) [A-Z]/.test(code)) faults.push(`${name} shows a computation of types`);
  }
  return faults;
}
