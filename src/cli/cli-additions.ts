/**
 * The interface through which the CLI runs the commands of the additions, which are the optional features in
 * src/additions that the core does not import. The core still declares their flags. Each command returns its exit code.
 */
import { ExtensionPoint } from '../base/extension-point.ts';
import type { Failure } from '../lab/engine/core/failure.ts';
import type { CommandContext } from './control.ts';
import type { Invocation } from './core/invocation.ts';
import type { OperatorRequest } from './core/lab-operator.ts';
import type { ReplayRequest } from './core/lab-replay.ts';
import type { Terminal } from './terminal.ts';

type AddedInvocation = Extract<Invocation, { readonly type: 'playground' | 'push' | 'image' | 'envtest' }>;

export interface CliAdditions {
  /** `version` is that of Threemaster. */
  run(context: CommandContext, invocation: AddedInvocation, version: string): Promise<number>;
  /** Registers the additions with the lab, before one of its commands runs. */
  prepareLab(): Promise<unknown>;
  testOperator(request: OperatorRequest, terminal: Terminal): Promise<number>;
  replayOperator(failure: Failure, request: ReplayRequest, terminal: Terminal): Promise<number>;
  /** Resolves with the reason why this machine cannot run Linux containers, or with null. */
  blockerOfContainers(): Promise<string | null>;
}

export const cliAdditions = new ExtensionPoint<CliAdditions>();
