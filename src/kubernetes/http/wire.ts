/**
 * A *wire* is the server-side codec of an upgraded HTTP connection for exec, attach or port-forward: WebSocket
 * channels, SPDY streams, or SPDY within a WebSocket. It performs no I/O. It decodes the client's bytes into events,
 * and encodes the output of containers into bytes. Malformed input yields the event `broken`, never an exception.
 *
 * exec and attach have one session with the number 0. port-forward has one session for each connection to a port.
 */

export type WireEvent =
  /** The client has opened all streams, so output can be written. */
  | { readonly type: 'ready' }
  /** The client requests a connection to `port`. `session` is the number of the new session. */
  | { readonly type: 'connect'; readonly session: number; readonly port: number }
  | { readonly type: 'input'; readonly session: number; readonly bytes: Uint8Array; readonly isEnd: boolean }
  | { readonly type: 'resize'; readonly columns: number; readonly rows: number }
  /** The client has closed a session. */
  | { readonly type: 'closed'; readonly session: number }
  | { readonly type: 'broken'; readonly message: string };

/** The end of a session. */
export type SessionEnd =
  { readonly type: 'exited'; readonly exitCode: number } | { readonly type: 'failed'; readonly message: string };

/**
 * One WebSocket message, or the next bytes of the connection. For flow control, `session` is the session that may
 * produce more output (receives credit) once this write has been sent. It is null for protocol overhead.
 */
export interface WireWrite {
  readonly bytes: Uint8Array;
  readonly session: number | null;
}

export interface Wire {
  /** Handles the opening of the connection. */
  start(): readonly WireEvent[];
  receive(bytes: Uint8Array): readonly WireEvent[];
  output(session: number, stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** Ends a session, because there is no more output. */
  finish(session: number, end: SessionEnd): void;
  /** Records that the program has read this number of bytes of its input. */
  taken(session: number, bytes: number): void;
  /** Returns the new writes in order. Each write is returned once. */
  takeWrites(): readonly WireWrite[];
  /** All sessions have ended. The connection may be closed after everything has been written. */
  readonly isOver: boolean;
  /**
   * The reason why the connection must be reset instead of closed; otherwise empty. Only for wires that cannot send an
   * error.
   */
  readonly failure?: string;
}

/** The streams of a command. */
export interface CommandStreams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}
