/** What a Dockerfile states about owners, modes and accounts is known without a build, and the rest is marked. */
import { expect, test } from 'vitest';
import { type DockerfileImage, readDockerfile } from '../../../../src/additions/containers/images/dockerfile-image.ts';
import { ImageEntries } from '../../../../src/additions/containers/images/image-entries.ts';

const context: Readonly<Record<string, number>> = { '/': 0, '/data': 0, '/start.sh': 0o644, '/data/seed': 0o644 };

function read(lines: string, target: string | null = null): DockerfileImage {
  const text = `FROM node:26 AS base\nWORKDIR /app\n${lines}`;
  return readDockerfile(text, { path: '/bin', target, scriptsChangeFiles: false }) as DockerfileImage;
}

/** Returns the owner and the mode, and the marks that an entry has. */
function shown(lines: string, path: string): string {
  const { stages, target } = read(lines);
  const entries = new ImageEntries({ stages: stages.map((stage) => stage?.changes ?? []), target }, (source) =>
    context[source] === undefined ? null : { isFolder: context[source] === 0, mode: context[source] || 0o755 },
  );
  const entry = entries.find(path, path.endsWith('/dist') ? 'folder' : null);
  if (entry === null) return 'none';
  const { uid, gid, mode, origin, doubtedAt, editedAt, hasNewLineEnds, text } = entry;
  const marks = [origin === 'build' && 'built', doubtedAt && `doubt ${doubtedAt}`, editedAt && `edit ${editedAt}`];
  return [`${uid}:${gid}`, mode.toString(8), ...marks, hasNewLineEnds && 'LF', text].filter(Boolean).join(' ');
}

test.each([
  ['COPY --chown=node . .', '/app', '0:0 755'],
  ['COPY --chown=node . .', '/app/data', '1000:1000 755'],
  ['COPY --chown=7 . /srv/new', '/srv/new', '7:7 755'],
  ['COPY --link --chown=7:8 . .', '/app', '7:8 755'],
  ['USER node\nWORKDIR /usr/src/shop', '/usr/src/shop', '1000:1000 755'],
  ['USER node\nWORKDIR /usr/src/shop', '/usr/src', '0:0 755'],
  ['RUN chown -R node:node /app\nCOPY . .', '/app/data', '0:0 755'],
  ['COPY . .\nRUN chown node: .', '/app/data', '0:0 755'],
  ['COPY . .\nARG WHO=node\nRUN cd /; chown -R "$WHO":0 app && chmod -R g=u app', '/app/data/seed', '1000:0 664'],
  ['COPY . .\nRUN (cd /tmp && touch a) && chmod +x *.sh', '/app/start.sh', '0:0 755'],
  ['COPY --chmod=u+x start.sh /usr/local/bin', '/usr/local/bin/start.sh', '0:0 744'],
  ['COPY *.sh ./\nRUN npm ci && apt-get install -y tini', '/app/start.sh', '0:0 644'],
  ['COPY . .\nRUN rm -rf data', '/app/data/seed', 'none'],
  ['RUN install -d -o node -m 700 /var/lib/shop', '/var/lib/shop', '1000:0 700'],
  ["COPY . .\nRUN sed -i 's/\\r$//' start.sh", '/app/start.sh', '0:0 644 LF'],
  ['COPY . .\nRUN sed -i s/a/b/ start.sh', '/app/start.sh', '0:0 644 edit 4'],
  ['COPY . .\nRUN ./prepare', '/app/start.sh', '0:0 644 doubt 4'],
  ['COPY . .\nRUN if [ -f a ]; then chmod +x start.sh; fi', '/app/start.sh', '0:0 644 doubt 4'],
  ['COPY . .\nRUN chown $(cat who) start.sh', '/app/start.sh', '0:0 644 doubt 4'],
  ['COPY . .\nUSER node\nRUN ./prepare', '/app/start.sh', '0:0 644'],
  ['RUN ./prepare\nCOPY . .', '/app/start.sh', '0:0 644'],
  ['USER node\nRUN npm run build', '/app/dist', '1000:1000 755 built'],
  ['COPY . .\nRUN chown node data/seed\nFROM node\nCOPY --from=base /app/data /d', '/d/seed', '1000:0 644'],
  ['ONBUILD COPY --chmod=700 start.sh /\nFROM base', '/start.sh', '0:0 700'],
  ['ENV A=1\nRUN echo "a=$A" > f && printf \'b\\n\' >> f', '/app/f', '0:0 644 a=1\nb\n'],
  ['RUN <<EOF\n#!/bin/sh\nmkdir /d\nchown node /d\nEOF', '/d', '1000:0 755'],
])('after %j, %s is %j', (lines, path, expected) => {
  expect(shown(lines, path)).toBe(expected);
});

test.each([
  ['addgroup -g 1001 -S shop && adduser -S web -u 1002 -G shop', { uid: 1002, gid: 1001, home: '/home/web' }],
  ['addgroup --system --gid 1001 shop && adduser --system --uid 1001 web', { uid: 1001, gid: 65_534 }],
  ['groupadd -r shop && useradd --no-log-init -r -g shop -d /srv web', { uid: 999, gid: 999, home: '/srv' }],
  ['useradd -ms /bin/bash web', { uid: 1001, gid: 1001 }],
  ['adduser --disabled-password --gecos "" web', { uid: 1001, gid: 1001 }],
  ['userdel -r node && useradd web', { uid: 1000, gid: 1000 }],
  ['groupmod -g 500 node && usermod -u 501 -l web node', { uid: 501, gid: 500 }],
])('RUN %s adds its user', (command, user) => {
  expect(read(`RUN ${command}`).accounts.users.find(({ name }) => name === 'web')).toMatchObject(user);
});

test('only the stages that the image needs have to be modelled', () => {
  const lines = 'FROM base AS test\nENV A=${B?}\nFROM base AS release\nCOPY --from=test /a /a';
  expect(read(lines, 'base')).toMatchObject({ type: 'image', target: 0, names: ['base', 'test', 'release'] });
  expect(read(lines)).toMatchObject({ type: 'invalid', message: expect.stringContaining('line 4: B') });
});
