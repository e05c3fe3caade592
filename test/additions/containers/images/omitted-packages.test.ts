/** Whether the image of a Dockerfile has the devDependencies of its project. */
import { expect, test } from 'vitest';
import { readDockerfile } from '../../../../src/additions/containers/images/dockerfile-image.ts';
import { packagesBesideProduction } from '../../../../src/additions/containers/images/omitted-packages.ts';

const stage = 'FROM node\nWORKDIR /app\nCOPY package.json ./\n';

function besideProduction(lines: string, dockerignore = 'node_modules', npmrc = ''): readonly string[] | null {
  const image = readDockerfile(stage + lines, { path: '/bin', target: null, scriptsChangeFiles: false });
  if (image.type === 'invalid') throw new Error(image.message);
  return packagesBesideProduction(image, { dockerignore, npmrc });
}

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
])('they are missing after %j', (lines) => {
  expect(besideProduction(lines)).toEqual([]);
});

test.each([
  'COPY . .',
  'RUN npm ci\nENV NODE_ENV=production',
  'ENV NODE_ENV=production\nRUN npm ci --include=dev',
  'ENV NODE_ENV=production\nRUN npm ci --omit=optional',
  'ENV NODE_ENV=production\nRUN yarn --production=false',
  'ENV NODE_ENV=production\nRUN yarn install --immutable',
  'RUN npm ci --omit=dev\nRUN npm install',
  'RUN npm ci && npm run build --production',
  'RUN if [ -f dev ]; then npm ci; else npm ci --omit=dev; fi',
  `RUN npm ci\n${stage}RUN npm ci --omit=dev\nCOPY --from=0 /app/node_modules node_modules`,
  `RUN npm ci --omit=dev\n${stage}RUN npm ci`,
])('they are there after %j', (lines) => {
  expect(besideProduction(lines)).toBeNull();
});

test('the packages of the build context come with COPY, unless .dockerignore excludes them', () => {
  expect(besideProduction('RUN npm ci --omit=dev\nCOPY . .', '')).toBeNull();
  expect(besideProduction('COPY . .\nRUN npm ci --omit=dev', '')).toEqual([]);
});

test('the settings of .npmrc count once it has been copied', () => {
  expect(besideProduction('COPY .npmrc ./\nRUN npm ci', 'node_modules', 'omit=dev')).toEqual([]);
  expect(besideProduction('RUN npm ci\nCOPY . .', 'node_modules', 'omit=dev')).toBeNull();
});

test('a package stays if a command or a copy names it', () => {
  const lines = `RUN npm ci\n${stage}RUN npm i -g tsx@4 && npm ci --omit=dev\nCOPY --from=0 /app/node_modules/@a/b node_modules/@a/b`;
  expect(besideProduction(lines)).toEqual(['tsx', '@a/b']);
});
