/** Formats a possibly long list of names for an error message. */

const shownMax = 20;

/** Joins the first names, and counts the others. Quotes a name with spaces or unusual characters. */
export function firstFew(names: readonly string[]): string {
  const shown = names.slice(0, shownMax).map((name) => (/^[!-~]+$/.test(name) ? name : JSON.stringify(name)));
  return shown.join(', ') + (names.length > shownMax ? ` and ${names.length - shownMax} more` : '');
}
