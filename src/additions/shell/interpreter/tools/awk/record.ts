/**
 * The current input record of awk (`$0`) and its fields (`$1`, `$2`, ...). A program can assign to either, so each is
 * computed from the other when it is needed.
 */
import { lineBytesMax } from '../../limits.ts';
import type { Task } from '../../tasks.ts';
import type { Variables } from './memory.ts';
import type { Patterns } from './patterns.ts';
import { fromOutside, type Value } from './values.ts';

const fieldsMax = 100_000;

export class Record {
  readonly #variables: Variables;
  readonly #patterns: Patterns;
  #text: string | null = '';
  #fields: string[] | null = [];

  constructor(variables: Variables, patterns: Patterns) {
    this.#variables = variables;
    this.#patterns = patterns;
  }

  set(text: string): void {
    this.#text = text;
    this.#fields = null;
  }

  get text(): string {
    if (this.#text !== null) return this.#text;
    const text = (this.#fields ?? []).join(this.#variables.text('OFS'));
    if (text.length > lineBytesMax) throw new Error('out of memory');
    this.#text = text;
    return text;
  }

  get count(): number {
    return this.#all().length;
  }

  *field(index: number): Task<Value> {
    if (index < 0) throw new Error(`access to negative field`);
    if (index === 0) return fromOutside(this.text);
    yield* this.#cut();
    return fromOutside(this.#all()[index - 1] ?? '');
  }

  setField(index: number, text: string): void {
    if (index === 0) return this.set(text);
    const fields = this.#all();
    if (index < 0 || index > fieldsMax) throw new Error(`no field ${index}`);
    while (fields.length < index) fields.push('');
    fields[index - 1] = text;
    this.#text = null;
  }

  resize(count: number): void {
    if (count < 0 || count > fieldsMax) throw new Error(`no ${count} fields`);
    const fields = this.#all();
    while (fields.length < count) fields.push('');
    fields.length = count;
    this.#text = null;
  }

  *#cut(): Task<void> {
    this.#fields ??= [...(yield* this.#patterns.split(this.#text ?? '', this.#variables.text('FS')))];
  }

  /** Returns the fields synchronously, for callers that cannot wait. */
  #all(): string[] {
    if (this.#fields !== null) return this.#fields;
    const cutting = this.#cut();
    while (cutting.next().done !== true) continue;
    return this.#fields ?? [];
  }
}
