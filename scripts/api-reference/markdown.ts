/** Renders declarations and their doc comments as Markdown. */
import type { Documented, Export } from './exports.ts';

/** Returns the link to the section of an export, or undefined if it has none. */
export type LinkOf = (name: string) => string | undefined;

const codeBlock = (code: string): string => `\`\`\`ts\n${code}\n\`\`\``;
const paragraphs = (parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

/** Renders a doc comment without its examples. */
export function prose(comment: string, linkOf: LinkOf): string {
  const [text = '', ...examples] = comment.split(/^@example\b/m);
  const tags = examples.flatMap((example) => /^@[^]*/m.exec(example) ?? []);
  return [text, ...tags]
    .join('')
    .replaceAll(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found))
    .replaceAll(/\{@link\s+([\w.$]+)\}/g, (_, name: string) => {
      const link = linkOf(name.split('.')[0] ?? name);
      return link === undefined ? `\`${name}\`` : `[\`${name}\`](${link})`;
    })
    .replaceAll(/\bdocs\/([\w/-]+\.md)/g, '[$&](../../$1)')
    .trim();
}

function exampleBlocks(comment: string): readonly string[] {
  const [, ...examples] = comment.split(/^@example\b/m);
  return examples.map((example) => codeBlock(`// Example\n${example.replace(/^@[^]*/m, '').trim()}`));
}

/** Renders the overloads of one function or method, or any other declaration. */
function described(overloads: readonly Documented[], linkOf: LinkOf): string {
  const sources = [...new Set(overloads.map(({ source }) => source))];
  const comments = [...new Set(overloads.map(({ comment }) => comment))];
  return paragraphs([
    codeBlock(sources.join('\n')),
    ...comments.flatMap((comment) => [prose(comment, linkOf), ...exampleBlocks(comment)]),
  ]);
}

/** A field of one line that has no example is an item of a list. Other members have sections. */
function isField({ source, comment }: Documented): boolean {
  return /^(?:readonly )?[\w$']+\??: [^`\n]*$/.test(source) && !/^@example|\n\n|\n- /m.test(comment);
}

function fieldItem({ source, comment }: Documented, linkOf: LinkOf): string {
  const description = prose(comment, linkOf).replaceAll(/\s*\n\s*/g, ' ');
  return `- \`${source.replaceAll(/^readonly |;$/g, '')}\`${description === '' ? '' : `: ${description}`}`;
}

export function section({ name, declarations }: Export, linkOf: LinkOf): string {
  const members = declarations.flatMap((each) => each.members);
  const methods = members.filter((member) => !isField(member));
  const methodSections = [...new Set(methods.map((method) => method.name))].map((method) => {
    const overloads = methods.filter((each) => each.name === method);
    return `### \`${name}.${method}\`\n\n${described(overloads, linkOf)}`;
  });
  // An export can have another name than its declaration.
  const renamed = declarations.map((each) => ({ ...each, source: each.source.replace(` ${each.name}`, ` ${name}`) }));
  const fields = members.filter(isField).map((field) => fieldItem(field, linkOf));
  return paragraphs([`## ${name}`, described(renamed, linkOf), fields.join('\n'), ...methodSections]);
}
