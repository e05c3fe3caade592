/**
 * Encodes and decodes the payload of a Raft log entry, which is a batch of store commands (command.ts). The layout of
 * format 3 is below, where all fields after the first byte are varints, except for the commands:
 *
 *   format | replica | session | first command number | quota | reserve | count | commands
 *
 * The quota and reserve are the proposer's space limits. Format 2 (up to version 0.8.0) lacks the reserve and the flag
 * for vital commands, which may exceed the quota. Format 1 (up to version 0.3.0) also lacks the quota.
 */

import { ByteReader } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { transientBytes } from '../../base/transient-bytes.ts';
import type { LeaseId, Revision } from '../mvcc/key-value.ts';
import type { ReplicaId } from '../raft/message.ts';
import type { Command, CommandBatch, ProposalNumber, Session } from './command.ts';
import { readList, readTransaction, writeTransaction } from './transaction-codec.ts';

const formatVersion = 3;
const formatWithoutReserve = 2;
const formatWithoutQuota = 1;
/** Added to the type of a command. */
const vitalFlag = 0x80;
const commandTypes: readonly (Command['type'] | 'limitedTransaction')[] = [
  'transaction',
  'leaseGrant',
  'leaseRevoke',
  'leaseCheckpoint',
  'compact',
  // A transaction that is preceded by the limit of its reply.
  'limitedTransaction',
];

/** Encodes one command. Batches are joined from encoded commands, so their size is known while they grow. */
export function encodeCommand(command: Command): Uint8Array {
  const writer = new ByteWriter(commandCapacity(command), transientBytes);
  const isVital = 'isVital' in command && command.isVital === true;
  const replyBytesMax = command.type === 'transaction' ? command.replyBytesMax : undefined;
  writer.byte(
    commandTypes.indexOf(replyBytesMax === undefined ? command.type : 'limitedTransaction') + (isVital ? vitalFlag : 0),
  );
  if (replyBytesMax !== undefined) writer.varint(replyBytesMax);
  switch (command.type) {
    case 'transaction':
      writeTransaction(writer, command.transaction);
      break;
    case 'leaseGrant':
      writer.varint(command.id);
      writer.varint(command.ttlSeconds);
      break;
    case 'leaseRevoke':
      writer.varint(command.id);
      break;
    case 'leaseCheckpoint':
      writer.varint(command.checkpoints.length);
      for (const checkpoint of command.checkpoints) {
        writer.varint(checkpoint.id);
        writer.varint(checkpoint.remainingTtlSeconds);
      }
      break;
    case 'compact':
      writer.varint(command.revision);
  }
  return writer.view();
}

/** Joins encoded commands into the bytes of an entry. */
export function joinBatch(header: Omit<CommandBatch, 'commands'>, encoded: readonly Uint8Array[]): Uint8Array {
  const { quotaBytes, reserveBytes } = header;
  let length = 56;
  for (const part of encoded) length += part.length;
  const writer = new ByteWriter(length);
  writer.byte(quotaBytes === null ? formatWithoutQuota : reserveBytes === null ? formatWithoutReserve : formatVersion);
  writer.varint(header.origin.replica);
  writer.varint(header.origin.session);
  writer.varint(header.firstNumber);
  if (quotaBytes !== null) writer.varint(quotaBytes);
  if (quotaBytes !== null && reserveBytes !== null) writer.varint(reserveBytes);
  writer.varint(encoded.length);
  for (const part of encoded) writer.raw(part);
  // The buffer has the exact size and no other user, so a view is enough, and the bytes are not copied.
  return writer.view();
}

export function encodeBatch(batch: CommandBatch): Uint8Array {
  return joinBatch(batch, batch.commands.map(encodeCommand));
}

/** Decodes an entry. Returns null if it is malformed. The result owns its memory, so the entry can be dropped. */
export function decodeBatch(bytes: Uint8Array): CommandBatch | null {
  const reader = new ByteReader(bytes);
  const format = reader.byte();
  if (format < formatWithoutQuota || format > formatVersion) return null;
  const origin = { replica: reader.varint() as ReplicaId, session: reader.varint() as Session };
  const firstNumber = reader.varint() as ProposalNumber;
  const quotaBytes = format === formatWithoutQuota ? null : reader.varint();
  const reserveBytes = format === formatVersion ? reader.varint() : null;
  const commands = readList(reader, () => readCommand(reader));
  return reader.isComplete ? { origin, firstNumber, quotaBytes, reserveBytes, commands } : null;
}

function readCommand(reader: ByteReader): Command {
  const code = reader.byte();
  if (code < vitalFlag) return readFields(reader, commandTypes[code]);
  const command = readFields(reader, commandTypes[code - vitalFlag]);
  if (command.type === 'transaction' || command.type === 'leaseGrant') return { isVital: true, ...command };
  reader.fail();
  return command;
}

function readFields(reader: ByteReader, type: (typeof commandTypes)[number] | undefined): Command {
  switch (type) {
    case 'limitedTransaction':
      return { type: 'transaction', replyBytesMax: reader.varint(), transaction: readTransaction(reader) };
    case 'transaction':
      return { type, transaction: readTransaction(reader) };
    case 'leaseGrant':
      return { type, id: reader.varint() as LeaseId, ttlSeconds: reader.varint() };
    case 'leaseRevoke':
      return { type, id: reader.varint() as LeaseId };
    case 'leaseCheckpoint':
      return { type, checkpoints: readList(reader, () => readCheckpoint(reader)) };
    case 'compact':
      return { type, revision: reader.varint() as Revision };
    default:
      reader.fail();
      return { type: 'compact', revision: 0 as Revision };
  }
}

function readCheckpoint(reader: ByteReader): { id: LeaseId; remainingTtlSeconds: number } {
  const id = reader.varint() as LeaseId;
  return { id, remainingTtlSeconds: reader.varint() };
}

/** Returns a buffer size that is enough for most commands. */
function commandCapacity(command: Command): number {
  if (command.type !== 'transaction') return 64;
  let bytes = 64;
  for (const { range } of command.transaction.compares) bytes += range.start.length + 16;
  bytes += 128 * command.transaction.failure.length;
  for (const operation of command.transaction.success) {
    bytes += operation.type === 'put' ? operation.key.length + operation.value.length + 32 : 96;
  }
  return bytes;
}
