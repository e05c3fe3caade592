/** Finds where the values of a YAML document are written, for error messages. */
import { isMap, isScalar, isSeq, LineCounter, type Node } from 'yaml';
import { parsedDocument } from './read-document.ts';

export interface Place {
  /** The line of the key, or of the item in a list. Begins with 1. */
  readonly line: number;
  /** A scalar as it is written, such as `1.30`. */
  readonly source: string | undefined;
  /** By key or by index. Empty for scalars and aliases. */
  readonly children: ReadonlyMap<string, Place>;
}

/** Returns the place of the only document of a string. Empty documents do not count. Throws YamlError. */
export function placesIn(text: string): Place {
  const lines = new LineCounter();
  const placeOf = (node: unknown, head: unknown): Place => ({
    line: lines.linePos((head as Node | null | undefined)?.range?.[0] ?? 0).line,
    source: isScalar(node) ? String(node.value) : undefined,
    children: new Map(childrenOf(node)),
  });
  const childrenOf = (node: unknown): readonly (readonly [string, Place])[] => {
    if (isMap(node)) return node.items.map(({ key, value }) => [String(key), placeOf(value, key)]);
    return isSeq(node) ? node.items.map((item, index) => [String(index), placeOf(item, item)]) : [];
  };
  const root = parsedDocument(withoutSeparators(text), lines)?.contents;
  return placeOf(root, root);
}

/** Returns the text as a single document, with the same line numbers. */
export function withoutSeparators(text: string): string {
  return text.replaceAll(/^(---|\.\.\.|%).*/gm, '');
}
