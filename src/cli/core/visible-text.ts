/**
 * Makes control characters visible. Names, messages and conditions come from everybody who can write objects. In a
 * terminal, their control characters could move the cursor, change the title or hide lines. Follows kubectl,
 * pkg/util/term/escape.go, which does the same for events and conditions.
 */

/** Matches all control characters except tab and newline. */
const controls = /(?![\t\n])\p{Cc}/gu;

/** Returns the text with control characters in caret notation, such as `^[` for escape. */
export function visibleText(text: string): string {
  return text.replace(controls, (character) => {
    const code = character.charCodeAt(0);
    return code < 0x80 ? `^${String.fromCharCode(code ^ 0x40)}` : `\\u00${code.toString(16)}`;
  });
}

/** Returns equivalent JSON without control characters. JSON.stringify does not escape all of them. */
export function visibleJson(value: object): string {
  return JSON.stringify(value).replace(controls, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
