/**
 * Cuts long message payloads to one line for traces. It keeps the fields that differ from the previous message of the
 * same kind, and then those that have changed most recently, because a trace seldom shows that previous message.
 */
import { type PayloadTree, wholeText } from './payload-tree.ts';

const lineMax = 140;
/** Of a longer value, a line has the beginning, and the place where it differs from the previous one. */
const valueMax = 60;
const headLength = 20;
const contextLength = 8;

interface Field {
  readonly text: string;
  /** The text before its last change, and the number of the payload that has changed it. */
  readonly former: string;
  readonly changedIn: number;
}

/** A value, or a container around some. `length` is what it adds to a line, apart from the text of values. */
interface PayloadNode {
  readonly path: string;
  readonly length: number;
  readonly parent: PayloadNode | null;
}

export class PayloadAbridger {
  /** The fields of the last payload of each kind, by their paths. */
  readonly #last = new Map<string, ReadonlyMap<string, Field>>();
  #count = 0;

  /** Must be called with all payloads, in their order. The fields whose paths match `pinned` are kept whole. */
  lineOf(kind: string, tree: PayloadTree, pinned?: RegExp): string {
    const previous = this.#last.get(kind);
    this.#count += 1;
    const values = Array.from(valuesOf(tree, '', '', null), ([node, text]) => {
      const known = previous?.get(node.path);
      return {
        node,
        field: known?.text === text ? known : { text, former: known?.text ?? '', changedIn: this.#count },
      };
    });
    this.#last.set(kind, new Map(values.map(({ node, field }) => [node.path, field])));
    const whole = wholeText(tree);
    if (whole.length <= lineMax) return whole;
    values.sort((one, other) => rankOf(other.node, other.field) - rankOf(one.node, one.field));
    const kept = new Map<string, string>();
    let room = lineMax;
    for (const { node, field } of values) {
      const isPinned = pinned?.test(node.path) === true;
      const text = isPinned ? field.text : excerptOf(field);
      const added: PayloadNode[] = [];
      for (let each: PayloadNode | null = node; each !== null && !kept.has(each.path); each = each.parent)
        added.push(each);
      const length = isPinned ? 0 : added.reduce((sum, each) => sum + each.length, text.length);
      if (length > room) continue;
      room -= length;
      for (const each of added) kept.set(each.path, each === node ? text : '');
    }
    return keptText(tree, '', kept);
  }
}

/** Higher ranks are kept first: `type` and `kind`, which explain the other fields, then the most recently changed. */
function rankOf({ path }: PayloadNode, { text, changedIn }: Field): number {
  return /^\/"(type|kind)":$/.test(path) ? Number.MAX_SAFE_INTEGER : changedIn - (text.length > valueMax ? 0.5 : 0);
}

function* valuesOf(
  tree: PayloadTree,
  path: string,
  label: string,
  parent: PayloadNode | null,
): Iterable<[PayloadNode, string]> {
  if (isValue(tree)) return yield [{ path, length: label.length + 1, parent }, wholeText(tree)];
  const node = { path, length: `${label}${tree.open}${tree.close},`.length, parent };
  for (const [index, [name, part]] of tree.entries.entries())
    yield* valuesOf(part, `${path}/${name || index}`, name, node);
}

function isValue(tree: PayloadTree): tree is string | (PayloadTree & { readonly entries: readonly [] }) {
  return typeof tree === 'string' || tree.entries.length === 0;
}

function excerptOf({ text, former }: Field): string {
  if (text.length <= valueMax) return text;
  let equal = 0;
  while (equal < text.length && text[equal] === former[equal]) equal += 1;
  const from = Math.max(headLength, equal - contextLength);
  const to = from + valueMax - headLength;
  const end = to < text.length ? `…${text.at(-1)}` : '';
  return `${text.slice(0, headLength)}${from > headLength ? '…' : ''}${text.slice(from, to)}${end}`;
}

function keptText(tree: PayloadTree, path: string, kept: ReadonlyMap<string, string>): string {
  if (isValue(tree)) return kept.get(path) ?? '…';
  const texts = tree.entries.map(([label, part], index) => {
    const own = `${path}/${label || index}`;
    return kept.has(own) ? label + keptText(part, own, kept) : '…';
  });
  return `${tree.open}${texts.filter((text, index) => text !== '…' || texts[index - 1] !== '…').join(',')}${tree.close}`;
}
