/**
 * Formats and parses values as Go's standard library does. The stand-in for `agnhost`, Kubernetes' e2e test program,
 * needs this because tests compare its output with that of the original, which is written in Go.
 */

/** Formats a string like `%q`. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}

/** Formats JSON like encoding/json: names in byte order, and special characters of HTML escaped. */
export function goJson(value: unknown, indent = ''): string {
  const text = JSON.stringify(inOrder(value), null, indent);
  return text.replaceAll(/[<>&\u2028\u2029]/g, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function inOrder(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(inOrder);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).toSorted(([left], [right]) => (left < right ? -1 : 1));
  return Object.fromEntries(entries.map(([name, each]) => [name, inOrder(each)]));
}

/** Parses an integer like strconv.Atoi. Returns null if it is invalid. */
export function parseInteger(text: string): number | null {
  return /^[+-]?\d+$/.test(text) ? Number(text) : null;
}

/** Formats a time like time.Time: `2026-01-31 12:00:00.123 +0000 UTC`. */
export function formatTime(date: Date): string {
  return `${date.toISOString().replace('T', ' ').replace(/Z$/, '')} +0000 UTC`;
}

const htmlTags = /^\s*<(!doctype html|html|head|script|iframe|h1|div|font|table|a|style|title|b|body|br|p|!--)[ >]/i;

/** Returns the content type that Go's servers find for a string if a program names none. Models net/http sniff.go. */
export function contentTypeOf(text: string): string {
  return `text/${htmlTags.test(text) ? 'html' : 'plain'}; charset=utf-8`;
}
