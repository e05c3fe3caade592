/** Adapts the messages of a cluster to the playground, which has no CLI. */

/** Removes the sentences and clauses that suggest a CLI command. The first one stays, because it names the problem. */
export function withoutCommands(message: string): string {
  const clauses = message.split(/(?<=[.;]) /);
  const kept = clauses.filter((clause, index) => index === 0 || !/(^|[ `])threemaster [a-z]/.test(clause));
  return kept.length === clauses.length ? message : kept.join(' ').replace(/;$/, '.');
}
