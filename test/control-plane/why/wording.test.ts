import { expect, test } from 'vitest';
import { sentence, withoutAsides } from '../../../src/control-plane/why/wording.ts';

const pulled = 'Successfully pulled image "app" in 2s (2s including waiting). Image size: 10000000 bytes.';

test.each([
  [pulled, 'successfully pulled image "app" in 2s'],
  [`${pulled} The pod is fake.`, 'successfully pulled image "app" in 2s. The pod is fake'],
])('a message keeps its sentences apart without its asides: %s', (message, expected) => {
  expect(sentence(withoutAsides(message))).toBe(expected);
});
