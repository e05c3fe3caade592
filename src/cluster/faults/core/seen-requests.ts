/** Collects the requests that are sent while a trigger waits, so that the report can say why it has never fired. */
import { editDistance } from '../../../base/nearest-name.ts';
import { isSentBy, type RequestTrigger } from './triggers.ts';

const shownMax = 3;
/** Names can have random words without a digit, so their number needs a limit. */
const namesMax = 1_000;
const comparedLengthMax = 200;

export class SeenRequests {
  readonly #trigger: RequestTrigger;
  /** The sender of each name. That of the trigger is preferred. */
  readonly #senders: Map<string, string>;
  #matches: number;

  /** `former` is what the same step has seen in the original of a fork. */
  constructor(trigger: RequestTrigger, former?: SeenRequests) {
    this.#trigger = trigger;
    this.#senders = new Map(former === undefined ? [] : former.#senders);
    this.#matches = former === undefined ? 0 : former.#matches;
  }

  /** `sender` is a target such as `actor meter`, and `name` is redacted. */
  add(sender: string, name: string, isMatch: boolean): void {
    const known = this.#senders.has(name);
    if (isMatch) this.#matches += 1;
    if (!known && this.#senders.size >= namesMax) return;
    if (isSentBy(this.#trigger, sender)) this.#senders.set(name, this.#trigger.sender);
    else if (!known) this.#senders.set(name, sender);
  }

  /** Returns why the trigger has not fired. The nearest requests are written as triggers. */
  reason(skip: number): string {
    const { text, sender: wanted, request } = this.#trigger;
    if (this.#matches > 0)
      return `${text} happened ${this.#matches === 1 ? 'once' : `${this.#matches} times`}, but skip is ${skip}`;
    if (this.#senders.size === 0) return `${text} did not happen, and no client, actor or pod sent any request`;
    const nearest = [...this.#senders]
      .map(([name, sender]) => ({ name, sender, distance: distanceOf(request, name) + (sender === wanted ? 0 : 0.2) }))
      .sort((one, other) => one.distance - other.distance)
      .slice(0, shownMax)
      .map(({ name, sender }) => `"${sender} sends ${name}"`);
    const subject = nearest.length === 1 ? 'The only request was' : 'The nearest requests were';
    return `${text} did not happen. ${subject} ${nearest.join(', ')}`;
  }
}

/** Returns the share of the wanted words that a name lacks, plus the share of its letters that differ. */
function distanceOf(wanted: string, name: string): number {
  const [one = '', other = ''] = [wanted, name].map((each) => each.slice(0, comparedLengthMax).toLowerCase());
  const words = one.match(/\p{L}+/gu) ?? [];
  const missing = words.filter((word) => !other.includes(word)).length;
  return missing / Math.max(1, words.length) + editDistance(one, other) / Math.max(1, one.length, other.length);
}
