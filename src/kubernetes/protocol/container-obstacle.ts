/** What a container runtime on threads reports when the built-in shell meets something that it does not model. */
import type { Leak } from '../../runtime/ports/actor-scopes.ts';

/** The report is sent as the field `text` of a log entry with this message, which is not written to any log. */
export const containerObstacleMessage = 'a container has met an obstacle';

/** A test accepts an obstacle in a script by its file and line. */
export function obstacleLeak(text: string): Leak {
  const [, file, line] = /^(\S+), line (\d+): /.exec(text) ?? [];
  const name = file === undefined ? text : `${file}:${line}`;
  return { type: 'obstacle', name, caller: name, text };
}
