import { expect, test } from 'vitest';
import { sentence, withoutAsides } from '../../../src/control-plane/why/wording.ts';

const pulled = 'Successfully pulled image "app" in 2s (2s including waiting). Image size: 10000000 bytes.';

test.each([
  [pulled, 'successfully pulled image "app" in 2s'],
  [`${pulled} The pod is simulated.`, 'successfully pulled image "app" in 2s. The pod is simulated'],
])('a message keeps its sentences apart without its asides: %s', (message, expected) => {
  expect(sentence(withoutAsides(message))).toBe(expected);
});
