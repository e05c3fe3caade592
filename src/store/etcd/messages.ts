/**
 * The messages of etcd's service KV: names, numbers and types of their fields as in etcdserverpb/rpc.proto and
 * mvccpb/kv.proto of etcd 3.5.
 */
import {
  bytes,
  type Field,
  flag,
  integer,
  key,
  type MessageOf,
  type MessageType,
  message,
  nested,
  rangeEnd,
  repeated,
} from './codec.ts';

export interface ResponseHeader {
  readonly clusterId: number;
  readonly memberId: number;
  readonly revision: number;
  readonly raftTerm: number;
}

const responseHeader = message<ResponseHeader>({
  clusterId: integer(1),
  memberId: integer(2),
  revision: integer(3),
  raftTerm: integer(4),
});

/** The first field of every reply. */
export const header: Field<ResponseHeader | null> = nested(1, () => responseHeader);

export interface WireKeyValue {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly value: Uint8Array;
  readonly lease: number;
}

export const keyValue = message<WireKeyValue>({
  key: key(1),
  createRevision: integer(2),
  modRevision: integer(3),
  version: integer(4),
  value: bytes(5),
  lease: integer(6),
});

export const sortOrders = { none: 0, ascending: 1, descending: 2 } as const;
export const sortTargets = { key: 0, version: 1, createRevision: 2, modRevision: 3, value: 4 } as const;

export type RangeRequest = MessageOf<typeof rangeRequest>;
export const rangeRequest = message({
  key: key(1),
  rangeEnd: rangeEnd(2),
  limit: integer(3),
  revision: integer(4),
  sortOrder: integer(5),
  sortTarget: integer(6),
  serializable: flag(7),
  keysOnly: flag(8),
  countOnly: flag(9),
  minModRevision: integer(10),
  maxModRevision: integer(11),
  minCreateRevision: integer(12),
  maxCreateRevision: integer(13),
});

export type RangeResponse = MessageOf<typeof rangeResponse>;
export const rangeResponse = message({
  header,
  keyValues: repeated(2, () => keyValue),
  more: flag(3),
  count: integer(4),
});

export type PutRequest = MessageOf<typeof putRequest>;
export const putRequest = message({
  key: key(1),
  value: bytes(2),
  lease: integer(3),
  previous: flag(4),
  ignoreValue: flag(5),
  ignoreLease: flag(6),
});

export const putResponse = message({ header, previous: nested(2, () => keyValue) });

export type DeleteRangeRequest = MessageOf<typeof deleteRangeRequest>;
export const deleteRangeRequest = message({ key: key(1), rangeEnd: rangeEnd(2), previous: flag(3) });

export const deleteRangeResponse = message({ header, deleted: integer(2), previous: repeated(3, () => keyValue) });

/** Exactly one of these fields is set. */
export interface RequestOperation {
  readonly range: RangeRequest | null;
  readonly put: PutRequest | null;
  readonly deleteRange: DeleteRangeRequest | null;
  readonly transaction: TransactionRequest | null;
}

const requestOperation: MessageType<RequestOperation> = message<RequestOperation>({
  range: nested(1, () => rangeRequest),
  put: nested(2, () => putRequest),
  deleteRange: nested(3, () => deleteRangeRequest),
  transaction: nested(4, () => transactionRequest),
});

/** Exactly one of these fields is set. */
export interface ResponseOperation {
  readonly range: RangeResponse | null;
  readonly put: MessageOf<typeof putResponse> | null;
  readonly deleteRange: MessageOf<typeof deleteRangeResponse> | null;
  readonly transaction: TransactionResponse | null;
}

const responseOperation: MessageType<ResponseOperation> = message<ResponseOperation>({
  range: nested(1, () => rangeResponse),
  put: nested(2, () => putResponse),
  deleteRange: nested(3, () => deleteRangeResponse),
  transaction: nested(4, () => transactionResponse),
});

export type CompareRequest = MessageOf<typeof compareRequest>;
/** `result` and `target` are indexes into the lists of transaction.ts. */
const compareRequest = message({
  result: integer(1),
  target: integer(2),
  key: key(3),
  version: integer(4),
  createRevision: integer(5),
  modRevision: integer(6),
  value: bytes(7),
  lease: integer(8),
  rangeEnd: rangeEnd(64),
});

export interface TransactionRequest {
  readonly compares: readonly CompareRequest[];
  readonly success: readonly RequestOperation[];
  readonly failure: readonly RequestOperation[];
}

export const transactionRequest: MessageType<TransactionRequest> = message<TransactionRequest>({
  compares: repeated(1, () => compareRequest),
  success: repeated(2, () => requestOperation),
  failure: repeated(3, () => requestOperation),
});

export interface TransactionResponse {
  readonly header: ResponseHeader | null;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOperation[];
}

export const transactionResponse: MessageType<TransactionResponse> = message<TransactionResponse>({
  header,
  succeeded: flag(2),
  responses: repeated(3, () => responseOperation),
});

export const compactionRequest = message({ revision: integer(1), physical: flag(2) });
/** A reply with a header only. */
export const plainResponse = message({ header });
