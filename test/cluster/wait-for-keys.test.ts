/** The Observable for a key of the store completes when the cluster stops. */
import { lastValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { valueOf$ } from '../../src/cluster/api/wait-for-keys.ts';
import { StoreRequestError } from '../../src/store/client/store-request-error.ts';

const fabric = { observable: (source$: unknown) => source$, monotonicMs: () => 0 } as never;

function endOf(code: string): Promise<unknown> {
  const range = () => Promise.reject(new StoreRequestError({ code, definite: true, message: code }));
  return lastValueFrom(
    valueOf$({ range } as never, fabric, 'key', () => 'value'),
    { defaultValue: 'complete' },
  );
}

test('completes when the cluster stops, and fails on any other error', async () => {
  expect(await endOf('cancelled')).toBe('complete');
  await expect(endOf('unknownRange')).rejects.toMatchObject({ code: 'unknownRange' });
});
