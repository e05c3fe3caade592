/**
 * Computes the diff that the trace viewer shows for two values of a key: one document in the style of YAML, with the
 * lines that differ marked.
 */

export interface DifferenceLine {
  /** `parent` is an unchanged line with a change below it. */
  readonly type: 'same' | 'parent' | 'removed' | 'added';
  readonly depth: number;
  readonly text: string;
}

/** Values that are nested more deeply are shown as JSON. */
const depthMax = 32;

/** Null stands for a key that does not exist. Managed fields are left out, as by kubectl. */
export function differenceOf(before: string | null, after: string | null): readonly DifferenceLine[] {
  return compared('', parsed(before), parsed(after), -1);
}

function parsed(text: string | null): unknown {
  if (text === null || !/^[[{]/.test(text)) return text ?? undefined;
  try {
    return JSON.parse(text, (key, value: unknown) => (key === 'managedFields' ? undefined : value));
  } catch {
    return text;
  }
}

/** The whole document has the depth -1, and no line of its own. */
function compared(label: string, before: unknown, after: unknown, depth: number): readonly DifferenceLine[] {
  const ones = membersOf(before, depth);
  const others = membersOf(after, depth);
  if (ones === null || others === null) {
    if (JSON.stringify(before) === JSON.stringify(after)) return linesOf('same', label, after, depth);
    return [...linesOf('removed', label, before, depth), ...linesOf('added', label, after, depth)];
  }
  const labels = [...new Set([...ones.keys(), ...others.keys()])];
  const lines = labels.flatMap((each) => compared(each, ones.get(each), others.get(each), depth + 1));
  const type = lines.every((line) => line.type === 'same') ? 'same' : 'parent';
  return depth < 0 ? lines : [{ type, depth, text: label }, ...lines];
}

function linesOf(type: DifferenceLine['type'], label: string, value: unknown, depth: number): DifferenceLine[] {
  if (value === undefined) return [];
  const members = membersOf(value, depth);
  if (members === null)
    return [{ type, depth: Math.max(0, depth), text: `${label} ${scalarText(value, depth)}`.trim() }];
  const lines = [...members].flatMap(([each, member]) => linesOf(type, each, member, depth + 1));
  return depth < 0 ? lines : [{ type, depth, text: label }, ...lines];
}

/** Returns the members by their labels, or null for a value that takes one line. */
function membersOf(value: unknown, depth: number): ReadonlyMap<string, unknown> | null {
  const entries = typeof value === 'object' && value !== null && depth < depthMax ? Object.entries(value) : [];
  if (entries.length === 0) return null;
  return new Map(entries.map(([key, member]) => [Array.isArray(value) ? `[${key}]:` : `${key}:`, member]));
}

/** A field has quotes where they tell a string from another value. */
function scalarText(value: unknown, depth: number): string {
  const isPlain = typeof value === 'string' && (depth < 0 ? value !== '' : !/^(|true|false|null|[\d.-]+)$/.test(value));
  return isPlain ? value : JSON.stringify(value);
}
