/** Parses HEALTHCHECK of a Dockerfile, as Docker stores it. Kubernetes has its own probes, and ignores it. */
import type { Instruction } from './dockerfile.ts';
import { listOf } from './dockerfile-words.ts';
import type { Healthcheck } from './manifest.ts';

const nanoseconds: Readonly<Record<string, number>> = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 6e10, h: 3.6e12 };
const times = {
  interval: 'Interval',
  timeout: 'Timeout',
  'start-period': 'StartPeriod',
  'start-interval': 'StartInterval',
} as const;

/** Returns the check, or what is wrong with it. */
export function healthcheckOf({ flags, text }: Instruction): Healthcheck | string {
  if (/^NONE$/i.test(text)) return { Test: ['NONE'] };
  const [, command] = /^CMD\s+(.+)$/is.exec(text) ?? [];
  if (command === undefined) return `expected HEALTHCHECK CMD COMMAND or HEALTHCHECK NONE, not ${text}`;
  const list = listOf(command);
  const settings: Record<string, number> = {};
  for (const [flag, values] of flags) {
    const value = values.at(-1) ?? '';
    if (flag === 'retries' && /^\d+$/.test(value)) settings['Retries'] = Number(value);
    else if (flag === 'retries') return `expected a number in --retries, not ${value}`;
    else if (!Object.hasOwn(times, flag)) return `HEALTHCHECK --${flag} is not supported`;
    else {
      const time = durationOf(value);
      if (time === null) return `expected a time such as 1m30s in --${flag}, not ${value}`;
      settings[times[flag as keyof typeof times]] = time;
    }
  }
  return { Test: list === null ? ['CMD-SHELL', command] : ['CMD', ...list], ...settings };
}

/** Parses a time in the form of Go, such as `1m30s`, into nanoseconds. */
function durationOf(text: string): number | null {
  if (!/^(?:\d+(?:\.\d+)?(?:ns|us|µs|ms|s|m|h))+$/.test(text)) return null;
  const parts = [...text.matchAll(/([\d.]+)([a-zµ]+)/g)];
  return parts.reduce((sum, [, number, unit = '']) => sum + Number(number) * (nanoseconds[unit] ?? 0), 0);
}
