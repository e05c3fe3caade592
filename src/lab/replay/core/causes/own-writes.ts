/**
 * Finds the writes that the trace of a failed service must show besides the traffic of pods: those of the test and its
 * actors to the API and the store, and the deletions by the garbage collector. They change what a controller in a pod
 * acts on. An exchange is a request with its reply.
 */
import { hasName, lastSegment } from '../../../stress/core/names.ts';
import { endOfSetup, isCollector, isUser } from '../participants.ts';
import type { RunMessage, RunRecord } from '../run-message.ts';
import { type Exchange, isAbout } from './interrupted-calls.ts';

/** What a trace is about, the most relevant first. */
interface Subject {
  readonly violation: string;
  /** The exchanges that the violation names, and those that a fault has hit. */
  readonly central: readonly Exchange[];
  readonly shown: readonly Exchange[];
  /** The number of the message around which the trace is built. */
  readonly focus: number;
}

/** By relevance: of objects that the violation or a central exchange names, that any shown one names, and of others. */
const shownMax = [8, 2, 2];

export function ownWritesIn({ messages }: RunRecord, end: number, subject: Subject): readonly RunMessage[] {
  const setupEnd = endOfSetup(messages);
  const writes = messages.slice(0, end).filter(isOwnWrite);
  const central = subject.central.filter((each) => isWithCluster(each) && isOfOneObject(each));
  const shown = subject.shown.filter(isWithCluster);
  const rankOf = ({ number, from, line, parts: [part] }: RunMessage): number => {
    const name = lastSegment(part?.name ?? '');
    // A number is no name without the rest of its key.
    const term = /\p{L}/u.test(name) ? name : (part?.name ?? '');
    const isOfLoad = number > setupEnd && !isCollector(from);
    if (central.some((each) => isAbout(each, term))) return 0;
    if ((isOfLoad || shown.length > 0) && hasName(subject.violation, term)) return 0;
    if (shown.some((each) => isAbout(each, term))) return 1;
    // The calls of fault plans come from the test's actor too, but from no line of the user's code.
    return isOfLoad && setupEnd > 0 && line !== undefined ? 2 : -1;
  };
  const distanceOf = ({ number }: RunMessage): number => Math.abs(number - subject.focus);
  const ranked = writes
    .map((write) => ({ write, rank: rankOf(write) }))
    .sort((one, other) => distanceOf(one.write) - distanceOf(other.write));
  const hasRelevant = ranked.some(({ rank }) => rank === 0);
  const chosen = (hasRelevant ? shownMax.slice(0, 2) : shownMax).flatMap((count, wanted) =>
    ranked.filter(({ rank }) => rank === wanted).slice(0, count),
  );
  const numbers = new Set(chosen.map(({ write }) => write.number));
  return messages.slice(0, end).filter(({ number, answers }) => numbers.has(answers ?? number));
}

function isOwnWrite({ from, parts: [part] }: RunMessage): boolean {
  if (part?.type !== 'write' || /(?:^|\/)(?:leases|events)\//.test(part.name)) return false;
  return isCollector(from) ? part.isDeletion : isUser(from);
}

/** A list names all objects, and so says about none of them that it matters. */
function isOfOneObject(exchange: Exchange): boolean {
  return exchange.every((message) => (message?.parts[0]?.items?.length ?? 0) <= 1);
}

function isWithCluster([{ isOfApi, type }]: Exchange): boolean {
  return isOfApi === true || type.startsWith('etcd ');
}
