/** A scene is a sequence of calls whose inputs all grow with one number, such as that of the nodes. */

export type Mode = 'simulated' | 'threads';

/** What the steps of a scene share. */
export interface Input {
  readonly mode: Mode;
  readonly size: number;
  /** `size` different names. */
  readonly names: readonly string[];
  /** An empty folder, which is removed afterwards. */
  readonly folder: string;
}

/** The cluster of one run of a scene. */
export interface Site extends AsyncDisposable {
  /** The processes that are still running, and whose CPU time counts besides that of this one. */
  readonly pids: readonly number[];
}

/**
 * `calls` has names of test/repository/public-surface.txt, separated by commas, and maybe a remark in parentheses. It
 * is null for a preparation, which is not timed. A step makes one call with a large input, or `size` small calls.
 */
export type Step<Subject> = readonly [calls: string | null, run: Run<Subject>, only?: Mode];

/** It has the type of a method, so that one list can hold scenes with different subjects. */
type Run<Subject> = { run(subject: Subject): unknown }['run'];

export interface Scene<Subject extends Site = Site> {
  /** What `size` counts. */
  readonly unit: string;
  /** The smaller size. */
  readonly size: number;
  readonly only?: Mode;
  open(input: Input): Subject;
  readonly steps: readonly Step<Subject>[];
}

/** Makes a call for each item, one after the other. */
export async function inTurn<Item>(items: readonly Item[], call: (item: Item) => unknown): Promise<void> {
  for (const item of items) await call(item);
}

/** Makes a call for each item, all at once. */
export function atOnce<Item, Result>(items: readonly Item[], call: (item: Item) => Result): Promise<Awaited<Result>[]> {
  return Promise.all(items.map((item) => call(item)));
}

export function namesOf(count: number, prefix = 'item'): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
}

export function configMap(name: string, keys: readonly string[] = ['key'], value = 'one') {
  const data = Object.fromEntries(keys.map((key) => [key, value]));
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data } as const;
}

export function deployment(replicas: number) {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec } as const;
}

export const longWait = { timeoutMs: 300_000 } as const;
