/**
 * Does the I/O for the uploads of images. The generators in `../images/upload-flow.ts` ("flows") decide what to send;
 * this file sends their requests to the registry, and reads the uploaded data part by part.
 */
import { open } from 'node:fs/promises';
import type { NoResponse } from '../images/exchange.ts';
import { uploadPartBytes } from '../images/limits.ts';
import type { UploadResponse, UploadStep } from '../images/upload-flow.ts';
import { request } from './registry-client.ts';

/** Resolves with the next part. It is empty at the end. */
export type ReadPart = () => Promise<Uint8Array>;

const nothing = new Uint8Array(0);
const { signal } = new AbortController();

export async function runUpload<Result>(
  flow: Generator<UploadStep, Result, UploadResponse>,
  read: ReadPart = async () => nothing,
): Promise<Result> {
  let next = flow.next();
  while (next.done !== true) {
    const step = next.value;
    if (step.type === 'request') next = flow.next(await request(step.request, signal));
    else next = flow.next({ type: 'part', bytes: await read() });
  }
  return next.value;
}

/** Calls `use` with the parts of a file. */
export async function withParts<Result>(file: string, use: (read: ReadPart) => Promise<Result>): Promise<Result> {
  const handle = await open(file);
  try {
    return await use(async () => {
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(uploadPartBytes), 0, uploadPartBytes);
      return buffer.subarray(0, bytesRead);
    });
  } finally {
    await handle.close();
  }
}

/** Throws the error of the registry. */
export function mustSucceed<Result extends { readonly type: string }>(outcome: Result | NoResponse): Result {
  if (outcome.type === 'failed') throw new Error((outcome as NoResponse).message);
  return outcome as Result;
}
