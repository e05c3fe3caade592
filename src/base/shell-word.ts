/** Quotes words for sh and PowerShell, for the command lines that error messages and generated scripts contain. */

export type Shell = 'sh' | 'powershell';

/** Returns a word that a shell passes on as it is. */
export function quoted(word: string, shell: Shell = 'sh'): string {
  if (shell === 'sh') return /^[\w./:@%+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  // PowerShell makes a list of `a,b` and a number of `1e3`, splits `-a.b`, and drops `--`.
  return /^(?:[a-z_./\\][\w./\\:=+-]*|--?[a-z][\w-]*)$/i.test(word) ? word : powerShellText(word);
}

/** Returns the line that sets environment variables for the following commands. */
export function exportLine(variables: Readonly<Record<string, string>>, shell: Shell): string {
  const all = Object.entries(variables);
  if (shell === 'sh') return `export ${all.map(([name, value]) => `${name}=${quoted(value, shell)}`).join(' ')}`;
  return all.map(([name, value]) => `$env:${name} = ${powerShellText(value)}`).join('; ');
}

/** Returns the line that runs the second command if the first one succeeds. Windows PowerShell 5 has no `&&`. */
export function inSequence(first: string, second: string, shell: Shell): string {
  return shell === 'sh' ? `${first} && ${second}` : `${first}; if ($?) { ${second} }`;
}

/** PowerShell also ends a string at typographic quotes. */
function powerShellText(text: string): string {
  return `'${text.replaceAll(/['\u2018-\u201b]/g, '$&$&')}'`;
}
