/**
 * The expressions in the selectors of stages: the part of jq that KWOK's own stages use. There are paths (`.a.b`,
 * `.a["b/c"]`, `.a.[].b`, `.a[0]`, `?`), pipes, `select`, `any`, `all`, `not`, `length`, `first`, `last`, `keys`,
 * `has`, `map`, `tostring`, comparisons, `and`, `or`, `//`, parentheses and literals. Anything else is an error when
 * the stage is read. Models kwok pkg/utils/expression query.go, and jq's manual.
 */
import type { Json } from '../../../kubernetes/api/json/json.ts';
import { type Filter, QueryError } from './query-filters.ts';
import { QueryReader } from './query-reader.ts';

export type ParsedQuery =
  { readonly type: 'parsed'; readonly query: Query } | { readonly type: 'malformed'; readonly message: string };

export class Query {
  readonly #filter: Filter;

  constructor(filter: Filter) {
    this.#filter = filter;
  }

  /**
   * Returns the values that the expression finds in an object; null when it fails, for example because a list is
   * missing.
   */
  find(object: Json): readonly Json[] | null {
    return guarded<readonly Json[] | null>(
      () => this.#filter(object),
      () => null,
    );
  }
}

export function parseQuery(text: string): ParsedQuery {
  return guarded<ParsedQuery>(
    () => ({ type: 'parsed', query: new Query(new QueryReader(text).read()) }),
    (message) => ({ type: 'malformed', message }),
  );
}

/** Filters throw errors; here they become values. */
function guarded<Outcome>(run: () => Outcome, onError: (message: string) => Outcome): Outcome {
  try {
    return run();
  } catch (error: unknown) {
    if (!(error instanceof QueryError)) throw error;
    return onError(error.message);
  }
}
