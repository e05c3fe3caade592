/**
 * The fields that a step of a fault plan can have, by its fault. The parser and the JSON schema use the same tables.
 */

import * as forms from './forms.ts';
import { stepTimesMax } from './limits.ts';
import type { FaultAction } from './plan.ts';

type KeysOf<Union> = Union extends unknown ? keyof Union : never;

/** The field that names the fault. */
export type FaultName = Exclude<KeysOf<FaultAction>, 'for' | 'by' | 'run' | 'of' | 'chance' | 'rate' | 'to' | 'oneWay'>;

type Fields = Readonly<Record<string, forms.Form<unknown>>>;

export interface FaultForm {
  /** The form of the field that names the fault. */
  readonly subject: forms.Form<unknown>;
  readonly needs: Fields;
  readonly may: Fields;
}

const mastersMax = 6;
const messagesMax = 1_000_000_000;

/** Fields that every step can have. */
export const timingFields = {
  name: forms.text,
  at: forms.moment,
  when: forms.happening,
  message: forms.count(messagesMax),
  after: forms.text,
  times: forms.count(stepTimesMax),
  every: forms.duration,
  within: forms.duration,
} satisfies Fields;

export const planFields = {
  name: forms.text,
  description: forms.text,
  seed: forms.seed,
  patience: forms.duration,
} satisfies Fields;

const lasts = { for: forms.duration };
const onLinks = { to: forms.target, oneWay: forms.flag };

export const faultForms: Readonly<Record<FaultName, FaultForm>> = {
  kill: { subject: forms.target, needs: lasts, may: {} },
  pause: { subject: forms.target, needs: lasts, may: {} },
  slow: { subject: forms.target, needs: { ...lasts, run: forms.duration, of: forms.duration }, may: {} },
  isolate: { subject: forms.target, needs: lasts, may: { oneWay: forms.flag } },
  partition: { subject: forms.groups, needs: lasts, may: { oneWay: forms.flag } },
  delay: { subject: forms.target, needs: { ...lasts, by: forms.durations }, may: onLinks },
  drop: { subject: forms.target, needs: { ...lasts, chance: forms.chance }, may: onLinks },
  duplicate: { subject: forms.target, needs: { ...lasts, chance: forms.chance }, may: onLinks },
  reorder: { subject: forms.target, needs: { ...lasts, chance: forms.chance }, may: onLinks },
  slowDisk: { subject: forms.target, needs: { ...lasts, by: forms.duration }, may: {} },
  fullDisk: { subject: forms.target, needs: lasts, may: {} },
  failingDisk: { subject: forms.target, needs: { ...lasts, chance: forms.chance }, may: {} },
  skewClock: { subject: forms.target, needs: { ...lasts, by: forms.offset }, may: {} },
  driftClock: { subject: forms.target, needs: { ...lasts, rate: forms.rate }, may: {} },
  deletePods: { subject: forms.pods, needs: {}, may: {} },
  addMasters: { subject: forms.count(mastersMax), needs: {}, may: lasts },
  removeMasters: { subject: forms.target, needs: {}, may: lasts },
};

export const faultNames = Object.keys(faultForms) as FaultName[];
