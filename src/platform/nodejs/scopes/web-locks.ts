/**
 * Gives each simulation its own `navigator.locks`. As on real threads, all its actors share the locks, and those of a
 * thread are released when it ends. Follows https://www.w3.org/TR/web-locks/.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Restore } from '../patch.ts';
import type { Simulated } from './scope.ts';
import { patch } from './scoped-patch.ts';
import type { Callback } from './timer-functions.ts';

interface LockOptions {
  readonly mode?: string;
  readonly ifAvailable?: boolean;
  readonly steal?: boolean;
  readonly signal?: AbortSignal;
}

interface LockRequest {
  readonly name: string;
  readonly mode: string;
  readonly grant: () => void;
  readonly reject: (error: unknown) => void;
  isHeld: boolean;
}

/** The requests for each lock of each simulation, with the holders first. */
const tables = new WeakMap<object, Map<string, LockRequest[]>>();

export function simulateWebLocks(): readonly Restore[] {
  const locks = (globalThis as { readonly navigator?: { readonly locks?: object } }).navigator?.locks;
  // A test environment such as happy-dom has its own navigator.
  if (locks === undefined) return [];
  return [
    patch(locks, 'request', (simulated, args, real) => {
      const options = ((args.length > 2 ? args[1] : null) ?? {}) as LockOptions;
      const name = String(args[0]);
      const callback = args.at(-1);
      // Node.js rejects with its own error.
      if (typeof callback !== 'function' || name.startsWith('-') || isRefused(options)) return real();
      return request(simulated, name, options, callback as Callback);
    }),
    patch(locks, 'query', async (simulated) => {
      const all = [...tableOf(simulated).values()].flat();
      const listed = (isHeld: boolean): readonly object[] =>
        all.filter((each) => each.isHeld === isHeld).map(({ name, mode }) => ({ name, mode, clientId: 'simulated' }));
      return { held: listed(true), pending: listed(false) };
    }),
  ];
}

function isRefused({ mode = 'exclusive', ifAvailable = false, steal = false, signal }: LockOptions): boolean {
  if (mode !== 'exclusive' && (mode !== 'shared' || steal)) return true;
  return signal === undefined ? steal && ifAvailable : signal.aborted !== false || steal || ifAvailable;
}

function request(simulated: Simulated, name: string, options: LockOptions, callback: Callback): Promise<unknown> {
  const { mode = 'exclusive', ifAvailable, steal, signal } = options;
  const queue = tableOf(simulated).get(name) ?? [];
  tableOf(simulated).set(name, queue);
  if (ifAvailable && !canJoin(queue, mode)) return Promise.resolve(null).then(callback);
  return new Promise((resolve, reject) => {
    const leave = (): void => {
      forget();
      if (queue.includes(own)) queue.splice(queue.indexOf(own), 1);
      grantNext(queue);
    };
    const abort = (): void => {
      leave();
      reject(signal?.reason);
    };
    const use = (): void => void Promise.resolve({ name, mode }).then(callback).finally(leave).then(resolve, reject);
    const grant = AsyncResource.bind(() => {
      signal?.removeEventListener('abort', abort);
      simulated.startTimer('setImmediate', use, 0, []);
    });
    const own: LockRequest = { name, mode, grant, reject, isHeld: false };
    const forget = simulated.atDeath(leave);
    if (!simulated.isAlive()) return;
    signal?.addEventListener('abort', abort, { once: true });
    const robbed = steal ? queue.splice(0, queue.filter(({ isHeld }) => isHeld).length, own) : [];
    if (!steal) queue.push(own);
    for (const holder of robbed) holder.reject(new DOMException('The operation was aborted', 'AbortError'));
    grantNext(queue);
  });
}

function canJoin(earlier: readonly LockRequest[], mode: string): boolean {
  return earlier.every((each) => each.mode === 'shared' && mode === 'shared');
}

function grantNext(queue: readonly LockRequest[]): void {
  for (const [index, next] of queue.entries()) {
    if (index > 0 && !canJoin(queue.slice(0, 1), next.mode)) return;
    if (!next.isHeld) next.grant();
    next.isHeld = true;
  }
}

function tableOf({ realm: { machine } }: Simulated): Map<string, LockRequest[]> {
  const table = tables.get(machine) ?? new Map<string, LockRequest[]>();
  tables.set(machine, table);
  return table;
}
