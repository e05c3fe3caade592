/**
 * Formats the lines of a printed trace, the list of messages that led to a failure. There is one line for each message,
 * event (such as a kill) and remark (an explanation below a message).
 */

import { durationText, secondsText } from '../../reports/core/format.ts';
import { connectionText } from './messages/pod-messages.ts';
import { displayNameOf } from './participants.ts';
import type { Remark } from './remarks/remark.ts';
import type { RunEvent, RunMessage } from './run-message.ts';
import type { Topic } from './topic.ts';

/** The cells of a line: number, time, sender, receiver and text. */
export type Row = readonly [string, string, string, string, string];

const partsShown = 2;

export function seconds(ms: number): string {
  return secondsText(ms, 4);
}

/** Returns the type of a message as a trace prints it. `RunMessage.type` is public, so it keeps the value `answer`. */
function typeText({ type }: RunMessage): string {
  return type.replace(/^answer\b/, 'reply');
}

/** Returns what a message does, such as `put seat/91 = customer-398`. Parts about the topic are shown first. */
export function messageText(message: RunMessage, topic: Pick<Topic, 'has'> | null): string {
  const { parts, answers, watch, repeats } = message;
  const type = typeText(message);
  const known = parts.filter((part) => topic?.has(part));
  const shown = (known.length > 0 ? known : parts).slice(0, partsShown);
  const others = parts.length - shown.length;
  const content = `${joined(shown.map(({ text }) => text))}${others > 0 ? ` (and ${others} more)` : ''}`;
  const kind = answers !== undefined ? `${type} to ${answers}` : type === 'events' ? `watch ${watch}` : type;
  const head = kind === type || content === '' ? kind : `${kind}:`;
  const repetition = repeats === undefined ? '' : `(retry of ${repeats}, whose outcome is indeterminate)`;
  const twice = message.isDuplicated ? '(delivered twice)' : '';
  const fate = [repetition, faultText(message), heldText(message), failureText(message), twice];
  return [connectionLabel(message), head, content, ...fate].filter((text) => text !== '').join(' ');
}

/** Returns a label such as `[connection 2]`. A reply gets none, because it names its request. */
function connectionLabel({ connection, answers, traffic }: RunMessage): string {
  if (connection === undefined || answers !== undefined) return '';
  return `[${traffic === 'note' ? connectionText(connection) : `connection ${connection.number}`}]`;
}

/** The writes of a transaction have the same condition, which is shown once. */
function joined([first = '', ...others]: readonly string[]): string {
  const [condition = ''] = / if .*/.exec(first) ?? [];
  const isShared = condition !== '' && others.at(-1)?.endsWith(condition) === true;
  return [isShared ? first.slice(0, -condition.length) : first, ...others].join('; ');
}

function faultText({ fault, lostTo, isUnsent, lateMs, isOverdue, issuedMs }: RunMessage): string {
  if (isUnsent) return lostTo === undefined ? '(not sent)' : `(not sent because of ${lostTo})`;
  if (lostTo !== undefined) return `(${lateMs === undefined ? '' : `${durationText(lateMs)} late, `}lost to ${lostTo})`;
  if (issuedMs !== undefined && fault === undefined) return `(made at ${seconds(issuedMs)}, and delayed until now)`;
  if (isOverdue && fault !== 'lost')
    return `(${lateMs === undefined ? '' : `${durationText(lateMs)} late, `}after the timeout)`;
  if (lateMs !== undefined) return `(${durationText(lateMs)} late)`;
  return fault === undefined ? '' : `(${fault})`;
}

function heldText({ heldUntilMs }: RunMessage): string {
  if (heldUntilMs === undefined) return '';
  return `(held back${heldUntilMs === null ? ', and never read' : ` until ${seconds(heldUntilMs)}`})`;
}

function failureText({ failure }: RunMessage): string {
  if (failure === undefined) return '';
  const { code, atMs } = failure;
  if (code === 'callerEnded') return `(its caller ended at ${seconds(atMs)} without a reply)`;
  return `(${code === 'deadlineExceeded' ? 'timed out' : `failed with ${code}`} at ${seconds(atMs)})`;
}

/** Returns a few words on a message, such as `client > master-0/store: put seat/91`. `others` may have its request. */
export function briefText(message: RunMessage, topic: Topic, others: readonly RunMessage[]): string {
  const what = (each: RunMessage): string => {
    const { parts, watch } = each;
    const { name = '', text = '' } = parts.find((part) => topic.has(part)) ?? parts[0] ?? {};
    return `${watch === undefined ? typeText(each) : 'watch event of'} ${name || text}`.trimEnd();
  };
  const request = others.find(({ number }) => number === message.answers);
  const content = request === undefined ? what(message) : `${typeText(message)} to ${what(request)}`;
  return `${displayNameOf(message.from)} > ${displayNameOf(message.to)}: ${content}`;
}

export function rowOf(each: RunMessage | RunEvent, topic: Pick<Topic, 'has'>, suffix = ''): Row {
  const time = seconds(each.atMs);
  // The sides of a partition already name its targets.
  if (!('number' in each) && /^partition \w+:/.test(each.text)) return ['', time, '', '', each.text];
  if (!('number' in each)) return ['', time, each.about.split(', ').map(displayNameOf).join(', '), '', each.text];
  const text = `${messageText(each, topic)}${suffix}${each.line === undefined ? '' : `  [${each.line}]`}`;
  return [
    each.isUnsent ? '-' : String(each.number),
    time,
    displayNameOf(each.from),
    each.traffic === 'note' ? '' : `> ${displayNameOf(each.to)}`,
    text,
  ];
}

export function remarkRow({ text }: Remark): Row {
  return ['', '', '', '', `^ ${text}`];
}

/** Numbers and times are aligned to the right. */
export function aligned(rows: readonly Row[]): readonly string[] {
  const widths = [0, 1, 2, 3].map((column) => rows.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0));
  const padded = (cell: string, column: number): string =>
    column < 2 ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0);
  return rows.map((row) => ` ${row.map(padded).join('  ')}`.trimEnd());
}
