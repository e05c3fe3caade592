/**
 * The syntax tree of a shell script. It supports a part of the POSIX shell command language, and the most frequent
 * extensions of bash.
 */

export type WordPart =
  | { readonly type: 'text'; readonly text: string; readonly isQuoted: boolean }
  /** `$NAME`, `${NAME:-word}`. `operator` is empty for the plain form. */
  | {
      readonly type: 'variable';
      readonly name: string;
      /** The index in `${NAME[1]}`. `@` and `*` mean all elements. */
      readonly index?: Word | '@' | '*';
      /**
       * True for `${!NAME}`, which is the variable whose name is the value of NAME, and for `${!NAME[@]}`, which are
       * the keys of an array.
       */
      readonly isIndirect?: boolean;
      readonly operator: string;
      readonly word: Word;
      /** The replacement in `${NAME/word/replacement}`. */
      readonly replacement?: Word;
      readonly isQuoted: boolean;
    }
  /** A form of `${...}` that the shell lacks. It is an error only when it is expanded. */
  | { readonly type: 'invalid'; readonly isQuoted: boolean }
  | { readonly type: 'command'; readonly script: Script; readonly isQuoted: boolean }
  | { readonly type: 'arithmetic'; readonly expression: Word; readonly isQuoted: boolean };

/** A position in a script file. */
interface Place {
  /** Such as `entry.sh, line 3`. */
  readonly text: string;
  readonly hasCrlf: boolean;
}

/** Finds a place when a message needs it. Returns null for a script that is no file. */
export type Locate = () => Place | null;

export type Word = readonly WordPart[];

export interface Redirect {
  readonly descriptor: number;
  readonly operator: '<' | '>' | '>>' | '>&' | '<&' | '<>' | '<<';
  /** The file or the descriptor. For `<<`, the text itself. */
  readonly target: Word;
}

export interface Assignment {
  readonly name: string;
  /** The index in `NAME[1]=value`. */
  readonly index?: Word;
  /** True for `NAME+=value`. */
  readonly isAddition?: boolean;
  readonly value: Word;
  /** The elements in `NAME=(a b [5]=c)`. */
  readonly elements?: readonly { readonly index: Word | null; readonly value: Word }[];
}

/** The condition between `[[` and `]]`. */
export type Condition =
  | { readonly type: 'and' | 'or'; readonly left: Condition; readonly right: Condition }
  | { readonly type: 'not'; readonly operand: Condition }
  | { readonly type: 'unary'; readonly operator: string; readonly operand: Word }
  | { readonly type: 'binary'; readonly operator: string; readonly left: Word; readonly right: Word };

export type Command =
  | {
      readonly type: 'simple';
      readonly assignments: readonly Assignment[];
      readonly words: readonly Word[];
      /** The arrays in the arguments of a command such as `declare`. They are set after the command has run. */
      readonly arrays: readonly Assignment[];
      readonly place: Locate;
      readonly redirects: readonly Redirect[];
    }
  | { readonly type: 'condition'; readonly condition: Condition; readonly redirects: readonly Redirect[] }
  /** The command `((sum))`. */
  | { readonly type: 'sum'; readonly sum: Word; readonly redirects: readonly Redirect[] }
  /** The loop `for ((first; condition; next))`. An empty condition is true. */
  | {
      readonly type: 'count';
      readonly first: Word;
      readonly condition: Word;
      readonly next: Word;
      readonly body: Script;
      readonly redirects: readonly Redirect[];
    }
  | {
      readonly type: 'group';
      readonly body: Script;
      readonly redirects: readonly Redirect[];
      readonly isSubshell: boolean;
    }
  | {
      readonly type: 'if';
      readonly branches: readonly { readonly condition: Script; readonly body: Script }[];
      readonly otherwise: Script | null;
      readonly redirects: readonly Redirect[];
    }
  | {
      readonly type: 'while';
      readonly isUntil: boolean;
      readonly condition: Script;
      readonly body: Script;
      readonly redirects: readonly Redirect[];
    }
  | {
      readonly type: 'for';
      readonly name: string;
      /** Null if the loop uses the arguments of the script. */
      readonly words: readonly Word[] | null;
      readonly body: Script;
      readonly redirects: readonly Redirect[];
    }
  | {
      readonly type: 'case';
      readonly word: Word;
      readonly branches: readonly { readonly patterns: readonly Word[]; readonly body: Script }[];
      readonly redirects: readonly Redirect[];
    }
  | { readonly type: 'function'; readonly name: string; readonly body: Command };

export interface Pipeline {
  readonly isNegated: boolean;
  readonly commands: readonly Command[];
}

/** A part of pipelines that are joined by `&&` and `||`. `operator` is the one before it. */
export interface Item {
  readonly pipelines: readonly { readonly operator: '&&' | '||' | ''; readonly pipeline: Pipeline }[];
  readonly isBackground: boolean;
}

export type Script = readonly Item[];

/** The script is invalid. The message is that of shells. */
export class ShellSyntaxError extends Error {
  /** True if more text could complete the script. */
  readonly isCutOff: boolean;

  constructor(message: string, isCutOff = false) {
    super(`syntax error: ${message}`);
    this.name = 'ShellSyntaxError';
    this.isCutOff = isCutOff;
  }
}

/** Ends a shell that is not interactive. Without a code, it exits with 1 if it is bash, and otherwise with 2. */
export class FatalError extends Error {
  readonly exitCode: number | undefined;

  constructor(message: string, exitCode?: number) {
    super(message);
    this.exitCode = exitCode;
  }
}
