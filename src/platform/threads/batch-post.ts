/**
 * Posts encoded batches of actor messages to another thread over a MessagePort. A small batch is sent as a Latin-1
 * string, because copying it is cheaper than transferring a buffer, which has to be allocated, detached, and freed by
 * the receiving thread's garbage collector.
 */
import { Buffer } from 'node:buffer';
import type { MessagePort } from 'node:worker_threads';
import { ByteSlab } from '../../base/byte-slab.ts';
import { smallBatchBytes } from '../../runtime/host/delivery/packing.ts';

export type PostedBatch = string | Uint8Array;

const slab = new ByteSlab();

export function postBatch(port: MessagePort, batch: Uint8Array): void {
  if (batch.length > smallBatchBytes) return port.postMessage(batch, [batch.buffer as ArrayBuffer]);
  const bytes = Buffer.isBuffer(batch) ? batch : Buffer.from(batch.buffer, batch.byteOffset, batch.length);
  port.postMessage(bytes.toString('latin1'));
}

export function batchOf(posted: PostedBatch): Uint8Array {
  if (typeof posted !== 'string') return posted;
  const batch = slab.take(posted.length);
  for (let index = 0; index < batch.length; index += 1) batch[index] = posted.charCodeAt(index);
  return batch;
}
