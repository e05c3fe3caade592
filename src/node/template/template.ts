/**
 * Templates in the language of Go's text/template, for JSON data. KWOK Stages use them for their patches. A template is
 * parsed once and can be rendered often. Rendering is pure, and its cost is limited. The functions are those of Go and
 * the simple ones of sprig, and the caller can add others. For missing features and differences see
 * docs/reference/differences.md.
 */
import { builtins } from './builtins.ts';
import { Evaluator } from './evaluator.ts';
import type { TemplateFunctions } from './functions.ts';
import { listFunctions } from './list-functions.ts';
import { parseTree } from './parser.ts';
import { TemplateError, type TemplateTree } from './syntax.ts';
import { numberFunctions, textFunctions } from './text-functions.ts';
import type { Value } from './values.ts';

/** `line` begins at 1. */
interface TemplateFault {
  readonly type: 'faulty';
  readonly line: number;
  readonly message: string;
}

export type ParsedTemplate = { readonly type: 'parsed'; readonly template: Template } | TemplateFault;
export type RenderedTemplate = { readonly type: 'rendered'; readonly text: string } | TemplateFault;

const common: TemplateFunctions = { ...listFunctions, ...textFunctions, ...numberFunctions, ...builtins };
/** These functions evaluate their arguments one after another, so the evaluator implements them. */
const lazy: ReadonlySet<string> = new Set(['and', 'or']);

export class Template {
  readonly #tree: TemplateTree;

  constructor(tree: TemplateTree) {
    this.#tree = tree;
  }

  /** `functions` must contain the functions whose names were passed to parseTemplate. */
  render(data: Value, functions: TemplateFunctions = {}): RenderedTemplate {
    return guarded(() => ({
      type: 'rendered',
      text: new Evaluator(this.#tree, data, { ...common, ...functions }).render(),
    }));
  }
}

/** Parses a template. `names` are the names of additional functions for the rendering. */
export function parseTemplate(text: string, names: Iterable<string> = []): ParsedTemplate {
  const more = new Set(names);
  const isFunction = (name: string): boolean => more.has(name) || lazy.has(name) || Object.hasOwn(common, name);
  return guarded(() => ({ type: 'parsed', template: new Template(parseTree(text, isFunction)) }));
}

/** Converts errors of templates to values. Inside of this folder they are thrown. */
function guarded<Outcome>(run: () => Outcome): Outcome | TemplateFault {
  try {
    return run();
  } catch (error: unknown) {
    if (!(error instanceof TemplateError)) throw error;
    return { type: 'faulty', line: error.line, message: error.message };
  }
}
