// The words that label rows, from the strongest evidence to the weakest. docs/internals/design/0029-readers.md says how
// they are used.

/** The plain labels of a total. One of them must be the whole value. */
export const totalWords = "(?:(?:grand |sub)?totals?|sum|summe|gesamt):?";
export const totalLabel: RegExp = new RegExp(`^${totalWords}$`, "i");

/**
 * True if a value has a whole word for a total, as `Total sales` and `Total War` do. Only a sum can confirm such a
 * label.
 */
export function hasTotalWord(text: string = ""): boolean {
  return /(?<![a-zÀ-ž])(?:(?:sub|grand)?total(?:e?s|[ei])?|[a-z]*totaal|sum(?:me|a)?|(?:ins)?gesamt(?:summe|betrag|ergebnis)?|celkem|razem)(?![a-zÀ-ž])|итого|всего|[合总総][计計]/i.test(
    text,
  );
}

/** True if a value has such a word anywhere, as `TotalEnergies` does. That never makes a row a total. */
export function mayNameTotal(text: string = ""): boolean {
  return /total|\bsum(?:me|a)?(?![\wÀ-ž])|gesamt|totaal|celkem|razem|итого|всего|[合总総][计計]/i.test(text);
}

/** Matches the start of a note, such as `Source:`. */
export const noteStart: RegExp =
  /^(?:(?:data )?sources?|(?:foot)?notes?|quellen?|fuente|fonte|notas?|anmerkung(?:en)?|hinweis|key|contact)\s*(?:\d*:|$)|^(?:©|copyright\b|\*+\s*\S|[([]\w[)\]] |\d[.)/]? \p{L}+ \p{L}+ |end of\b)/iu;

/**
 * True if the whole value is the label of a balance. Such a row may be part of a footer that a gap or its width sets
 * off.
 */
export function namesBalance(text: string): boolean {
  return /^(?:(?:opening|closing|beginning|ending) balance|balance (?:brought|carried) forward|(?:anfangs|end)saldo|saldovortrag.*)$/i.test(
    text,
  );
}

/** True if a value may label a total or a balance, so that `until` may take a short row with it for a footer. */
export function mayNameFooter(text: string): boolean {
  return mayNameTotal(text) || /saldo|\bsolde\b|\bbalance\b|kontostand/i.test(text);
}

/** True if a value may label a total, a balance or a statistic. An option may cut off such a row without a warning. */
export function mayNameSummary(text: string): boolean {
  return (
    mayNameTotal(text) ||
    /balance|saldo|solde\b|kontostand/i.test(text) ||
    /\b(?:averages?|avg|mean|median[ae]?|m[ai][xn]imum|st(?:andar)?d\.? ?dev\w*|mittelwert|moyenne|promedio|gemiddelde?)\b|durchschnitt|média\b|średnia|průměr|средн[ея]|平均|평균/i.test(
      text,
    )
  );
}
