/** CEL functions for semantic versions. Models apiserver pkg/cel/library/semverlib.go over github.com/blang/semver. */
import type { FunctionTable } from './function-table.ts';
import { type CelValue, EvaluationError, OpaqueValue } from './values.ts';

const type = 'kubernetes.Semver';
const lengthMax = 1_000;
const identifier = '(?:0|[1-9]\\d*|\\d*[a-zA-Z-][0-9a-zA-Z-]*)';
const pattern = new RegExp(
  `^(0|[1-9]\\d*)\\.(0|[1-9]\\d*)\\.(0|[1-9]\\d*)(?:-(${identifier}(?:\\.${identifier})*))?(?:\\+([0-9a-zA-Z-]+(?:\\.[0-9a-zA-Z-]+)*))?$`,
);

class Version extends OpaqueValue {
  readonly type = type;
  readonly numbers: readonly bigint[];
  /** The pre-release parts after the dash, such as `rc` and `1`. */
  readonly stage: readonly string[];
  constructor(numbers: readonly bigint[], stage: readonly string[]) {
    super();
    this.numbers = numbers;
    this.stage = stage;
  }
  /** Build metadata after a plus is ignored. */
  get identity(): string {
    return `${this.numbers.join('.')}${this.stage.length === 0 ? '' : `-${this.stage.join('.')}`}`;
  }
}

function parse(text: string): Version | undefined {
  const match = text.length > lengthMax ? null : pattern.exec(text);
  if (match === null) return undefined;
  const numbers = match.slice(1, 4).map(BigInt);
  if (numbers.some((number) => number >= 2n ** 64n)) return undefined;
  return new Version(numbers, match[4]?.split('.') ?? []);
}

/** Parses a version. Allows a leading `v`, leading zeros and missing numbers. */
function parseLoosely(text: string): Version | undefined {
  const [major = '', minor, ...rest] = text.replace(/^v/, '').split('.');
  const parts = minor === undefined ? [major] : rest.length === 0 ? [major, minor] : [major, minor, rest.join('.')];
  if (parts.length < 3 && /[+-]/.test(parts.at(-1) ?? '')) return undefined;
  const filled = [...parts, '0', '0'].slice(0, 3);
  return parse(filled.map((part) => part.replace(/^0+(?=\d)/, '')).join('.'));
}

function compare(left: Version, right: Version): number {
  for (const [index, number] of left.numbers.entries()) {
    const other = right.numbers[index] as bigint;
    if (number !== other) return number < other ? -1 : 1;
  }
  if (left.stage.length === 0 || right.stage.length === 0)
    return Number(left.stage.length === 0) - Number(right.stage.length === 0);
  for (const [index, part] of left.stage.entries()) {
    const result = compareParts(part, right.stage[index]);
    if (result !== 0) return result;
  }
  return left.stage.length < right.stage.length ? -1 : 0;
}

/** Compares two parts of a pre-release. Numbers are lower than words. */
function compareParts(left: string, right: string | undefined): number {
  if (right === undefined) return 1;
  if (left === right) return 0;
  const isNumber = /^\d+$/.test(left);
  const isOtherNumber = /^\d+$/.test(right);
  if (isNumber !== isOtherNumber) return isNumber ? -1 : 1;
  return (isNumber ? BigInt(left) < BigInt(right) : left < right) ? -1 : 1;
}

function must(version: Version | undefined, text: string): Version {
  if (version === undefined) throw new EvaluationError(`Invalid semantic version: ${JSON.stringify(text)}`);
  return version;
}

function read(text: string, isLoose: boolean): Version | undefined {
  return isLoose ? parseLoosely(text) : parse(text);
}

function part(index: number) {
  return ({ numbers }: Version): bigint => numbers[index] as bigint;
}

export const versionFunctions: FunctionTable = {
  semver: [
    [`(string) ${type}`, (text: string) => must(parse(text), text)],
    [`(string, bool) ${type}`, (text: string, isLoose: boolean) => must(read(text, isLoose), text)],
  ],
  isSemver: [
    ['(string) bool', (text: string) => parse(text) !== undefined],
    ['(string, bool) bool', (text: string, isLoose: boolean) => read(text, isLoose) !== undefined],
  ],
  major: [[`${type}.() int`, part(0)]],
  minor: [[`${type}.() int`, part(1)]],
  patch: [[`${type}.() int`, part(2)]],
  isGreaterThan: [[`${type}.(${type}) bool`, (left: Version, right: Version) => compare(left, right) > 0]],
  isLessThan: [[`${type}.(${type}) bool`, (left: Version, right: Version) => compare(left, right) < 0]],
  compareTo: [[`${type}.(${type}) int`, (left: Version, right: Version) => BigInt(compare(left, right))]],
};

/** Parses a version. Throws EvaluationError for an invalid text. */
export function versionValue(text: string): CelValue {
  return must(parse(text), text);
}
