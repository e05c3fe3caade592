/**
 * Numbers the definitions of modules that Node.js, tsx, Vitest or a browser evaluates. These do not say when an
 * evaluation begins or ends, so the first definition of a module is the reference: the function that has made it is the
 * top-level code, and a repeat of its call is a new evaluation. Stack frames are only compared with those of the same
 * compiled code, so its layout does not matter. If the reference is wrong, the module has no top-level definition, and
 * `findDefinition` refuses the number.
 */

/** The position of a definition among those of its module. Both numbers count from 0. */
export interface Position {
  /** Counts from the last time that the call of the first definition ran, as it does in each new evaluation. */
  readonly index: number;
  /** Counts across evaluations. */
  readonly total: number;
}

/** The evaluations of one module with the same compiled code. */
interface History {
  readonly firstCall: Call;
  readonly definitions: unknown[];
  lastBeginning: number;
}

interface Call {
  /** Differs for each compiled form of the module. */
  readonly script: string;
  /** Stands for the module's outermost function on the stack. */
  readonly root: number | null;
  /** The calls that lead from that function to `defineActor`. */
  readonly path: string;
}

/** The part of V8's CallSite that is needed here. */
interface Frame {
  getFileName(): string | null | undefined;
  getEnclosingLineNumber(): number | null;
  getEnclosingColumnNumber(): number | null;
  getFunctionName(): string | null;
  getPosition(): number;
  getScriptHash?(): string;
}

const historiesKey = Symbol.for('threemaster.definitionHistories');
const shared = globalThis as { [historiesKey]?: Map<string, Map<string, History>> };

/** Returns null if the top-level code of the definition's module is not running. */
export function recordNativeDefinition(definition: { readonly module: string }): Position | null {
  const call = callFrom(definition.module);
  if (call === null) return null;
  const histories = historiesOf(definition.module);
  const history = histories.get(call.script) ?? { firstCall: call, definitions: [], lastBeginning: 0 };
  if (call.root !== history.firstCall.root) return null;
  histories.set(call.script, history);
  const total = history.definitions.push(definition) - 1;
  if (call.path !== '' && call.path === history.firstCall.path) history.lastBeginning = total;
  return { index: total - history.lastBeginning, total };
}

/** Returns the definitions of a module that the thread shares, such as one of a package. */
export function nativeDefinitions(module: string): readonly unknown[] {
  return [...historiesOf(module).values()].at(-1)?.definitions ?? [];
}

function historiesOf(module: string): Map<string, History> {
  shared[historiesKey] ??= new Map();
  const histories = shared[historiesKey].get(module) ?? new Map();
  shared[historiesKey].set(module, histories);
  return histories;
}

function callFrom(module: string): Call | null {
  const frames = currentFrames();
  // Only V8 shows its frames. In other browsers each module is evaluated once, on the thread of its actors.
  if (frames === null) return { script: '', root: null, path: '' };
  const file = pathOf(module);
  const depth = frames.findLastIndex((frame) => canBeTopLevel(frame) && pathOf(frame.getFileName() ?? '') === file);
  const outermost = frames[depth];
  if (outermost === undefined) return null;
  const calls = frames.slice(0, depth + 1).map((frame) => frame.getPosition());
  return { script: outermost.getScriptHash?.() ?? '', root: outermost.getEnclosingColumnNumber(), path: calls.join() };
}

function currentFrames(): readonly Frame[] | null {
  const v8 = Error as { prepareStackTrace?: unknown; stackTraceLimit?: unknown };
  const { prepareStackTrace, stackTraceLimit } = v8;
  v8.prepareStackTrace = (_: unknown, frames: unknown) => frames;
  v8.stackTraceLimit = 100;
  const frames: unknown = new Error('frames').stack;
  Object.assign(v8, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(frames) ? frames : null;
}

/** Rules out most late calls before their module has to be loaded again. */
function canBeTopLevel(frame: Frame): boolean {
  return (frame.getEnclosingLineNumber() ?? 0) <= 1 && !/^[\w$]+$/.test(frame.getFunctionName() ?? '');
}

/** Returns the same string for the path and the URL of a file. */
function pathOf(name: string): string {
  const path = /^\w\w+:\/\//.test(name) ? decodeURIComponent(new URL(name).pathname) : name.replace(/\?.*/, '');
  return path.replaceAll('\\', '/').replace(/^\/(?=\w:)/, '');
}
