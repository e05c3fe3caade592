/**
 * Finds a lost update in the traffic of a failed service: two writes that are based on the same read result.
 * `service-trace.ts` needs this special search because the error of a lost update names a total or a row that most
 * requests are about, so no name leads to its cause. An exchange is a request with its reply.
 */
import { isServerRead } from '../../../../kubernetes/ports/server-catalog.ts';
import type { RunMessage } from '../run-message.ts';
import { type Exchange, isAbout, valuesOf } from './interrupted-calls.ts';
import { isSame, type SessionContext, type Sessions } from './sessions.ts';

/** A write, with the read that its sender has made for it. */
interface Update {
  readonly read: Exchange;
  readonly write: Exchange;
  /** The exchange that has made the write visible: its commit, or else the write itself. */
  readonly commit: Exchange;
}

/** How many recent reads of a sender are considered as the basis of its next write. */
const openReadsMax = 16;
/** The table, key or path in a name such as `SQL UPDATE accounts`, `Redis GET cart` or `PUT /carts/7`. */
const targetPattern = /^(?:\w+ \w+ (?:FROM |INTO )?|[A-Z]+ (?=\/))(.+)/;
/** Matches an error, a refusal, a rollback, and a statement without any rows, such as `UPDATE 0`. */
const withoutEffect = /^(?:error|nil|ROLLBACK|[45]\d\d )|^[A-Z]+(?: 0)+$/i;

export function isRead(request: string): boolean {
  return request.startsWith('GET') || isServerRead(request);
}

/** Returns the first of the lost updates that have most of `terms`. With `needsTerm`, it must have one of them. */
export function lostUpdateIn(
  all: readonly Exchange[],
  sessions: Sessions,
  { terms, needsTerm }: { readonly terms: readonly string[]; readonly needsTerm: boolean },
): SessionContext {
  const requests = all.filter(([request]) => request.traffic === 'request' && targetOf(request) !== undefined);
  const [race] = [...Map.groupBy(requests, ([request]) => targetOf(request)).values()]
    .flatMap((same) => racesAmong(updatesAmong(same, sessions)))
    .map(([first, second]) => {
      const exchanges = [first, second].flatMap(({ read, write, commit }) => [read, write, commit]);
      const matches = terms.filter((term) => exchanges.some((each) => isAbout(each, term))).length;
      return { first, second, exchanges, matches };
    })
    .filter(({ matches }) => matches > 0 || !needsTerm)
    .sort((one, other) => other.matches - one.matches || endOf(one.second) - endOf(other.second));
  if (race === undefined) return { exchanges: [], suffixes: [] };
  const { first, second, exchanges } = race;
  const text = ` (follows the read ${second.read[0].number}, which has not seen the write ${first.write[0].number})`;
  return { exchanges, suffixes: [[second.write[0].number, text]] };
}

function targetOf({ type, requestName = type }: RunMessage): string | undefined {
  return targetPattern.exec(requestName)?.[1];
}

/** Returns the updates that have taken effect, in the order in which they did. */
function updatesAmong(ofTarget: readonly Exchange[], sessions: Sessions): readonly Update[] {
  const updates: Update[] = [];
  for (const own of Map.groupBy(ofTarget, ([{ from }]) => from).values()) {
    let open: readonly Exchange[] = [];
    for (const exchange of own) {
      if (isRead(exchange[0].requestName ?? exchange[0].type)) {
        open = [...open.slice(1 - openReadsMax), exchange];
        continue;
      }
      const reads = open.filter((read) => isReadFor(read, exchange));
      // Outside of a transaction, a pool can send the write on another connection.
      const read = reads.findLast(([{ connection }]) => isSame(connection, exchange[0].connection)) ?? reads.at(-1);
      open = open.filter((each) => each !== read);
      const commit = sessions.lastOfTransaction(exchange);
      if (read !== undefined && [exchange, commit].every(hasEffect)) updates.push({ read, write: exchange, commit });
    }
  }
  return updates.sort((one, other) => endOf(one) - endOf(other));
}

/**
 * Returns whether a write is based on a read: it follows the read's reply and repeats one of its parameters. A read
 * without parameters covers all rows, so it is the basis of any write except an INSERT, which overwrites none.
 */
function isReadFor([read, result]: Exchange, [write]: Exchange): boolean {
  const values = valuesOf(read);
  const isOfRow =
    values.length === 0
      ? !write.requestName?.includes(' INSERT ')
      : valuesOf(write).some((value) => values.includes(value));
  return isOfRow && result !== undefined && result.number < write.number;
}

/** A request without a reply can have taken effect, but the end of a connection rolls back its transaction. */
function hasEffect([{ traffic }, reply]: Exchange): boolean {
  return traffic === 'request' && !withoutEffect.test(reply?.parts[0]?.text ?? '');
}

/** Returns the pairs of updates with equal reads of which the second had read before the first took effect. */
function racesAmong(updates: readonly Update[]): readonly (readonly [Update, Update])[] {
  const alike = Map.groupBy(updates, ({ read }) =>
    JSON.stringify(read.map((each) => [each?.type, each?.parts[0]?.whole ?? each?.parts[0]?.text])),
  );
  return [...alike.values()].flatMap((same) =>
    same.flatMap((second, index) => {
      const first = same[index - 1];
      const isRace = first !== undefined && first.commit !== second.commit && second.read[0].number < endOf(first);
      return isRace ? [[first, second] as const] : [];
    }),
  );
}

function endOf({ commit: [request, reply = request] }: Update): number {
  return reply.number;
}
