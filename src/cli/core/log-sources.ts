/**
 * Supports `threemaster logs MEMBER`: collects the names of the members (masters and nodes) and components that occur
 * in a cluster's log, and decides which entries concern one of them.
 */

interface SourcedEntry {
  readonly actor: string;
  readonly message: string;
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** The entry with this message has the field `components` if it is about a whole member. */
export const startedMessage = 'started';

const namesShown = 20;

export function memberOf(path: string): string {
  return path.split('/', 1)[0] ?? path;
}

/** Returns the source of the entries about a whole member, such as that it was killed. */
export function lifecycleActor(member: string): string {
  return `${member}/lifecycle`;
}

/** Returns whether an entry of `actor` concerns `name`. What happens to a member also happens to its components. */
export function concerns(actor: string, name: string): boolean {
  return actor === name || actor.startsWith(`${name}/`) || actor === lifecycleActor(memberOf(name));
}

/** The names that occur in a log. It also has those of removed members, and needs no running cluster. */
export class LogSources {
  /** The paths of the components of each member. */
  readonly #components = new Map<string, Set<string>>();
  /** The members whose start is in the log, so that all their components are known. */
  readonly #started = new Set<string>();

  /** False during the first start, and for the log of an earlier version. Members may be missing then. */
  get hasStart(): boolean {
    return this.#started.size > 0;
  }

  add(path: string): void {
    const member = memberOf(path);
    const components = this.#components.get(member) ?? new Set();
    this.#components.set(member, components);
    if (path !== member && path !== lifecycleActor(member)) components.add(componentOf(path));
  }

  take({ actor, message, fields }: SourcedEntry): void {
    this.add(actor);
    if (message !== startedMessage) return;
    const member = memberOf(actor);
    const components: unknown = fields?.['components'];
    this.#started.add(member);
    if (Array.isArray(components)) for (const component of components) this.add(`${member}/${component}`);
  }

  /** Returns why `name` is neither a member nor a component, or null if it is one. */
  problemWith(name: string): string | null {
    const member = memberOf(name);
    const components = this.#components.get(member);
    if (components === undefined) return `no member ${name}; the members are ${listOf(this.#components.keys())}`;
    const isKnown = name === member || name === lifecycleActor(member) || components.has(componentOf(name));
    if (isKnown || !this.#started.has(member)) return null;
    return components.size === 0
      ? `no member ${name}; ${member} has no components`
      : `no member ${name}; the components are ${listOf(components)}`;
  }
}

function componentOf(path: string): string {
  return path.split('/', 2).join('/');
}

function listOf(names: Iterable<string>): string {
  const sorted = [...names].sort((left, right) => left.localeCompare(right, 'en', { numeric: true }));
  const hidden = sorted.length - namesShown;
  return `${sorted.slice(0, namesShown).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
}
