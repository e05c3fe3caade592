/** Says why Kubernetes refuses a time, in the words of Go's time.Parse. */

interface Element {
  /** Its text in Go's layout. */
  readonly layout: string;
  readonly form: RegExp;
  readonly range?: { readonly name: string; readonly min: number; readonly max: number };
}

const twoDigits = (layout: string, name: string, min: number, max: number): Element => ({
  layout,
  form: /^\d\d/,
  range: { name, min, max },
});
const literal = (layout: string): Element => ({ layout, form: new RegExp(`^${layout}`) });

const upToSeconds: readonly Element[] = [
  { layout: '2006', form: /^\d{4}/ },
  literal('-'),
  twoDigits('01', 'month', 1, 12),
  literal('-'),
  { layout: '02', form: /^\d\d/ },
  literal('T'),
  twoDigits('15', 'hour', 0, 23),
  literal(':'),
  twoDigits('04', 'minute', 0, 59),
  literal(':'),
  twoDigits('05', 'second', 0, 59),
];
const zone: Element = { layout: 'Z07:00', form: /^(Z|[+-]([01]\d|2[0-3]):[0-5]\d)/ };
const layouts = {
  time: [...upToSeconds, { layout: '', form: /^(\.\d+)?/ }, zone],
  microTime: [...upToSeconds, { layout: '.000000', form: /^\.\d{6}/ }, zone],
} satisfies Record<string, readonly Element[]>;

/** Returns the error for a string that is no time in RFC 3339, or else undefined. */
export function timeError(text: string, type: keyof typeof layouts): string | undefined {
  const subject = (): string => `parsing time ${JSON.stringify(text)}`;
  let rest = text;
  for (const { layout, form, range } of layouts[type]) {
    const part = form.exec(rest)?.[0];
    if (part === undefined) {
      const whole = layouts[type].map((element) => element.layout).join('');
      return `${subject()} as "${whole}": cannot parse ${JSON.stringify(rest)} as "${layout}"`;
    }
    if (range !== undefined && (Number(part) < range.min || Number(part) > range.max)) {
      return `${subject()}: ${range.name} out of range`;
    }
    rest = rest.slice(part.length);
  }
  if (rest !== '') return `${subject()}: extra text: ${JSON.stringify(rest)}`;
  return hasDay(text) ? undefined : `${subject()}: day out of range`;
}

function hasDay(text: string): boolean {
  const [year = 0, month = 0, day = 0] = text.slice(0, 10).split('-').map(Number);
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const days = month === 2 ? 28 + Number(isLeapYear) : 31 - Number([4, 6, 9, 11].includes(month));
  return day >= 1 && day <= days;
}
