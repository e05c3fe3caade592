/**
 * Parsing and rendering any template with any data soon ends with a string or an error. Texts without actions are not
 * changed.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { templateOutputMax } from '../../../src/node/template/limits.ts';
import { parseTemplate } from '../../../src/node/template/template.ts';
import { type Json, textOf } from '../../../src/node/template/values.ts';

const scalar = fc.oneof(fc.constant(null), fc.boolean(), fc.integer(), fc.string({ maxLength: 8 }));
const names = fc.constantFrom('a', 'b', 'items', 'name', '__proto__');
const { data } = fc.letrec<{ data: Json }>((tie) => ({
  data: fc.oneof({ maxDepth: 3 }, scalar, fc.array(tie('data'), { maxLength: 4 }), fc.dictionary(names, tie('data'))),
}));
const word = fc.constantFrom(
  ...'. .a .b.items $ $x $i := = | ( ) , "t" `r` "Infinity" 1 -2 1e308 1e999 0x1F nil true if else end range with define template block break'.split(
    ' ',
  ),
  ...'continue index len eq ne lt and or not printf print dict list default join repeat until add sub mul int has div toJson quote nindent ""'.split(
    ' ',
  ),
);
const action = fc.array(word, { maxLength: 6 }).map((words) => `{{ ${words.join(' ')} }}`);
const pieces = fc.array(
  fc.oneof(action, fc.string({ maxLength: 6 }), fc.constantFrom('{{', '}}', '{{- ', ' -}}', '\n')),
  {
    maxLength: 12,
  },
);
/** Templates that can be read: branches that are closed. */
const { body } = fc.letrec<{ body: string }>((tie) => ({
  body: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(
      'x',
      '{{ . }}',
      '{{ $.a }}',
      '{{ .a.b }}',
      '{{ len (list . 1) }}',
      '{{ index $ "a" }}',
      '{{ toJson . }}',
    ),
    fc
      .tuple(
        fc.constantFrom('if', 'with', 'range'),
        fc.constantFrom('.', '.a', '.items', '3', '(list . $)'),
        tie('body'),
        tie('body'),
      )
      .map(([keyword, value, yes, no]) => `{{ ${keyword} ${value} }}${yes}{{ else }}${no}{{ end }}`),
    fc.tuple(tie('body'), tie('body')).map(([left, right]) => left + right),
  ),
}));

test('any template parses or is rejected, and parsed ones render or fail', async () => {
  await fc.assert(
    fc.property(pieces, data, (parts, value) => {
      const parsed = parseTemplate(parts.join(''));
      if (parsed.type === 'faulty') expect(parsed.line).toBeGreaterThan(0);
      else expect(['rendered', 'faulty']).toContain(parsed.template.render(value).type);
    }),
    { numRuns: 2_000 },
  );
});

test('balanced blocks always parse, and render deterministically within bounds', async () => {
  await fc.assert(
    fc.property(body, data, (text, value) => {
      const parsed = parseTemplate(text);
      if (parsed.type === 'faulty') throw new Error(parsed.message);
      const rendered = parsed.template.render(value);
      expect(parsed.template.render(value)).toEqual(rendered);
      if (rendered.type === 'rendered') expect(rendered.text.length).toBeLessThanOrEqual(templateOutputMax);
    }),
    { numRuns: 500 },
  );
});

test('text without actions renders unchanged', async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      fc.pre(!text.includes('{{'));
      const parsed = parseTemplate(text);
      expect(parsed.type === 'parsed' ? parsed.template.render(null) : parsed).toEqual({ type: 'rendered', text });
    }),
  );
});

test('string literals and data are printed verbatim', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii' }), data, (text, value) => {
      const parsed = parseTemplate(`{{ ${JSON.stringify(text)} }}|{{ . }}`);
      const rendered = parsed.type === 'parsed' ? parsed.template.render(value) : parsed;
      expect(rendered).toEqual({ type: 'rendered', text: `${text}|${textOf(value)}` });
    }),
  );
});
