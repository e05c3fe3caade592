/**
 * Parses and prints the faults that are injected into the requests of a controller or operator under test, such as
 * `crash after request 3`. Reports, failure files and the option `only` use these strings. One table of templates
 * drives the parser, the printer and the list of valid forms in error messages.
 */

import { must } from '../../../base/assert.ts';
import { type RequestFault, requestFaults, type Trial } from './trial.ts';

/** A template with field names in braces, and the constant fields of every fault that is written with it. */
export type Form = readonly [text: string, fixed: object];

export interface Field {
  readonly pattern: string;
  readonly example: string;
  /** Returns null for an invalid text. */
  readonly read: (text: string) => unknown;
  readonly write?: (value: never) => string;
}

export const ordinal: Field = { pattern: '[1-9]\\d*', example: '1', read: Number };

const separator = ', then ';

export class FaultGrammar<Fault extends object> {
  readonly #forms: readonly Form[];
  readonly #fields: Readonly<Record<string, Field>>;

  /** A fault is written in the first form that fits it. */
  constructor(forms: readonly Form[], fields: Readonly<Record<string, Field>>) {
    this.#forms = forms;
    this.#fields = fields;
  }

  text(faults: readonly Fault[]): string {
    return faults.map((fault) => this.#write(fault as Readonly<Record<string, never>>)).join(separator);
  }

  /** Throws RangeError for a string that is not in one of the forms. */
  parse(text: string): readonly Fault[] {
    return text.split(separator).map((part) => this.#read(part));
  }

  stepsOf(faults: readonly Fault[]): readonly RequestFault[] {
    return faults.map((fault) => ({ request: this.text([fault]) }));
  }

  faultsOf(trial: Pick<Trial, 'steps'>): readonly Fault[] {
    return requestFaults(trial).flatMap((text) => this.parse(text));
  }

  #write(fault: Readonly<Record<string, never>>): string {
    const fits = ([text, fixed]: Form): boolean =>
      Object.entries(fixed).every(([name, value]) => fault[name] === value) &&
      Object.keys(this.#fields).every((name) => name in fault || !text.includes(`{${name}}`));
    const [form] = must(this.#forms.find(fits), 'each fault has a form');
    return this.#fill(form, ({ write = String }, name) => write(fault[name] as never));
  }

  #read(text: string): Fault {
    for (const [form, fixed] of this.#forms) {
      const found = new RegExp(`^${this.#fill(form, ({ pattern }, name) => `(?<${name}>${pattern})`)}$`).exec(text);
      const values = Object.entries(found?.groups ?? {}).map(([name, part]) => [name, this.#fields[name]?.read(part)]);
      if (found !== null && values.every(([, value]) => value !== null))
        return { ...fixed, ...Object.fromEntries(values) };
    }
    const forms = this.#forms.map(([form]) => `'${this.#fill(form, ({ example }) => example)}'`).join(',\n  ');
    throw new RangeError(`'${text}' is not a valid fault; use one of ${forms},\nor several joined by '${separator}'`);
  }

  #fill(form: string, textOf: (field: Field, name: string) => string): string {
    return form.replace(/\{(\w+)\}/g, (_, name: string) => textOf(must(this.#fields[name], 'a field'), name));
  }
}
