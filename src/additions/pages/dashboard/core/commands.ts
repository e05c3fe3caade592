/** Parses the commands that the page of a dashboard sends: those of the CLI, and one that only the page has. */
import { argumentProblem, exactFields, listOf, oneOf, text } from '../../../../base/argument-checks.ts';
import { type ControlCommand, parseControlCommand } from '../../../../cli/core/control.ts';
import { faultNames } from '../../../../cluster/faults/core/kinds.ts';
import type { HealFault } from './source.ts';

export type ParsedCommand =
  | { readonly type: 'command'; readonly command: ControlCommand | HealFault }
  | { readonly type: 'malformed'; readonly message: string };

export const healFaultFields = { fault: oneOf(...faultNames), targets: listOf(text()) };

export function parseCommand(body: string): ParsedCommand {
  const command = jsonIn(body);
  if (command?.type !== 'healFault') return parseControlCommand(body);
  const message = argumentProblem('', exactFields({ type: text(), ...healFaultFields }), command);
  return message === null ? { type: 'command', command: command as HealFault } : { type: 'malformed', message };
}

function jsonIn(body: string): { readonly type?: unknown } | null {
  try {
    return JSON.parse(body);
  } catch {
    return null;
  }
}
