/** Describes the messages of the user's actors. */
import { shown } from '../../../../base/argument-checks.ts';
import { nameOfValue, scalarsIn } from '../../../stress/core/names.ts';
import { type Description, described, mention, withContent } from '../run-message.ts';

/** A payload with more texts is a list of everything, which says little about any one thing. */
const namesMax = 8;

/** The message is about the short texts in its payload. */
export function ofPayload(type: string, payload: unknown): Description {
  const texts = textsIn(payload);
  const [name = '', ...related] = texts.length > namesMax ? [] : texts;
  const part = mention(name, payload === undefined ? '' : shown(payload), related);
  return described(type, [{ ...part, ...withContent(scalarsIn(payload).join(' ')) }]);
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return nameOfValue(value) === null ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
