/** The package has no declarations. */
declare module 'cross-spawn' {
  import type { spawn } from 'node:child_process';

  const crossSpawn: typeof spawn & {
    /** On Windows, `file` is the program that would run, if there is one. */
    _parse(command: string, args: readonly string[], options: object): { readonly file: string | undefined };
  };
  export default crossSpawn;
}
