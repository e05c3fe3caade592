/**
 * Reads what a Dockerfile says about the containers of its image, without building it. The runtime `worker` uses this
 * to run a local Node.js project as if its image had been built.
 */
import { must } from '../../../base/assert.ts';
import type { Dialect } from '../../shell/interpreter/shell-state.ts';
import { type BuildStep, planStage, type StageContext } from './build-plan.ts';
import { type BuildStage, stagesOf } from './build-stages.ts';
import { type Instruction, parseDockerfile } from './dockerfile.ts';
import type { ImageConfig, InvalidInput } from './manifest.ts';
import { namesIn } from './omitted-files.ts';

export interface DockerfileStage {
  readonly config: ImageConfig;
  /** The image of a registry that it is built on. */
  readonly baseImage: string;
  /** What `sh` is. Null if the base image has no shell. */
  readonly dialect: Dialect | null;
  /** The programs of the built-in shell that the base image is known to lack, unless the Dockerfile names them. */
  readonly lacks: readonly string[];
  /** Its copies, commands and working directories, after those of the stages that it is built on. */
  readonly steps: readonly BuildStep[];
  /** The commands of its RUN steps, likewise. */
  readonly runs: readonly string[];
  /** The values of ARG, which the stages that are built on it inherit. */
  readonly arguments: ReadonlyMap<string, string>;
}

export interface DockerfileImage extends DockerfileStage {
  readonly type: 'image';
  /** By their numbers. One that cannot be read is null. */
  readonly stages: readonly (DockerfileStage | null)[];
}

/** What applies to a project without a Dockerfile. */
export const defaultDockerfile = 'FROM node\nWORKDIR /app\nCOPY . .\nCMD ["npm", "start"]';

const relevant = /^(?:FROM|ARG|ENV|WORKDIR|CMD|ENTRYPOINT|SHELL|STOPSIGNAL|COPY|ADD|RUN)$/;
const dialects: readonly (readonly [image: RegExp, dialect: Dialect | null])[] = [
  [/alpine|busybox|wolfi|(?:chainguard|cgr\.dev)|distroless.*debug/, 'busybox'],
  [/distroless|^scratch$/, null],
  [/\bubi\d*\b|centos|fedora|amazonlinux|rocky|almalinux|oraclelinux/, 'bash'],
];

const lacking: readonly (readonly [image: RegExp, programs: string])[] = [
  [/distroless(?!.*debug)|^scratch$/, 'sleep true test echo cat ls touch kill curl wget nc npm npx yarn pnpm'],
  [/^(?:docker\.io\/)?(?:library\/)?node:[^@]*alpine/, 'bash curl'],
  [/^(?:docker\.io\/)?(?:library\/)?node:[^@]*slim/, 'curl wget'],
];

/** `path` is the value of PATH in the base images. */
export function readDockerfile(text: string, path: string): DockerfileImage | InvalidInput {
  const instructions = parseDockerfile(text);
  if ('type' in instructions) return instructions;
  const split = stagesOf(instructions.filter(isRelevant).map(withRelevantFlags), {}, 'amd64');
  if (split.type === 'invalid') return split;
  const read: (DockerfileStage | InvalidInput)[] = [];
  for (const [index, stage] of split.stages.entries()) {
    const { base } = stage;
    const below =
      base.type === 'stage' ? read[base.stage] : baseStage(base.type === 'image' ? base.image : 'scratch', path);
    const context = { given: {}, globals: split.globals, before: split.stages.slice(0, index) };
    if (below === undefined || 'type' in below) read.push(below ?? { type: 'invalid', message: 'a stage is missing' });
    else read.push(readStage(stage, context, below));
  }
  const last = must(read.at(-1), 'a Dockerfile has a stage');
  if ('type' in last) return last;
  const named = namesIn(instructions.filter(({ name }) => /^(?:RUN|COPY|ADD)$/.test(name)).map(wholeTextOf));
  const lacks = named.includes('busybox') ? [] : last.lacks.filter((program) => !named.includes(program));
  return { type: 'image', stages: read.map((each) => ('type' in each ? null : each)), ...last, lacks };
}

function wholeTextOf({ text, heredocs }: Instruction): string {
  return [text, ...heredocs.map((each) => each.text)].join('\n');
}

function readStage(stage: BuildStage, context: StageContext, below: DockerfileStage): DockerfileStage | InvalidInput {
  const plan = planStage(stage, { ...context, inherited: below.arguments }, below.config);
  if (plan.type === 'invalid') return plan;
  const runs = stage.instructions.filter(({ name }) => name === 'RUN').map(wholeTextOf);
  return {
    ...below,
    config: plan.config,
    steps: [...below.steps, ...plan.steps],
    runs: [...below.runs, ...runs],
    arguments: plan.arguments,
  };
}

function isRelevant({ name, text }: Instruction): boolean {
  return relevant.test(name) && !(name === 'ADD' && /:\/\/|git@/.test(text));
}

/** Platforms, owners and modes do not matter to a project that runs where it is. */
function withRelevantFlags(instruction: Instruction): Instruction {
  return { ...instruction, flags: new Map([...instruction.flags].filter(([flag]) => /^(?:from|parents)$/.test(flag))) };
}

/** An image that is not known is taken for the official one of Node.js on Debian. */
function baseStage(image: string, path: string): DockerfileStage {
  const [, dialect = 'dash'] = dialects.find(([names]) => names.test(image)) ?? [];
  const isChainguard = /(?:chainguard|cgr\.dev).*\/node\b/.test(image);
  const startsNode = isChainguard || /distroless\/nodejs/.test(image);
  const config = {
    entrypoint: [startsNode ? 'node' : 'docker-entrypoint.sh'],
    command: [],
    env: [{ name: 'PATH', value: path }],
    workingDirectory: isChainguard ? '/app' : '',
    diffIds: [],
  };
  const lacks = lacking.find(([names]) => names.test(image))?.[1].split(' ') ?? [];
  return { config, baseImage: image, dialect, lacks, steps: [], runs: [], arguments: new Map() };
}
