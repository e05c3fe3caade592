/** Writes a run of the playground as a Vitest test that uses only the public library. */
import { applyOptions, type Call, type Holder, lockOptions, type Performed } from './core/calls.ts';
import { optionsOf, type Setup } from './core/setup.ts';

const imports = ["import { Cluster } from 'threemaster';", "import { expect, onTestFinished, test } from 'vitest';"];

/** `end` is the last moment of the run, which must be later than all actions. */
export function exportedTest(
  setup: Setup,
  performed: readonly Performed[],
  end: { readonly atMs: number; readonly hash: string },
): string {
  /** The holders whose variable is a Promise, because the next action began before they had the lock. */
  const waiting = new Set<Holder>();
  const steps = performed.flatMap(({ action, end: ended }, index) => {
    const hasEnded = ended !== null && ended.atMs < (performed[index + 1]?.action ?? end).atMs;
    const code = codeOf(action, waiting);
    const lines = (...statements: string[]): string[] => [`await until(${action.atMs});`, ...statements];
    if (hasEnded && ended.error !== null)
      return lines(`await expect(async () => ${code}).rejects.toThrow(${literal(ended.error)});`);
    if (action.type !== 'acquireLock') return lines(hasEnded ? `await ${code};` : `meanwhile(${code});`);
    if (hasEnded) return lines(`const ${action.holder} = await ${code};`);
    waiting.add(action.holder);
    return lines(`const ${action.holder} = ${code};`, `meanwhile(${action.holder});`);
  });
  const meanwhile = `  // A call that is still open at the next step. It may fail.
  const meanwhile = (call: Promise<unknown>) => void call.catch(() => {});
`;
  return `${imports.join('\n')}

test('a run from the playground', { timeout: ${60_000 * Math.ceil(1 + end.atMs / 600_000)} }, async () => {
  const cluster = await Cluster.start(${literal(optionsOf(setup))});
  onTestFinished(() => cluster.stop());
  const until = (atMs: number) => cluster.sleep(atMs - cluster.nowMs());
${steps.some((step) => step.startsWith('meanwhile')) ? meanwhile : ''}
${[...steps, `await until(${end.atMs});`].map((step) => `  ${step}\n`).join('')}
  // The hash covers every message. It changes with the steps, and with the version of Threemaster.
  expect(cluster.traceHash()).toBe(${literal(end.hash)});
});
`;
}

function codeOf(call: Call, waiting: ReadonlySet<Holder>): string {
  const invoked = (method: string, ...args: unknown[]): string => `${method}(${args.map(literal).join(', ')})`;
  switch (call.type) {
    case 'kill':
    case 'resume':
    case 'restart':
    case 'removeMaster':
      return invoked(`cluster.${call.type}`, call.member);
    case 'pause':
      return invoked('cluster.pause', call.member, ...(call.forMs === undefined ? [] : [{ forMs: call.forMs }]));
    case 'partition':
      return invoked('cluster.partition', ...call.groups);
    case 'heal':
    case 'addMaster':
      return invoked(`cluster.${call.type}`);
    case 'healFault':
      return invoked('cluster.faults.heal', { fault: call.fault, targets: call.targets });
    case 'faults':
      return invoked('cluster.faults.run', call.plan);
    case 'apply': {
      const client = call.master === undefined ? 'cluster' : invoked('cluster.apiOf', call.master);
      return invoked(`${client}.apply`, call.manifest, applyOptions);
    }
    case 'acquireLock':
      return invoked('cluster.acquireLock', call.lock, lockOptions);
    case 'put': {
      const lock = call.fence && (waiting.has(call.fence) ? `(await ${call.fence})` : call.fence);
      return invoked(`${lock ?? 'cluster.store'}.put`, call.key, call.value);
    }
  }
}

/** Returns the source text of a JSON value. Whatever a string contains, it stays a string. */
function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value === 'string') {
    if (/^[ -&(-[\]-~]*$/.test(value)) return `'${value}'`;
    return /^[\n -#%-[\]-_a-~]*$/.test(value) ? `\`${value}\`` : JSON.stringify(value);
  }
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([name, field]) => `${/^[a-z]\w*$/i.test(name) ? name : `[${literal(name)}]`}: ${literal(field)}`,
  );
  return `{ ${fields.join(', ')} }`;
}
