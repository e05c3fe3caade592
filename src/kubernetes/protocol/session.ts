/**
 * The messages of sessions for exec, attach and connections to the ports of a pod. They pass from the gateway (the
 * HTTPS server of a master) through the API server and the kubelet to the container runtime. Output is a stream, and
 * the client's credit (the number of items that it is ready to receive) is passed on to the runtime. Each chunk of
 * input is one request, which is answered when the program has read the chunk. So no actor on the way has to buffer
 * more than a few chunks.
 */
import type { RuntimeFailure, RuntimeOutcome, SessionItem } from './runtime.ts';

/** The maximum size of one item of output or one chunk of input. */
export const sessionChunkBytesMax = 32 * 1024;
/** The time that a program may leave its input unread, as kubelet's --streaming-connection-idle-timeout. */
export const sessionInputTimeoutMs = 4 * 60 * 60 * 1000;

/** The purpose of a session in its pod. */
export type SessionTarget =
  | ({ readonly type: 'exec'; readonly command: readonly string[] } & ContainerStreams)
  | ({ readonly type: 'attach' } & ContainerStreams)
  | { readonly type: 'connect'; readonly port: number }
  /** Only checks whether the pod can be reached: the session is accepted, then ends. */
  | { readonly type: 'reach' };

export interface ContainerStreams {
  readonly container: string;
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

export interface SessionRequest {
  /** The sender chooses this id, which must be unique in the cluster. Input is sent with it. */
  readonly sessionId: string;
  readonly namespace: string;
  readonly pod: string;
  /** The request is refused if the pod with this name has another uid. Empty: any uid. */
  readonly uid: string;
  readonly target: SessionTarget;
}

/** The first item is `accepted` or `refused`. Nothing follows `refused`. `status` is an HTTP status code. */
export type KubeletSessionItem =
  | { readonly type: 'accepted' }
  | { readonly type: 'refused'; readonly status: number; readonly message: string }
  | SessionItem;

export interface SessionInput {
  readonly sessionId: string;
  readonly bytes: Uint8Array;
  /** These are the last bytes. */
  readonly isEnd: boolean;
}

export interface SessionSize {
  readonly sessionId: string;
  readonly columns: number;
  readonly rows: number;
}

export type SessionInputOutcome = RuntimeOutcome<Readonly<Record<never, never>>>;

export function noSession(sessionId: string): RuntimeFailure {
  return { type: 'failed', code: 'notFound', message: `no session ${sessionId}` };
}
