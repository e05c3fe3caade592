/** Parses the label selectors in the targets and triggers of fault plans. */
import type { LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../kubernetes/api/selectors/label-selector-parser.ts';
import { StatusError } from '../../../kubernetes/api/status.ts';

/** Parses a selector such as `app=web,tier!=cache`. Returns undefined if the text is not a selector. */
export function readSelector(text: string): LabelSelector | undefined {
  try {
    return parseLabelSelector(text);
  } catch (error: unknown) {
    if (error instanceof StatusError) return undefined;
    throw error;
  }
}
