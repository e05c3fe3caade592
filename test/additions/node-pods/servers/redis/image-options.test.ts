/** What the arguments and files of a container make of the server's arguments. */
import { expect, test } from 'vitest';
import { serverSettings } from '../../../../../src/additions/node-pods/servers/redis/image-options.ts';
import { majorOf } from '../../../../../src/kubernetes/ports/server-catalog.ts';

const files: Readonly<Record<string, string>> = {
  '/data/safe.conf': '# loadmodule none.so\n  Protected-Mode yes\r\ntls-port 0',
  '/etc/outer.conf': 'include "/etc/inner.conf"',
  '/etc/inner.conf': 'loadmodule /json.so',
  '/etc/loop.conf': 'include /etc/loop.conf',
};

function settingsOf(line: string, isSimulated = true): ReturnType<typeof serverSettings> {
  const fs = { readFileSync: (path: string) => files[path].toString() } as never;
  return serverSettings({ args: line.split(' '), workingDirectory: '/data', fs, isSimulated });
}

const argumentsOf = (line: string, isSimulated = true): string => settingsOf(line, isSimulated).args.join(' ');

test.for([
  ['--port 7', true],
  ['--protected-mode yes', false],
  ['safe.conf', false],
  ['missing.conf', true],
  ['/etc/loop.conf', true],
] as const)('"%s" gets the default of the image for protected-mode: %s', ([line, getsDefault]) => {
  const added = `${getsDefault ? ' --protected-mode no' : ''} --io-threads 1 --jemalloc-bg-thread no`;
  expect(argumentsOf(line)).toBe(line + added);
});

test.for([
  ['--port 7', false],
  ['safe.conf', true],
  ['safe.conf --protected-mode no', false],
  ['safe.conf --requirepass sesame', false],
  ['safe.conf --requirepass ""', true],
] as const)('"%s" accepts only localhost: %s', ([line, expected]) =>
  expect(settingsOf(line).isProtected).toBe(expected),
);

test('refuses modules, and TLS in simulation', () => {
  for (const line of ['--loadmodule /json.so', '/etc/outer.conf', '--include /etc/inner.conf'])
    expect(() => argumentsOf(line)).toThrow('modules are not supported: remove "loadmodule /json.so"');
  expect(() => argumentsOf('--tls-port 6380')).toThrow('TLS is not supported in simulation');
  expect(argumentsOf('--tls-port 6380', false)).toContain('--tls-port 6380');
});

test.for([
  ['redis:7.2-alpine', 7],
  ['docker.io/valkey/valkey:9@sha256:1234', 9],
  ['redis@sha256:1234', null],
  ['mirror.example:5000/redis', null],
  ['redis:alpine3', null],
] as const)('the image %s has the major version %s', ([image, major]) => expect(majorOf(image)).toBe(major));
