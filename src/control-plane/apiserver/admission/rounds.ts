/**
 * Decides which mutating policies and webhooks are called a second time. Those with `reinvocationPolicy: IfNeeded` are
 * called again, in the same order, if the object was changed after their first call. Models apiserver
 * pkg/admission/reinvocation.go and the reinvocationcontext.go of both plugins.
 */
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { AdmissionWebhook } from '../../../kubernetes/kinds/webhookconfiguration/types.ts';

/**
 * Tracks either the policies or the webhooks of one request over both rounds. `Asked` identifies a single policy or
 * webhook.
 */
export class Round<Asked> {
  readonly #rounds: Rounds;
  /** The policies or webhooks with `IfNeeded` that have been called, and have seen the latest change of the object. */
  #waiting = new Set<Asked>();
  readonly #due = new Set<Asked>();
  #left: AnyObject | null = null;

  constructor(rounds: Rounds) {
    this.#rounds = rounds;
  }

  /** Begins a round with the current object. Changes by others since the end of the last round count, too. */
  begin(object: AnyObject | null): void {
    if (this.#rounds.isSecond && !equalSemantic(this.#left, object)) this.#tell();
  }

  /**
   * Returns whether a policy or webhook has to be called now. The second round contains only those that were called in
   * the first.
   */
  isDue(asked: Asked): boolean {
    return !this.#rounds.isSecond || this.#due.has(asked);
  }

  /** Records a call. `hasChanged`: the call changed the object. `isCurious`: reinvocationPolicy is `IfNeeded`. */
  note(asked: Asked, hasChanged: boolean, isCurious: boolean): void {
    if (hasChanged) {
      this.#tell();
      this.#rounds.isAnotherNeeded = true;
    }
    if (isCurious) this.#waiting.add(asked);
  }

  end(object: AnyObject | null): void {
    this.#left = object;
  }

  #tell(): void {
    for (const asked of this.#waiting) this.#due.add(asked);
    this.#waiting = new Set();
  }
}

export class Rounds {
  isSecond = false;
  isAnotherNeeded = false;
  /** Identified by policy, binding and parameters. */
  readonly policies = new Round<string>(this);
  readonly webhooks = new Round<AdmissionWebhook>(this);
}
