/** The time zones of CronJobs, for both validation and the controller. Their rules come from `Intl`. */
import type { WallMs } from '../../../base/brand.ts';

export interface TimeZone {
  /** Returns how far the local time is ahead of UTC at an instant. */
  offsetMs(wallMs: WallMs): number;
}

export const utc: TimeZone = { offsetMs: () => 0 };

/** Returns the zone with this name in the IANA database; undefined if there is none. */
export function timeZoneNamed(name: string): TimeZone | undefined {
  // `Factory` is the database's placeholder for an unset zone, which `Intl` omits.
  if (name === 'UTC' || name === 'Factory') return utc;
  if (/^[+-]/.test(name) || onlyInIntl.test(name) || !hasIanaCase(name)) return undefined;
  try {
    const format = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
    return { offsetMs: (wallMs) => offsetIn(format.format(wallMs)) };
  } catch {
    return undefined;
  }
}

/** Reads the end of `1/1/2026, GMT+05:30`. Offsets before standard time also have seconds. */
function offsetIn(formatted: string): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT(\D)(\d\d):(\d\d)(?::(\d\d))?$/.exec(formatted) ?? [];
  const offsetMs = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
  return sign === '+' || offsetMs === 0 ? offsetMs : -offsetMs;
}

/** Names that `Intl` accepts but Go does not: Java's abbreviations such as `PST`, and names that IANA has removed. */
const onlyInIntl =
  /^(?!(?:CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|WET)$)[a-z]{3}$|^SystemV\/|^US\/Pacific-New$|^Canada\/East-Sas/i;

/** Words in the names of time zones that do not consist of a capital letter followed by small letters. */
const oddWords: ReadonlyMap<string, string> = new Map(
  (
    'of es au McMurdo DumontDUrville ComodRivadavia DeNoronha EasterIsland BajaNorte BajaSur IN ACT LHI NSW UTC UCT GMT GMT0 EST MST HST CET MET EET WET ' +
    'EST5EDT CST6CDT MST7MDT PST8PDT GB NZ PRC ROC ROK SU CHAT US'
  )
    .split(' ')
    .map((word) => [word.toLowerCase(), word]),
);

/** Checks the case of a time zone's name. JavaScript ignores it, but Go does not: `asia/tokyo` is invalid. */
function hasIanaCase(name: string): boolean {
  const words = name.split(/[^A-Za-z0-9]+/).filter((word) => word !== '');
  return words.every((word) => {
    const lower = word.toLowerCase();
    return word === (oddWords.get(lower) ?? lower.charAt(0).toUpperCase() + lower.slice(1));
  });
}
