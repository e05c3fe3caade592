/**
 * A container runs the Node.js or the database server of this machine. If that has a newer major version than its image
 * names, the code can use what the image lacks, so a test must accept the difference.
 */
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';
import type { DockerfileImage } from '../../containers/images/dockerfile-image.ts';
import { commandsOfRun } from '../../containers/images/run-commands.ts';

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

/** Finds the version in a URL of NodeSource or nodejs.org, in `nvm install 18`, or in a package like `nodejs18`. */
const installedNode =
  /(?:nodesource\.com\/(?:setup|node|pub)_|nodejs\.org\/\S*?\bv|\b(?:nvm|fnm) install v?|\bnodejs[-:=~]{0,2})(\d+)/;

/** The major versions of the package `nodejs`. */
const packaged: readonly (readonly [image: RegExp, major: number])[] = [
  [/debian:(?:11|bullseye)|ubuntu:(?:22\.04|jammy)/, 12],
  [/alpine:3\.1[56]\b/, 16],
  [/debian:(?:12|bookworm)|ubuntu:(?:24\.04|noble)|alpine:3\.1[78]\b/, 18],
  [/debian:(?:13|trixie)|alpine:3\.(?:19|20)\b/, 20],
  [/alpine:3\.2[12]\b/, 22],
];

/** The name of the difference is the same on all machines. */
export function newerVersion({ title, image, named, installed, remedy }: Versions): readonly Doubt[] {
  if (named === null || !(Number.parseInt(installed, 10) > named)) return [];
  const reason = `the image ${image} has ${title} ${named}, but this machine's ${installed} has run, which can have features that the image lacks: ${remedy}`;
  return [{ name: `a newer ${title} than ${named}`, reason }];
}

/** The latest step that names a version counts, and otherwise the base image or its package. */
export function newerNodeOfBuild({ base, steps }: DockerfileImage): readonly Doubt[] {
  const majors = steps.flatMap((step) => {
    if (step.type === 'copy') return (step.from?.type === 'image' && nodeMajorOf(step.from.image)) || [];
    const texts = step.type === 'run' ? commandsOfRun(step).map(({ words }) => words.join(' ')) : [];
    return texts.flatMap((text) => Number(installedNode.exec(text)?.[1]) || []);
  });
  const installed = majors.at(-1) ?? packaged.find(([names]) => names.test(base.image))?.[1];
  return installed === undefined ? newerNode(base.image) : newerNode(`that is built on ${base.image}`, installed);
}

export function newerNode(image: string, named = nodeMajorOf(image)): readonly Doubt[] {
  const remedy = `run the test with Node.js ${named}, or update the image`;
  return newerVersion({ title: 'Node.js', image, named, installed: process.versions.node, remedy });
}

/** Reads names such as `node:20-alpine`, `node:iron`, `distroless/nodejs20-debian12` and `ubi9/nodejs-20`. */
function nodeMajorOf(image: string): number | null {
  const [, number, word = ''] = /(?:^|\/)(?:alpine-)?node(?:js)?(?:[:-]?(\d+)|:([a-z]+))[^/]*$/.exec(image) ?? [];
  if (number !== undefined) return Number(number);
  return codenames.includes(word) ? 4 + 2 * codenames.indexOf(word) : null;
}
