/**
 * Finds the owner, the mode and the origin of a path in an image that is not built, by replaying the changes of its
 * Dockerfile. Copies follow moby/buildkit: a destination folder that exists keeps its owner.
 */
import type { CopyEffect, FileChange, FileOwner, ImageFacts } from '../../../kubernetes/ports/image-facts.ts';
import { changedMode } from '../../shell/interpreter/modes.ts';
import { baseName, folderName, joinPath, partsOf } from '../../shell/interpreter/paths.ts';
import { hasWildcard, matchesPattern } from '../../shell/interpreter/pattern.ts';
import { rootOwner } from './image-accounts.ts';

export interface ImageEntry extends FileOwner {
  readonly isFolder: boolean;
  readonly mode: number;
  /** With `build`, a command may have created it, so that its mode is a guess. */
  readonly origin: 'context' | 'dockerfile' | 'build';
  /** Its content, if the Dockerfile has that. */
  readonly text?: string | undefined;
  /** The line of a RUN that has changed its content in a way that is not modelled. */
  readonly editedAt?: number | undefined;
  readonly hasNewLineEnds?: boolean;
  /** The line of an instruction that may have changed anything about it. */
  readonly doubtedAt?: number | undefined;
  /** The line of a RUN with an unknown command that may have changed its content or removed it. */
  readonly exposedAt?: number | undefined;
}

/** Returns a file of the build context that `.dockerignore` does not exclude, or null. */
export type ContextLookup = (source: string) => Pick<ImageEntry, 'isFolder' | 'mode'> | null;

/** What a project has at a path. If no COPY explains it, it is the output of a build. */
export type Presence = 'file' | 'folder' | null;

type Found = ImageEntry | null;

const folderMode = 0o755;
const fileMode = 0o644;
const scratchFolders = /^\/(?:tmp|var\/tmp|dev\/shm|run\/lock)$/;
const baseFolders =
  /^\/(?:s?bin|dev|etc|home|lib|media|mnt|opt|root|run|srv|var(?:\/(?:cache|lib|log|run))?|usr(?:\/local)?(?:\/(?:s?bin|lib|share|src))?)?$/;

export class ImageEntries {
  readonly #facts: Pick<ImageFacts, 'stages' | 'target'>;
  readonly #context: ContextLookup;

  constructor(facts: Pick<ImageFacts, 'stages' | 'target'>, context: ContextLookup) {
    this.#facts = facts;
    this.#context = context;
  }

  /** Returns null if the image has nothing at that path. */
  find(path: string, presence: Presence, stage = this.#facts.target): Found {
    const usual = path === '/root' ? 0o700 : folderMode;
    const mode = scratchFolders.test(path) ? 0o1777 : baseFolders.test(path) ? usual : null;
    let entry: Found = mode === null ? null : { ...newEntry(true, rootOwner), mode };
    for (const change of this.#facts.stages[stage] ?? [])
      entry =
        change.type === 'copy' ? this.#copied(change, path, entry, presence) : changed(change, path, entry, presence);
    return entry;
  }

  /** Returns the paths that the instructions of a stage and of its copies name, such as that of a new folder. */
  namedPaths(stage = this.#facts.target): readonly string[] {
    const paths = (this.#facts.stages[stage] ?? []).flatMap((change) => {
      if (change.type !== 'copy') return /^(?:folder|write|append|place)$/.test(change.type) ? change.path : [];
      const { from, source, path: destination, keepsParents } = change;
      const copied = from === null ? [] : this.namedPaths(from).filter((path) => isWithin(path, source));
      return copied.flatMap((path) => [
        joinPath(destination, keepsParents ? path : path.slice(source.length)),
        ...(path === source ? [joinPath(destination, baseName(path))] : []),
      ]);
    });
    return [...new Set(paths)];
  }

  #copied(copy: CopyEffect & FileChange, path: string, entry: Found, presence: Presence): Found {
    const destination = joinPath(copy.path);
    const made = certain(entry) ?? newEntry(true, copy.owner ?? rootOwner);
    if (!isWithin(path, destination)) return isWithin(destination, path) ? made : entry;
    const rest = joinPath('/', path.slice(destination.length));
    const taken = (source: string, known: Presence): Found => this.#taken(copy, source, known);
    if (copy.keepsParents) {
      const isCopied = matches(rest, copy.source, true) || isWithin(copy.source, rest);
      return rest === '/' ? made : ((isCopied ? taken(rest, presence) : null) ?? entry);
    }
    if (hasWildcard(copy.source)) {
      const source = joinPath(folderName(copy.source), rest);
      const found = rest !== '/' && matches(source, copy.source, false) ? taken(source, presence) : null;
      return rest === '/' ? made : found?.isFolder === false ? found : entry;
    }
    const guess = /[^/]\.\w+$/.test(copy.source) ? 'file' : 'folder';
    const known = taken(copy.source, guess);
    // The build would have failed without the source, so a command of that stage has made it.
    const built = (type: Presence): Found =>
      type === null || copy.from === null ? null : newEntry(type === 'folder', copy.owner ?? rootOwner, 'build');
    const top = known ?? built(guess);
    if (top === null) return entry;
    if (top.isFolder && rest === '/') return certain(entry) ?? { ...top, origin: 'dockerfile' };
    if (top.isFolder) {
      const inner = known === null ? built(presence) : taken(joinPath(copy.source, rest), presence);
      return certain(inner) ?? certain(entry) ?? inner ?? entry;
    }
    if (rest === '/') return made === entry && entry.isFolder ? entry : copy.path.endsWith('/') ? made : top;
    return rest === `/${baseName(copy.source)}` ? top : entry;
  }

  #taken({ from, owner, mode }: CopyEffect, source: string, presence: Presence): Found {
    const own = from === null ? this.#context(source) : null;
    const ofContext = own && { ...rootOwner, ...own, origin: 'context' as const };
    const found = from === null ? ofContext : this.find(source, presence, from);
    if (found === null) return null;
    return { ...found, ...owner, mode: mode === null ? found.mode : changedMode(mode, found.mode, found.isFolder) };
  }
}

/** Leaves out what a command of root only may have created. */
function certain(entry: Found): Found {
  return entry?.origin === 'build' && entry.uid === 0 ? null : entry;
}

function newEntry(isFolder: boolean, { uid, gid }: FileOwner, origin: ImageEntry['origin'] = 'dockerfile'): ImageEntry {
  return { isFolder, origin, mode: isFolder ? folderMode : fileMode, uid, gid };
}

function changed(change: Exclude<FileChange, CopyEffect>, path: string, entry: Found, presence: Presence): Found {
  const { line } = change;
  const isExact = path === change.path;
  const isBelow = matches(path, change.path, true);
  const isHit = 'isRecursive' in change && change.isRecursive ? isBelow : matches(path, change.path, false);
  const built = (owner: FileOwner): Found =>
    isBelow && presence !== null ? newEntry(presence === 'folder', owner, 'build') : null;
  switch (change.type) {
    case 'folder':
      if (!isWithin(change.path, path)) return entry;
      return entry?.origin === 'build'
        ? newEntry(true, certain(entry) ?? change.owner)
        : (entry ?? newEntry(true, change.owner));
    case 'write':
    case 'append':
      if (path !== change.path && isWithin(change.path, path)) return entry ?? newEntry(true, change.owner);
      return isExact || (isHit && entry !== null) ? written(change, entry) : entry;
    case 'place': {
      const present = entry ?? built(change.owner) ?? (isExact ? newEntry(false, change.owner, 'build') : null);
      if (!isHit || present === null || present.isFolder) return present;
      return { ...present, text: undefined, editedAt: line, doubtedAt: line };
    }
    case 'lineEnds':
      return isHit && entry !== null
        ? { ...entry, hasNewLineEnds: true, text: entry.text?.replaceAll('\r', '') }
        : entry;
    case 'owner':
    case 'mode': {
      // The build would have failed without the file, so the base image or a command has brought it.
      const present = entry ?? (isExact ? newEntry(presence !== 'file', rootOwner, 'build') : null);
      if (!isHit || present === null) return entry;
      if (change.type === 'owner') return { ...present, ...change.owner };
      return { ...present, mode: changedMode(change.mode, present.mode, present.isFolder) };
    }
    case 'remove':
      return isBelow ? null : entry;
    case 'build':
      return entry ?? built(change.owner);
    case 'unknown': {
      const present = entry ?? built(change.owner);
      const { uid } = change.owner;
      return present !== null && isBelow && (uid === 0 || uid === present.uid)
        ? { ...present, doubtedAt: line, ...(change.edits && { exposedAt: line }) }
        : present;
    }
  }
}

function written({ type, text, owner, line }: Extract<FileChange, { text: unknown }>, entry: Found): ImageEntry {
  if (entry !== null && type === 'append' && text === '') return entry;
  const before = type === 'write' || entry === null ? '' : entry.text;
  const file = entry ?? newEntry(false, owner);
  if (text === null || before === undefined) return { ...file, text: undefined, editedAt: line };
  return { ...file, origin: 'dockerfile', text: before + text, editedAt: undefined };
}

/** With `orBelow`, a pattern also matches everything in the folders that it matches. */
function matches(path: string, pattern: string, orBelow: boolean): boolean {
  const names = partsOf(path);
  const wanted = partsOf(pattern);
  if (orBelow ? names.length < wanted.length : names.length !== wanted.length) return false;
  return wanted.every((part, index) => part === names[index] || matchesPattern(names[index] ?? '', part));
}

export function isWithin(path: string, folder: string): boolean {
  return folder === '/' || path === folder || path.startsWith(`${folder}/`);
}
