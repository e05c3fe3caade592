/** How the image `postgres` reads its container, and what it refuses. */
import { expect, test } from 'vitest';
import {
  dataPathOf,
  type ImageInput,
  readArguments,
  readInitialData,
} from '../../../../../src/additions/node-pods/servers/postgres/image-options.ts';

function input({ files = {}, env = {}, ...rest }): ImageInput {
  const within = (folder: string) => Object.keys(files).filter((path) => path.startsWith(folder));
  return {
    image: 'postgres:16',
    args: [],
    warn() {},
    env: { POSTGRES_PASSWORD: 'sesame', ...env },
    files: {
      exists: (path) => within(path).length > 0,
      readFile: async (path) => Buffer.from(files[path]),
      readdir: async (path) => within(path).map((each) => each.slice(path.length + 1)),
    },
    ...rest,
  };
}

test('arguments come after the settings of a config file', async () => {
  const files = { '/etc/pg.conf': "# ours\nport 6000\nsearch_path = 'a, ''b''' # both\nconfig_file = '/etc/passwd'" };
  expect(
    await readArguments(input({ files, args: ['-p', '7000', '-cconfig_file=/etc/pg.conf', '--Work-Mem=5MB'] })),
  ).toEqual({
    settings: ['port=6000', "search_path=a, 'b'", 'port=7000', 'work_mem=5MB'],
    port: 7_000,
    host: '127.0.0.1',
  });
});

test('a variable can come from a file, and the database has the name of the user', async () => {
  const env = { POSTGRES_USER_FILE: '/user', POSTGRES_INITDB_ARGS: '-E UTF8 --locale "C" --auth-host=md5 -k' };
  expect(await readInitialData(input({ env, files: { '/user': 'shop\n' } }))).toMatchObject({
    user: 'shop',
    database: 'shop',
    localAuthMethod: 'md5',
    initdbArgs: ['--encoding=UTF8', '--locale=C', '-k'],
  });
});

/** As Bash lists them with glibc's en_US.utf8. */
const english = ['01', '10_a', '1_b', '1-c', '1', 'a', 'B', 'init2', 'init_a', 'init-data', 'init', 'Init', '_z'];

test.for([
  [{}, false],
  [{ env: { LANG: 'C' } }, true],
  [{ image: 'postgres:16-alpine' }, true],
] as const)('with %j, the scripts run in the order of their bytes: %s', async ([given, byBytes]) => {
  const paths = english.map((name) => `/docker-entrypoint-initdb.d/${name}.sql`);
  const files = Object.fromEntries(paths.toReversed().map((path) => [path, '']));
  const { scripts } = await readInitialData(input({ files, ...given }));
  expect(scripts.map(({ path }) => path)).toEqual(byBytes ? paths.toSorted() : paths);
});

test.for([
  ['postgres:16', '/var/lib/postgresql/data/a', {}, '/var/lib/postgresql/data'],
  ['postgres:16', '/var/lib/postgresql/a', { PGDATA: '/var/lib/postgresql/own' }, '/var/lib/postgresql/own'],
  ['postgres:16', '/var/lib/postgresql/a', {}, '/var/lib/anonymous-volume'],
  ['postgres:17', '/var/lib/postgresql/a', { PGDATA: '/var/lib/postgresql/data/own' }, '/var/lib/anonymous-volume'],
  ['postgres:18', '/var/lib/postgresql/a', {}, '/var/lib/postgresql/18/docker'],
] as const)('%s with a volume that has %s and with %j keeps its data in %s', ([image, file, env, path]) =>
  expect(dataPathOf(input({ image, env, files: { [file]: '' } }))).toBe(path),
);

test.for([
  [{ args: ['-c', 'primary_conninfo=host=db-0'] }, 'replication is not supported'],
  [{ args: ['-c', 'data-directory=/srv'] }, 'set PGDATA instead'],
  [{ args: ['-D', '/srv'] }, 'the argument "-D" is not supported'],
  [{ args: ['-c', 'config_file=/none'] }, 'cannot read /none'],
  [{ env: { POSTGRES_INITDB_ARGS: '--waldir=/srv' } }, 'remove --waldir=/srv'],
  [{ env: { POSTGRES_HOST_AUTH_METHOD: 'trust\nhost' } }, 'must be scram-sha-256'],
  [{ files: { '/docker-entrypoint-initdb.d/a.sh': '' } }, 'a.sh cannot be run'],
  [{ image: 'postgres:18-alpine', files: { '/var/lib/postgresql/data': '' } }, 'mount it at /var/lib/postgresql'],
] as const)('%j is refused', async ([given, reason]) => {
  const read = async (container: ImageInput) => [
    dataPathOf(container),
    await readArguments(container),
    await readInitialData(container),
  ];
  await expect(read(input(given))).rejects.toThrow(reason);
});
