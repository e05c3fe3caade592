/** Decides which messages are about the keys, objects, values or actors that a violation or a user names. */
import { controllerPath } from './places.ts';
import type { Part, RunMessage } from './run-message.ts';

export class Subject {
  /** True if no key or object is named, so that any of them may matter. */
  readonly isVague: boolean;
  readonly #names: readonly string[];
  /** The leases and owners of the named keys and objects, and the keys of the named values. */
  readonly #linked = new Set<string>();

  constructor(names: readonly string[], messages: readonly RunMessage[]) {
    // The name of an object cannot have a slash. A test that uses an object as a key has a dash in its place.
    this.#names = [...new Set(names.flatMap((name) => [name, name.replaceAll('/', '-')]))];
    const parts = messages.flatMap((message) =>
      message.parts.filter((part) => this.#isNamed(part) || this.#isOfController(message)),
    );
    for (const { type, name, related } of parts) {
      if (type === 'write' || type === 'written' || type === 'event') this.#linked.add(name);
      for (const each of related) if (each.startsWith('lease ')) this.#linked.add(each);
    }
    this.isVague = parts.length === 0;
  }

  has(part: Part): boolean {
    return this.#linked.has(part.name) || this.#isNamed(part);
  }

  hasActor(path: string): boolean {
    return this.#names.includes(path);
  }

  /** Returns whether a message is about the subject, or from or to one of its actors. */
  concerns(message: RunMessage): boolean {
    const { from, to, names } = message;
    if (this.hasActor(from) || this.hasActor(to)) return true;
    return names.some((name) => this.#linked.has(name) || this.#isIn(name));
  }

  #isNamed({ name, related }: Part): boolean {
    return this.#isIn(name) || related.some((each) => this.#names.includes(each));
  }

  /** A path such as `pods/default/web` is about each of its segments. */
  #isIn(path: string): boolean {
    return this.#names.some((name) => path.includes(name) && `/${path}/`.includes(`/${name}/`));
  }

  #isOfController({ from, to }: RunMessage): boolean {
    return (from === controllerPath || to === controllerPath) && this.hasActor(controllerPath);
  }
}
