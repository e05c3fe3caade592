/**
 * The interface between a container and a real server program, such as PostgreSQL, that runs in it: what the adapter of
 * each server must provide, and what the server's programs get from their container.
 */

import type * as files from 'node:fs';
import type { MachineVariables } from '../../../kubernetes/ports/container-thread.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { ServerFacts } from '../../../kubernetes/ports/server-catalog.ts';
import type { Connection, Traffic } from '../../../runtime/host/traffic.ts';
import type { ProtocolReader } from '../protocols/protocol-reader.ts';
import type { Secrets } from '../protocols/secrets.ts';

export interface Server extends ServerFacts {
  /** Returns a reader if these are the first bytes of a connection with its protocol. */
  readerFor(first: Buffer, secrets: Secrets): ProtocolReader | null;
  /** Redacts the passwords that a line of a log can quote. */
  withoutPasswords(text: string): string;
  /** Loads the rest of its code. */
  load(): Promise<ServerPrograms>;
}

/** Both resolve with an exit code, and reject with ServerError. */
export interface ServerPrograms {
  /** Answers the usual probe without a process of the machine, which would cost much more. Null for other calls. */
  checkReadiness(call: ToolCall): Promise<number> | null;
  start(call: ToolCall): Promise<number>;
}

export const descriptorCalls = [
  'closeSync',
  'readSync',
  'writeSync',
  'fstatSync',
  'ftruncateSync',
  'fchmodSync',
  'fsyncSync',
  'fdatasyncSync',
  'fsync',
  'fdatasync',
] as const;
export const readingCalls = ['existsSync', 'statSync', 'readFileSync', 'readdirSync'] as const;
export const writingCalls = ['mkdirSync', 'rmdirSync', 'writeFileSync', 'truncateSync', 'chmodSync'] as const;

/** The calls of `node:fs`, with absolute paths of the container. */
export type ToolFiles = Pick<
  typeof files,
  | (typeof descriptorCalls | typeof readingCalls | typeof writingCalls)[number]
  | ('openSync' | 'unlinkSync' | 'renameSync' | 'linkSync')
>;

/** One run of a program of a server's image, in simulation or on a thread. It uses the container's `net` and timers. */
export interface ToolCall {
  readonly server: ServerFacts;
  /** One of the server's `tools`. */
  readonly tool: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** That of the container, with its tag. Null if it is not the server's image. */
  readonly image: string | null;
  readonly machine: MachineVariables;
  readonly seed: number;
  readonly fs: ToolFiles;
  readonly workingDirectory: string;
  /** That of the pod. */
  readonly address: string;
  output(stream: 'stdout' | 'stderr', content: Uint8Array | string): void;
  /** Resolves with the next part of the standard input, or with null at its end. */
  input(): Promise<Uint8Array | null>;
  /** Resolves when the program is asked to stop. After this call, it must end by itself. */
  stopping(): Promise<void>;
  /** Adds what must happen when the program has ended or was killed, unless its thread ends, too. */
  atEnd(cleanUp: () => void): void;
  /** Null on threads. */
  readonly simulation: ToolSimulation | null;
}

/** The connection on whose behalf a server does something, and those that it waits for. */
export type NoteContext = Pick<Traffic, 'connection' | 'blockers' | 'isServer'>;

export interface ToolSimulation {
  /** Is the same for all programs of one simulation. */
  readonly whole: { atClose(cleanUp: () => void): void };
  /** Adds a line to the trace. */
  note(type: 'log' | 'flush' | 'wait', text: string, context?: NoteContext): void;
  connectionFrom(client: SocketAddress): Connection | undefined;
  /** Adds a warning to the verdict. */
  warn(text: string): void;
  /** Records the version of the machine's server. `warning` is for the user, unless it is empty. */
  useVersion(version: string, warning: string): void;
  /** Fills a folder of the container at once and durably, and makes it private. A folder in it has no bytes. */
  putFiles(folder: string, files: Iterable<readonly [path: string, bytes: Uint8Array | null]>): void;
  /** Does what syncfs(2) does for the volume with this path. */
  syncVolume(path: string): void;
  /** Keeps the file calls of this process from triggers and traces. */
  hideFileCalls(): void;
}
