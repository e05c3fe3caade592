/** The small changes that mutation testing can make in a source file. */
import { type Node, parseSync, Visitor } from 'oxc-parser';

export interface Mutation {
  readonly file: string;
  readonly line: number;
  readonly operator: 'negated condition' | 'boundary' | 'swapped operator' | 'dropped statement' | 'dropped guard';
  /** The position of `before` in the file. */
  readonly start: number;
  readonly before: string;
  readonly after: string;
}

const boundaries: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const swaps: Readonly<Record<string, string>> = { '&&': '||', '||': '&&', '+': '-', '-': '+' };

/** Returns all mutations of a file, except in assertions, marks and the planted bugs. */
export function mutationsOf(file: string, source: string): readonly Mutation[] {
  const found: Mutation[] = [];
  const spared: Node[] = [];
  const text = ({ start, end }: Node): string => source.slice(start, end);
  const add = (operator: Mutation['operator'], node: Node, after: string): void => {
    const line = source.slice(0, node.start).split('\n').length;
    found.push({ file, line, operator, start: node.start, before: text(node), after });
  };
  const negate = (test: Node): void => add('negated condition', test, `!(${text(test)})`);
  const replaceOperator = (node: Node & { left: Node; right: Node; operator: string }): void => {
    const boundary = boundaries[node.operator];
    const other = boundary ?? swaps[node.operator];
    if (other === undefined) return;
    add(boundary ? 'boundary' : 'swapped operator', node, `((${text(node.left)}) ${other} (${text(node.right)}))`);
  };
  new Visitor({
    LabeledStatement: (node) => void spared.push(node),
    CallExpression: (node) => void (/^(assert|mark)$/.test(text(node.callee)) && spared.push(node)),
    ConditionalExpression: ({ test }) => negate(test),
    BinaryExpression: replaceOperator,
    LogicalExpression: replaceOperator,
    ExpressionStatement: (node) => add('dropped statement', node, ';'),
    IfStatement: (node) => {
      negate(node.test);
      if (node.alternate === null && /^(return|continue|throw)/.test(text(node.consequent)))
        add('dropped guard', node, ';');
    },
  }).visit(parseSync(file, source).program);
  return found.filter(({ start }) => !spared.some((node) => node.start <= start && start < node.end));
}

/** Returns the changed source, or null if the source is not the one that the mutation was made for. */
export function mutated(source: string, { start, before, after }: Mutation): string | null {
  return source.startsWith(before, start) ? source.slice(0, start) + after + source.slice(start + before.length) : null;
}

/** Returns a change that leaves the code as it is, but notes its number when the code runs. See probe.ts. */
export function probeAt(mutation: Mutation, number: number): Mutation {
  const { operator, before } = mutation;
  const note = `globalThis.mutantProbes?.add(${number})`;
  return { ...mutation, after: operator.startsWith('dropped') ? `{ ${note}; ${before} }` : `(${note}, ${before})` };
}

export function overlap(one: Mutation, other: Mutation): boolean {
  const isBefore = (first: Mutation, second: Mutation): boolean => first.start + first.before.length <= second.start;
  return one.file === other.file && !isBefore(one, other) && !isBefore(other, one);
}
