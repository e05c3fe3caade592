/**
 * Connects the files of a project on this machine with what its Dockerfile states about them: their paths in the image,
 * their owners and modes, and the files and folders that only the Dockerfile has.
 */
import fs from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { ImageFacts } from '../../../kubernetes/ports/image-facts.ts';
import { asShellPath, isWithin, withoutAlias } from '../../../platform/nodejs/project-paths.ts';
import { permissionsOf } from '../../../platform/system/files.ts';
import { ignoreRules } from '../../containers/images/dockerignore.ts';
import {
  type ContextLookup,
  ImageEntries,
  type ImageEntry,
  type Presence,
} from '../../containers/images/image-entries.ts';
import { systemFolders } from '../../containers/images/project-layout.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';

/** A path that an instruction names. */
export interface NamedFile extends ImageEntry {
  readonly imagePath: string;
  /** As the container sees it, without the alias. */
  readonly path: string;
}

/** The original functions are saved, because the patched `node:fs` of a pod calls this file. */
const { existsSync, statSync } = fs;
const known = new WeakMap<ImageFacts, ImageFiles>();

/** Returns null without a Dockerfile. */
export function imageFilesOf(place: ProjectPlace): ImageFiles | null {
  const { facts } = place;
  if (facts === undefined) return null;
  const files = known.get(facts) ?? new ImageFiles(place, facts);
  known.set(facts, files);
  return files;
}

export class ImageFiles {
  readonly facts: ImageFacts;
  readonly named: readonly NamedFile[];
  readonly #place: ProjectPlace;
  /** Finds a file of the build context, unless `.dockerignore` excludes it. */
  readonly inContext: ContextLookup;
  readonly #entries: ImageEntries;
  readonly #hasRemovals: boolean;
  readonly #removed = new Map<string, boolean>();

  constructor(place: ProjectPlace, facts: ImageFacts) {
    const { isIgnored, hasExceptions } = ignoreRules(place.omissions?.dockerignore ?? '');
    this.facts = facts;
    this.#place = place;
    this.#hasRemovals = facts.stages.some((changes) => changes.some(({ type }) => type === 'remove'));
    this.inContext = (source) => {
      const path = join(place.folder, source);
      const stats = existsSync(path) ? statSync(path) : null;
      const isFolder = stats?.isDirectory() === true;
      const isLeftOut = source !== '/' && isIgnored(source.slice(1));
      if (stats === null || (isLeftOut && !(isFolder && hasExceptions))) return null;
      // Git keeps only the execute bit, so the others differ between checkouts.
      return { isFolder, mode: isFolder || (permissionsOf(stats) & 0o100) !== 0 ? 0o755 : 0o644 };
    };
    this.#entries = new ImageEntries(facts, this.inContext);
    this.named = this.#entries.namedPaths().flatMap((imagePath) => {
      const entry = this.entryAt(imagePath);
      // A project that is shown elsewhere than the image has it needs the file at both paths.
      const paths = new Set([this.#ownPathOf(imagePath), withoutAlias(resolve(imagePath), place)]);
      return entry === null ? [] : [...paths].map((path) => ({ imagePath, path, ...entry }));
    });
  }

  /** Returns the folders and files that a container gets from the Dockerfile, unless one of its `mounts` hides them. */
  additions(mounts: readonly string[]): readonly NamedFile[] {
    const volumes = mounts.map((mount) => withoutAlias(resolve(mount), this.#place));
    return this.named.filter(
      ({ path, imagePath, isFolder, origin, text }) =>
        (isFolder ? origin === 'dockerfile' : text !== undefined) &&
        !/^\/etc\/(?:passwd|group|hosts|hostname|resolv\.conf)$/.test(imagePath) &&
        !volumes.some(
          (volume) =>
            isWithin(path, volume) && !(isWithin(path, this.#place.folder) && isWithin(this.#place.folder, volume)),
        ),
    );
  }

  entryAt(imagePath: string): ImageEntry | null {
    return this.#entries.find(imagePath, this.#presenceOf(imagePath));
  }

  /** Returns whether a RUN removes a file of the project, and no later step can bring it back. */
  isRemoved(path: string): boolean {
    if (!this.#hasRemovals) return false;
    const isRemoved = this.#removed.get(path) ?? this.#findRemoval(path);
    this.#removed.set(path, isRemoved);
    return isRemoved;
  }

  #findRemoval(path: string): boolean {
    const builds = this.#place.omissions?.someStageBuilds !== false;
    const isIn = (ignored: string): boolean => {
      const stages = this.facts.stages.map((changes) =>
        changes
          .filter(({ type }) => type !== ignored && (builds || type !== 'build'))
          // A build can also write outside of its working directory.
          .map((change) => (change.type === 'build' ? { ...change, path: '/' } : change)),
      );
      const entries = new ImageEntries({ stages, target: this.facts.target }, this.inContext);
      return this.imagePathsOf(path).some((each) => entries.find(each, this.#presenceOf(each)) !== null);
    };
    return !isIn('') && isIn('remove');
  }

  #presenceOf(imagePath: string): Presence {
    const path = this.#ownPathOf(imagePath);
    const isThere = isWithin(path, this.#place.folder) && existsSync(path);
    return isThere ? (statSync(path).isDirectory() ? 'folder' : 'file') : null;
  }

  /** Returns where the image has a path of the container. A file of the project can be copied to several places. */
  imagePathsOf(given: string): readonly string[] {
    const { folder, alias, copies = [] } = this.#place;
    const path = withoutAlias(resolve(given), this.#place);
    const fromRoot = joinPath(this.facts.root, asShellPath(relative(folder, path)));
    // A module finds its neighbours from `__dirname`, which is a path of the machine.
    const isBeside = isWithin(path, dirname(folder)) && !systemFolders.test(asShellPath(dirname(folder)));
    if (!isWithin(path, folder)) return isBeside ? [asShellPath(path), fromRoot] : [asShellPath(path)];
    const copied = copies
      .filter(({ source }) => isWithin(path, source))
      .map((copy) => copy.path + path.slice(copy.source.length))
      .map((each) => (alias !== null && isWithin(each, alias) ? join(this.facts.root, relative(alias, each)) : each));
    return [...new Set([...copied.map(asShellPath), fromRoot])].filter((each) => this.#ownPathOf(each) === path);
  }

  #ownPathOf(imagePath: string): string {
    const { folder, alias, copies = [] } = this.#place;
    const path = resolve(imagePath);
    const root = resolve(this.facts.root);
    const isOfSystem = this.facts.root === '/' && systemFolders.test(`/${imagePath.split('/')[1]}`);
    if (copies.some((copy) => isWithin(path, copy.path)) || !isWithin(path, root) || isOfSystem)
      return withoutAlias(path, this.#place);
    return withoutAlias(join(alias ?? folder, relative(root, path)), this.#place);
  }
}
