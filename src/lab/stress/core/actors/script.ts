/**
 * The scripts of the stress workload `actors`, which tests the actor runtime. A script is a list of steps that the test
 * program or an actor performs, and a message carries the script that its receiver runs next.
 */

/** `to` is a path. The receiver of a message runs its `script`. */
export type Step =
  | { readonly type: 'tell' | 'send'; readonly to: string; readonly script: Script; readonly payload: number }
  | { readonly type: 'ask'; readonly to: string; readonly script: Script; readonly handler: 'reply' | 'fail' | 'none' }
  | { readonly type: 'flood' | 'stream'; readonly to: string; readonly count: number }
  | { readonly type: 'watch' | 'stop'; readonly to: string }
  | { readonly type: 'spawn'; readonly to: string; readonly thread: string | null }
  | { readonly type: 'sleep'; readonly ms: number }
  | { readonly type: 'timer'; readonly ms: number; readonly script: Script }
  /** `exit` ends the thread, which other episodes can share, so no random script has it. */
  | { readonly type: 'quit' | 'crash' | 'exit' | 'write' };

export type Script = readonly Step[];
