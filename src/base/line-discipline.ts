/**
 * The line discipline for runtimes without a kernel terminal. Models the canonical mode of termios(3): it echoes typed
 * characters, supports corrections until the end of the line, and handles Ctrl-C and Ctrl-D.
 */
import { utf8 } from './bytes.ts';

/** What the keys mean for the program. `endOfFile` ends only the current read, so more input can follow. */
export type TerminalEvent =
  | { readonly type: 'input'; readonly bytes: Uint8Array }
  | { readonly type: 'interrupt' }
  | { readonly type: 'endOfFile' };

export interface Typed {
  /** The output for the terminal. */
  readonly echo: Uint8Array;
  readonly events: readonly TerminalEvent[];
}

/** The exit code that shells use for a program that SIGINT has ended. */
export const interruptedExitCode = 130;

const controlC = '\x03';
const controlD = '\x04';
const escapeKey = '\x1b';
/** The end of the line that each key erases: Backspace (in two forms), Ctrl-W and Ctrl-U. */
const erasers = new Map([
  ['\x7f', /.$/su],
  ['\b', /.$/su],
  ['\x17', /(?<!\S)\S+\s*$/u],
  ['\x15', /^.*$/su],
]);
/** What follows Escape in the unfinished sequence of a key such as an arrow. */
const openSequence = /^(?:\[[0-?]{0,16}|O)$/;
const lineCharactersMax = 4096;
const newline = 0x0a;
const carriageReturn = 0x0d;

export class LineDiscipline {
  readonly #decoder = new TextDecoder();
  #line = '';
  /** The characters since Escape. Null outside of an escape sequence. */
  #sequence: string | null = null;

  /** Handles typed keys. With `isEnd`, no more keys follow, so an unfinished line is passed on, too. */
  type(bytes: Uint8Array, isEnd = false): Typed {
    const events: TerminalEvent[] = [];
    let echo = '';
    for (const key of this.#decoder.decode(bytes, { stream: !isEnd })) echo += this.#press(key, events);
    if (isEnd && this.#line !== '') events.push(this.#takeLine());
    return { echo: utf8(echo), events };
  }

  /** Adds the event of a key, if it has one, and returns its echo. */
  #press(key: string, events: TerminalEvent[]): string {
    if (this.#skipsSequence(key)) return '';
    switch (key) {
      case '\r':
      case '\n':
        this.#line += '\n';
        events.push(this.#takeLine());
        return '\r\n';
      case controlC:
        this.#line = '';
        events.push({ type: 'interrupt' });
        return '^C\r\n';
      case controlD:
        events.push(this.#line === '' ? { type: 'endOfFile' } : this.#takeLine());
        return '';
      default:
        return this.#edit(key);
    }
  }

  /** Returns whether a key belongs to an escape sequence. These are dropped, because there is no cursor to move. */
  #skipsSequence(key: string): boolean {
    const sequence = this.#sequence;
    this.#sequence = key === escapeKey ? '' : null;
    if (sequence === null || key < ' ') return key === escapeKey;
    if (openSequence.test(sequence + key)) this.#sequence = sequence + key;
    return true;
  }

  #edit(key: string): string {
    const eraser = erasers.get(key);
    if (eraser !== undefined) {
      const erased = eraser.exec(this.#line)?.[0] ?? '';
      this.#line = this.#line.slice(0, this.#line.length - erased.length);
      return '\b \b'.repeat([...erased].length);
    }
    if (this.#line.length >= lineCharactersMax) return '';
    this.#line += key;
    return key;
  }

  #takeLine(): TerminalEvent {
    const bytes = utf8(this.#line);
    this.#line = '';
    return { type: 'input', bytes };
  }
}

/** Returns the output of a program as a terminal shows it, with a carriage return before each newline. */
export function withCarriageReturns(bytes: Uint8Array): Uint8Array {
  const count = bytes.reduce((sum, byte) => sum + (byte === newline ? 1 : 0), 0);
  if (count === 0) return bytes;
  const shown = new Uint8Array(bytes.length + count);
  let at = 0;
  for (const byte of bytes) {
    if (byte === newline) shown[at++] = carriageReturn;
    shown[at++] = byte;
  }
  return shown;
}
