/**
 * Lists what a valid Dockerfile does that a container without a built image cannot have, such as a file that RUN edits.
 * A test is `unknown` until it accepts each of these by its file and line.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { ImageFacts } from '../../../kubernetes/ports/image-facts.ts';
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';
import { isWithin } from '../../../platform/nodejs/project-paths.ts';
import type { BuildStep } from '../../containers/images/build-plan.ts';
import type { DockerfileImage } from '../../containers/images/dockerfile-image.ts';
import { baseName } from '../../containers/images/launch.ts';
import { launcherNames } from '../../containers/images/project-launch.ts';
import { hasWildcard } from '../../shell/interpreter/pattern.ts';
import { type ImageFiles, imageFilesOf } from '../container/image-files.ts';

const archive = /\.(?:tar|tgz|tbz2?|txz)\b/;
/** These belong to the operating system. A program that is missing there is an obstacle once something starts it. */
const systemPaths =
  /^\/(?:s?bin|lib\w*|etc|tmp|root|var\/(?:lib|cache|log)|usr\/(?:local\/)?(?:s?bin|lib\w*|share|include)|opt\/yarn[^/]*)(?:\/|$)|^\/usr(?:\/local)?\/?$|\/node_modules(?:\/|$)/;

/** A folder in the output of a build is a part of that build, which the user runs before the test. */
const builtFolder = /\/(?:dist|build|out|\.next|\.nuxt|\.output)\/(?:.*\/)?[^/.]+$/;
/** Loaders and libraries find these without their names. */
const codeOrSettings = /\/\.[^/]+$|\.(?:[cm]?[jt]sx?|json5?|ya?ml|toml|env|sh|sql|node)$/;

export function unpacksArchive(step: BuildStep): boolean {
  return step.type === 'copy' && step.unpacks && step.sources.some((source) => archive.test(source));
}

export function doubtAt({ file }: Pick<ImageFacts, 'file'>, line: number, text: string): Doubt {
  return { name: `${file}:${line}`, reason: `${file}, line ${line}: ${text}` };
}

/** Is about a change that the Dockerfile forbids, unless an instruction allows it in a way that is not known. */
export function ownerDoubt(facts: ImageFacts, line: number, path: string): Doubt {
  const remedy = 'state its owner after that line, with RUN chown or COPY --chown';
  return doubtAt(
    facts,
    line,
    `the container may change ${path} only if this step allows it, which is not known: ${remedy}`,
  );
}

/** Is about a module that a container starts, if an unknown command has run after its COPY. */
export function moduleDoubts(place: ProjectPlace, path: string): readonly Doubt[] {
  const files = imageFilesOf(place);
  if (files === null) return [];
  return files.imagePathsOf(path).flatMap((imagePath) => {
    const { origin, exposedAt } = files.entryAt(imagePath) ?? {};
    const text = `RUN is not executed, and what this command does to ${imagePath} and the files around it is not known: run it before their COPY, or COPY the finished files`;
    return origin === 'context' && exposedAt !== undefined ? doubtAt(files.facts, exposedAt, text) : [];
  });
}

export function doubtsOf({ isKnown, base, steps }: DockerfileImage, place: ProjectPlace): readonly Doubt[] {
  const files = imageFilesOf(place);
  if (files === null) return [];
  const matters = (path: string): boolean =>
    !systemPaths.test(path) && !(launcherNames as readonly string[]).includes(baseName(path));
  const texts = new Map<number, string>();
  const guess =
    'is not known, so it is taken for the official image of Node.js: name that, or copy its instructions here';
  if (!isKnown) texts.set(base.line, `the base image ${base.image} ${guess}`);
  for (const { editedAt, imagePath, path, origin } of files.named) {
    const isShown = origin === 'context' && isWithin(path, place.folder) && !imagePath.includes('/node_modules');
    if (editedAt !== undefined && (isShown || (matters(imagePath) && mayBeRead(imagePath, place))))
      texts.set(
        editedAt,
        `RUN is not executed, so the container lacks this change of ${imagePath}: COPY the finished file, or make it in your build script`,
      );
  }
  for (const { line, source } of missingSources(files))
    texts.set(line, `the build fails, because its context lacks ${source}: create it, or check .dockerignore`);
  for (const step of steps) {
    if (step.type !== 'copy') continue;
    const isForeign = step.from?.type === 'image' || unpacksArchive(step);
    const source = [...step.addresses, ...(isForeign ? step.sources : [])].find((each) =>
      matters(step.destination + (step.destination.endsWith('/') ? baseName(each) : '')),
    );
    if (source !== undefined)
      texts.set(step.line, `the container lacks the files of ${source}: put them into the project, and COPY them`);
  }
  return [...texts].toSorted(([one], [other]) => one - other).map(([line, text]) => doubtAt(files.facts, line, text));
}

function missingSources({ facts, inContext }: ImageFiles): readonly { line: number; source: string }[] {
  return facts.stages
    .flat()
    .flatMap((change) => (change.type === 'copy' && change.from === null ? change : []))
    .filter(({ source }) => !hasWildcard(source) && inContext(source) === null)
    .map(({ line, source }) => ({ line, source: source.slice(1) }));
}

/** Returns whether a service can depend on a file that a RUN creates. */
function mayBeRead(imagePath: string, { folder }: ProjectPlace): boolean {
  if (builtFolder.test(imagePath)) return false;
  const stem = baseName(imagePath).replace(/\.\w+$/, '');
  return codeOrSettings.test(imagePath) || hasWildcard(stem) || mentions(folder, stem);
}

function mentions(folder: string, word: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return !/^(?:\.|node_modules$)/.test(entry.name) && mentions(path, word);
    return entry.isFile() && codeOrSettings.test(`/${entry.name}`) && readFileSync(path, 'utf8').includes(word);
  });
}
