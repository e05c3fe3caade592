/** Error messages for YAML that cannot be parsed. */
import type { YamlError } from '../../kubernetes/api/yaml/read-document.ts';

/** Matches a line that is indented with special spaces, as in text from web pages. YAML treats them as letters. */
const foreignSpace = /^ *[\u00A0\u2000-\u200B\u202F\u3000]/m;
const foreignSpaceBehindKey = /^[^#'"]*:[\u00A0\u2000-\u200B\u202F\u3000]/;

/** Matches a control or format character at the start of a line, such as the byte order mark of an appended file. */
const invisibleStart = /^(?![\t\r])[\p{Cc}\p{Cf}]/u;

/** Matches the part of a parser message that quotes the text. */
const quotation = /(?:: "|characters: |(?<=escape )sequence |\n| at line \d).*$/s;

/**
 * Returns the error in a string, with its line. Special spaces from copied texts have their own message. The message
 * never quotes the text: it may be a kubeconfig or a Secret, and the message may go to a public log.
 */
export function yamlErrorText({ code, message, line, column }: YamlError, text: string): string {
  const lines = text.split('\n');
  const found = lines[line - 1]?.trim() ?? '';
  if (/^(```|~~~)/.test(found)) return `line ${line} is ${found}, which is Markdown; remove it`;
  const directive = message.startsWith('Missing directives-end') ? lines.findIndex((each) => each.startsWith('%')) : -1;
  if (directive >= 0) return `line ${directive + 1} is a directive, which kubectl refuses; remove it`;
  if (invisibleStart.test(lines[line - 1] ?? '')) return `line ${line} begins with an invisible character; remove it`;
  if (code === 'TAB_AS_INDENT') return `line ${line} is indented with a tab; use spaces`;
  // Without a plain space after the colon, a key has no value, and the parser reports the start of the mapping.
  const glued = lines.findIndex((each, index) => index >= line - 1 && foreignSpaceBehindKey.test(each));
  if (glued >= 0)
    return `line ${glued + 1} has a special space after the colon, such as a no-break space; use a plain one`;
  const problem = message.replace(quotation, '');
  return line === 0 ? problem : `${problem} at line ${line}, column ${column}`;
}

/** Returns the error in a string that YAML has parsed, if special spaces have become parts of its keys. */
export function foreignSpaceText(documents: readonly unknown[], text: string): string | undefined {
  const key = foreignSpace.test(text) ? firstForeignKey(documents) : undefined;
  if (key === undefined) return undefined;
  const line = text.split('\n').findIndex((each) => each.replace(/^ */, '').startsWith(key)) + 1;
  return `line ${line} is indented with a character that YAML does not allow, such as a no-break space; use plain spaces`;
}

/** Returns a field name that begins with a special space. */
function firstForeignKey(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const found = foreignSpace.test(name) ? name : firstForeignKey(inner);
    if (found !== undefined) return found;
  }
  return undefined;
}
