/** A package that an image may lack is a difference only if the program uses it. */
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { checkContainer } from '../../../../src/additions/node-pods/projects/container-check.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

const choice = 'RUN if [ -f debug ]; then npm ci; else npm ci --omit=dev; fi';
const spec = { command: [], args: [], env: [], workingDirectory: '', hostname: 'shop', privileges: {} };

function doubtsOf(install: string, command: string, routes: string): readonly string[] {
  const folder = temporaryProject({
    Dockerfile: `FROM node\nWORKDIR /app\nCOPY . .\n${install}\nCMD ${command}`,
    '.dockerignore': 'node_modules',
    'package.json': JSON.stringify({ dependencies: { web: '1' }, devDependencies: { tool: '1' } }),
    'node_modules/web/index.js': '',
    'node_modules/tool/index.js': '',
    'node_modules/tool/package.json': '{ "name": "tool", "bin": "index.js" }',
    'main.js': "require('./routes');",
    'routes.js': routes,
  });
  const container = { ...spec, image: 'shop', mounts: [], files: {}, execs: [] };
  const { refusals, problems, differences } = checkContainer(container, { shop: pathToFileURL(folder).href }, true);
  expect([...refusals, ...problems]).toEqual([]);
  return differences.map(({ reason }) => reason);
}

test.each([
  [choice, 'node main.js', "require('tool');", /line 4: the program uses the package tool,/],
  [choice, 'node -r tool main.js', '', /line 4: the program uses the package tool,/],
  [choice, 'npx tool', '', /line 4: the program uses the package tool,/],
  ['RUN npm ci --omit=dev\nRUN npm i -g tool', 'node main.js', "require('tool');", /line 5: .* installs tool globally/],
])('after %j, %j with %j is in doubt', (install, command, routes, reason) => {
  expect(doubtsOf(install, command, routes)).toEqual([expect.stringMatching(reason)]);
});

test('an unknown command may have changed the program, and may have installed its packages', () => {
  const reasons = [/line 4: RUN is not executed/, /line 4: the program uses the package web,/];
  expect(doubtsOf('RUN make', 'node main.js', "import('web');")).toEqual(
    reasons.map((each) => expect.stringMatching(each)),
  );
});

test.each([
  [choice, 'node main.js', "require('web');"],
  ['RUN npm ci && npm i -g tool', 'node main.js', "require('tool');"],
  ['RUN npm ci --omit=dev && npm i -g tool', 'npx tool', ''],
])('after %j, %j with %j is not', (install, command, routes) => {
  expect(doubtsOf(install, command, routes)).toEqual([]);
});
