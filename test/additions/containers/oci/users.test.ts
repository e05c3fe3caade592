/** The user and the groups of a program, from its image and its pod. */
import { expect, test } from 'vitest';
import { type AskedUser, findUser } from '../../../../src/additions/containers/oci/users.ts';

const files = {
  passwd: 'root:x:0:0:root:/root:/bin/sh\nweb:x:33:34:web:/srv:/bin/false\n',
  group: 'root:x:0:\nweb:x:34:\nmedia:x:50:other,web\n',
};

test.each<[string, Partial<AskedUser>, [number, number, number[]]]>([
  ['root is the default', {}, [0, 0, []]],
  ['a name has the groups of its lines', { ofImage: 'web' }, [33, 34, [50]]],
  ['a number is the same user', { ofImage: '33' }, [33, 34, [50]]],
  ['a number without a line has the group 0', { ofImage: '1000' }, [1000, 0, []]],
  ['a group by name', { ofImage: 'root:media' }, [0, 50, []]],
  ['a group by number', { ofImage: '5:6' }, [5, 6, []]],
  ['a group of the image stands alone', { ofImage: 'web:root' }, [33, 0, []]],
  ['a pod can refuse the groups of the image', { uid: 33, additionalGids: [9], hasOwnGroupsOnly: true }, [33, 34, [9]]],
  ['the pod takes precedence', { ofImage: 'web:media', uid: 7, gid: 8, additionalGids: [9, 8] }, [7, 8, [9]]],
  ['the user of the pod brings its groups', { ofImage: 'root:root', uid: 33 }, [33, 34, [50]]],
])('%s', (_name, asked, [uid, gid, additionalGids]) => {
  expect(findUser({ ofImage: '', additionalGids: [], ...asked }, files)).toEqual({
    uid,
    gid,
    additionalGids: [gid, ...additionalGids],
  });
});

test('an image without accounts accepts numeric IDs, but not names', () => {
  const none = { passwd: '', group: '' };
  expect(findUser({ ofImage: '', additionalGids: [] }, none)).toEqual({ uid: 0, gid: 0, additionalGids: [0] });
  expect(findUser({ ofImage: '5:6', additionalGids: [] }, none)).toEqual({ uid: 5, gid: 6, additionalGids: [6] });
  expect(() => findUser({ ofImage: 'web', additionalGids: [] }, none)).toThrow('unable to find user web');
  expect(() => findUser({ ofImage: '5:web', additionalGids: [] }, none)).toThrow('unable to find group web');
});
