/** Faults that can happen to a program and its connection to the cluster, and their text form. */
import { type InjectionPoint, parsePoint, pointText } from './injection-point.ts';

export const failoverActions = ['pause leader', 'cut off leader', 'kill leader', 'fail over masters'] as const;

/**
 * A fault of a program with two replicas. It begins before the cluster gets a request of the leader, or while the
 * cluster is at rest before a step. A fault of the leader lasts until the other replica has taken over.
 */
export type FailoverFault = { readonly type: 'failover'; readonly action: (typeof failoverActions)[number] } & (
  | { readonly point: InjectionPoint }
  | { readonly before: number }
);

/**
 * A fault of one run.
 * - `crashBefore`: the program is killed before the cluster gets a request.
 * - `crashAfter`: the request is done, and the program is killed before it gets the answer. With `downUntil`, it is
 *   started again when that step of the scenario has been applied.
 * - `lostAnswer`: the request is done, but the program gets a broken connection.
 * - `droppedEvents`: the program gets no watch events of a resource from the beginning of step `from` to the end of
 *   step `to`. Then it has to list the resource again, so that it never sees the states between.
 * - `staleCache`: after step `after` the program is killed and started again. Its API server has a stale cache, as it
 *   was after a change of one of the scenario's objects. Only the resource of this object is stale. Later the server
 *   catches up.
 * - `staleServer`: the same with all resources.
 */
export type ProgramFault =
  | { readonly type: 'crashBefore' | 'lostAnswer'; readonly point: InjectionPoint }
  | { readonly type: 'crashAfter'; readonly point: InjectionPoint; readonly downUntil: number | null }
  | { readonly type: 'droppedEvents'; readonly resource: string; readonly from: number; readonly to: number }
  | {
      readonly type: 'staleCache' | 'staleServer';
      readonly after: number;
      readonly step: number;
      readonly change: number;
    }
  | FailoverFault;

const separator = ', then ';
const examples = [
  'crash before create secrets default/web in step 1',
  'crash after create secrets default/web in step 1 [until step 2]',
  'lost answer to create secrets default/web in step 1',
  'dropped watch events of secrets from step 1 to 2',
  'stale cache|server after step 2 as of change 1 in step 1',
  ...failoverActions.map((action) => `${action} at create secrets default/web in step 1 | before step 2`),
];

export function faultText(fault: ProgramFault): string {
  switch (fault.type) {
    case 'crashBefore':
      return `crash before ${pointText(fault.point)}`;
    case 'crashAfter':
      return `crash after ${pointText(fault.point)}${fault.downUntil === null ? '' : ` until step ${fault.downUntil}`}`;
    case 'lostAnswer':
      return `lost answer to ${pointText(fault.point)}`;
    case 'droppedEvents':
      return `no news of ${fault.resource} from step ${fault.from} to ${fault.to}`;
    case 'staleCache':
    case 'staleServer': {
      const what = fault.type === 'staleCache' ? 'cache' : 'server';
      return `old ${what} after step ${fault.after} as of change ${fault.change} in step ${fault.step}`;
    }
    case 'failover':
      return `${fault.action} ${'point' in fault ? `at ${pointText(fault.point)}` : `before step ${fault.before}`}`;
  }
}

/** Returns the faults of a run as one text, which `parseFaults` takes. */
export function faultsText(faults: readonly ProgramFault[]): string {
  return faults.map(faultText).join(separator);
}

/** Parses a text of `faultsText`. Throws RangeError for other texts. */
export function parseFaults(text: string): readonly ProgramFault[] {
  return text.split(separator).map((part) => {
    const fault = parseRequestFault(part) ?? parseServerFault(part) ?? parseFailover(part);
    if (fault !== null) return fault;
    const forms = examples.map((example) => `  ${example}`).join('\n');
    throw new RangeError(
      `'${part}' is not a fault. Copy one from a report. They have these forms, joined by '${separator}':\n${forms}`,
    );
  });
}

/** Returns why a fault cannot happen with these numbers of replicas and masters, or null if it can. */
export function obstacleTo(fault: ProgramFault, replicas: number, masters: number, hasSignals: boolean): string | null {
  if (fault.type !== 'failover') return replicas === 1 ? null : `needs 1 replica, not ${replicas}`;
  if (replicas === 1) return 'needs 2 replicas, not 1';
  if (fault.action === 'pause leader' && !hasSignals) return 'needs the signal SIGSTOP, which Windows lacks';
  return fault.action === 'fail over masters' && masters < 3 ? `needs at least 3 masters, not ${masters}` : null;
}

function parseRequestFault(text: string): ProgramFault | null {
  const [, what, where = '', until] =
    /^(crash before|crash after|lost answer to) (.*?)(?: until step (\d+))?$/.exec(text) ?? [];
  const point = parsePoint(where);
  if (point === null) return null;
  if (what === 'crash after')
    return { type: 'crashAfter', point, downUntil: until === undefined ? null : Number(until) };
  return until === undefined ? { type: what === 'crash before' ? 'crashBefore' : 'lostAnswer', point } : null;
}

function parseServerFault(text: string): ProgramFault | null {
  const [, resource, from, to] =
    /^(?:no news|dropped watch events) of (\S+) from step (\d+) to (\d+)$/.exec(text) ?? [];
  if (resource !== undefined) return { type: 'droppedEvents', resource, from: Number(from), to: Number(to) };
  const [, what, after, change, step] =
    /^(?:old|stale) (cache|server) after step (\d+) as of change (\d+) in step (\d+)$/.exec(text) ?? [];
  const type = what === 'cache' ? 'staleCache' : 'staleServer';
  return what === undefined ? null : { type, after: Number(after), step: Number(step), change: Number(change) };
}

function parseFailover(text: string): ProgramFault | null {
  const action = failoverActions.find((each) => text.startsWith(each));
  if (action === undefined) return null;
  const [, where = '', before] = /^ (?:at (.*)|before step (\d+))$/.exec(text.slice(action.length)) ?? [];
  if (before !== undefined) return { type: 'failover', action, before: Number(before) };
  const point = parsePoint(where);
  return point === null ? null : { type: 'failover', action, point };
}
