/**
 * The table of file descriptors of one simulated process (the program of a pod in a simulation), with the system calls
 * that work on open files.
 */

import { constants } from 'node:fs';
import type { FileInode } from '../../../../runtime/sim/disk/inode.ts';
import type { SyncOptions } from '../../../../runtime/sim/disk/volume.ts';
import { type ContainerFiles, Errno, type Found } from './container-files.ts';
import { isProjected } from './projected-files.ts';

interface OpenFile extends Found {
  readonly flags: number;
  readonly hasTruncated: boolean;
  position: number;
  /** The failed syncs of its file that it has reported, or that came before it was opened. */
  failedSyncs: number;
}

export interface FileListener {
  readonly output: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void;
}

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = constants;
/** Windows has no such flags. */
const { O_DIRECTORY = 0, O_NOFOLLOW = 0 } = constants;
const { O_SYNC = 0x101000, O_DSYNC = 0x1000 } = constants;
const flagsOfLetters: Readonly<Record<string, number>> = {
  r: O_RDONLY,
  w: O_WRONLY | O_CREAT | O_TRUNC,
  a: O_WRONLY | O_CREAT | O_APPEND,
  x: O_EXCL,
  s: O_SYNC,
  '+': O_RDWR,
};
const standardStreams = ['/dev/null', '/dev/stdout', '/dev/stderr'];
const fileBytesMax = 256 * 1024 * 1024;

export class Descriptors {
  readonly #files: ContainerFiles;
  readonly #listener: FileListener;
  readonly #open = new Map<number, OpenFile>();
  #last = -1;

  constructor(files: ContainerFiles, listener: FileListener) {
    this.#files = files;
    this.#listener = listener;
    for (const path of standardStreams) this.open(path, 'a+');
  }

  open(path: string, given: string | number, mode = 0o666): number {
    const flags = typeof given === 'number' ? given : flagsOf(given);
    const isExclusive = flags & O_CREAT && flags & O_EXCL;
    const located = this.#files.locate(path, !isExclusive && !(flags & O_NOFOLLOW));
    if (located.node?.type === 'link' && !isExclusive) throw new Errno('ELOOP');
    const mustCreate = isExclusive || (flags & O_CREAT && located.node === undefined);
    const found = mustCreate ? this.#files.createFile(located, mode & ~this.#files.umask) : this.#files.find(path);
    if (flags & O_DIRECTORY && found.node.type !== 'folder') throw new Errno('ENOTDIR');
    if (isProjected(found.volume.root) && !this.#files.user.mayReadProjected(() => found.node.mode))
      throw new Errno('EACCES');
    const hasTruncated = Boolean(flags & (O_WRONLY | O_RDWR) && flags & O_TRUNC && !mustCreate);
    if (flags & (O_WRONLY | O_RDWR)) {
      const file = fileOf(found);
      if (!mustCreate) this.#files.writable(found, 'write');
      if (hasTruncated) this.#files.calls.truncate(file, 0);
    }
    this.#last += 1;
    this.#open.set(this.#last, {
      flags,
      hasTruncated,
      position: 0,
      failedSyncs: found.volume.failedSyncsOf(found.node),
      ...found,
    });
    return this.#last;
  }

  at(descriptor: number): OpenFile {
    const open = this.#open.get(descriptor);
    if (open === undefined) throw new Errno('EBADF');
    this.#files.calls.observe(open.volume, open.node);
    return open;
  }

  close(descriptor: number): void {
    const { volume, node, hasTruncated } = this.at(descriptor);
    this.#open.delete(descriptor);
    if (hasTruncated) volume.endRewrite(node);
  }

  /** Returns a view of the file. With `position` null, the call begins where the last one has ended. */
  read(descriptor: number, length: number, position: number | null): Uint8Array {
    const open = this.at(descriptor);
    if (open.flags & O_WRONLY) throw new Errno('EBADF');
    const { bytes, size } = fileOf(open).node;
    const from = position ?? open.position;
    const read = bytes.subarray(from, Math.min(size, from + length));
    if (position === null) open.position += read.length;
    return read;
  }

  /** Returns the number of bytes that were written, which is less than all if the disk is full. */
  write(descriptor: number, bytes: Uint8Array, position: number | null): number {
    const open = this.#writing(descriptor, 'EBADF');
    const stream = standardStreams.indexOf(open.path);
    if (stream > 0) this.#listener.output(stream === 1 ? 'stdout' : 'stderr', bytes);
    if (stream >= 0 || bytes.length === 0) return bytes.length;
    const file = fileOf(open);
    const at = open.flags & O_APPEND ? file.node.size : (position ?? open.position);
    if (at + bytes.length > fileBytesMax) throw new Errno('EFBIG');
    const change = this.#files.calls.write(file, at, bytes);
    if (!change?.bytes) throw new Errno('ENOSPC');
    if (position === null) open.position = at + change.bytes.length;
    if (open.flags & (O_SYNC | O_DSYNC))
      this.sync(descriptor, { only: change, isDataOnly: (open.flags & O_SYNC) !== O_SYNC });
    return change.bytes.length;
  }

  truncate(descriptor: number, size: number): void {
    const open = this.#writing(descriptor, 'EINVAL');
    if (size > fileBytesMax) throw new Errno('EFBIG');
    this.#files.calls.truncate(fileOf(open), Math.max(0, size));
  }

  /** As in Linux, each descriptor reports a failed sync of its file once, whichever descriptor has caused it. */
  sync(descriptor: number, options: Omit<SyncOptions, 'fails'> = {}): void {
    const open = this.at(descriptor);
    if (standardStreams.includes(open.path)) return;
    this.#files.calls.sync(open, options);
    const reported = open.failedSyncs;
    open.failedSyncs = open.volume.failedSyncsOf(open.node);
    if (open.failedSyncs > reported) throw new Errno('EIO');
  }

  #writing(descriptor: number, code: string): OpenFile {
    const open = this.at(descriptor);
    if (!(open.flags & (O_WRONLY | O_RDWR))) throw new Errno(code);
    return open;
  }
}

function fileOf(found: Found): Found<FileInode> {
  if (found.node.type !== 'file') throw new Errno('EISDIR');
  return found as Found<FileInode>;
}

function flagsOf(letters: string): number {
  if (!/^[xs]?[rwa][xs]?\+?$/.test(letters)) throw new Errno('EINVAL');
  const flags = [...letters].reduce((all, letter) => all | (flagsOfLetters[letter] ?? 0), 0);
  return flags & O_RDWR ? flags & ~O_WRONLY : flags;
}
