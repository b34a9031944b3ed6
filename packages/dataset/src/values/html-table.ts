import { isNumeric, typeText } from "../plan/types/data-type.ts";
import { cellText, cut, type TableParts } from "./draw-table.ts";

/** Draws rows as a table of HTML, with the types in its header and a note below it. */
export function drawHtmlTable({ schema, rows, truncate }: TableParts, note: string): string {
  const styles = schema.map(({ type }) => `style="text-align: ${isNumeric(type) ? "right" : "left"}"`);
  const head = schema.map(
    ({ name, type }, at) =>
      `<th ${styles[at]}>${escaped(name)}<br><small>${escaped(cut(typeText(type), truncate))}</small></th>`,
  );
  const cellOf = (value: unknown, at: number): string => {
    const text = escaped(cut(cellText(value), truncate));
    return `<td ${styles[at]}>${value === null ? `<i>${text}</i>` : text}</td>`;
  };
  const body = rows.map((row) => `<tr>${row.map(cellOf).join("")}</tr>`);
  // These classes keep MathJax 2 and 3 from reading the text between two dollar signs as a formula.
  const table = `<table class="tex2jax_ignore mathjax_ignore" style="white-space: pre-wrap">`;
  const below = note === "" ? "" : `<p><small>${escaped(note)}</small></p>`;
  return `${table}<thead><tr>${head.join("")}</tr></thead><tbody>${body.join("")}</tbody></table>${below}`;
}

function escaped(text: string): string {
  return text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
