/** The streams of extension API servers, and the logs of pods on other machines. */
import { expect, test } from 'vitest';
import type { ExtensionResponse } from '../../../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { ExtensionStreams } from '../../../../src/control-plane/apiserver/requests/extensions/streams.ts';

test.for([
  { isWatch: false, isBroken: true, reason: 'peerFailed' },
  { isWatch: false, isBroken: false, reason: 'completed' },
  { isWatch: true, isBroken: true, reason: 'completed' },
])('watch: $isWatch, broken: $isBroken, ends as $reason', ({ isWatch, isBroken, reason }) => {
  const streams = new ExtensionStreams();
  streams.open(1, { type: 'extension', order: {}, isWatch, cache: null } as ExtensionResponse, 10);
  streams.take({ type: 'begun', id: 1, status: 200, headers: {} });
  expect(streams.take({ type: 'ended', id: 1, isBroken })).toEqual([{ type: 'end', stream: 1, reason }]);
});
