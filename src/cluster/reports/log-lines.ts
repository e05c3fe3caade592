/** Formats log entries as lines: JSON for machines, or text for people. */
import type { WallMs } from '../../base/brand.ts';
import { timestampMicros } from '../../base/time.ts';
import type { LogEntry } from '../events.ts';

/**
 * Returns one line without its end: `{"time":"…","level":"warn","actor":"master-0/store","message":"…","fields":{…}}`.
 */
export function logLine({ wallMs, level, actor, message, fields }: LogEntry): string {
  return JSON.stringify({ time: timestampMicros(wallMs as WallMs), level, actor, message, fields });
}

/** The text of `logLine` as an object. */
export type LoggedEntry = Omit<LogEntry, 'wallMs'> & { readonly time: string };

/** Reads a line that `logLine` has made. Returns null for other lines, such as the stack of a crash. */
export function readLogLine(line: string): LoggedEntry | null {
  try {
    const entry = JSON.parse(line) as Partial<LoggedEntry> | null;
    return typeof entry?.actor === 'string' && typeof entry.message === 'string' ? (entry as LoggedEntry) : null;
  } catch {
    return null;
  }
}

/** Returns one line for people: `warning from master-0/store: …, reason: …`. */
export function plainLine({ level, actor, message, fields }: Omit<LogEntry, 'wallMs'>): string {
  const facts = Object.entries(fields).map(([name, value]) =>
    typeof value === 'string' ? `, ${name}: ${value}` : `, ${name}: ${JSON.stringify(value)}`,
  );
  return `${level === 'warn' ? 'warning' : level} from ${actor}: ${message}${facts.join('')}`.replaceAll('\n', ' ');
}

/** Returns a function for the option `log` that writes a line for each warning and error, and ignores other entries. */
export function warningSink(write: (line: string) => void, format = logLine): (entry: LogEntry) => void {
  return (entry) => {
    if (entry.level === 'warn' || entry.level === 'error') write(format(entry));
  };
}
