/** The input and output of awk programs: operands, files, and other commands. */

import { utf8 } from '../../../../../base/bytes.ts';
import { heldBytesMax } from '../../limits.ts';
import { Held, type Reader, readerOf, readLine, readText, writerTo } from '../../streams.ts';
import { ended, type Task } from '../../tasks.ts';
import { openReader, openWriter } from '../../tool.ts';
import type { Evaluator } from './evaluator.ts';
import type { Expression } from './syntax.ts';
import { asNumber, asText, fromOutside } from './values.ts';

interface Source extends Reader {
  close?(): void;
}

interface Sink {
  write(text: string): Task<void>;
  close(): Task<number>;
}

/** The remaining input if its records are not lines, and the position of the next record. */
interface HeldText {
  readonly text: string;
  at: number;
}

const openMax = 64;

export class Channels {
  readonly #machine: Evaluator;
  readonly #operands: readonly string[];
  #at = 0;
  #hasRead = false;
  #current: Source | null = null;
  readonly #sources = new Map<string, Source>();
  readonly #sinks = new Map<string, Sink>();
  readonly #held = new WeakMap<Source, HeldText>();

  constructor(machine: Evaluator, operands: readonly string[]) {
    this.#machine = machine;
    this.#operands = operands;
  }

  /** Returns the next record of the input, or null at its end. */
  *next(): Task<string | null> {
    const { variables } = this.#machine;
    for (;;) {
      this.#current ??= this.#open();
      if (this.#current === null) return null;
      const text = yield* this.#recordOf(this.#current);
      if (text === null) {
        this.#current.close?.();
        this.#current = null;
        continue;
      }
      variables.set('NR', asNumber(variables.get('NR')) + 1);
      variables.set('FNR', asNumber(variables.get('FNR')) + 1);
      return text;
    }
  }

  /** Opens the next operand. An operand such as `a=1` sets a variable. */
  #open(): Source | null {
    const { variables, call } = this.#machine;
    while (this.#at < this.#operands.length) {
      const operand = this.#operands[this.#at] ?? '';
      this.#at += 1;
      const [, name, value = ''] = /^([A-Za-z_]\w*)=(.*)$/s.exec(operand) ?? [];
      if (name === undefined) {
        this.#hasRead = true;
        variables.set('FILENAME', operand);
        variables.set('FNR', 0);
        return openReader(call, operand);
      }
      variables.set(name, fromOutside(value));
    }
    if (this.#hasRead) return null;
    this.#hasRead = true;
    return call.stdin;
  }

  /** Reads a record. It ends at RS. If RS is empty, it ends at blank lines. */
  *#recordOf(reader: Source): Task<string | null> {
    const { variables, call } = this.#machine;
    const separator = variables.text('RS');
    const known = this.#held.get(reader);
    if (separator === '\n') {
      if (known !== undefined) reader.unread(utf8(known.text.slice(known.at)));
      this.#held.delete(reader);
      return yield* readLine(reader, call.memory);
    }
    const held = known ?? { text: yield* readText(reader, call.memory), at: 0 };
    this.#held.set(reader, held);
    const record = nextRecord(held, separator);
    if (record === null) this.#held.delete(reader);
    return record;
  }

  *getline({ from, source, target }: Extract<Expression, { type: 'getline' }>): Task<number> {
    const { variables, record, call } = this.#machine;
    let text: string | null;
    if (from === 'input' || source === null) text = yield* this.next();
    else {
      const name = asText(yield* this.#machine.evaluate(source));
      let reader = this.#sources.get(name);
      if (reader === undefined) {
        this.#mustHaveRoom();
        try {
          reader = from === 'file' ? openReader(call, name) : yield* this.#outputOf(name);
        } catch {
          return -1;
        }
        this.#sources.set(name, reader);
      }
      text = yield* this.#recordOf(reader);
      if (text !== null && from === 'command') variables.set('NR', asNumber(variables.get('NR')) + 1);
    }
    if (text === null) return 0;
    if (target === null) record.set(text);
    else yield* this.#machine.assign(target, fromOutside(text));
    return 1;
  }

  *#outputOf(script: string): Task<Source> {
    const { call } = this.#machine;
    const held = new Held(heldBytesMax, call.memory);
    yield* call.run(['sh', '-c', script], { ...call, stdout: writerTo((bytes) => held.push(bytes)) });
    return readerOf(held.whole());
  }

  *write(operator: string, name: string, text: string): Task<void> {
    let sink = this.#sinks.get(name);
    if (sink === undefined) {
      this.#mustHaveRoom();
      sink = operator === '|' ? this.#inputOf(name) : this.#fileAt(name, operator === '>>' ? 'a' : 'w');
      this.#sinks.set(name, sink);
    }
    yield* sink.write(text);
  }

  #fileAt(path: string, flags: 'w' | 'a'): Sink {
    const writer = openWriter(this.#machine.call, path, flags);
    return {
      write: (text) => writer.write(text),
      close: () => {
        writer.close();
        return ended(0);
      },
    };
  }

  /** Collects the input of a command, which receives it when it is closed. */
  #inputOf(script: string): Sink {
    const { call } = this.#machine;
    const held = new Held(heldBytesMax, call.memory);
    return {
      write: (text) => {
        held.push(utf8(text));
        return ended(undefined);
      },
      *close() {
        const code = yield* call.run(['sh', '-c', script], { ...call, stdin: readerOf(held.whole()) });
        held.drop();
        return code;
      },
    };
  }

  *closeOne(name: string): Task<number> {
    const source = this.#sources.get(name);
    const sink = this.#sinks.get(name);
    source?.close?.();
    this.#sources.delete(name);
    this.#sinks.delete(name);
    return sink === undefined ? (source === undefined ? -1 : 0) : yield* sink.close();
  }

  *close(): Task<void> {
    this.#current?.close?.();
    for (const name of [...this.#sources.keys(), ...this.#sinks.keys()]) yield* this.closeOne(name);
  }

  #mustHaveRoom(): void {
    if (this.#sources.size + this.#sinks.size >= openMax) throw new Error('too many open files');
  }
}

/**
 * Returns the next record and moves the position behind it. Returns null at the end. The last record has no final
 * newline.
 */
function nextRecord(held: HeldText, separator: string): string | null {
  const { text } = held;
  if (separator === '') while (text[held.at] === '\n') held.at += 1;
  if (held.at >= text.length) return null;
  const start = held.at;
  const mark = separator === '' ? '\n\n' : separator;
  const found = text.indexOf(mark, start);
  const end = found < 0 ? text.length : found;
  held.at = end + (found < 0 ? 0 : mark.length);
  if (separator === '') while (text[held.at] === '\n') held.at += 1;
  const record = text.slice(start, end);
  return held.at >= text.length ? record.replace(/\n$/, '') : record;
}
