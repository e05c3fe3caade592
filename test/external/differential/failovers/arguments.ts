/** Parses the arguments of the commands. */
import { InvalidArgumentError } from 'commander';

export function parseCount(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a whole number from 1.');
  return Number(text);
}

export function parseSeeds(text: string): readonly number[] {
  return text.split(',').flatMap((range) => {
    const [first = 0, last = first, ...rest] = range.split('-').map(parseCount);
    if (last < first || rest.length > 0) throw new InvalidArgumentError('Expected seeds such as 1-40,52.');
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}
