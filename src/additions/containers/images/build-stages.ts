/**
 * Splits a Dockerfile into its stages. Each one begins with FROM, and can use the files of those before it. Only the
 * stages that the result needs are built.
 */
import { invalidAt, readingAt } from './dockerfile.ts';
import { type Instruction, instructionProblem, valuesOf } from './dockerfile-instructions.ts';
import type { InvalidInput } from './manifest.ts';
import { InstructionError, wordOf } from './substitution.ts';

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
  /** The line of its FROM. */
  readonly line: number;
  /** The instructions after FROM, which begin with those that the stage below has left with ONBUILD. */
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
  const parts = { PLATFORM: `linux/${architecture}`, OS: 'linux', ARCH: architecture, VARIANT: '' };
  return Object.entries(parts).flatMap(([name, value]) => [
    [`TARGET${name}`, value],
    [`BUILD${name}`, value],
  ]);
}

/** Checks all instructions, as far as that needs no variables. With null as `architecture`, any platform will do. */
export function stagesOf(
  instructions: readonly Instruction[],
  given: BuildArguments,
  architecture: string | null,
): BuildStages | InvalidInput {
  const globals = new Map<string, string>(platformArguments(architecture ?? 'amd64'));
  const stages: (BuildStage & { readonly instructions: Instruction[] })[] = [];
  for (const instruction of instructions) {
    const invalid = readingAt(instruction, () => {
      const problem = instructionProblem(instruction);
      const stage = stages.at(-1);
      if (problem !== null) throw new InstructionError(problem);
      if (instruction.name === 'FROM') stages.push(startOf(instruction, globals, stages, architecture));
      else if (stage !== undefined) stage.instructions.push(instruction);
      else if (instruction.name === 'ARG') setArguments(globals, instruction, given, new Map());
      else throw new InstructionError(`${instruction.name} comes before FROM`);
    });
    if (invalid !== undefined) return invalid;
  }
  if (stages.length === 0) return { type: 'invalid', message: 'the Dockerfile has no FROM' };
  return forwardCopy(stages) ?? { type: 'stages', stages, globals };
}

/** Carries out ARG: `given` takes precedence over the default, and the default over `inherited`. */
export function setArguments(
  values: Pick<Map<string, string>, 'get' | 'set'>,
  { args, escape }: Instruction,
  given: BuildArguments,
  inherited: ReadonlyMap<string, string>,
): void {
  for (const word of args) {
    const [name = '', text] = word.split(/=(.*)/s);
    if (name === '') throw new InstructionError(`expected NAME or NAME=VALUE, not ${word}`);
    const usual = (): string | undefined =>
      text === undefined ? inherited.get(name) : wordOf(text, (each) => values.get(each), escape);
    const value = Object.hasOwn(given, name) ? given[name] : usual();
    if (value !== undefined) values.set(name, value);
  }
}

function forwardCopy(stages: readonly BuildStage[]): InvalidInput | undefined {
  const copies = stages.flatMap(({ instructions }, index) =>
    instructions.filter((each) =>
      valuesOf(each, 'from').some(
        (name) => originOf(name, stages.slice(0, index)).type === 'image' && originOf(name, stages).type === 'stage',
      ),
    ),
  );
  return copies[0] && invalidAt(copies[0], '--from names a stage that is not complete yet: move that stage up');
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
  architecture: string | null,
): BuildStage & { readonly instructions: Instruction[] } {
  const { args, text, line, escape } = instruction;
  const read = (word: string): string => wordOf(word, (each) => globals.get(each), escape);
  const [platform] = valuesOf(instruction, 'platform').map(read);
  if (platform !== undefined && architecture !== null && platform !== `linux/${architecture}`)
    throw new InstructionError(`${platform} is not supported: this machine builds images for linux/${architecture}`);
  const [first = '', as, name = null] = args;
  const image = read(first);
  if (image === '' || (as !== undefined && (as.toUpperCase() !== 'AS' || args.length !== 3)))
    throw new InstructionError(`expected FROM IMAGE [AS NAME], not FROM ${text}`);
  if (name !== null && !/^[a-z][\w.-]*$/i.test(name))
    throw new InstructionError(
      `${name} is no name for a stage: begin with a letter, and use no other signs than - _ .`,
    );
  const isNumber = /^\d+$/.test(image);
  const base: ImageOrigin =
    image === 'scratch' ? { type: 'scratch' } : isNumber ? { type: 'image', image } : originOf(image, before);
  const below = base.type === 'stage' ? (before[base.stage]?.instructions ?? []) : [];
  return { name: name?.toLowerCase() ?? null, base, line, instructions: below.flatMap(({ trigger }) => trigger ?? []) };
}
