/** Reads `.dockerignore` and the wildcards of COPY. Models moby/patternmatcher and Go's filepath.Match. */
import { normalPath } from '../../shell/interpreter/paths.ts';

export interface IgnoreRules {
  isIgnored(path: string): boolean;
  /** False if everything in an ignored folder is ignored, too. */
  readonly hasExceptions: boolean;
}

const wellFormed = /^(?:[^[\\]|\\.|\[\^?(?:(?:[^\\\]-]|\\.)(?:-(?:[^\\\]-]|\\.))?)+\])+$/su;

/** The last matching line decides, and lines with `!` bring files back. Throws an error for an invalid pattern. */
export function ignoreRules(text: string): IgnoreRules {
  const lines = text.replace(/^\uFEFF/, '').split('\n');
  const rules = lines.flatMap((line, index) => {
    if (line.startsWith('#') || line.trim() === '') return [];
    const isKept = line.trim().startsWith('!');
    const given = line.trim().slice(Number(isKept)).trim();
    const glob = given && normalPath(given).replace(/^\/(?=.)/, '');
    const pattern = patternOf(glob, '(?:/.*)?');
    if (pattern !== null) return { isKept, pattern };
    throw new Error(`.dockerignore, line ${index + 1}: ${line.trim()} is no valid pattern: correct or remove it`);
  });
  return {
    isIgnored: (path) => rules.findLast(({ pattern }) => pattern.test(path))?.isKept === false,
    hasExceptions: rules.some(({ isKept }) => isKept),
  };
}

/** `*` and `?` match within a name, and `**` any number of folders. Returns null for an invalid pattern. */
export function patternOf(glob: string, end: string): RegExp | null {
  if (!wellFormed.test(glob)) return null;
  const isSuffix = /^\*\*[^/*?[\]\\][^*?[\]\\]*$/.test(glob);
  const source = glob.replaceAll(/\[(?:\\.|[^\]])+\]|\*\*\/?|\\?./gsu, (sign, at: number) => {
    if (sign.startsWith('**')) return isSuffix || at + sign.length === glob.length ? '.*' : '(?:.*/)?';
    if (sign.startsWith('[')) return sign.replaceAll(/\\./gsu, literal);
    return sign === '*' ? '[^/]*' : sign === '?' ? '[^/]' : literal(sign);
  });
  try {
    return new RegExp(`^${source}${end}$`, 'su');
  } catch {
    // A range is out of order.
    return null;
  }
}

function literal(sign: string): string {
  return `\\u{${sign.codePointAt(sign.startsWith('\\') ? 1 : 0)?.toString(16)}}`;
}
