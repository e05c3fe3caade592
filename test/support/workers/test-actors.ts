/** A thread with actors for tests: they reply, throw, write to frozen objects, block, and use up memory. */
import { runWorker } from '../../../src/platform/threads/worker-main.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../src/runtime/actor/input.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';

function step(_state: unknown, input: Input): readonly Effect[] {
  if (input.type !== 'ask') return [];
  const body = input.body as unknown as { type: string; request: unknown };
  if (body.type === 'throw') throw new Error('told to throw');
  if (body.type === 'thaw') delete (Object.freeze({ is: 'frozen' }) as { is?: string }).is;
  if (body.type === 'block') for (;;);
  if (body.type === 'eat') eat();
  return [{ type: 'reply', request: input.request, body: body.request }];
}

function eat(): void {
  const eaten: number[][] = [];
  for (;;) eaten.push(Array.from({ length: 100_000 }, (_, index) => index + eaten.length));
}

const role = defineRole({ name: 'test', machine: { init: () => null, step } });

runWorker([role]);
