/**
 * Compares each change of the cluster's objects with the states that one spec expects and forbids. A spec is a short
 * test script of the stress workload `conformance`.
 */

import { type KubeObject, nameOf } from '../../../../kubernetes/api/object-meta.ts';
import { groupMismatch, mismatch, type Pattern, show } from './pattern.ts';

/** A name that ends with `-` stands for all names that begin with it. */
export interface Selection {
  readonly kind: string;
  readonly name: string;
}

export interface Expectation extends Selection {
  readonly patterns: readonly Pattern[];
  /** The objects at the first moment at which they matched. */
  met: readonly KubeObject[] | null;
}

export class Expectations {
  /** The first forbidden state. */
  violation: string | null = null;
  /** By their keys: those in the namespace of the spec, and those without one. */
  readonly #objects: Map<string, KubeObject>;
  readonly #forbidden = new Set<Selection & { readonly pattern: Pattern }>();
  #awaited: Expectation | null = null;

  constructor(objects: ReadonlyMap<string, KubeObject>) {
    this.#objects = new Map(objects);
  }

  /** Takes the new state of a key, or null for its deletion. */
  take(key: string, object: KubeObject | null): void {
    const changed = object ?? this.#objects.get(key);
    if (object === null) this.#objects.delete(key);
    else this.#objects.set(key, object);
    if (changed === undefined) return;
    if (this.#awaited !== null && selects(this.#awaited, changed)) this.#evaluate(this.#awaited);
    for (const rule of this.#forbidden) {
      if (selects(rule, changed) && mismatch(changed, rule.pattern) === null)
        this.violation ??= `${rule.kind} ${nameOf(changed)} has a forbidden state: ${show(rule.pattern)}`;
    }
  }

  /** Replaces the former expectation. */
  expect(selection: Selection, patterns: readonly Pattern[]): Expectation {
    const expectation = { ...selection, patterns, met: null };
    this.#awaited = expectation;
    this.#evaluate(expectation);
    return expectation;
  }

  forbid(selection: Selection, pattern: Pattern): () => void {
    const rule = { ...selection, pattern };
    this.#forbidden.add(rule);
    return () => void this.#forbidden.delete(rule);
  }

  /** Says what is expected and missing, or returns null. */
  missing(): string | null {
    const awaited = this.#awaited;
    return awaited && `${awaited.kind} ${awaited.name}: ${groupMismatch(this.#selected(awaited), awaited.patterns)}`;
  }

  #evaluate(awaited: Expectation): void {
    const objects = this.#selected(awaited);
    if (groupMismatch(objects, awaited.patterns) !== null) return;
    awaited.met = objects;
    this.#awaited = null;
  }

  #selected(selection: Selection): readonly KubeObject[] {
    return [...this.#objects.values()].filter((object) => selects(selection, object));
  }
}

function selects({ kind, name }: Selection, object: KubeObject): boolean {
  return object.kind === kind && (name.endsWith('-') ? nameOf(object).startsWith(name) : nameOf(object) === name);
}
