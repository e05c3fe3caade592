/**
 * The copy-on-write layer of a container over its project (the folder on the machine that stands for its image) or over
 * a package, so that a program that empties its `workingDir` leaves the files of the user alone. Before its first
 * change, a file is copied, and a folder gets an empty placeholder for each entry.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { Access } from '../container/container-paths.ts';
import { isOmitted } from '../projects/omitted-paths.ts';

/** An `own` entry has replaced one that the container has removed. */
type State = 'placeholder' | 'copy' | 'own';

/** The original functions are saved here, because the patched `node:fs` calls this file. */
const { closeSync, copyFileSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } =
  fs;

/** Given a path, `writeFileSync` would call the patched `open`, which asks what the container's user may do. */
function append(path: string, text: string): void {
  const descriptor = openSync(path, 'a');
  try {
    writeFileSync(descriptor, text);
  } finally {
    closeSync(descriptor);
  }
}

export class ProjectLayer {
  /** Has the changes. */
  readonly folder: string;
  /** The folder or file of the machine. */
  readonly original: string;
  readonly #place: ProjectPlace;
  /** By the path from the project. */
  readonly #states = new Map<string, State>();
  /** The threads of a container append each change of a state to this file, and read those of the others. */
  readonly #journal: string;
  #journalBytes = 0;

  /** `root` is the root folder of the container. */
  constructor(place: ProjectPlace, root: string) {
    this.original = place.folder;
    this.#place = place;
    this.folder = join(root, `.layer-${createHash('sha256').update(place.folder).digest('hex').slice(0, 8)}`);
    this.#journal = `${this.folder}-states`;
  }

  /** Returns the place on the machine for a path in the project. It is in the layer unless the call only reads. */
  locate(path: string, access: Access): string {
    this.#readJournal();
    if (access === 'walks') return this.locate(path, 'reads') === path ? path : this.locate(path, 'moves');
    if (access === 'reads' && isOmitted(path, this.#place)) return join(this.folder, relative(this.original, path));
    if (this.#states.size === 0 && access === 'reads') return path;
    const rest = relative(this.original, path);
    const own = join(this.folder, rest);
    const names = rest === '' ? [] : rest.split(sep);
    for (const entry of ['', ...names.map((_, index) => names.slice(0, index + 1).join(sep))]) {
      const state = this.#stateOf(entry);
      if (state === 'own') return own;
      if (state === 'copy') continue;
      if (access === 'reads') return path;
      if (state === undefined) return own;
      this.#copy(entry);
    }
    if (access === 'moves' && statSync(own).isDirectory())
      for (const name of readdirSync(own)) this.locate(join(path, name), access);
    return own;
  }

  #note(entry: string, state: State): void {
    const line = `${JSON.stringify([entry, state])}\n`;
    const isCurrent = this.#journalSize() === this.#journalBytes;
    append(this.#journal, line);
    if (isCurrent) this.#journalBytes += Buffer.byteLength(line);
    this.#states.set(entry, state);
  }

  #readJournal(): void {
    if (this.#journalSize() === this.#journalBytes) return;
    const bytes = readFileSync(this.#journal);
    const end = bytes.lastIndexOf('\n') + 1;
    for (const line of bytes.toString('utf8', this.#journalBytes, end).split('\n').slice(0, -1))
      this.#states.set(...(JSON.parse(line) as [string, State]));
    this.#journalBytes = end;
  }

  #journalSize(): number {
    return statSync(this.#journal, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Returns undefined for an entry that is neither in the layer nor in the project. */
  #stateOf(entry: string): State | undefined {
    const isInLayer = existsSync(join(this.folder, entry));
    if (this.#states.has(entry)) {
      if (!isInLayer) this.#note(entry, 'own');
    } else if (isInLayer && entry !== '') return 'own';
    else this.#addPlaceholder(entry);
    return this.#states.get(entry);
  }

  /** A symbolic link counts as its target, so no write can follow it out of the layer. */
  #addPlaceholder(entry: string): void {
    const original = join(this.original, entry);
    const stats = existsSync(original) && !isOmitted(original, this.#place) ? statSync(original) : undefined;
    if (stats?.isDirectory()) mkdirSync(join(this.folder, entry), { recursive: true });
    // The loader of Node.js reads these without `node:fs`.
    else if (stats?.isFile() && basename(entry) === 'package.json') copyFileSync(original, join(this.folder, entry));
    else if (stats?.isFile()) append(join(this.folder, entry), '');
    else return;
    this.#note(entry, 'placeholder');
  }

  #copy(entry: string): void {
    const original = join(this.original, entry);
    if (statSync(original).isFile()) copyFileSync(original, join(this.folder, entry));
    else for (const name of readdirSync(original)) this.#addPlaceholder(join(entry, name));
    this.#note(entry, 'copy');
  }
}
