/**
 * The instructions and options of a Dockerfile that are modelled. Everything else is refused with its line, both by the
 * image builder and by the runtime `worker`. Models moby/buildkit frontend/dockerfile/instructions.
 */

/** How the text after the options is split. A `command` and `paths` can also be a JSON array. */
type ArgumentForm = 'text' | 'words' | 'pairs' | 'quotedWords' | 'command' | 'paths' | 'check' | 'instruction';

interface InstructionRule {
  readonly form: ArgumentForm;
  /** Default: 1. */
  readonly argumentsMin?: number;
  readonly options?: Readonly<Record<string, 'value' | 'values' | 'switch'>>;
}

const copyOptions = { chown: 'value', chmod: 'value', link: 'switch' } as const;

export const instructionRules: Readonly<Record<string, InstructionRule>> = {
  ADD: {
    form: 'paths',
    argumentsMin: 2,
    options: { ...copyOptions, checksum: 'value', 'keep-git-dir': 'switch', unpack: 'switch' },
  },
  ARG: { form: 'quotedWords' },
  CMD: { form: 'command', argumentsMin: 0 },
  COPY: { form: 'paths', argumentsMin: 2, options: { ...copyOptions, from: 'value', parents: 'switch' } },
  ENTRYPOINT: { form: 'command', argumentsMin: 0 },
  ENV: { form: 'pairs' },
  EXPOSE: { form: 'words' },
  FROM: { form: 'words', options: { platform: 'value' } },
  HEALTHCHECK: {
    form: 'check',
    options: {
      interval: 'value',
      timeout: 'value',
      'start-period': 'value',
      'start-interval': 'value',
      retries: 'value',
    },
  },
  LABEL: { form: 'pairs' },
  MAINTAINER: { form: 'text' },
  ONBUILD: { form: 'instruction' },
  RUN: {
    form: 'command',
    argumentsMin: 0,
    options: { mount: 'values', network: 'value', security: 'value', device: 'values' },
  },
  SHELL: { form: 'command' },
  STOPSIGNAL: { form: 'text' },
  USER: { form: 'text' },
  VOLUME: { form: 'paths' },
  WORKDIR: { form: 'text' },
};

/** A here-document of RUN, COPY or ADD. */
export interface Heredoc {
  readonly name: string;
  readonly text: string;
  /** False if its name is in quotes. */
  readonly hasVariables: boolean;
}

export interface Instruction {
  /** In upper case. */
  readonly name: string;
  /** The number of its first line, from 1. */
  readonly line: number;
  /** Such as `--chown=1000`. */
  readonly flags: readonly string[];
  /** The text after the flags. */
  readonly text: string;
  /** With their quotes and variables. Names and values alternate in `pairs`. */
  readonly args: readonly string[];
  /** True if these come from a JSON array. */
  readonly isList: boolean;
  readonly heredocs: readonly Heredoc[];
  /** The sign that protects the next character: `\`, or what the directive `escape` names. */
  readonly escape: string;
  /** The instruction after ONBUILD. */
  readonly trigger?: Instruction;
}

/** Returns the values of an option. A switch without one is `true`. */
export function valuesOf({ flags }: Pick<Instruction, 'flags'>, name: string): readonly string[] {
  return flags.map(splitFlag).flatMap(([each, value = 'true']) => (each === name ? value : []));
}

/** Returns what is wrong with an instruction, whatever its variables are, or null. */
export function instructionProblem(instruction: Instruction): string | null {
  const { name, args, trigger } = instruction;
  const rule = instructionRules[name];
  if (rule === undefined)
    return `${name} is no instruction: correct its spelling, or end the line before it with a backslash`;
  const problem = instruction.flags.map((flag) => flagProblem(instruction, flag, rule)).find(Boolean);
  if (problem) return problem;
  const { argumentsMin = 1 } = rule;
  if (args.length < argumentsMin)
    return argumentsMin === 1 ? `${name} needs an argument` : `expected ${name} SOURCE... DESTINATION`;
  if (name === 'SHELL' && !instruction.isList) return `expected SHELL ["PROGRAM", "ARGUMENT"], not ${instruction.text}`;
  if (trigger === undefined) return null;
  return /^(?:ONBUILD|FROM|MAINTAINER)$/.test(trigger.name) ? `${trigger.name} cannot follow ONBUILD` : null;
}

function flagProblem(instruction: Instruction, flag: string, { options = {} }: InstructionRule): string | null {
  const [name, value] = splitFlag(flag);
  const title = `${instruction.name} --${name}`;
  const type = Object.hasOwn(options, name) ? options[name] : undefined;
  if (type === undefined) {
    const known = Object.keys(options).map((each) => `--${each}`);
    return `${title} is not supported: remove it${known.length === 0 ? '' : `, or use one of ${known.join(', ')}`}`;
  }
  if (type !== 'values' && valuesOf(instruction, name).length > 1) return `${title} is given twice: remove one`;
  if (type !== 'switch') return value === undefined ? `${title} needs a value: write --${name}=VALUE` : null;
  return /^(?:true|false)$/i.test(value ?? 'true') ? null : `expected true or false in ${title}, not "${value}"`;
}

function splitFlag(flag: string): readonly [name: string, value: string | undefined] {
  const [name = '', value] = flag.slice('--'.length).split(/=(.*)/s);
  return [name, value];
}
