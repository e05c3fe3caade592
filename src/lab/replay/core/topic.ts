/**
 * The topic of a trace: the keys, objects, values or actors that a violation or the user names. It decides which
 * recorded messages are about them, and so belong in the trace.
 */

import { hasName, isNumber } from '../../stress/core/names.ts';
import { controllerPath, displayNameOf, isProgram } from './participants.ts';
import type { Part, RunMessage } from './run-message.ts';

export class Topic {
  /** True if no key or object is named, so that any of them may matter. */
  readonly isVague: boolean;
  readonly #messages: readonly RunMessage[];
  readonly #names: readonly string[];
  /** The keys of the named values, and the leases and owners of the named keys and objects. */
  readonly #linked = new Set<string>();

  constructor(names: readonly string[], messages: readonly RunMessage[]) {
    this.#messages = messages;
    // Object names cannot contain a slash, so a test that stores `seat/7` as an object calls it `seat-7`.
    this.#names = [...new Set(names.flatMap((name) => [name, name.replaceAll('/', '-')]))];
    const parts = messages.flatMap((message) =>
      message.parts.filter((part) => this.#isNamed(part) || this.#isOfController(message)),
    );
    for (const part of parts) {
      if (part.type === 'write' || part.type === 'written' || part.type === 'event') this.#linked.add(part.name);
      if (part.type === 'write') for (const holder of part.holders) this.#linked.add(holder);
    }
    this.isVague = parts.length === 0;
  }

  has(part: Part): boolean {
    return this.#isLinked(part.name) || this.#isNamed(part);
  }

  hasActor(path: string): boolean {
    return this.#names.includes(path) || (isProgram(path) && this.#names.includes(displayNameOf(path)));
  }

  /** Returns whether a message is about the topic, or from or to one of its actors. */
  isIn({ from, to, parts, answers = 0 }: RunMessage): boolean {
    if (this.hasActor(from) || this.hasActor(to)) return true;
    return [...parts, ...(this.#messages[answers - 1]?.parts ?? [])].some((part) => this.has(part));
  }

  /** Like `isIn`, but if nothing is named, all requests of the user's code and their replies count. */
  concerns(message: RunMessage): boolean {
    const request = this.#messages[(message.answers ?? 0) - 1] ?? message;
    return this.isIn(message) || (this.isVague && request.line !== undefined);
  }

  /** An owner is only known by its name, which is the end of its path. */
  #isLinked(path: string): boolean {
    return this.#linked.has(path) || this.#linked.has(path.slice(path.lastIndexOf('/') + 1));
  }

  /** A number with fewer than three digits occurs in too many texts, so only a whole value of a payload counts. */
  #isNamed({ name, related, content = '', whole = '' }: Part): boolean {
    const isIn = (each: string): boolean =>
      hasName(name, each) ||
      related.includes(each) ||
      (isNumber(each) && each.length < 3
        ? new RegExp(String.raw`[[,:"/]${each}[\],}"\\]`).test(whole)
        : hasName(content, each));
    return this.#names.some(isIn);
  }

  #isOfController({ from, to }: RunMessage): boolean {
    return (from === controllerPath || to === controllerPath) && this.hasActor(controllerPath);
  }
}
