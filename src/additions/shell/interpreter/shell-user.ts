/** The user that a process of the built-in shell runs as. */

export interface ShellUser {
  readonly uid: number;
  readonly gid: number;
  /** Additional groups. */
  readonly groups: readonly number[];
  /** Those of the image, if they are known. */
  readonly accounts?: {
    readonly users: readonly {
      readonly name: string;
      readonly uid: number;
      readonly gid: number;
      readonly home: string;
    }[];
    readonly groups: readonly { readonly name: string; readonly gid: number; readonly members: readonly string[] }[];
    readonly isComplete: boolean;
  };
  /** The paths whose owner or mode root has changed before it has become this user. */
  readonly prepared?: readonly string[];
}
