/** The syntax tree of awk programs. Models POSIX.1-2017 awk. */

export type Expression =
  | { readonly type: 'number'; readonly value: number }
  | { readonly type: 'text'; readonly value: string }
  | { readonly type: 'pattern'; readonly source: string }
  | AssignmentTarget
  | {
      readonly type: 'assign';
      readonly operator: string;
      readonly target: AssignmentTarget;
      readonly value: Expression;
    }
  | { readonly type: 'step'; readonly target: AssignmentTarget; readonly by: 1 | -1; readonly isBefore: boolean }
  | {
      readonly type: 'choice';
      readonly condition: Expression;
      readonly chosen: Expression;
      readonly otherwise: Expression;
    }
  | { readonly type: 'binary'; readonly operator: string; readonly left: Expression; readonly right: Expression }
  | { readonly type: 'unary'; readonly operator: '!' | '-' | '+'; readonly operand: Expression }
  | { readonly type: 'in'; readonly subscripts: readonly Expression[]; readonly array: string }
  | { readonly type: 'call'; readonly name: string; readonly args: readonly Expression[] }
  | { readonly type: 'group'; readonly inner: Expression }
  /** Several expressions in parentheses, for `in` and `print`. */
  | { readonly type: 'list'; readonly items: readonly Expression[] }
  | {
      readonly type: 'getline';
      readonly from: 'input' | 'file' | 'command';
      readonly source: Expression | null;
      readonly target: AssignmentTarget | null;
    };

/** An expression to which a value can be assigned. */
export type AssignmentTarget =
  | { readonly type: 'variable'; readonly name: string }
  | { readonly type: 'field'; readonly index: Expression }
  | { readonly type: 'element'; readonly array: string; readonly subscripts: readonly Expression[] };

export type Statement =
  | { readonly type: 'block'; readonly body: readonly Statement[] }
  | { readonly type: 'do'; readonly value: Expression }
  | {
      readonly type: 'print';
      readonly isFormatted: boolean;
      readonly args: readonly Expression[];
      readonly to: { readonly operator: string; readonly target: Expression } | null;
    }
  | {
      readonly type: 'if';
      readonly condition: Expression;
      readonly body: Statement;
      readonly otherwise: Statement | null;
    }
  | {
      readonly type: 'loop';
      readonly first: Statement | null;
      readonly condition: Expression | null;
      readonly next: Statement | null;
      readonly body: Statement;
      /** True for a `do` loop, whose body comes before the condition. */
      readonly isLate: boolean;
    }
  | { readonly type: 'each'; readonly name: string; readonly array: string; readonly body: Statement }
  | { readonly type: 'delete'; readonly array: string; readonly subscripts: readonly Expression[] | null }
  | {
      readonly type: 'leave';
      readonly what: 'next' | 'exit' | 'break' | 'continue' | 'return';
      readonly value: Expression | null;
    };

export interface Rule {
  readonly type: 'BEGIN' | 'END' | 'each';
  /**
   * None: the rule applies to every record. Two: it applies from a record that matches the first to one that matches
   * the second.
   */
  readonly patterns: readonly Expression[];
  readonly body: Statement | null;
}

export interface AwkScript {
  readonly rules: readonly Rule[];
  readonly functions: ReadonlyMap<string, { readonly parameters: readonly string[]; readonly body: Statement }>;
}
