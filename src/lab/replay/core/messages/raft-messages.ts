/**
 * Describes the Raft messages between the store replicas for the message log of a run. A description has a type, such
 * as `append`, and one part for each key, vote or confirmation that the message carries.
 */

import type { Message, ProposedEntry } from '../../../../store/raft/message.ts';
import { decodeBatch } from '../../../../store/replica/command-codec.ts';
import type { PeerMessage } from '../../../../store/replica/peer-message.ts';
import { type Description, described, mention, type Part } from '../run-message.ts';
import { leaseName, partsOfTransaction } from './store-messages.ts';

const unnamed = { name: '', related: [] };

export function ofPeerMessage(peer: PeerMessage): Description {
  return peer.type === 'raft' ? ofRaft(peer.message) : described(peer.type);
}

function ofRaft(message: Message): Description {
  const { term } = message;
  switch (message.type) {
    case 'append': {
      const parts = message.entries.flatMap((entry) => partsOfEntry(entry).map((part) => inLog(part, entry.index)));
      // An append without entries only tells how far the log is committed.
      return { type: message.entries.length === 0 ? 'commit' : 'append', parts, leadsTerm: term };
    }
    case 'propose':
      return described('propose', message.entries.flatMap(partsOfEntry));
    case 'appendReply': {
      const { index, rejection } = message;
      if (rejection !== null) return described('refuses the append');
      return described('appended', [{ type: 'confirmation', index, ...unnamed, text: `up to entry ${index}` }]);
    }
    case 'heartbeat':
      return { type: 'heartbeat', parts: [], leadsTerm: term };
    case 'vote':
      return described('asks for a vote', [{ type: 'candidacy', term, ...unnamed, text: `in term ${term}` }]);
    case 'voteReply':
      return message.granted
        ? described('gives its vote', [{ type: 'vote', term, ...unnamed, text: `in term ${term}` }])
        : described('refuses its vote', [mention('', `in term ${term}`)]);
    case 'preVoteReply':
      return described(message.granted ? message.type : `${message.type}: no`);
    default:
      return described(message.type);
  }
}

function inLog(part: Part, index: number): Part {
  const { type, name, related, text } = part;
  return type === 'revocation' ? part : { type: 'entry', index, name, related, text };
}

function withVerb(part: Part): Part {
  return part.type === 'write' && part.isDeletion ? { ...part, text: `the deletion of ${part.text}` } : part;
}

function partsOfEntry({ type, data }: ProposedEntry): readonly Part[] {
  const commands = type !== 'command' || data.length === 0 ? [] : (decodeBatch(data)?.commands ?? []);
  return commands.flatMap((command): readonly Part[] => {
    if (command.type === 'transaction') return partsOfTransaction(command.transaction).map(withVerb);
    if (command.type !== 'leaseRevoke') return [];
    const name = leaseName(command.id);
    return [{ type: 'revocation', name, related: [], text: `the revocation of ${name}, which deletes its keys` }];
  });
}
