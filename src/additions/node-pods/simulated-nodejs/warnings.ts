/** The warnings of a simulated process, which reach its own listeners and its own log. */
import type { deprecate } from 'node:util';

interface WarningOptions {
  readonly type?: string | undefined;
  readonly code?: string | undefined;
  readonly detail?: string | undefined;
}

type EmitWarning = (warning: string | Error, type?: string | WarningOptions, code?: string) => void;

/** Returns `process.emitWarning`. As in Node.js, the listeners and the log get a warning in the next tick. */
export function warningEmitter(ownProcess: () => NodeJS.Process): EmitWarning {
  return (given, type, code) => {
    const options = typeof type === 'object' ? type : { type, code };
    const warning: Error & WarningOptions = typeof given === 'string' ? warningOf(given, options) : given;
    const own = ownProcess();
    if (warning.name === 'DeprecationWarning' && own.noDeprecation === true) return;
    const lines = [`(node:${own.pid}) ${warning.code ? `[${warning.code}] ` : ''}${warning}`, warning.detail ?? []];
    process.nextTick(() => {
      own.stderr.write(`${lines.flat().join('\n')}\n`);
      own.emit('warning', warning);
    });
  };
}

/** Returns `util.deprecate`. The real one would warn in the process of the test. */
export function ownDeprecate(ownProcess: () => NodeJS.Process): typeof deprecate {
  const warnedCodes = new Set<string>();
  return (call, message, code) => {
    let hasWarned = false;
    const warnOnce = (): void => {
      if (hasWarned || warnedCodes.has(code ?? '')) return;
      hasWarned = true;
      if (code) warnedCodes.add(code);
      ownProcess().emitWarning(message, 'DeprecationWarning', code);
    };
    return new Proxy(call, {
      apply(...parts): unknown {
        warnOnce();
        return Reflect.apply(...parts);
      },
      construct(...parts): object {
        warnOnce();
        return Reflect.construct(...parts);
      },
    });
  };
}

/** A function in the place of the type or the code only shortens the stack. */
function warningOf(message: string, { type, code, detail }: WarningOptions): Error {
  const name = typeof type === 'string' ? type : 'Warning';
  return Object.assign(new Error(message), { name }, typeof code === 'string' && { code }, detail && { detail });
}
