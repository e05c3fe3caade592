/**
 * Describes a message between actors for the playground's list of messages. The content is described as the command
 * `lab replay` does it. A Raft message also gets its name from the Raft paper, and a sentence about the rule that it
 * follows.
 */
import { raftMessageOf } from '../../../../lab/engine/core/flood.ts';
import { describe } from '../../../../lab/replay/core/messages/describe.ts';
import type { Body } from '../../../../runtime/actor/protocol.ts';
import type { SentMessage } from '../../../../runtime/host/inspector.ts';
import type { Message } from '../../../../store/raft/message.ts';

export interface MessageView extends Pick<SentMessage, 'number' | 'from' | 'to'> {
  readonly atMs: number;
  /** Such as `RequestVote, term 3`. */
  readonly title: string;
  readonly look: 'vote' | 'entries' | 'message';
  /** True if it was sent over a cut link. */
  readonly isCut: boolean;
  /** Null unless it is a Raft message. */
  readonly rule: string | null;
  readonly fields: readonly (readonly [name: string, value: string])[];
}

export interface ObservedMessage {
  readonly sent: SentMessage;
  /** The request to which a reply or a stream item belongs, if it is known. */
  readonly request: Body | null;
  readonly isCut: boolean;
}

const itemsShown = 8;

const raftMessages: Readonly<Record<Message['type'], readonly [name: string, rule: string]>> = {
  preVote: [
    'PreVote',
    'The sender has lost its leader. Before it increments its term, it checks that a majority would vote for it.',
  ],
  preVoteReply: [
    'PreVote',
    "A replica agrees if it has no live leader and the candidate's log is at least as up to date as its own. This is not a vote yet.",
  ],
  vote: [
    'RequestVote',
    'The candidate has started a new term and voted for itself. It becomes the leader if a majority votes for it.',
  ],
  voteReply: [
    'Vote',
    'A replica votes once per term, and only for a log that is at least as up to date as its own. So a term has at most one leader.',
  ],
  append: [
    'AppendEntries',
    "The leader sends new entries and its commit index. A follower accepts them if its log matches the leader's at the previous entry.",
  ],
  appendReply: [
    'AppendEntries',
    'The leader commits an entry of its term once a majority has stored it. After a rejection, it retries from an earlier entry.',
  ],
  heartbeat: ['Heartbeat', 'The leader shows that it is alive, which resets the election timer of the follower.'],
  heartbeatReply: ['Heartbeat reply', 'Replies from a majority confirm that the leader has not been replaced.'],
  snapshot: ['InstallSnapshot', 'The leader has compacted the entries that the follower lacks, so it sends its state.'],
  timeoutNow: ['TimeoutNow', 'The leader hands over: the receiver starts an election without waiting for its timer.'],
  propose: ['Proposal', 'Only the leader appends to the log, so a follower forwards the writes of its clients.'],
  readIndex: ['ReadIndex', "A follower requests the leader's commit index, so that it does not serve a stale read."],
  readIndexReply: ['ReadIndex reply', 'The follower serves the read once it has applied the log up to this index.'],
  transferLeader: ['TransferLeader', 'The sender asks the leader to hand over to another replica.'],
};

export function isElectionMessage({ type }: Message): boolean {
  return type === 'preVote' || type === 'preVoteReply' || type === 'vote' || type === 'voteReply';
}

export function messageView({ sent, request, isCut }: ObservedMessage): MessageView {
  const { number, atMs, from, to, envelope } = sent;
  const { type, parts } = describe(sent, request);
  const content = listed(parts.flatMap(({ name, text }) => (name === '' ? [] : text)));
  const fields = content === '' ? [] : [['content', content] as const];
  const common = { number, atMs, from, to, isCut };
  const raft = raftMessageOf(envelope);
  if (raft === null) {
    const title = `${type} ${parts[0]?.name ?? ''}`.trim();
    return { title, look: 'message', rule: null, fields: [['type', type], ...fields], ...common };
  }
  const look = isElectionMessage(raft) ? 'vote' : 'entries' in raft && raft.entries.length > 0 ? 'entries' : 'message';
  const [name, rule] = raftMessages[raft.type];
  return { title: `${name}${summaryOf(raft)}`, look, rule, fields: [...fieldsOf(raft), ...fields], ...common };
}

function summaryOf(message: Message): string {
  if ('granted' in message) return ` ${message.granted ? 'granted' : 'refused'}, term ${message.term}`;
  if (message.type === 'appendReply') return message.rejection === null ? ` OK up to ${message.index}` : ' rejected';
  if (message.type !== 'append') return `, term ${message.term}`;
  const { entries, previousIndex, commit } = message;
  if (entries.length === 0) return `, commit ${commit}`;
  return ` ${previousIndex + 1}${entries.length > 1 ? ` to ${previousIndex + entries.length}` : ''}`;
}

function fieldsOf(message: Message): MessageView['fields'] {
  const entries = ('entries' in message ? message.entries : []).map((entry) =>
    'index' in entry && 'term' in entry ? `${entry.index} (term ${entry.term})` : entry.type,
  );
  return Object.entries(message)
    .filter(([name]) => !['type', 'from', 'to'].includes(name))
    .map(([name, value]) => [name, name === 'entries' ? listed(entries) || 'none' : JSON.stringify(value)]);
}

function listed(items: readonly string[]): string {
  const rest = items.length > itemsShown ? [`and ${items.length - itemsShown} more`] : [];
  return [...items.slice(0, itemsShown), ...rest].join(', ');
}
