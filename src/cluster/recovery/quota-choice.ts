/**
 * Versions up to 0.3.0 did not record the store's quota in their log entries, although it decides which writes are
 * refused when the log is replayed. This file chooses the quota with which such a log is replayed, and tells the user
 * which writes depend on that choice.
 */
import { firstFew } from '../../base/first-few.ts';
import { quotaBytesDefault } from '../../store/mvcc/limits.ts';
import { findFormerQuota } from '../../store/replica/former-quota.ts';
import { wholeQuota } from '../../store/replica/quota.ts';
import type { SurvivingLog } from '../../store/replica/surviving-log.ts';
import { ClusterOptionsError } from '../options/options-error.ts';

export interface QuotaChoice {
  readonly bytes: number;
  /** For people. Null if no write depends on a guess. */
  readonly note: string | null;
  /** Writes depend on a guess, and there is a sign that the cluster had a quota of its own. */
  readonly isDoubtful: boolean;
}

/**
 * `recorded` is the choice of an earlier start, which must never change. It is null if the cluster never had such
 * entries. Throws ClusterOptionsError if the options contradict it, or if only the user can tell the quota.
 */
export function chooseFormerQuota(
  recorded: number | null | undefined,
  options: { readonly quotaBytes?: number; readonly formerQuotaBytes?: number },
  logs: readonly SurvivingLog[],
): QuotaChoice {
  const named = options.formerQuotaBytes === undefined ? undefined : wholeQuota(options.formerQuotaBytes);
  if (typeof recorded === 'number' && named !== undefined && named !== recorded) {
    throw new ClusterOptionsError(
      `formerQuotaBytes is ${named}, but the cluster has already continued with ${recorded}. Leave the option out, or use it with a copy of the data directory from before the upgrade`,
    );
  }
  if (recorded !== undefined || named !== undefined)
    return { bytes: recorded ?? named ?? quotaBytesDefault, note: null, isDoubtful: false };
  const assumed = wholeQuota(options.quotaBytes ?? quotaBytesDefault);
  const found = findFormerQuota(logs, assumed);
  const cause = 'An earlier version wrote the log without its quota';
  if (found === null) {
    throw new ClusterOptionsError(
      `${cause}, and the log contradicts one of ${assumed} bytes. Set store.formerQuotaBytes to the quota of that time`,
    );
  }
  const { quotaBytes: bytes, refused, unconfirmed } = found;
  const consequences = [
    ...(refused.length === 0 ? [] : [`So these writes count as refused: ${firstFew(refused)}.`]),
    ...(unconfirmed.length === 0
      ? []
      : [
          `If the store was full under a smaller quota, refused writes of these keys can have taken effect: ${firstFew(unconfirmed)}.`,
        ]),
    ...(logs.length > 0 ? [] : ['The log is damaged, so it cannot confirm that.']),
  ];
  const choice = bytes === assumed ? `${bytes} bytes are assumed` : `It fits ${bytes} bytes, and not ${assumed}`;
  const note = consequences.length === 0 ? null : [`${cause}. ${choice}.`, ...consequences].join(' ');
  return { bytes, note, isDoubtful: note !== null && (refused.length > 0 || assumed !== quotaBytesDefault) };
}
