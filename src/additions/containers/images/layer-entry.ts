/**
 * Interprets one entry in the archive of a layer: a file, a folder, a link, or a whiteout, which removes a path of the
 * layers below. Models opencontainers/image-spec layer.md.
 */
import { partsOf, targetOf } from './image-path.ts';

/** An entry of the archive. */
export interface ArchiveEntry {
  readonly path: string;
  /** The type, as in node-tar. */
  readonly type: string;
  readonly mode: number;
  readonly linkPath: string;
}

/** The attributes that only Linux containers have. `mode` includes the bits for set-user-id and similar. */
export interface NativeAttributes {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  /** In seconds. */
  readonly modifiedAt: number;
}

type Parts = readonly string[];

/** `mode` contains permission bits. `content` is the number of the file in its layer. */
export type LayerEntry =
  | { readonly type: 'directory'; readonly path: Parts; readonly mode: number; readonly native?: NativeAttributes }
  | {
      readonly type: 'file';
      readonly path: Parts;
      readonly mode: number;
      readonly content: number;
      readonly sizeBytes: number;
      readonly native?: NativeAttributes;
    }
  | { readonly type: 'symlink'; readonly path: Parts; readonly target: string; readonly native?: NativeAttributes }
  /** A hard link to a file in this layer or in one below. */
  | { readonly type: 'link'; readonly path: Parts; readonly target: Parts }
  /** Removes `path` from the layers below. */
  | { readonly type: 'whiteout'; readonly path: Parts }
  /** Removes the content of the folder `path` from the layers below. */
  | { readonly type: 'opaque'; readonly path: Parts };

export type EntryVerdict =
  | { readonly type: 'entry'; readonly entry: LayerEntry }
  /** The following bytes are the content of the file. */
  | { readonly type: 'file'; readonly path: Parts; readonly mode: number }
  /** Devices and similar entries, which only root could create. */
  | { readonly type: 'skip' }
  | { readonly type: 'refuse'; readonly message: string };

const whiteoutPrefix = '.wh.';
const opaqueName = '.wh..wh..opq';
const permissionBits = 0o777;
const fileTypes = new Set(['File', 'OldFile', 'ContiguousFile']);
const skippedTypes = new Set(['CharacterDevice', 'BlockDevice', 'FIFO', 'GlobalExtendedHeader', 'ExtendedHeader']);

/** Decides what an entry adds or removes, before anything is written. */
export function judgeEntry({ path, type, mode, linkPath }: ArchiveEntry): EntryVerdict {
  const parts = partsOf(path);
  if (parts === null) return refuse(`${JSON.stringify(path)} leads out of the image`);
  const name = parts.at(-1);
  const folder = parts.slice(0, -1);
  if (name === opaqueName) return entry({ type: 'opaque', path: folder });
  if (name?.startsWith(whiteoutPrefix) === true) {
    const hidden = name.slice(whiteoutPrefix.length);
    // Other names with this prefix are internal to AUFS and have no meaning in images.
    if (hidden.startsWith(whiteoutPrefix)) return { type: 'skip' };
    if (hidden === '' || hidden === '.' || hidden === '..') return refuse(`${JSON.stringify(path)} hides no file`);
    return entry({ type: 'whiteout', path: [...folder, hidden] });
  }
  if (type === 'Directory' || type === 'GNUDumpDir') {
    return entry({ type: 'directory', path: parts, mode: mode & permissionBits });
  }
  if (skippedTypes.has(type)) return { type: 'skip' };
  if (name === undefined) return refuse('a file stands where the root is');
  if (fileTypes.has(type)) return { type: 'file', path: parts, mode: mode & permissionBits };
  if (type === 'SymbolicLink') {
    if (linkPath === '' || targetOf(folder, linkPath) === null) {
      return refuse(`the link ${JSON.stringify(path)} leads out of the image, to ${JSON.stringify(linkPath)}`);
    }
    return entry({ type: 'symlink', path: parts, target: linkPath });
  }
  if (type === 'Link') {
    const target = partsOf(linkPath);
    if (target === null || target.length === 0) {
      return refuse(`the link ${JSON.stringify(path)} leads out of the image, to ${JSON.stringify(linkPath)}`);
    }
    return entry({ type: 'link', path: parts, target });
  }
  return refuse(`${JSON.stringify(path)} is of the unknown type ${type}`);
}

function entry(found: LayerEntry): EntryVerdict {
  return { type: 'entry', entry: found };
}

function refuse(message: string): EntryVerdict {
  return { type: 'refuse', message };
}
