/**
 * Splits a Dockerfile into its stages. Each one begins with FROM, and can use the files of those before it. Only the
 * stages that the result needs are built.
 */
import { type Instruction, invalidAt } from './dockerfile.ts';
import { wordsOf } from './dockerfile-words.ts';
import type { InvalidInput } from './manifest.ts';

export type BuildArguments = Readonly<Record<string, string>>;

/** Where a stage starts, or where COPY takes files from: nothing, an image of a registry, or a stage by its number. */
export type ImageOrigin =
  | { readonly type: 'scratch' }
  | { readonly type: 'image'; readonly image: string }
  | { readonly type: 'stage'; readonly stage: number };

export interface BuildStage {
  /** In lower case. Null if it has no name. */
  readonly name: string | null;
  readonly base: ImageOrigin;
  /** The instructions after FROM. */
  readonly instructions: readonly Instruction[];
}

export interface BuildStages {
  readonly type: 'stages';
  readonly stages: readonly BuildStage[];
  /** The values of the arguments before the first FROM. A stage gets them with `ARG NAME`. */
  readonly globals: ReadonlyMap<string, string>;
}

/** Returns the arguments that every Dockerfile has. */
function platformArguments(architecture: string): readonly (readonly [string, string])[] {
  const parts = { PLATFORM: `linux/${architecture}`, OS: 'linux', ARCH: architecture };
  return Object.entries(parts).flatMap(([name, value]) => [
    [`TARGET${name}`, value],
    [`BUILD${name}`, value],
  ]);
}

export function stagesOf(
  instructions: readonly Instruction[],
  given: BuildArguments,
  architecture: string,
): BuildStages | InvalidInput {
  const globals = new Map<string, string>(platformArguments(architecture));
  const stages: (BuildStage & { readonly instructions: Instruction[] })[] = [];
  for (const instruction of instructions) {
    const stage = stages.at(-1);
    if (instruction.name === 'FROM') {
      const started = startOf(instruction, globals, stages, architecture);
      if ('type' in started) return started;
      stages.push({ ...started, instructions: [] });
    } else if (stage !== undefined) stage.instructions.push(instruction);
    else if (instruction.name === 'ARG') setArguments(globals, instruction, given, new Map());
    else return invalidAt(instruction, `${instruction.name} comes before FROM`);
  }
  if (stages.length === 0) return { type: 'invalid', message: 'the Dockerfile has no FROM' };
  return { type: 'stages', stages, globals };
}

/** Carries out ARG: `given` takes precedence over the default, and the default over `inherited`. */
export function setArguments(
  values: Map<string, string>,
  { text, escape }: Instruction,
  given: BuildArguments,
  inherited: ReadonlyMap<string, string>,
  lookup = (name: string): string | undefined => values.get(name),
): void {
  for (const word of wordsOf(text, lookup, escape)) {
    const [, name = '', , value] = /^([^=]*)(=(.*))?$/s.exec(word) ?? [];
    const found = Object.hasOwn(given, name) ? given[name] : (value ?? inherited.get(name));
    if (found !== undefined) values.set(name, found);
  }
}

/** Returns the stage or the image that a name stands for. Stages have names and numbers. */
export function originOf(name: string, before: readonly BuildStage[]): ImageOrigin {
  const stage = before.findLastIndex((each) => each.name === name.toLowerCase());
  if (stage >= 0) return { type: 'stage', stage };
  if (/^\d+$/.test(name) && Number(name) < before.length) return { type: 'stage', stage: Number(name) };
  return { type: 'image', image: name };
}

/** Returns the number of the stage that is the result: the one that is asked for by name or number, or the last one. */
export function targetStage(stages: readonly BuildStage[], target: string | null): number | InvalidInput {
  if (target === null) return stages.length - 1;
  const origin = originOf(target, stages);
  if (origin.type === 'stage') return origin.stage;
  const names = stages.flatMap(({ name }) => name ?? []).join(', ');
  return { type: 'invalid', message: `there is no stage ${target}${names === '' ? '' : `, only ${names}`}` };
}

function startOf(
  instruction: Instruction,
  globals: ReadonlyMap<string, string>,
  before: readonly BuildStage[],
  architecture: string,
): Pick<BuildStage, 'name' | 'base'> | InvalidInput {
  const { flags, text, escape } = instruction;
  const problems: string[] = [];
  const lookup = (each: string): string | undefined => globals.get(each);
  const unknown = [...flags.keys()].find((flag) => flag !== 'platform');
  if (unknown !== undefined) return invalidAt(instruction, `FROM --${unknown} is not supported`);
  const platform = wordsOf(flags.get('platform')?.at(-1) ?? '', lookup, escape, (problem) => problems.push(problem))[0];
  if (platform !== undefined && platform !== `linux/${architecture}`) {
    return invalidAt(instruction, `${platform} is not supported: this machine builds images for linux/${architecture}`);
  }
  const [image = '', as, name, ...more] = wordsOf(text, lookup, escape, (problem) => problems.push(problem));
  if (problems[0] !== undefined) return invalidAt(instruction, problems[0]);
  const isForm = as === undefined || (as.toUpperCase() === 'AS' && name !== undefined && more.length === 0);
  if (!isForm || image === '') return invalidAt(instruction, `expected FROM IMAGE [AS NAME], not FROM ${text}`);
  const isNumber = /^\d+$/.test(image);
  const base: ImageOrigin =
    image === 'scratch' ? { type: 'scratch' } : isNumber ? { type: 'image', image } : originOf(image, before);
  return { name: name?.toLowerCase() ?? null, base };
}
