/** The pods of a node share equal files of their volumes. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { SimulatedVolumes } from '../../../src/node/containers/fake/volumes.ts';

const file = (path: string, text: string, mode = 0o644) => ({ path, bytes: utf8(text), mode });

test('a file is held once, unless its path, mode or content differs', () => {
  const volumes = new SimulatedVolumes();
  const first = [file('ca.crt', 'ca'), file('token', 'a'), file('key', 'k'), file('one', 'x')];
  const second = [file('ca.crt', 'ca'), file('token', 'b'), file('key', 'k', 0o600), file('two', 'x')];
  volumes.set('a', 'access', { type: 'files', files: first });
  volumes.set('b', 'access', { type: 'files', files: second });
  const [ofA, ofB] = ['a', 'b'].map((uid) => volumes.content(uid, 'access').files);
  expect([ofA, ofB]).toEqual([first, second]);
  expect(ofB.map((each, index) => each === ofA[index])).toEqual([true, false, false, false]);
});
