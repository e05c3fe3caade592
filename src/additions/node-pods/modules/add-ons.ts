/**
 * Handles the native add-ons that a simulated Node.js process loads, which cannot run in a simulation. Many packages
 * have a fallback in JavaScript, so an add-on first fails to load. If that makes its package fail, the package is
 * loaded again, and gets a stub that fails at its first call.
 */

/**
 * The packages whose add-ons run as they are, because their results depend only on their arguments. Such an add-on has
 * no clock, random numbers, file or socket, and no state, as all pods share it. These two draw their salts with
 * `node:crypto`, unlike `@node-rs/bcrypt` and `@node-rs/argon2`.
 */
export const pureAddOns = ['bcrypt', 'argon2'] as const;

export type PureAddOn = (typeof pureAddOns)[number];

/** Returns the error for a use of the add-on at a URL. */
export type Refuse = (url: string) => Error;

export class AddOns {
  /** True while a package is being loaded in a way that can be retried with a stub. */
  isInAttempt = false;
  readonly #refuse: Refuse;
  readonly #stubs = new Map<string, object>();
  #lastRefused: string | null = null;

  constructor(refuse: Refuse) {
    this.#refuse = refuse;
  }

  load(url: string): object {
    if (this.#stubs.has(url) || !this.isInAttempt) return this.#stubAt(url);
    this.#lastRefused = url;
    throw this.#refuse(url);
  }

  /** Calls `attempt` until it succeeds, or fails without having asked for a further add-on. */
  *retrying<Yield, Result, Next>(
    attempt: () => Generator<Yield, Result, Next>,
    forgetFailed: () => void,
  ): Generator<Yield, Result, Next> {
    for (;;) {
      this.#lastRefused = null;
      try {
        return yield* this.during(true, attempt());
      } catch (error) {
        if (this.#lastRefused === null) throw error;
        this.#stubAt(this.#lastRefused);
        forgetFailed();
      }
    }
  }

  *during<Yield, Result, Next>(
    isInAttempt: boolean,
    work: Generator<Yield, Result, Next>,
  ): Generator<Yield, Result, Next> {
    const former = this.isInAttempt;
    this.isInAttempt = isInAttempt;
    try {
      return yield* work;
    } finally {
      this.isInAttempt = former;
    }
  }

  #stubAt(url: string): object {
    const stub = this.#stubs.get(url) ?? stubOf(() => this.#refuse(url));
    this.#stubs.set(url, stub);
    return stub;
  }
}

/** Has every member, so that a package can export, extend and wrap them. */
function stubOf(refusal: () => Error): object {
  function refuse(): never {
    throw refusal();
  }
  const isMissing = (name: PropertyKey): boolean =>
    typeof name === 'symbol' || ['then', '__esModule', 'default', 'toJSON'].includes(String(name));
  const members = new Map<PropertyKey, object>();
  return new Proxy(refuse, {
    has: (target, name) => name in target || !isMissing(name),
    get(target, name) {
      if (name in target || isMissing(name)) return Reflect.get(target, name);
      if (!members.has(name)) members.set(name, stubOf(refusal));
      return members.get(name);
    },
  });
}
