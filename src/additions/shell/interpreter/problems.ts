/**
 * Reports the errors of the built-in shell. An error is either one that the real shell has too, or an obstacle:
 * something that is not modelled, so that the container may behave differently from the real one.
 */
import type { Task } from './tasks.ts';
import { type Shell, UnsupportedError } from './tool.ts';

export const lineEndsRemedy = 'convert the file to LF, for example with dos2unix';
const defaultRemedy =
  'the built-in shell does not support this: do without it, or set a command that starts the service directly';
const ofBashSyntax = /^syntax error|bad substitution|illegal option|^(?:source|\[\[|function|declare|let): not found/i;

/** Writes an error to the shell's standard error. `prefix` is the name of the tool that has thrown it. */
export function* report({ state, machine, streams }: Shell, error: Error, prefix?: string): Task<void> {
  const message = prefix === undefined ? error.message : `${prefix}: ${error.message}`;
  const place = state.place();
  if (machine.programs === undefined) {
    if (error instanceof UnsupportedError) machine.unsupported(message);
    return yield* streams.stderr.write(prefix === undefined ? `${state.name}: ${message}\n` : `${message}\n`);
  }
  const start = place?.text ?? (prefix === undefined ? state.name : undefined);
  const located = [start ?? [], message.replaceAll('\r', '\\r').replaceAll('\uFEFF', '<BOM>')].flat().join(': ');
  // A RUN that is not understood may have converted the file, so the real container can be healthy.
  const isOfLineEnds = place?.hasCrlf === true && (prefix === undefined || message.includes('\r'));
  if (!isOfLineEnds && !(error instanceof UnsupportedError)) {
    const hint = state.isDash && ofBashSyntax.test(message) ? ' (sh is dash here, which lacks the syntax of bash)' : '';
    return yield* streams.stderr.write(`${located}${hint}\n`);
  }
  const problem = isOfLineEnds
    ? `${place.text}: the shell fails on the CRLF line ends of this script: ${lineEndsRemedy}`
    : [located, (error as UnsupportedError).hasRemedy ? [] : defaultRemedy].flat().join('; ');
  machine.unsupported(problem);
  yield* streams.stderr.write(`${problem}\n`);
}
