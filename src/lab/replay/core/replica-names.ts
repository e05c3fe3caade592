/**
 * Replaces replica ids in the error messages of the store with the names of their masters, so that traces use one name
 * for each master.
 */

/** Fields of failed assertions that always contain a replica. */
const replicaFields: ReadonlySet<string> = new Set(['votedFor', 'leader', 'peer', 'successor', 'member', 'replica']);
/** Other fields can also contain an index or a lease. They contain a replica if the error matches the pattern. */
const replicaFieldsIf: Readonly<Record<string, RegExp>> = {
  next: /"votedFor"/,
  before: /"leader"/,
  other: /two leaders/,
  id: /two leaders|voter|a message for|of a replica/,
  from: /message|another|reply|forwarded|acknowledged/,
  to: /replica/,
};

/**
 * Replaces replica ids in a store error: `"leader":1` becomes `"leader":"master-0"`, and `replica 2` becomes
 * `master-1`.
 */
export function withMasterNames(error: string): string {
  const isReplica = (field: string): boolean =>
    replicaFields.has(field) || (Object.hasOwn(replicaFieldsIf, field) && replicaFieldsIf[field]?.test(error) === true);
  return error
    .replace(/"(\w+)":(\d+)(?=[,}])/g, (all, field: string, id: string) =>
      isReplica(field) ? `"${field}":"${masterOf(id)}"` : all,
    )
    .replace(/\breplica ([1-9]\d*)\b/g, (_all, id: string) => masterOf(id));
}

function masterOf(id: string): string {
  return id === '0' ? 'nobody' : `master-${Number(id) - 1}`;
}
