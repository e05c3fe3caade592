/**
 * Changes named entries of lists in a YAML or JSON text, such as the clusters in a kubeconfig. All other bytes stay:
 * comments, quotes, the order, and fields that we do not know.
 */
import { type CST, isMap, isScalar, isSeq, type Pair, type Scalar, type YAMLMap, type YAMLSeq } from 'yaml';
import { parsedDocument } from './read-document.ts';
import { writeYaml } from './write-yaml.ts';

interface Entry {
  readonly name: string;
}

interface EntryChanges {
  /**
   * For each list of the top level: the entries that are replaced or added, and the names of those that are removed.
   */
  readonly lists: Readonly<Record<string, { readonly put: readonly Entry[]; readonly removed: readonly string[] }>>;
  /** Fields of the top level that get another text. */
  readonly fields: Readonly<Record<string, string>>;
}

/** Replaces a part of the text. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** A parsed list item, and the place of its `-` in block style. */
interface Item {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the changed text. The top level must be a map. Throws YamlError if the text is malformed. */
export function editEntries(text: string, { lists, fields }: EntryChanges): string {
  const editor = new Editor(text, parsedDocument(text)?.contents as YAMLMap<Scalar<string>>);
  for (const [name, { put, removed }] of Object.entries(lists)) editor.changeList(name, put, new Set(removed));
  for (const [name, value] of Object.entries(fields)) editor.setField(name, value);
  return editor.result();
}

class Editor {
  readonly #text: string;
  readonly #root: YAMLMap<Scalar<string>>;
  readonly #lineEnd: string;
  readonly #edits: Edit[] = [];
  /** Fields that do not exist yet. */
  readonly #added: Record<string, unknown> = {};

  constructor(text: string, root: YAMLMap<Scalar<string>>) {
    this.#text = text;
    this.#root = root;
    this.#lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
  }

  changeList(name: string, put: readonly Entry[], removed: ReadonlySet<string>): void {
    const pair = this.#field(name);
    if (pair === undefined) {
      if (put.length > 0) this.#added[name] = put;
      return;
    }
    const list = isSeq(pair.value) ? pair.value : undefined;
    if (list === undefined || list.items.length === 0) this.#fill(pair, put);
    else if (list.flow === true) this.#changeFlow(list, put, removed);
    else this.#changeBlock(pair, list, put, removed);
  }

  setField(name: string, value: string): void {
    const pair = this.#field(name);
    if (pair === undefined) this.#added[name] = value;
    else this.#replaceValue(pair, ` ${this.#isFlow ? JSON.stringify(value) : writeYaml(value).trimEnd()}`);
  }

  /** Returns the text with all changes. */
  result(): string {
    this.#addFields();
    let result = '';
    let index = 0;
    for (const { start, end, text } of this.#edits.toSorted((one, other) => one.start - other.start)) {
      result += this.#text.slice(index, start) + text;
      index = end;
    }
    return result + this.#text.slice(index);
  }

  get #isFlow(): boolean {
    return this.#root.flow === true;
  }

  /** Returns the last field with this name, because that one counts. */
  #field(name: string): Pair<Scalar<string>> | undefined {
    return this.#root.items.findLast(({ key }) => key.value === name);
  }

  /** Replaces a value from behind the colon to its end. */
  #replaceValue(pair: Pair<Scalar<string>>, text: string): void {
    const start = behindColon(pair);
    // An absent value can have its place behind a comment.
    const isAbsent = isScalar(pair.value) && pair.value.range?.[0] === pair.value.range?.[1];
    this.#edits.push({ start, end: isAbsent ? start : this.#endOf(pair.value), text });
  }

  /** Puts entries into a list without items. */
  #fill(pair: Pair<Scalar<string>>, put: readonly Entry[]): void {
    if (put.length === 0) return;
    if (this.#isFlow) return this.#replaceValue(pair, ` ${JSON.stringify(put)}`);
    const indent = ' '.repeat(this.#columnOf(pair.key.range?.[0] ?? 0));
    this.#replaceValue(pair, `${this.#lineEnd}${this.#blockText(put, indent)}`);
  }

  #changeBlock(pair: Pair<Scalar<string>>, list: YAMLSeq, put: readonly Entry[], removed: ReadonlySet<string>): void {
    const items = this.#itemsOf(list);
    const indent = ' '.repeat(this.#columnOf(items[0]?.start ?? 0));
    const rest = new Map(put.map((entry) => [entry.name, entry]));
    const isOwn = ({ name }: Item): boolean => rest.has(name) || removed.has(name);
    const isEmptied = items.every(isOwn) && put.length === 0;
    for (const item of items.filter(isOwn)) {
      const entry = rest.get(item.name);
      rest.delete(item.name);
      if (entry !== undefined) {
        this.#edits.push({ start: item.start, end: item.end, text: this.#blockText([entry], indent).trimStart() });
      } else {
        this.#edits.push({ start: this.#lineStart(item.start), end: this.#behindLine(item.end), text: '' });
      }
    }
    if (isEmptied) this.#edits.push({ start: behindColon(pair), end: behindColon(pair), text: ' []' });
    if (rest.size === 0) return;
    const last = items.at(-1) as Item;
    this.#insertLines(this.#placeBeside(last.start, last.end), this.#blockText([...rest.values()], indent));
  }

  #changeFlow(list: YAMLSeq, put: readonly Entry[], removed: ReadonlySet<string>): void {
    const items = this.#itemsOf(list);
    const names = new Set([...put.map(({ name }) => name), ...removed]);
    const kept = items.filter(({ name }) => !names.has(name));
    const first = items[0] as Item;
    const last = items.at(-1) as Item;
    // Items are separated as the first one is from the bracket.
    const space = this.#text.slice((list.range?.[0] ?? 0) + 1, first.start);
    const parts = [
      ...kept.map(({ start, end }) => this.#text.slice(start, end)),
      ...put.map((entry) => JSON.stringify(entry)),
    ];
    this.#edits.push({ start: first.start, end: last.end, text: parts.join(`,${space === '' ? ' ' : space}`) });
  }

  #addFields(): void {
    if (Object.keys(this.#added).length === 0) return;
    const last = this.#root.items.at(-1);
    const end = last === undefined ? (this.#root.range?.[0] ?? 0) + 1 : this.#endOf(last.value ?? last.key);
    if (this.#isFlow) {
      const fields = JSON.stringify(this.#added).slice(1, -1);
      this.#edits.push({ start: end, end, text: last === undefined ? fields : `, ${fields}` });
      return;
    }
    const indent = ' '.repeat(this.#columnOf(this.#root.range?.[0] ?? 0));
    const index = this.#placeBeside(last?.key.range?.[0] ?? end, end);
    this.#insertLines(index, indented(writeYaml(this.#added).trimEnd(), indent, this.#lineEnd));
  }

  /**
   * Returns the place for new lines behind a node. If the node ends with the file, in a text block without a last line
   * feed, returns the place before the node: more lines would add a line feed to the text.
   */
  #placeBeside(start: number, end: number): number {
    const index = this.#behindLine(end);
    const isOpen = index === this.#text.length && !this.#text.endsWith('\n');
    return isOpen && endsInTextBlock(this.#root) ? this.#lineStart(start) : index;
  }

  #insertLines(index: number, lines: string): void {
    const isLineStart = index === 0 || this.#text[index - 1] === '\n';
    this.#edits.push({
      start: index,
      end: index,
      text: isLineStart ? `${lines}${this.#lineEnd}` : `${this.#lineEnd}${lines}`,
    });
  }

  #blockText(entries: readonly Entry[], indent: string): string {
    return indented(writeYaml(entries).trimEnd(), indent, this.#lineEnd);
  }

  #itemsOf(list: YAMLSeq): readonly Item[] {
    const tokens = (list.srcToken as CST.BlockSequence | CST.FlowCollection | undefined)?.items ?? [];
    return list.items.map((item, index) => {
      const node = item as { readonly range?: readonly number[] | null };
      const dash = tokens[index]?.start.find(({ type }) => type === 'seq-item-ind');
      return { name: nameOf(item), start: dash?.offset ?? node.range?.[0] ?? 0, end: this.#endOf(item) };
    });
  }

  /** Returns the place behind the last character of a node, without spaces and comments that follow. */
  #endOf(node: unknown): number {
    const isBlock = (isMap(node) || isSeq(node)) && node.flow !== true && node.items.length > 0;
    if (isBlock) {
      const last = node.items.at(-1);
      return this.#endOf(isMap(node) ? ((last as Pair).value ?? (last as Pair).key) : last);
    }
    const [start = 0, end = 0] = (node as { readonly range?: readonly number[] | null } | null)?.range ?? [];
    return start + this.#text.slice(start, end).trimEnd().length;
  }

  #lineStart(index: number): number {
    return index === 0 ? 0 : this.#text.lastIndexOf('\n', index - 1) + 1;
  }

  #columnOf(index: number): number {
    return index - this.#lineStart(index);
  }

  /** Returns the beginning of the next line, or the end of the text. */
  #behindLine(index: number): number {
    const end = this.#text.indexOf('\n', index);
    return end < 0 ? this.#text.length : end + 1;
  }
}

function endsInTextBlock(node: unknown): boolean {
  if (isMap(node)) return endsInTextBlock(node.items.at(-1)?.value);
  if (isSeq(node)) return endsInTextBlock(node.items.at(-1));
  return isScalar(node) && node.type?.startsWith('BLOCK') === true;
}

function nameOf(item: unknown): string {
  const name = isMap<Scalar<string>>(item) ? item.items.findLast(({ key }) => key.value === 'name')?.value : undefined;
  return isScalar<string>(name) ? name.value : '';
}

function behindColon({ key, srcToken }: Pair<Scalar<string>>): number {
  const colon = srcToken?.sep?.find(({ type }) => type === 'map-value-ind');
  return colon === undefined ? (key.range?.[1] ?? 0) : colon.offset + 1;
}

function indented(text: string, indent: string, lineEnd: string): string {
  return text
    .split('\n')
    .map((line) => indent + line)
    .join(lineEnd);
}
