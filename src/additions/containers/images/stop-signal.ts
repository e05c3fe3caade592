/** Reads the signal by which an image wants to be stopped. Models moby/sys/signal ParseSignal for Linux. */
import { signalNames } from '../../shell/interpreter/process.ts';

const otherNames: Readonly<Record<string, number>> = { IOT: 6, CLD: 17, POLL: 29, UNUSED: 31 };
/** The first two real-time signals belong to the C library. */
const realtimeMin = 34;
const signalMax = 64;

/**
 * Returns the number of a signal such as `SIGQUIT`, `quit`, `3` or `SIGRTMIN+3`. Returns null for all other strings, so
 * that no text of an image reaches a program of the machine.
 */
export function signalNumber(text: string): number | null {
  if (/^\d{1,2}$/.test(text)) return inRange(Number(text), 1);
  const name = text.toUpperCase().replace(/^SIG/, '');
  const [, end, sign, distance = '0'] = /^RT(MIN|MAX)(?:([+-])(\d{1,2}))?$/.exec(name) ?? [];
  if (end === 'MIN' && sign !== '-') return inRange(realtimeMin + Number(distance), realtimeMin);
  if (end === 'MAX' && sign !== '+') return inRange(signalMax - Number(distance), realtimeMin);
  const index = signalNames.indexOf(name);
  if (index >= 0) return index + 1;
  return Object.hasOwn(otherNames, name) ? (otherNames[name] ?? null) : null;
}

function inRange(number: number, min: number): number | null {
  return number >= min && number <= signalMax ? number : null;
}

/** Describes a string that is no signal, for users. */
export function signalProblem(text: string): string {
  return `${JSON.stringify(text.slice(0, 100))} is no signal: expected a name such as SIGTERM or a number from 1 to 64`;
}
