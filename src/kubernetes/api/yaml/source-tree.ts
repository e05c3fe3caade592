/** Finds where the values of a YAML document are written, for error messages. */
import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Node } from 'yaml';
import { parsedDocument } from './read-document.ts';

export interface SourceNode {
  /** The line of the key, or of the item in a list. Begins with 1. */
  readonly line: number;
  /** A scalar as it is written, such as `1.30`. */
  readonly source: string | undefined;
  /** By key or by index. Those of an alias or a merge are where their anchor is. */
  readonly children: ReadonlyMap<string, SourceNode>;
}

/** Returns the place of the only document of a string. Empty documents do not count. Throws YamlError. */
export function sourceTreeOf(text: string): SourceNode {
  const lines = new LineCounter();
  const anchors = new Map<string, SourceNode>();
  const sourceNodeOf = (node: unknown, head: unknown): SourceNode => {
    const position = {
      source: isScalar(node) ? String(node.value) : undefined,
      children: new Map(childrenOf(node)),
      ...(isAlias(node) && anchors.get(node.source)),
      line: lines.linePos((head as Node | null | undefined)?.range?.[0] ?? 0).line,
    };
    if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, position);
    return position;
  };
  const mergedBy = (node: unknown): readonly (readonly [string, SourceNode])[] =>
    isSeq(node) ? node.items.map(mergedBy).toReversed().flat() : [...sourceNodeOf(node, node).children];
  const childrenOf = (node: unknown): readonly (readonly [string, SourceNode])[] => {
    if (isMap(node))
      return node.items.flatMap(({ key, value }) =>
        String(key) === '<<' ? mergedBy(value) : [[String(key), sourceNodeOf(value, key)]],
      );
    return isSeq(node) ? node.items.map((item, index) => [String(index), sourceNodeOf(item, item)]) : [];
  };
  const root = parsedDocument(withoutSeparators(text), lines)?.contents;
  return sourceNodeOf(root, root);
}

/** Returns the text as a single document, with the same line numbers. */
export function withoutSeparators(text: string): string {
  return text.replaceAll(/^(---|\.\.\.|%).*/gm, '');
}
