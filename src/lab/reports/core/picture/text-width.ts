/**
 * Estimates the width of 12-pixel text without a browser, so that the SVG charts of reports can shorten and wrap their
 * labels. The estimates suit the widest common font, DejaVu Sans.
 */

export function textWidth(text: string): number {
  let width = 0;
  for (const character of text) width += characterWidth(character);
  return width;
}

/** Replaces the middle of a text that is too wide, because names tend to differ at one of their ends. */
export function fitted(text: string, width: number): string {
  if (textWidth(text) <= width) return text;
  const characters = [...text];
  const half = (width - textWidth('…')) / 2;
  const start = characters.slice(0, countWithin(characters, half));
  const end = characters.slice(characters.length - countWithin(characters.toReversed(), half));
  return `${start.join('')}…${end.join('')}`;
}

/** Breaks a text into lines, after a space or a comma if there is one. The last line takes the rest. */
export function wrapped(text: string, width: number, linesMax: number): readonly string[] {
  if (linesMax === 1 || textWidth(text) <= width) return [fitted(text, width)];
  const characters = [...text];
  const most = characters.slice(0, Math.max(1, countWithin(characters, width))).join('');
  const line = /^.+[ ,]/s.exec(most)?.[0] ?? most;
  return [line, ...wrapped(text.slice(line.length), width, linesMax - 1)];
}

function countWithin(characters: readonly string[], width: number): number {
  let left = width;
  return characters.findIndex((character) => {
    left -= characterWidth(character);
    return left < 0;
  });
}

function characterWidth(character: string): number {
  if (/[ijlI.,:;|'/ ]/.test(character)) return 4;
  if (/[frt()-]/.test(character)) return 4.9;
  if (/[mwMW@%]|[^ -ž]/.test(character)) return 12;
  return /[a-z\d]/.test(character) ? 7.5 : 9.5;
}
