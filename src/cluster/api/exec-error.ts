/** The options and the error of `cluster.exec`, apart from its implementation, which is loaded on demand. */
import type { CallOptions, Reference } from './api-options.ts';

export interface ExecOptions extends Reference, CallOptions {
  /** Default: the container that the annotation `kubectl.kubernetes.io/default-container` names, or the first one. */
  readonly container?: string;
}

/** A command of `cluster.exec` has ended with an exit code other than 0. The message has the end of its output. */
export class ExecError extends Error {
  override readonly name = 'ExecError';
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;

  /** @internal */
  constructor(message: string, exitCode: number, stdout: string, stderr: string) {
    super(message);
    this.exitCode = exitCode;
    this.stdout = stdout;
    this.stderr = stderr;
  }
}
