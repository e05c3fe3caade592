/** Reads the code blocks of a page of the manual. README.md beside it describes their marks. */

export interface Block {
  readonly language: string;
  readonly code: string;
  /** The place of the code in the text of its page. */
  readonly offset: number;
  /** The comments above the block, such as `not run: it needs Go`, by the words before their colon. */
  readonly marks: ReadonlyMap<string, string>;
}

const blockForm = /^((?:<!--[^\n]*-->\n+)*)```(\w*)\n(.*?)^```$/gms;
const gap = '...';

export function blocksOf(page: string): readonly Block[] {
  return [...page.matchAll(blockForm)].map(({ 0: all, 1: comments = '', 2: language = '', 3: code = '', index }) => {
    const marks = [...comments.matchAll(/<!-- ([a-z ]+)(?:: (.*))? -->/g)];
    const offset = index + all.length - code.length - '```'.length;
    return { language, code, offset, marks: new Map(marks.map(([, name = '', value = '']) => [name, value])) };
  });
}

/** Returns the name of the file that a block is, or undefined. */
export function fileNameOf({ code }: Block): string | undefined {
  return /^(?:\/\/|#) ([\w./-]+\.[a-z]+)(?::|\n)/.exec(code)?.[1];
}

/** Returns the blocks that show output, each with the `sh` block that prints it. */
export function outputsOf(blocks: readonly Block[]): readonly (Block & { readonly commands: Block })[] {
  return blocks.flatMap((block, index) => {
    const commands = blocks.slice(0, index).findLast(({ language }) => language === 'sh');
    return block.marks.has('output') && commands !== undefined ? [{ commands, ...block }] : [];
  });
}

/** Returns the commands of a block for bash. A command with `fails` in its comment must exit with 1. */
export function commandsOf({ code }: Block): string {
  return code.replace(/^(.+?) +# .*\bfails\b.*$/gm, 'code=0; $1 || code=$$?; test $$code = 1');
}

/**
 * Compares all but figures and the widths of columns. A line `...` stands for any lines. `varying` is a regular
 * expression for the parts of lines that depend on the run, which are removed from both sides.
 */
export function showsOutput(shown: string, printed: string, varying = ''): boolean {
  const pattern = linesOf(shown, varying).map((line) => (line === gap ? '(?:.*\n)*?' : `${RegExp.escape(line)}\n`));
  return new RegExp(`^${pattern.join('')}$`).test(`${linesOf(printed, varying).join('\n')}\n`);
}

/** Returns the new text of an output block. It keeps its length if it ends with `...`. */
export function recordedOutput(shown: string, printed: string): string {
  const former = shown.trimEnd().split('\n');
  const lines = printed.trim().split('\n');
  if (former.slice(0, -1).includes(gap)) return shown;
  return `${(former.at(-1) === gap ? [...lines.slice(0, former.length - 1), gap] : lines).join('\n')}\n`;
}

function linesOf(text: string, varying: string): readonly string[] {
  const form = new RegExp(varying, 'g');
  const spaced = (line: string): string => line.replace(/\s+/g, ' ').trim();
  return text
    .split('\n')
    .map((line) => spaced(spaced(line).replace(form, '')).replace(/\d+([.,]\d+)*/g, '0'))
    .filter((line) => line !== '');
}
