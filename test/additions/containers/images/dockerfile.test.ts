/** Dockerfiles: what becomes of an image's settings and files, and what is said about instructions that cannot be used. */
import { describe, expect, test } from 'vitest';
import { findSources, placeFiles } from '../../../../src/additions/containers/images/build-files.ts';
import {
  type CopyStep,
  planStage,
  type RunStep,
  type StagePlan,
} from '../../../../src/additions/containers/images/build-plan.ts';
import { type BuildStages, stagesOf, targetStage } from '../../../../src/additions/containers/images/build-stages.ts';
import { parseDockerfile } from '../../../../src/additions/containers/images/dockerfile.ts';
import { ignoreRules } from '../../../../src/additions/containers/images/dockerignore.ts';
import { FileTree, type TreeFile } from '../../../../src/additions/containers/images/file-tree.ts';
import { removedPaths, whiteoutOf } from '../../../../src/additions/containers/images/layer-changes.ts';
import type { ImageConfig, InvalidInput } from '../../../../src/additions/containers/images/manifest.ts';

const base: ImageConfig = {
  entrypoint: ['/entry'],
  command: ['serve'],
  env: [{ name: 'PATH', value: '/bin' }],
  workingDirectory: '/srv',
  diffIds: [],
};

type Given = Readonly<Record<string, string>>;

function staged(text: string, given: Given = {}): BuildStages | InvalidInput {
  const instructions = parseDockerfile(text);
  return 'type' in instructions ? instructions : stagesOf(instructions, given, 'amd64');
}

/** Plans the last stage. */
function built(text: string, given: Given = {}): StagePlan | InvalidInput {
  const found = staged(text, given);
  if (found.type === 'invalid') return found;
  const { stages, globals } = found;
  const [last] = stages.slice(-1);
  return planStage(last as (typeof stages)[number], { given, globals, before: stages.slice(0, -1) }, base);
}

function runOf(text: string, given: Given = {}): RunStep | string {
  const plan = built(text, given);
  return plan.type === 'plan' ? (plan.steps.at(-1) as RunStep) : plan.message;
}

test('settings are added to those of the base, with variables and arguments', () => {
  const text = `# syntax=docker/dockerfile:1
ARG TAG=1
FROM nginx:\${TAG} AS web
ARG MODE
ARG TAG
ARG LEVEL=\${MODE:-low}
ENV PATH=/app/bin:$PATH NAME="a b" RAW='$PATH' \\
    # a remark
    LEVEL=$LEVEL-$TAG
ENV old form of a value
WORKDIR app
WORKDIR ./deep
USER 1000
EXPOSE 80 53/udp 90-91
VOLUME ["/data"]
LABEL org.example.title="The shop"
STOPSIGNAL SIGQUIT
HEALTHCHECK --interval=1m30s --retries=2 CMD wget -q localhost
SHELL ["/bin/bash", "-ec"]
CMD ["a", "b"]
ENTRYPOINT exec "$0"
`;
  expect(built(text, { MODE: 'high' })).toEqual({
    type: 'plan',
    arguments: expect.any(Map),
    config: {
      entrypoint: ['/bin/bash', '-ec', 'exec "$0"'],
      command: ['a', 'b'],
      env: [
        { name: 'PATH', value: '/app/bin:/bin' },
        { name: 'NAME', value: 'a b' },
        { name: 'RAW', value: '$PATH' },
        { name: 'LEVEL', value: 'high-1' },
        { name: 'old', value: 'form of a value' },
      ],
      workingDirectory: '/srv/app/deep',
      user: '1000',
      stopSignal: 'SIGQUIT',
      description: {
        ExposedPorts: { '80/tcp': {}, '53/udp': {}, '90/tcp': {}, '91/tcp': {} },
        Volumes: { '/data': {} },
        Labels: { 'org.example.title': 'The shop' },
        Healthcheck: { Test: ['CMD-SHELL', 'wget -q localhost'], Interval: 90_000_000_000, Retries: 2 },
        Shell: ['/bin/bash', '-ec'],
      },
      diffIds: [],
    },
    steps: [
      { type: 'folder', line: 11, path: '/srv/app', owner: '' },
      { type: 'folder', line: 12, path: '/srv/app/deep', owner: '' },
    ],
  });
});

test.each([
  ['${V#v}', '1.2.3'],
  ['${V%.*}', 'v1.2'],
  ['${V%%.*}', 'v1'],
  ['${V#*.}', '2.3'],
  ['${V##*.}', '3'],
  ['${V/./-}', 'v1-2.3'],
  ['${V//./-}', 'v1-2-3'],
  ['${V//[0-9]/x}', 'v1.2.3'],
  ['${V/?.*/}', 'v'],
  ['${V%$END}', 'v1.2'],
  ['${V#none}', 'v1.2.3'],
  ['${NONE#a}-${NONE:-${V#v}}', '-1.2.3'],
  ["'${V#v}'", '${V#v}'],
  ['\\${V#v}', '${V#v}'],
  ['${V:?}${V:+set}', 'v1.2.3set'],
  ['${NONE:-${NO:-${NEVER:-deep}}}', 'deep'],
  ['${NONE:-"a b"}', 'a b'],
  ["${NONE-'}'}", '}'],
  ['${NONE:-a\\}b}', 'a}b'],
  ['"${V//./_}"', 'v1_2_3'],
  ['${V//*/x}', 'x'],
  ['${V/"v"/w}', 'w1.2.3'],
  ['"a\\nb\\"c"', 'a\\nb"c'],
  ['a$$b-$1-$', 'ab--$'],
])('the variable %s is %s', (text, value) => {
  const { config } = built(`FROM a\nARG V=v1.2.3 END=.3\nENV A=${text}`) as StagePlan;
  expect(config.env.at(-1)).toEqual({ name: 'A', value });
});

test('lists have variables, too', () => {
  const { config, steps } = built('FROM a\nARG V="a b"\nCOPY ["$V", "${V%b}c", "/d/"]\nVOLUME ["/$V"]') as StagePlan;
  expect(steps).toMatchObject([{ sources: ['a b', 'a c'], destination: '/d/' }]);
  expect(config.description?.Volumes).toHaveProperty(['/a b']);
});

test('working directories can lead up, but not above the root', () => {
  const { config, steps } = built('FROM a\nWORKDIR /a/b\nWORKDIR ../c/\nWORKDIR ../../../d') as StagePlan;
  expect(steps).toMatchObject([{ path: '/a/b' }, { path: '/a/c' }, { path: '/d' }]);
  expect(config.workingDirectory).toBe('/d');
});

test('an invalid stop signal is rejected', () => {
  expect(built('FROM a\nSTOPSIGNAL "TERM 1; reboot; #"')).toMatchObject({
    message: expect.stringContaining('line 2: "TERM 1; reboot; #" is no signal: expected a name such as SIGTERM'),
  });
});

test('a new entry point does not get the command of the base', () => {
  expect(built('FROM a\nENTRYPOINT ["/other"]')).toMatchObject({ config: { entrypoint: ['/other'], command: [] } });
  expect(built('FROM a\nCMD ls')).toMatchObject({
    config: { entrypoint: ['/entry'], command: ['/bin/sh', '-c', 'ls'] },
  });
});

describe('stages', () => {
  const text = `ARG BASE=debian
FROM $BASE AS Build
FROM build
FROM --platform=$BUILDPLATFORM scratch AS last
COPY --from=build /a /
COPY --from=1 /a /
COPY --from=other:2 /a /
`;

  test('start from images or from each other, and copy from each other', () => {
    const { stages } = staged(text, { BASE: 'alpine' }) as BuildStages;
    expect(stages.map(({ name, base: start }) => [name, start])).toEqual([
      ['build', { type: 'image', image: 'alpine' }],
      [null, { type: 'stage', stage: 0 }],
      ['last', { type: 'scratch' }],
    ]);
    expect((built(text) as StagePlan).steps.map((step) => (step as CopyStep).from)).toEqual([
      { type: 'stage', stage: 0 },
      { type: 'stage', stage: 1 },
      { type: 'image', image: 'other:2' },
    ]);
  });

  test('can be chosen by name or number', () => {
    const { stages } = staged(text) as BuildStages;
    expect([null, 'BUILD', '1'].map((target) => targetStage(stages, target))).toEqual([2, 0, 1]);
    expect(targetStage(stages, 'none')).toMatchObject({ message: 'there is no stage none, only build, last' });
  });
});

describe('RUN', () => {
  test('uses the settings in effect at its line', () => {
    const text = 'FROM a\nARG LEVEL=1\nENV MODE=x\nUSER web\nWORKDIR /app\nRUN --network=none make $MODE';
    expect(runOf(text, { http_proxy: 'proxy' })).toMatchObject({
      argv: ['/bin/sh', '-c', 'make $MODE'],
      env: [
        { name: 'http_proxy', value: 'proxy' },
        { name: 'PATH', value: '/bin' },
        { name: 'LEVEL', value: '1' },
        { name: 'MODE', value: 'x' },
      ],
      user: 'web',
      workingDirectory: '/app',
      network: 'none',
      line: 6,
    });
  });

  test.each([
    ['RUN ["ls", "-l"]', ['ls', '-l']],
    ['SHELL ["/bin/bash", "-c"]\nRUN ls \\\n  # remark\n\n  -l', ['/bin/bash', '-c', 'ls   -l']],
    ['RUN <<EOF\n# kept\necho a\nEOF', ['/bin/sh', '-c', '# kept\necho a\n']],
    ['RUN <<-"E"\n\techo $A\n\tE', ['/bin/sh', '-c', 'echo $A\n']],
    ['RUN cat <<A > /a && cat <<B\n1\nA\n2\nB', ['/bin/sh', '-c', 'cat <<A > /a && cat <<B\n1\nA\n2\nB']],
    ['RUN <<EOF\n#!/usr/bin/env python3\nprint(1)\nEOF', ['/usr/bin/env', 'python3', '/dev/pipes/EOF']],
    ["RUN cat << 'A-B' > /a\n1\nA-B", ['/bin/sh', '-c', "cat << 'A-B' > /a\n1\nA-B"]],
    ['RUN echo "see <<A"', ['/bin/sh', '-c', 'echo "see <<A"']],
    ['RUN ls \\', ['/bin/sh', '-c', 'ls']],
    ['RUN echo $((1 << 2))', ['/bin/sh', '-c', 'echo $((1 << 2))']],
  ])('%j', (text, argv) => {
    expect(runOf(`FROM a\n${text}`)).toMatchObject({ argv });
  });

  test('has caches', () => {
    expect(
      runOf('FROM a\nRUN --mount=type=cache,target=/c,id=x,uid=5,mode=700 --mount=type=tmpfs,target=/t ls'),
    ).toMatchObject({
      mounts: [
        { type: 'cache', id: 'x', path: '/c', uid: 5, gid: 0, mode: 0o700 },
        { type: 'tmpfs', id: '/t', path: '/t' },
      ],
    });
  });
});

test('the line continuation character can be changed', () => {
  expect(built('# escape=`\nFROM a\nENV A=c:\\x `\n  B=1')).toMatchObject({
    config: { env: [base.env[0], { name: 'A', value: 'c:\\x' }, { name: 'B', value: '1' }] },
  });
});

describe('errors have their line number', () => {
  test.each([
    ['FROM a\nONBUILD FROM b', 'line 2: FROM cannot follow ONBUILD'],
    ['FROM a\nONBUILD COPY --all a b\nFROM 0\nWORKDRI /a', 'line 4: WORKDRI is no instruction: correct its spelling'],
    [
      'FROM a AS b\nONBUILD COPY --all a b\nFROM b',
      'line 2: COPY --all is not supported: remove it, or use one of --chown',
    ],
    ['FROM a\nCOPY --chown node a b', 'line 2: COPY --chown needs a value'],
    ['FROM a\nCOPY --link --link a b', 'line 2: COPY --link is given twice'],
    ['FROM a\nCOPY --from=$B a b', 'line 2: --from=$B cannot have a variable'],
    ['FROM a\nCOPY --from=b a b\nFROM c AS b', 'line 2: --from names a stage that is not complete yet'],
    ['FROM a\nENV A="b', 'line 2: "b lacks a closing "'],
    ['FROM a\nENV A=${B#\\.}', 'line 2: in the pattern \\., a backslash can only precede'],
    ['FROM a\nCMD ["sleep", 5]', 'line 2: expected only strings'],
    ['FROM a\nEXPOSE 80 # web', 'line 2: expected a port such as 80 or 53/udp in EXPOSE, not #'],
    ['FROM a AS 1st', 'line 1: 1st is no name for a stage'],
    ['# syntax=acme/frontend\nFROM a', 'line 1: the syntax acme/frontend is not supported'],
    ['FROM a\nCOPY --exclude=a a b', 'line 2: COPY --exclude is not supported'],
    ['FROM a\nENV A=${B^^}', 'line 2: ${B^^} is not supported: expected a form such as ${NAME}'],
    ['FROM a\nENV A="${B:?say which}"', 'line 2: B: say which'],
    ['FROM a\nCOPY --chown=${B?} a b', 'line 2: B: it needs a value'],
    ['ARG B=\nFROM ${B:?}', 'line 2: B: it needs a value'],
    ['FROM a\nADD --from=b a b', 'line 2: ADD --from is not supported'],
    ['FROM a\nCOPY --chmod=799 a b', 'line 2: expected a mode such as 755 or u+x in --chmod'],
    ['FROM a\nCOPY a', 'line 2: expected COPY SOURCE... DESTINATION'],
    ['FROM a\nCOPY https://example.com/a /a', 'line 2: COPY cannot download'],
    ['FROM a\nCOPY <<EOF /a\nhello', 'line 2: the here-document EOF has no end'],
    ['FROM a\nENV A=1 B', 'line 2: expected NAME=VALUE, not B'],
    ['FROM a\nSHELL bash', 'line 2: expected SHELL ["PROGRAM", "ARGUMENT"], not bash'],
    ['FROM a\nRUN --mount=type=secret,id=a ls', 'line 2: RUN --mount=type=secret is not supported'],
    ['FROM a\nRUN --network=mine ls', 'line 2: expected host or none in --network, not mine'],
    ['FROM a\nHEALTHCHECK --interval=5 CMD ls', 'line 2: expected a time such as 1m30s in --interval, not 5'],
    ['FROM a\nHEALTHCHECK ls', 'line 2: expected HEALTHCHECK CMD COMMAND'],
    ['FROM a\nUSER', 'line 2: USER needs an argument'],
    ['', 'the Dockerfile has no FROM'],
    ['COPY a b\nFROM a', 'line 1: COPY comes before FROM'],
    [
      'FROM --platform=linux/arm64 a',
      'line 1: linux/arm64 is not supported: this machine builds images for linux/amd64',
    ],
    ['FROM a b', 'line 1: expected FROM IMAGE [AS NAME]'],
  ])('%j', (text, message) => {
    expect(built(text)).toMatchObject({ type: 'invalid', message: expect.stringContaining(message) });
  });
});

function tree(...paths: readonly string[]): FileTree<TreeFile> {
  return new FileTree(
    paths.map((each): TreeFile => {
      const [path = '', target] = each.split(' -> ');
      if (target !== undefined) return { path, type: 'symlink', target };
      return path.endsWith('/') ? { path: path.slice(0, -1), type: 'directory' } : { path, type: 'file' };
    }),
  );
}

describe('files', () => {
  const files = tree(
    'main.js',
    '.env',
    'lib/',
    'lib/a.js',
    'lib/deep/',
    'lib/deep/b.js',
    'notes.md',
    'now -> lib/a.js',
  );
  const image = tree('srv/', 'bin -> usr/bin', 'usr/', 'usr/bin/', 'usr/bin/sh', 'out -> ../..');
  const copy = (line: string): unknown => {
    const [step] = (built(`FROM a\n${line}`) as StagePlan).steps as CopyStep[];
    const found = findSources(step as CopyStep, files);
    if ('type' in found) return found.message;
    return placeFiles((step as CopyStep).destination, found, image)?.map(
      ({ file, to }) => `${file?.path ?? '+'} ${to}`,
    );
  };

  test.each([
    ['COPY main.js /app/', ['+ app', 'main.js app/main.js']],
    ['COPY main.js /app/other.js', ['+ app', 'main.js app/other.js']],
    ['COPY .env .env', ['.env srv/.env']],
    ['COPY main.js /srv', ['main.js srv/main.js']],
    ['COPY main.js /bin/', ['main.js usr/bin/main.js']],
    ['COPY now /bin/', ['lib/a.js usr/bin/now']],
    ['COPY *.js notes.md ./', ['main.js srv/main.js', 'notes.md srv/notes.md']],
    ['COPY lib/[a-c].js /x', ['lib/a.js x']],
    ['COPY lib /lib', ['+ lib', 'lib/a.js lib/a.js', 'lib/deep lib/deep', 'lib/deep/b.js lib/deep/b.js']],
    ['COPY ["lib/deep/", "/"]', ['lib/deep/b.js b.js']],
    ['COPY main.js /out/', undefined],
    ['COPY ../main.js lib/../../lib/a.js /', ['main.js main.js', 'lib/a.js a.js']],
    ['COPY main.js ../a/../b/', ['+ b', 'main.js b/main.js']],
    ['COPY main.js ..', ['main.js main.js']],
    ['COPY --parents lib/a.js main.js /x', ['+ x', '+ x/lib', 'lib/a.js x/lib/a.js', 'main.js x/main.js']],
    ['COPY --parents ./lib/./deep /', ['lib/deep deep', 'lib/deep/b.js deep/b.js']],
    ['COPY ../secret /', 'line 2: ../secret is outside of the build folder'],
    ['COPY none /', 'line 2: the build folder has no none, or .dockerignore leaves it out'],
    ['COPY --from=b none /', 'line 2: the image of --from has no none'],
  ])('%s', (line, want) => {
    expect(copy(line)).toEqual(want);
  });

  test('COPY . takes the whole folder', () => {
    expect(copy('COPY . /srv')).toHaveLength([...files.all()].length);
  });

  test('.dockerignore leaves files out, and brings others back', () => {
    const { isIgnored } = ignoreRules('# remark\nnode_modules\n**/*.md\n!/docs/README.md\n.env*\n');
    const paths = ['node_modules/a/b', 'README.md', 'docs/README.md', 'docs/other.md', '.env.local', 'main.js'];
    expect(paths.filter((path) => !isIgnored(path))).toEqual(['docs/README.md', 'main.js']);
  });

  test('removed files are whited out, but not what was in removed folders', () => {
    const removed = removedPaths(['a', 'a/b', 'c', 'd', 'd/e'], ['c', 'd']);
    expect(removed.map(whiteoutOf)).toEqual(['.wh.a', 'd/.wh.e']);
  });
});
