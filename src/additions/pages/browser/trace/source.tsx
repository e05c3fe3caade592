/** The part of the trace viewer that shows an excerpt of the user's source code, with one line highlighted. */
import type { ComponentChild, VNode } from 'preact';
import type { SourceExcerpt } from '../../../../lab/replay/core/view/trace-view.ts';

interface SourceProps {
  readonly place: string;
  readonly excerpts: readonly SourceExcerpt[];
  readonly isViolation?: boolean;
}

const keywords = 'async|await|catch|const|else|export|for|function|if|import|let|new|return|throw|try|while';
const token = new RegExp(`(//.*|/\\*.*?\\*/|'[^']*'|"[^"]*"|\`[^\`]*\`|(?<![\\w.])(?:${keywords})\\b)`);

export function Source({ place, excerpts, isViolation = false }: SourceProps): VNode {
  const { lines = [], firstLine = 1, line } = excerpts.find((each) => each.place === place) ?? {};
  const indent = Math.min(...lines.filter((text) => text.trim() !== '').map((text) => text.search(/\S/)));
  return (
    <figure class={isViolation ? 'code violated' : 'code'}>
      <figcaption>{place}</figcaption>
      {lines.map((text, index) => (
        <div class="source-line" aria-current={firstLine + index === line ? 'location' : undefined}>
          <span class="soft">{firstLine + index}</span>
          <code>{highlighted(text.slice(indent))}</code>
        </div>
      ))}
    </figure>
  );
}

/** Highlights the syntax of a line. `split` with a capturing group puts the matched tokens at the odd indexes. */
function highlighted(line: string): readonly ComponentChild[] {
  const classOf = (text: string): string => (text.startsWith('/') ? 'soft' : /^\w/.test(text) ? 'keyword' : 'string');
  return line.split(token).map((text, index) => (index % 2 === 0 ? text : <span class={classOf(text)}>{text}</span>));
}
