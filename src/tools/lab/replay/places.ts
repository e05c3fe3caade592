/** The senders and receivers of messages, and their names for people. */
import type { RunMessage } from './run-message.ts';

const clientPath = 'main/bridge';
/** The controller that `exploreCrashes` tests. Its messages leave the program like those of other clients. */
export const controllerPath = 'main/controller';

/** Returns whether an actor is a part of the test. */
export function isProgram(path: string): boolean {
  return path === clientPath || path === controllerPath;
}

export function isStore(path: string): boolean {
  return path.endsWith('/store');
}

export function isApiServer(path: string): boolean {
  return path.endsWith('/apiserver');
}

export function isCollector(path: string): boolean {
  return path.endsWith('/garbage-collector');
}

/** Returns whether a message is between stores and API servers, and so a step of the work on a request. */
export function isInner({ from, to }: RunMessage): boolean {
  return [from, to].every((path) => isStore(path) || isApiServer(path));
}

/** Returns the name of an actor for people. */
export function placeOf(path: string): string {
  if (isProgram(path)) return path === clientPath ? 'client' : 'controller';
  return path.replace('/controllers/', '/');
}

export function memberOf(path: string): string {
  return path.split('/', 1)[0] ?? '';
}
