/** Which packages of its project the image of a Dockerfile has. */
import { expect, test } from 'vitest';
import { readDockerfile } from '../../../../src/additions/containers/images/dockerfile-image.ts';
import {
  amounts,
  type ImagePackages,
  packagesOf,
} from '../../../../src/additions/containers/images/omitted-packages.ts';

const stage = 'FROM node\nWORKDIR /app\nCOPY package.json ./\n';
const scripts = { slim: 'npm prune --omit=dev', again: 'npm run again' };
const usual = {
  '/node_modules': '',
  '/package.json': JSON.stringify({ scripts }),
  '/slim.sh': '#!/bin/sh\nnpm run slim',
};

function packagesAfter(lines: string, dockerignore = 'node_modules', given: object = {}): ImagePackages {
  const image = readDockerfile(stage + lines, { path: '/bin', target: null, scriptsChangeFiles: false });
  if (image.type === 'invalid') throw new Error(image.message);
  const files = new Map(Object.entries({ ...usual, ...given }));
  const read = (source: string): string | null => files.get(source) ?? null;
  return packagesOf(image, { dockerignore, projects: ['/'], read, exists: (source) => files.has(source) });
}

const exactly = (amount: keyof typeof amounts): object => ({ least: amounts[amount], most: amounts[amount] });

test.each([
  'RUN npm ci --omit=dev && npm cache clean --force\nCOPY . .',
  'RUN npm ci --omit dev',
  'RUN ["npm", "install", "--production"]',
  'RUN --mount=type=cache,target=/root/.npm npm --loglevel warn ci --only=production',
  'RUN <<END\nset -e\nnpm ci \\\n  --omit=dev\nEND',
  'ENV NODE_ENV=production\nRUN npm ci',
  'ARG MODE=production\nRUN NODE_ENV=$MODE npm i',
  'RUN export NPM_CONFIG_OMIT=dev; npm ci',
  'RUN npm ci && npm run build && npm prune --production',
  'RUN npm ci --omit=dev || npm install --omit=dev',
  'RUN yarn --frozen-lockfile --production',
  'ENV NODE_ENV production\nRUN yarn install',
  'RUN yarn workspaces focus --all --production',
  'RUN pnpm install -P',
  'RUN npm ci --omit=dev && cd /client && npm ci',
  `RUN npm ci\n${stage}RUN npm ci --omit=dev\nCOPY --from=0 /app/dist dist`,
  `RUN npm ci --omit=dev\n${stage}COPY --from=0 /app/node_modules ./node_modules`,
  `RUN npm ci && npm prune --omit=dev\n${stage}COPY --from=0 /app .`,
  'RUN npm ci && npm prune --omit=dev && (npm cache verify || true)',
  'ARG MODE=live\nRUN if [ "$MODE" != live ]; then npm ci; else npm ci --omit=dev; fi',
  'RUN npx --yes pnpm@10 install --prod',
  'RUN npm config set omit=dev\nRUN npm ci',
  'RUN echo omit=dev >> .npmrc && npm ci',
  'RUN npm ci && npm run again && npm run slim',
  'COPY *.sh ./\nRUN npm ci && ./slim.sh',
  'RUN npm i -g pnpm@9 && env NODE_ENV=production pnpm install',
  'RUN npm ci --omit=dev && mv node_modules ..',
  `RUN npm ci --omit=dev && cp -a node_modules /slim && npm ci\n${stage}COPY --from=0 /slim node_modules`,
  `RUN pnpm install && pnpm --filter api deploy --prod /out\n${stage}COPY --from=0 /out .`,
])('the devDependencies are missing after %j', (lines) => {
  expect(packagesAfter(lines)).toMatchObject(exactly('production'));
});

test.each([
  'RUN npm ci\nENV NODE_ENV=production',
  'ENV NODE_ENV=production\nRUN npm ci --include=dev',
  'ENV NODE_ENV=production\nRUN npm ci --omit=optional',
  'ENV NODE_ENV=production\nRUN yarn --production=false',
  'ENV NODE_ENV=production\nRUN yarn install --immutable',
  'RUN npm ci --omit=dev\nRUN npm install',
  'RUN npm ci && npm run build --production',
  `RUN npm ci\n${stage}RUN npm ci --omit=dev\nCOPY --from=0 /app/node_modules node_modules`,
  `RUN npm ci --omit=dev\n${stage}RUN npm ci`,
  'ENV NODE_ENV=production\nRUN yarn install --production false',
  'ENV NODE_ENV=production\nRUN npm install --production false',
  'ENV NODE_ENV=production\nRUN unset NODE_ENV && npm ci',
  'ENV NODE_ENV=production\nRUN yarn set version stable && yarn',
  'ENV NODE_ENV=production\nRUN pnpm install',
  'RUN if [ -f yarn.lock ]; then yarn; elif [ -f package-lock.json ]; then npm ci; else exit 1; fi',
])('they are there after %j', (lines) => {
  expect(packagesAfter(lines)).toMatchObject(exactly('all'));
});

test.each([
  'COPY . .',
  `RUN npm ci && npm run build\n${stage}COPY --from=0 /app/dist dist`,
  `RUN npm ci && rm -rf node_modules\n${stage}COPY --from=0 /app/package.json .`,
])('the image has no packages after %j', (lines) => {
  expect(packagesAfter(lines)).toMatchObject(exactly('none'));
});

test.each([
  ['RUN if [ -f dev ]; then npm ci; else npm ci --omit=dev; fi', 'production', 4],
  ['RUN npm ci --omit=dev || npm install', 'production', 4],
  ['RUN npm ci\nRUN [ -f slim ] && npm prune --omit=dev; true', 'production', 5],
  ['RUN npm ci $(cat flags)', 'production', 4],
  ['RUN make install', 'none', 4],
  ['RUN --mount=from=shop/packages,target=/from cp -r /from/node_modules .', 'none', 4],
  [`RUN npm ci && rsync -a node_modules /out\n${stage}COPY --from=0 /out .`, 'none', 8],
  ['COPY --from=shop/packages /app/node_modules node_modules', 'none', 4],
] as const)('%j leaves the packages open', (lines, least, line) => {
  expect(packagesAfter(lines)).toMatchObject({ least: amounts[least], most: amounts.all, line });
});

test('the packages of the build context come with COPY, unless .dockerignore excludes them', () => {
  const lines = 'RUN npm ci --omit=dev\nCOPY . .';
  expect(packagesAfter(lines, '')).toMatchObject(exactly('all'));
  for (const pattern of ['node_modules/', 'node_modules/*', '**/node_modules/**'])
    expect(packagesAfter(lines, pattern)).toMatchObject(exactly('production'));
  expect(packagesAfter('COPY . .\nRUN npm ci --omit=dev', '')).toMatchObject(exactly('production'));
});

test('the output of a build can have packages of its own', () => {
  const lines = `RUN npm ci && npm run build\n${stage}COPY --from=0 /app/out .`;
  expect(packagesAfter(lines, 'node_modules', { '/out/node_modules': '' })).toMatchObject(exactly('all'));
});

test('the settings of .npmrc count once it has been copied', () => {
  const files = { '/.npmrc': 'omit=dev' };
  expect(packagesAfter('COPY .npmrc ./\nRUN npm ci', 'node_modules', files)).toMatchObject(exactly('production'));
  expect(packagesAfter('RUN npm ci\nCOPY . .', 'node_modules', files)).toMatchObject(exactly('all'));
});

test.each([{ '/.yarnrc.yml': '' }, { '/package.json': '{ "packageManager": "yarn@4.9.1" }' }])(
  'Yarn ignores NODE_ENV with %j',
  (files) => {
    const lines = 'ENV NODE_ENV=production\nCOPY . .\nRUN yarn install';
    expect(packagesAfter(lines, 'node_modules', files)).toMatchObject(exactly('all'));
  },
);

test('a package stays if a command or a copy names it', () => {
  const lines = `RUN npm ci\n${stage}RUN npm i -g tsx@4 && npm ci --omit=dev\nCOPY --from=0 /app/node_modules/@a/b node_modules/@a/b`;
  expect(packagesAfter(lines)).toMatchObject({ named: ['@a/b'], global: new Map([['tsx', 8]]) });
});
