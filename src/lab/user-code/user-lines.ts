/**
 * Finds the lines of the user's source code at which errors are thrown and requests are made, so that reports and
 * traces can show them.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, readFileSync } from 'node:fs';
import { userFrames } from '../../platform/system/stack-frames.ts';
import { setCallTracer } from '../../runtime/spawned/call-sites.ts';
import type { SourceLine } from '../stress/core/source-line.ts';

const callSites = new AsyncLocalStorage<string | undefined>();
let recordings = 0;

/** Returns the line of the user's code at which an error was thrown, preferring that of its innermost cause. */
export function sourceOf(error: unknown): SourceLine | undefined {
  const [frame] = causesOf(error)
    .toReversed()
    .flatMap(({ stack }) => userFrames(String(stack)));
  if (frame === undefined) return undefined;
  const lines = existsSync(frame.file) ? readFileSync(frame.file, 'utf8').split('\n') : [];
  return { ...frame, code: lines[frame.line - 1]?.trim() ?? '' };
}

/** Returns an error, its cause, the cause of that, and so on. */
export function causesOf(error: unknown): readonly Partial<Error>[] {
  const chain = new Set<Partial<Error>>();
  for (let each = error; each instanceof Object && !chain.has(each); each = (each as Error).cause) chain.add(each);
  return [...chain];
}

/** While `run` lasts, each request of the user's code remembers its line. That makes each call slower. */
export async function withCallSites<T>(run: () => Promise<T>): Promise<T> {
  recordings += 1;
  setCallTracer({ caller, current: () => callSites.getStore(), within: (line, work) => callSites.run(line, work) });
  try {
    return await run();
  } finally {
    recordings -= 1;
    if (recordings === 0) {
      setCallTracer(null);
      callSites.disable();
    }
  }
}

function caller(): string | undefined {
  // Functions that only await the result have not made the call.
  const [direct = ''] = String(new Error('call').stack).split('    at async ');
  const [frame] = userFrames(direct);
  return frame && `${frame.file}:${frame.line}`;
}
