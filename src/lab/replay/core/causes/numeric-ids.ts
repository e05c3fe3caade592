/**
 * Finds the requests about a short number in a violation, as in "job 3 has no result". Such a number also occurs by
 * chance, as a count or an amount, so it is matched only as a whole value, and the word before it decides between its
 * uses. An exchange is a request with its reply, or a single message.
 */
import type { RunViolation } from '../../../engine/core/violation.ts';
import type { RunMessage } from '../run-message.ts';
import type { Exchange } from './interrupted-calls.ts';
import { isRead } from './lost-updates.ts';

export interface NumericId {
  readonly id: string;
  /** True if the violation says what it numbers, and the traffic has that word too. */
  readonly isLabelled: boolean;
  readonly exchanges: readonly Exchange[];
}

/** Longer numbers are rare enough to count as names. The groups are the word before the number, and the number. */
const shortNumber = /(?:(\p{L}+)[\s"'#:=[(]{1,4})?(?<![\p{L}\d_./-]|\d:)(\d{1,3})(?![\p{L}\d_%]|[.:/-]\d| m?s\b)/gu;
const stackFrames = /^\s*at .*/gm;
const commonWord = /^(?:for|from|and|not|into|with|the|set|than|got|has|was|are|but|ids)$/i;
const numbersMax = 8;
const nounsMax = 20;
const shownMax = { labelled: 8, bare: 4 };
/** A bare number in more writes identifies none of them. */
const commonFrom = 12;

/** Returns the likeliest id in a violation with its writes, or undefined. */
export function numericIdIn(all: readonly Exchange[], { text, values = [] }: RunViolation): NumericId | undefined {
  // In an assertion's diff, lines without `+` or `-` are equal on both sides.
  const message = text.replace(text.includes('+ actual - expected') ? /^ .*/gm : stackFrames, '');
  const numbers = [...[message, ...values].join('\n\n\n\n\n').matchAll(shortNumber)].slice(0, numbersMax);
  if (numbers.length === 0) return undefined;
  const texts = new Map(all.map((exchange) => [exchange, searchedText(exchange)]));
  const found = numbers.flatMap(([, label = '', id = '']) => usesOf(id, label, nounsIn(message), texts) ?? []);
  return found.find(({ isLabelled }) => isLabelled) ?? found[0];
}

/** Returns a pattern that matches a number as a whole value: `3` is in `job:3` and `[3]`, but not in `1.3` or `$3`. */
function wholeNumber(id: string): string {
  return String.raw`(?<![\p{L}\d.$]|\d[:-])${id}(?![\p{L}\d]|[.:-]\d)`;
}

/** `label` is the word before the number, and `nouns` are the stems of all words of the violation. */
function usesOf(
  id: string,
  label: string,
  nouns: readonly string[],
  texts: ReadonlyMap<Exchange, string>,
): NumericId | undefined {
  const among = (some: Iterable<Exchange>, pattern: string): readonly Exchange[] => {
    const expression = new RegExp(pattern, 'iu');
    return [...some].filter((exchange) => expression.test(texts.get(exchange) ?? ''));
  };
  const uses = among(texts.keys(), wholeNumber(id));
  const after = (words: readonly string[]): readonly Exchange[] =>
    among(
      uses,
      String.raw`(?:id|/${words.map((word) => String.raw`|${word}\p{L}*`).join('')})[^\p{L}\d]{0,8}${wholeNumber(id)}`,
    );
  const own = nounsIn(label);
  const ofNoun = own.flatMap((noun) => among(uses, noun));
  const isLabelled = ofNoun.length > 0 || (/^ids?$/i.test(label) && after([]).length > 0);
  const count = isLabelled ? shownMax.labelled : shownMax.bare;
  // The id in an INSERT stands apart from the name of its column, so its table has to do.
  const asKey = new Set([...after(ofNoun.length > 0 ? own : nouns), ...ofNoun.filter(isInsert)]);
  const likely = [uses.filter((each) => asKey.has(each)), ofNoun].find((some) => some.some(isWrite));
  const relevant = uses.filter(isWrite).length > count ? (likely ?? uses) : uses;
  if (relevant.length === 0 || (!isLabelled && relevant.filter(isWrite).length >= commonFrom)) return undefined;
  return { id, isLabelled, exchanges: bounded(relevant, count) };
}

/** Returns the stems of the words that can name a table, a key or a field. */
function nounsIn(text: string): readonly string[] {
  const words = (text.match(/\p{L}{3,}/gu) ?? []).filter((word) => !commonWord.test(word));
  return words.slice(0, nounsMax).map((word) => word.replace(/(?<=...)(?:ies|y|s)$/i, ''));
}

/** Keeps the first and the last writes, and fills the remaining places with the first read of each kind and result. */
function bounded(uses: readonly Exchange[], count: number): readonly Exchange[] {
  const writes = uses.filter(isWrite);
  const kept = writes.filter((_, index) => index < count / 2 || index >= writes.length - count / 2);
  const reads = Map.groupBy(
    uses.filter((each) => !isWrite(each)),
    ([request, reply]) => `${request.type} ${reply?.parts[0]?.text}`,
  );
  const first = [...reads.values()].flatMap((same) => same.slice(0, 1)).slice(0, Math.min(2, count - kept.length));
  const chosen = new Set([...kept, ...first]);
  return uses.filter((each) => chosen.has(each));
}

/** Any message to an actor can change its state. */
function isWrite([{ traffic, type, requestName = type, parts }]: Exchange): boolean {
  if (traffic === undefined) return parts[0]?.type === 'write' || /^(?:ask|tell|send) /.test(type);
  return (traffic === 'request' || traffic === 'bytes') && !isRead(requestName);
}

function isInsert([{ requestName = '' }]: Exchange): boolean {
  return requestName.includes(' INSERT ');
}

/**
 * Returns a request with its parameters in their places. The reply to a write is added, because it can have the id that
 * the server has assigned. A list has nearly all ids, so the reply to a read is not.
 */
function searchedText(exchange: Exchange): string {
  const [request, reply] = exchange;
  if (request.traffic === 'connection' || (request.traffic === 'note' && request.type !== 'logs')) return '';
  const parameters = Array.from(payloadOf(request).matchAll(/"((?:[^"\\]|\\.)*)"|null/g), ([, value = '']) => value);
  const head = request.type.replace(/\$(\d+)/g, (_, position: string) => parameters[Number(position) - 1] ?? '');
  const result = isWrite(exchange) && /^[[{]/.test(payloadOf(reply)) ? payloadOf(reply) : '';
  const [part] = request.parts;
  if (part?.type === 'write') return `${part.name} ${part.whole ?? part.content ?? ''}`;
  if (request.traffic === undefined && part?.whole === undefined) return part?.name ?? '';
  return `${head} ${payloadOf(request)} ${result}`.replace(/resourceVersion\W+\d+/g, '');
}

function payloadOf(message: RunMessage | undefined): string {
  return message?.parts[0]?.whole ?? '';
}
