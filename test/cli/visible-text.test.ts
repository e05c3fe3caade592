/** Text from objects cannot send control sequences to the terminal. */
import { expect, test } from 'vitest';
import { visibleJson, visibleText } from '../../src/cli/core/visible-text.ts';

test.each([
  ['\u001B]0;owned\u0007\u001B[2J', '^[]0;owned^G^[[2J'],
  ['over\rwritten\u007F', 'over^Mwritten^?'],
  ['\u009B2J', '\\u009b2J'],
  ['a\tb\nü \u{1F389}', 'a\tb\nü \u{1F389}'],
])('%j is shown as %j', (text, shown) => {
  expect(visibleText(text)).toBe(shown);
  const json = visibleJson({ text });
  expect(JSON.parse(json)).toEqual({ text });
  expect(visibleText(json)).toBe(json);
});
