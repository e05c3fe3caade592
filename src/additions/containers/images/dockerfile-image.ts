/**
 * Reads what a Dockerfile says about the containers of its image, without building it. The runtime `worker` uses this
 * to run a local Node.js project as if its image had been built.
 */
import { must } from '../../../base/assert.ts';
import type { Accounts, FileChange, FileEffect, FileOwner } from '../../../kubernetes/ports/image-facts.ts';
import { baseName, joinPath } from '../../shell/interpreter/paths.ts';
import { type BaseImage, baseImageOf, lacksNode } from './base-images.ts';
import { type BuildStep, type CopyStep, planStage } from './build-plan.ts';
import { type BuildStages, stagesOf, targetStage } from './build-stages.ts';
import { parseDockerfile } from './dockerfile.ts';
import type { Instruction } from './dockerfile-instructions.ts';
import { gidOf, ownerOf, rootOwner, uidOf, withAccount } from './image-accounts.ts';
import type { InvalidInput } from './manifest.ts';
import { namesIn } from './omitted-files.ts';
import { commandsOfRun } from './run-commands.ts';
import { effectsOfRun } from './run-effects.ts';

/** The lists begin with those of the stages that it is built on. */
export interface DockerfileStage extends BaseImage {
  /** The name of the image that it begins with, and the line of that FROM. */
  readonly base: { readonly image: string; readonly line: number };
  readonly steps: readonly BuildStep[];
  /** The commands of its RUN steps. */
  readonly runs: readonly string[];
  /** The words of its RUN, COPY and ADD instructions. */
  readonly named: readonly string[];
  /** The values of ARG, which the stages that are built on it inherit. */
  readonly arguments: ReadonlyMap<string, string>;
}

export interface DockerfileImage extends DockerfileStage {
  readonly type: 'image';
  /** By their numbers. One that the image does not need is null. */
  readonly stages: readonly (DockerfileStage | null)[];
  /** The number of the stage that is the image. */
  readonly target: number;
  /** The names of all stages, or their numbers. */
  readonly names: readonly string[];
}

export interface DockerfileRequest {
  /** The value of PATH in the base images. */
  readonly path: string;
  /** The name or number of a stage. Null for the last one. */
  readonly target: string | null;
  /** True if a script in a package.json of the project calls `chmod` or the like. */
  readonly scriptsChangeFiles: boolean;
}

/** What applies to a project without a Dockerfile. */
export const defaultDockerfile = 'FROM node\nWORKDIR /app\nCOPY . .\nCMD ["npm", "start"]';

export function readDockerfile(text: string, request: DockerfileRequest): DockerfileImage | InvalidInput {
  const instructions = parseDockerfile(text);
  if ('type' in instructions) return instructions;
  const split = stagesOf(instructions, {}, null);
  if (split.type === 'invalid') return split;
  const target = targetStage(split.stages, request.target);
  if (typeof target !== 'number') return target;
  const stages: (DockerfileStage | null)[] = split.stages.map(() => null);
  const problem = readNeeded(target, split, stages, request);
  if (problem !== null) return problem;
  const last = must(stages[target], 'the target is read');
  const tools = last.named.includes('busybox') ? [] : last.lacks.filter((program) => !last.named.includes(program));
  const hasNode = !lacksNode(last.base.image) || hasUnknownParts(last) || last.steps.some(mayBringNode);
  const lacks = hasNode ? tools : [...tools, 'node', 'nodejs', 'npm', 'npx', 'yarn'];
  const names = split.stages.map(({ name }, index) => name ?? String(index));
  return { type: 'image', stages, target, names, ...last, lacks };
}

function mayBringNode(step: BuildStep): boolean {
  if (step.type === 'folder') return false;
  if (step.type === 'copy')
    return step.from?.type === 'image' || /node(?!_modules)/.test([...step.sources, ...step.addresses].join());
  const isPackage = (word: string | null): boolean => word === null || /^(?:node(?!_modules)|npm|pnpm|yarn)/.test(word);
  return commandsOfRun(step).some(({ words }) => words.slice(1).some(isPackage));
}

/** Returns whether an image can have accounts and programs that its Dockerfile does not name. */
export function hasUnknownParts({
  isKnown,
  changes,
  steps,
}: Pick<DockerfileStage, 'isKnown' | 'changes' | 'steps'>): boolean {
  const bringsSystem = (step: BuildStep): boolean =>
    step.type === 'copy' &&
    /^\/(?:(?:usr\/?)?(?:local\/?)?(?:s?bin\/?)?|etc(?:\/|\/passwd)?)$/.test(step.destination) &&
    step.from !== null;
  const isOpen = (change: FileChange): boolean =>
    change.type === 'unknown' ? change.owner.uid === 0 : change.path === '/etc/passwd';
  return !isKnown || steps.some(bringsSystem) || changes.some(isOpen);
}

/** Reads a stage and those that it needs into `stages`. */
function readNeeded(
  index: number,
  split: BuildStages,
  stages: (DockerfileStage | null)[],
  request: DockerfileRequest,
): InvalidInput | null {
  if (stages[index] !== null) return null;
  const { base, line, instructions } = must(split.stages[index], 'the stage exists');
  const problem = base.type === 'stage' ? readNeeded(base.stage, split, stages, request) : null;
  if (problem !== null) return problem;
  const image = base.type === 'image' ? base.image : 'scratch';
  const empty = { base: { image, line }, steps: [], runs: [], named: [], arguments: new Map() };
  const below = (base.type === 'stage' && stages[base.stage]) || { ...baseImageOf(image, request.path), ...empty };
  const context = {
    given: {},
    globals: split.globals,
    before: split.stages.slice(0, index),
    inherited: below.arguments,
  };
  // What a RUN mounts or may reach is no part of the image.
  const plain = instructions.map((each) => (each.name === 'RUN' ? { ...each, flags: [] } : each));
  const plan = planStage({ instructions: plain }, context, below.config);
  if (plan.type === 'invalid') return plan;
  const textsOf = (names: RegExp): readonly string[] => plain.filter(({ name }) => names.test(name)).map(wholeTextOf);
  const stage = plan.steps.reduce((before, step) => afterStep(before, step, request), below);
  stages[index] = {
    ...stage,
    config: plan.config,
    arguments: plan.arguments,
    runs: [...below.runs, ...textsOf(/^RUN$/)],
    named: [...below.named, ...namesIn(textsOf(/^(?:RUN|COPY|ADD)$/))],
  };
  const sources = plan.steps.flatMap((step) =>
    step.type === 'copy' && step.from?.type === 'stage' ? step.from.stage : [],
  );
  return sources.map((source) => readNeeded(source, split, stages, request)).find(Boolean) ?? null;
}

function wholeTextOf({ text, heredocs }: Instruction): string {
  return [text, ...heredocs.map((each) => each.text)].join('\n');
}

function afterStep(before: DockerfileStage, step: BuildStep, request: DockerfileRequest): DockerfileStage {
  const user = step.type === 'run' ? step.user : (step.owner ?? '');
  const known = hasUnknownParts(before) ? withAccount(before.accounts, user) : before.accounts;
  const { effects, accounts } =
    step.type === 'run'
      ? effectsOfRun(step, known, request.scriptsChangeFiles)
      : {
          accounts: known,
          effects:
            step.type === 'copy'
              ? effectsOfCopy(step, known)
              : [{ type: 'folder', path: step.path, owner: ownerOf(known, user) ?? rootOwner } as const],
        };
  const changes = [...before.changes, ...effects.map((effect) => ({ line: step.line, ...effect }))];
  return { ...before, accounts, changes, steps: [...before.steps, step] };
}

function effectsOfCopy(step: CopyStep, accounts: Accounts): readonly FileEffect[] {
  const { from, destination, mode, keepsParents = false } = step;
  const owner = step.owner === null ? null : copyOwnerOf(accounts, step.owner);
  const pathOf = (name: string): string => joinPath(destination, destination.endsWith('/') ? name : '');
  const foreign = [...step.addresses, ...(from?.type === 'image' ? step.sources : [])];
  const own = { from: from?.type === 'stage' ? from.stage : null, path: destination, owner, mode, keepsParents };
  return [
    ...(from?.type === 'image' ? [] : step.sources).map(
      (source): FileEffect => ({ type: 'copy', source: joinPath('/', source), ...own }),
    ),
    ...foreign.map(
      (source): FileEffect => ({ type: 'place', path: pathOf(baseName(source)), owner: owner ?? rootOwner }),
    ),
    ...step.documents.flatMap(({ name, text }): readonly FileEffect[] => [
      { type: 'remove', path: pathOf(name) },
      { type: 'write', path: pathOf(name), owner: owner ?? rootOwner, text },
      { type: 'mode', path: pathOf(name), isRecursive: false, mode: mode ?? '644' },
    ]),
    // A linked copy is a layer of its own, whose folders replace those below it.
    ...(step.isLinked && owner
      ? [{ type: 'owner', path: joinPath(destination), isRecursive: false, owner } as const]
      : []),
  ];
}

/** Without a group, the number of the user also stands for the group. */
function copyOwnerOf(accounts: Accounts, text: string): FileOwner {
  const [user = '', group = ''] = text.split(':');
  const uid = uidOf(accounts, user) ?? 0;
  const usual = /^\d+$/.test(user) ? uid : (ownerOf(accounts, user)?.gid ?? 0);
  return { uid, gid: group === '' ? usual : (gidOf(accounts, group) ?? 0) };
}
