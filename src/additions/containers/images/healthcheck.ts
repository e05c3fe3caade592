/** Parses HEALTHCHECK of a Dockerfile, as Docker stores it. Kubernetes has its own probes, and ignores it. */
import { type Instruction, valuesOf } from './dockerfile-instructions.ts';
import type { Healthcheck } from './manifest.ts';

const nanoseconds: Readonly<Record<string, number>> = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 6e10, h: 3.6e12 };
const times = {
  interval: 'Interval',
  timeout: 'Timeout',
  'start-period': 'StartPeriod',
  'start-interval': 'StartInterval',
} as const;

/** Returns the check, or what is wrong with it. */
export function healthcheckOf(instruction: Instruction): Healthcheck | string {
  const { text, args, isList } = instruction;
  const [type = '', ...command] = args;
  if (/^NONE$/i.test(text)) return { Test: ['NONE'] };
  if (type.toUpperCase() !== 'CMD' || command.length === 0)
    return `expected HEALTHCHECK CMD COMMAND or HEALTHCHECK NONE, not ${text}`;
  const settings: Record<string, number> = {};
  for (const [flag, name] of Object.entries(times)) {
    for (const value of valuesOf(instruction, flag)) {
      const time = durationOf(value);
      if (time === null) return `expected a time such as 1m30s in --${flag}, not ${value}`;
      settings[name] = time;
    }
  }
  for (const value of valuesOf(instruction, 'retries')) {
    if (!/^\d+$/.test(value)) return `expected a number in --retries, not ${value}`;
    settings['Retries'] = Number(value);
  }
  return { Test: [isList ? 'CMD' : 'CMD-SHELL', ...command], ...settings };
}

/** Parses a time in the form of Go, such as `1m30s`, into nanoseconds. */
function durationOf(text: string): number | null {
  if (!/^(?:0?|(?:\d*\.?\d+(?:ns|us|µs|ms|s|m|h))+)$/.test(text)) return null;
  const parts = [...text.matchAll(/([\d.]+)([a-zµ]+)/g)];
  return parts.reduce((sum, [, number, unit = '']) => sum + Number(number) * (nanoseconds[unit] ?? 0), 0);
}
