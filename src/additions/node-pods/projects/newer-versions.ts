/**
 * A container runs the Node.js or the database server of this machine. If that has a newer major version than its image
 * names, the code can use what the image lacks, so a test must accept the difference.
 */
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';

interface Versions {
  readonly title: string;
  readonly image: string;
  /** The major version of the image, or null if it names none. */
  readonly named: number | null;
  readonly installed: string;
  /** How a user gets the version of the image. */
  readonly remedy: string;
}

/** The releases with long-term support, from version 4 on. */
const codenames = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton'.split(' ');

/** The name of the difference is the same on all machines. */
export function newerVersion({ title, image, named, installed, remedy }: Versions): readonly Doubt[] {
  if (named === null || !(Number.parseInt(installed, 10) > named)) return [];
  const reason = `the image ${image} has ${title} ${named}, but this machine's ${installed} has run, which can have features that the image lacks: ${remedy}`;
  return [{ name: `a newer ${title} than ${named}`, reason }];
}

export function newerNode(image: string): readonly Doubt[] {
  const named = nodeMajorOf(image);
  const remedy = `run the test with Node.js ${named}, or update the image`;
  return newerVersion({ title: 'Node.js', image, named, installed: process.versions.node, remedy });
}

/** Reads names such as `node:20-alpine`, `node:iron`, `distroless/nodejs20-debian12` and `ubi9/nodejs-20`. */
function nodeMajorOf(image: string): number | null {
  const [, number, word = ''] = /(?:^|\/)(?:alpine-)?node(?:js)?(?:[:-]?(\d+)|:([a-z]+))[^/]*$/.exec(image) ?? [];
  if (number !== undefined) return Number(number);
  return codenames.includes(word) ? 4 + 2 * codenames.indexOf(word) : null;
}
