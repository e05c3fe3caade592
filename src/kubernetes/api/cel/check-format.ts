/**
 * Checks at compile time that the arguments of a CEL `format` call match its format string, if both are literals. For
 * example, `'%d'.format(['a'])` is rejected.
 * Models stringFormatValidator of google/cel-go ext/formatting.go.
 */
import { typeOfNode } from './check.ts';
import { type ClauseLetter, clauseErrorMessage, clauseTakes, replaceClauses } from './format-text.ts';
import { CompileError, childrenOf, invocationOf, type Node } from './syntax.ts';
import { EvaluationError } from './values.ts';

/** Throws CompileError. The types of the expression must be checked. */
export function checkFormats(node: Node): void {
  for (const inner of childrenOf(node)) checkFormats(inner);
  if (node.op === 'rcall' && invocationOf(node).name === 'format') checkCall(node);
}

function checkCall(call: Node): void {
  const { receiver, args } = invocationOf(call);
  if (receiver?.op !== 'value' || typeof receiver.args !== 'string' || args[0]?.op !== 'list') return;
  const given = args[0].args as readonly Node[];
  const check = (node: Node, letter: ClauseLetter): void => {
    const { name } = typeOfNode(node);
    if (name !== 'dyn' && !clauseTakes(letter, name))
      throw new CompileError(clauseErrorMessage(letter, name), node.pos);
    if (node.op === 'list' || node.op === 'map') for (const inner of (node.args as Node[]).flat()) check(inner, letter);
  };
  let used = 0;
  try {
    replaceClauses(receiver.args, given, (node, letter) => {
      check(node, letter);
      used += 1;
      return '';
    });
  } catch (error: unknown) {
    throw error instanceof EvaluationError ? new CompileError(error.message, call.pos) : error;
  }
  if (used === given.length) return;
  throw new CompileError(
    `too many arguments supplied to string.format (expected ${used}, got ${given.length})`,
    call.pos,
  );
}
