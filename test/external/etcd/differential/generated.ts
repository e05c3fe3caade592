/**
 * Random requests, from so few keys, leases and names that they affect each other.
 * They avoid the differences that the manual lists, after which the two stores would have different data.
 */
import { utf8 } from '../../../../src/base/bytes.ts';
import type { Random } from '../../../../src/base/random.ts';

export const huge = 2 ** 62;
export const usualKeys = ['a', 'a\0', 'a/b', 'b', 'c', '\xff'];
const values = ['', 'x', 'y', 'é'].map(utf8);
const leases = [1, 2, 3];

/** Returns a message that has some of these fields, each with one of its values. */
function some(random: Random, chance: number, fields: Record<string, readonly unknown[]>): object {
  const chosen = Object.entries(fields).filter(() => random.chance(chance));
  return Object.fromEntries(chosen.map(([name, all]) => [name, random.pick(all)]));
}

function span(random: Random, keys: readonly string[]): object {
  return { key: random.pick(keys), ...some(random, 0.6, { rangeEnd: ['\0', '\0', ...keys] }) };
}

/** Returns a method and a request for a store that is at `revision`. */
export function storeRequest(random: Random, revision: number, keys = usualKeys): [string, object] {
  const revisions = [-1, 1, revision - 9, revision - 2, revision, revision + 1, huge];
  // A request can fail for one of these reasons only.
  const risk = random.pick(['revision', 'lease', 'key']);
  const on = [true];
  const list = (make: () => object): object[] => Array.from({ length: random.integer(0, 2) }, make);
  const range = () => ({
    ...span(random, keys),
    ...some(random, 0.3, { limit: [-1, 1, 2, huge] }),
    ...(random.chance(0.4) && { sortOrder: random.integer(1, 2), sortTarget: random.integer(0, 4) }),
    ...(risk === 'revision' && some(random, 0.5, { revision: revisions.filter((each) => each > 0) })),
    ...some(random, 0.15, { serializable: on, keysOnly: on, countOnly: on }),
    ...some(random, 0.1, { minModRevision: revisions, maxModRevision: revisions }),
    ...some(random, 0.1, { minCreateRevision: revisions, maxCreateRevision: revisions }),
  });
  const put = () => ({
    key: random.pick(keys),
    ...some(random, 0.6, { value: values, previous: on }),
    ...(risk === 'lease' && some(random, 0.5, { lease: [...leases, -1, huge] })),
    ...(risk === 'key' && some(random, 0.3, { ignoreValue: on, ignoreLease: on })),
  });
  const deleteRange = () => ({ key: random.pick(keys), ...some(random, 0.5, { rangeEnd: ['\xff\0'], previous: on }) });
  const operands = Object.entries({
    version: [-1, 0, 1, 2],
    createRevision: [0, ...revisions],
    modRevision: revisions,
    value: values,
    lease: [0, ...leases],
  });
  const compare = () => {
    const target = random.integer(0, operands.length - 1);
    const [name, all] = operands[target];
    return { ...span(random, keys), result: random.integer(0, 3), target, [name]: random.pick(all) };
  };
  const transaction = (depth = 0): object => {
    const nested = { transaction: () => transaction(depth + 1) };
    const kinds = Object.entries({ range, put, ...(depth === 0 && { deleteRange }), ...(depth < 3 && nested) });
    const operation = ([name, make] = random.pick(kinds)) => ({ [name]: make() });
    return { compares: list(compare), success: list(operation), failure: list(operation) };
  };
  const lease = () => ({ id: random.pick(leases) });
  const frequent = { Range: range, Put: put, Txn: transaction };
  const rare = {
    DeleteRange: () => ({ ...deleteRange(), ...span(random, keys) }),
    Compact: () => ({ revision: random.pick(revisions.filter((each) => each !== 0)), physical: true }),
    HashKV: () => ({ revision: random.pick([-1, 0, revision + 1, huge]) }),
    LeaseGrant: () => ({ ...lease(), ttlSeconds: 3_600 }),
    LeaseRevoke: lease,
    LeaseKeepAlive: lease,
    Unlock: () => ({ key: random.pick(keys) }),
    Leader: () => ({ name: random.pick(keys) }),
    Resign: () => ({ leader: { key: random.pick(keys), revision: random.pick([0, ...revisions]), lease: 1 } }),
    Proclaim: () => ({
      leader: { key: random.pick(keys), revision: random.pick([0, ...revisions]), lease: 1 },
      value: random.pick(values),
    }),
  };
  const [method, make] = random.pick(Object.entries(random.chance(0.8) ? frequent : rare));
  return [method, make()];
}

export function watchOptions(random: Random, keys = usualKeys): object {
  return {
    ...span(random, keys),
    ...some(random, 0.4, { filters: [[0], [1], [7]], previous: [true], fragment: [true], watchId: [-2, 7] }),
  };
}

/** Returns a method of the service Auth and a request. Each method ignores the fields of the others. */
export function authRequest(random: Random): [string, object] {
  const [name, user, role] = [0, 1, 2].map(() => random.pick(['ann', 'ann', 'é', '__proto__', 'constructor', '']));
  const range = random.pick([{ key: 'a' }, { key: 'b', rangeEnd: 'c' }, { key: 'c', rangeEnd: '\0' }]);
  const method = random.pick(
    'UserAdd UserAdd UserGet UserList UserDelete UserChangePassword UserGrantRole UserRevokeRole RoleAdd RoleAdd RoleGet RoleList RoleDelete RoleGrantPermission RoleRevokePermission'.split(
      ' ',
    ),
  );
  const permission = { access: random.integer(0, 2), ...range };
  return [method, { name, user, role, permission, ...range, options: { noPassword: true } }];
}
