/**
 * Classifies the senders and receivers of recorded messages by their actor paths (test code, spawned actor, store, API
 * server), and gives them the short names that traces print.
 */
import type { RunMessage } from './run-message.ts';

/** The actor through which the test program reaches the cluster. It stands for all test code except named clients. */
export const programPath = 'main/bridge';
/** The controller that `exploreCrashes` tests. */
export const controllerPath = 'main/controller';

export function clientPath(name: string): string {
  return `main/${name}`;
}

/** Returns the actor path for a fault target: `client-0` becomes `main/client-0`, and `program` the bridge. */
export function pathOfTarget(target: string): string {
  if (target === 'program') return programPath;
  return isProgram(clientPath(target)) ? clientPath(target) : target;
}

/** Returns whether an actor is a part of the test. */
export function isProgram(path: string): boolean {
  return /^main\/(bridge|controller|client-\d+)$/.test(path);
}

/** Returns whether the code of the user sends the requests of an actor. */
export function isUser(path: string): boolean {
  return isProgram(path) || isSpawned(path);
}

export function isStore(path: string): boolean {
  return path.endsWith('/store') && !isSpawned(path);
}

export function isApiServer(path: string): boolean {
  return path.endsWith('/apiserver') && !isSpawned(path);
}

export function isCollector(path: string): boolean {
  return path.endsWith('/garbage-collector');
}

/** Returns whether a message is between stores and API servers, and so a step of the work on a request. */
export function isInner({ from, to }: RunMessage): boolean {
  return [from, to].every((path) => isStore(path) || isApiServer(path));
}

/** Returns the name of an actor for people. */
export function displayNameOf(path: string): string {
  if (isProgram(path)) return path === programPath ? 'client' : path.slice(clientPath('').length);
  return path.replace('/controllers/', '/');
}

/** Each client and each pod counts as a member of its own. */
export function memberOf(path: string): string {
  if (isProgram(path) || path.startsWith('pod/')) return displayNameOf(path);
  return path.split('/', 1)[0] ?? '';
}

/** Returns whether the user has spawned an actor. In simulation, all others are parts of a member. */
export function isSpawned(path: string): boolean {
  return /^(?!(master|node)-\d+(\/|$)|(main|machine)\/)[a-z0-9-]+(\/[a-z0-9-]+)*$/.test(path);
}

/** Returns the number of the last message before the first one of a workload's client, or 0 if there is no client. */
export function endOfSetup(messages: readonly RunMessage[]): number {
  return (messages.find(({ from }) => from.startsWith(clientPath('client-')))?.number ?? 1) - 1;
}
