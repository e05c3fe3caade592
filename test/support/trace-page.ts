/** Reads the data of a trace viewer's file. */
import { gunzipSync } from 'node:zlib';
import type { TracePage } from '../../src/lab/replay/core/view/trace-view.ts';

export function tracePageIn(html: string): TracePage {
  const [, packed = ''] = /<script id="data"[^>]*>"([^"]*)"/.exec(html) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString());
}
