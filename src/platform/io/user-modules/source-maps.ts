/** Lets stack traces name the files and lines of the user, instead of those of compiled scripts. */

import { SourceMap, type SourceMapping } from 'node:module';
import type { CompiledFile } from '../../../runtime/ports/modules-port.ts';
import { pathOf } from './module-url.ts';

/** By the names of the scripts. A map is parsed when it is first needed. */
const maps = new Map<string, SourceMap | string>();
let installed: typeof Error.prepareStackTrace | null = null;

/** Maps the frames of a script from now on. Other frames stay as Node.js, tsx or Vitest show them. */
export function mapStackTraces({ name, sourceMap }: CompiledFile): void {
  if (!maps.has(name)) maps.set(name, sourceMap);
  const former: typeof Error.prepareStackTrace | undefined = Error.prepareStackTrace;
  if (former === installed) return;
  installed = (error, frames) => {
    const stack: unknown = former?.(error, frames) ?? [error, ...frames].join('\n    at ');
    return typeof stack === 'string' ? frames.reduce(withOriginalPosition, stack) : stack;
  };
  Error.prepareStackTrace = installed;
}

function withOriginalPosition(stack: string, frame: NodeJS.CallSite): string {
  const name = frame.getFileName() ?? '';
  const known = maps.get(name);
  if (known === undefined) return stack;
  const map = typeof known === 'string' ? new SourceMap(JSON.parse(known)) : known;
  maps.set(name, map);
  const line = frame.getLineNumber() ?? 1;
  const column = frame.getColumnNumber() ?? 1;
  const entry: Partial<SourceMapping> = map.findEntry(line - 1, column - 1);
  const { originalSource, originalLine = 0, originalColumn = 0 } = entry;
  if (originalSource === undefined) return stack;
  const file = pathOf(originalSource);
  return stack.replace(`${name}:${line}:${column}`, () => `${file}:${originalLine + 1}:${originalColumn + 1}`);
}
