/**
 * Checks the arguments of public methods. A list next to each class says what its methods accept, so that no method can
 * forget it. A wrong argument is an error of the same kind as other failures of the method: a rejection, an error of
 * the Observable, or an exception.
 */
import { throwError } from 'rxjs';
import { anything, type Check, describeProblem, options, text } from '../../base/argument-checks.ts';
import { traced } from './call-sites.ts';

export interface CallChecks {
  readonly fails: 'rejects' | 'emits' | 'throws';
  /** The checks by the name of the parameter, in order. */
  readonly checks: Readonly<Record<string, Check>>;
  /** The name and the check of all further arguments. */
  readonly rest?: readonly [name: string, check: Check];
}

/** The method returns a Promise. */
export function rejects(checks: CallChecks['checks']): CallChecks {
  return { fails: 'rejects', checks };
}

/** The method returns a Promise and accepts any number of arguments. */
export function rejectsEach(name: string, check: Check): CallChecks {
  return { fails: 'rejects', checks: {}, rest: [name, check] };
}

/** The method returns an Observable. */
export function emits(checks: CallChecks['checks']): CallChecks {
  return { fails: 'emits', checks };
}

/** The method returns its result directly. */
export function throws(checks: CallChecks['checks']): CallChecks {
  return { fails: 'throws', checks };
}

/**
 * Accepts the options of a call, and refuses unknown ones. Programs pass one object with `namespace` and `timeoutMs` to
 * several calls, so these two are never refused.
 */
export function callOptions(checks: CallChecks['checks']): Check {
  const tolerant = options({ namespace: anything, timeoutMs: anything, ...checks });
  return (value) => {
    const problem = tolerant(value);
    return problem?.known === undefined ? problem : { ...problem, known: Object.keys(checks) };
  };
}

/** Accepts options of these names, which are strings. */
export function textOptions(...names: readonly string[]): Check {
  return callOptions(Object.fromEntries(names.map((name) => [name, text()])));
}

type MethodsOf<Instance> = {
  [Name in keyof Instance]: Instance[Name] extends (...args: never) => unknown ? Name : never;
};

/** Makes the methods of a class check their arguments. `errorOf` returns the error for a message. */
export function checkCalls<Instance extends object>(
  { prototype }: { readonly prototype: Instance },
  errorOf: (message: string) => Error,
  methods: Partial<Record<NonNullable<MethodsOf<Instance>[keyof Instance]>, CallChecks>>,
): void {
  for (const [name, parameters] of Object.entries(methods) as [string, CallChecks][]) {
    const method = (prototype as Record<string, unknown>)[name] as (...args: unknown[]) => unknown;
    const checks = Object.entries(parameters.checks);
    const checked = function (this: unknown, ...args: unknown[]): unknown {
      const rest = parameters.rest === undefined ? [] : args.map(() => parameters.rest as [string, Check]);
      for (const [index, [parameter, check]] of [...checks, ...rest].entries()) {
        const problem = check(args[index]);
        if (problem === null) continue;
        const error = errorOf(`${name}: ${describeProblem(parameter, problem)}`);
        if (parameters.fails === 'rejects') return Promise.reject(error);
        if (parameters.fails === 'emits') return throwError(() => error);
        throw error;
      }
      return traced(() => method.apply(this, args));
    };
    Object.defineProperty(prototype, name, { value: checked, writable: true, configurable: true });
  }
}
