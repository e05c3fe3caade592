/**
 * Goal: the usual options of the usual tools exist and work. Method: scripts with recorded output of the GNU tools
 * (gnu-tools.txt), run by the built-in shell with files in memory.
 */

import { expect, test } from 'vitest';
import { repositoryText } from '../../../../scripts/repository-text.ts';
import { SimulatedShell } from '../../../../src/additions/shell/fake-containers/shell.ts';
import { MemoryFiles } from '../../../../src/additions/shell/interpreter/memory-files.ts';
import { MemoryStore, memoryFolder } from '../../../../src/additions/shell/interpreter/memory-tree.ts';
import { rootUser } from '../../../../src/additions/shell/interpreter/tool.ts';
import type { MonotonicMs, WallMs } from '../../../../src/base/brand.ts';
import { utf8Text } from '../../../../src/base/bytes.ts';

const startMs = Date.UTC(2026, 0, 1);
const itemsMax = 20_000;

/** Returns what a script prints in an empty folder; time passes as it asks for it. */
function printed(script: string, program = 'sh'): string {
  let nowMs = startMs;
  const root = memoryFolder(new MemoryStore(null, { bytesMax: 1_000_000, filesMax: 200 }), nowMs);
  const files = new MemoryFiles({ root, mounts: new Map(), nowMs: () => nowMs });
  for (const folder of ['/tmp', '/work']) files.mkdir(folder, { recursive: false });
  const surroundings = {
    hostname: 'web',
    address: '10.0.0.1',
    command: [],
    env: [],
    user: rootUser,
    files: files.at('/work'),
  };
  const shell = new SimulatedShell([program, '-c', script], { tty: false, stdin: false }, surroundings);
  let output = '';
  for (let count = 0; count < itemsMax; count += 1) {
    const item = shell.read({ monotonicMs: nowMs as MonotonicMs, wallMs: nowMs as WallMs });
    if (item?.type === 'exited') return output;
    if (item?.type === 'stdout') output += utf8Text(item.bytes);
    if (item === null) nowMs = Math.max(nowMs + 1, shell.dueAtMs);
  }
  throw new Error('the script has no end');
}

const [, ...records] = repositoryText(new URL('gnu-tools.txt', import.meta.url)).split(/^\$ /m);
const cases = records.map((record) => {
  const end = record.indexOf('\n');
  return [record.slice(0, end), record.slice(end + 1)] as const;
});

test.each([
  ['cups=(red "light green" white); echo ${cups[1]} ${#cups[@]} ${cups[-1]} $cups', 'light green 3 white red\n'],
  [
    'a=(x y); a+=(z); a[5]=w; for each in "${a[@]}"; do echo "<$each>"; done; echo ${!a[@]}',
    '<x>\n<y>\n<z>\n<w>\n0 1 2 5\n',
  ],
  [
    'a=(1 2 3 4); i=1; echo ${a[$i]} ${a[i+1]} ${a[@]:1:2} $((a[0] + a[3])); unset "a[0]"; echo ${a[*]}',
    '2 3 2 3 5\n2 3 4\n',
  ],
  ['e=(); for x in "${e[@]}"; do echo never; done; echo ${#e[@]}', '0\n'],
  [
    'declare -A port=([web]=80 [db]=5432); port[dns]=53; echo ${port[db]} ${#port[@]} ${!port[@]}',
    '5432 3 web db dns\n',
  ],
  ['name=store-41; [[ $name =~ ^([a-z]+)-([0-9]+)$ ]] && echo ${BASH_REMATCH[1]} ${BASH_REMATCH[2]}', 'store 41\n'],
  ['x="a b"; [[ $x == a* && ! $x == "a*" && ( -z $none || 1 -gt 2 ) ]] && echo yes; [[ b < a ]]; echo $?', 'yes\n1\n'],
  [
    'for ((i = 0; i < 3; i++)); do printf "$i "; done; ((i == 3)) && echo three; ((i -= 3)); echo $?',
    '0 1 2 three\n1\n',
  ],
  ['echo {1..3} {a,b}x {01..03} {5..1..2} {} {a} "{a,b}"', '1 2 3 ax bx 01 02 03 5 3 1 {} {a} {a,b}\n'],
  ['f() { local a=1 b; a=2; b=3; echo $a; }; a=0; f; echo $a$b; function g { echo $1; }; g x', '2\n0\nx\n'],
  [
    'IFS=, read -r -a parts <<< "a,b c,d"; echo ${#parts[@]} "${parts[1]}"; IFS=: read x y <<< a:b:c; echo $x $y',
    '3 b c\na b:c\n',
  ],
  [
    'printf "a\\nb\\n" > f; mapfile -t lines < f; echo ${lines[1]}; v=x; w=v; echo ${!w} ${v^^} $\'a\\tb\'',
    'b\nx X a\tb\n',
  ],
])('bash: %s', (script, want) => {
  expect(printed(script, 'bash')).toBe(want);
});

test.each([
  ['if [[ -e /tmp && ! -e /none ]]; then echo there; fi', 'there\n'],
  [
    'v=redis-leader.shop; echo ${v#*-} ${v:0:5} ${v: -4} ${v/e/E} ${v//e/E} ${v/#re/RE} ${v/%shop/x}',
    'leader.shop redis shop rEdis-leader.shop rEdis-lEadEr.shop REdis-leader.shop redis-leader.x\n',
  ],
  ['set -- a "b c" d; for x in "${@:2}"; do echo "<$x>"; done; echo "$#" "$@"', '<b c>\n<d>\n3 a b c d\n'],
  [
    'printf "#!/bin/sh\\necho ran \\$1\\n" > run.sh; ./run.sh 2>&1; echo $?; chmod +x run.sh; ./run.sh here',
    'sh: ./run.sh: Permission denied\n126\nran here\n',
  ],
  [
    'export A=1 B=2; printenv A B; printenv A NONE B; echo $?; printenv -0 A | od -An -c | tr -d " "',
    '1\n2\n1\n2\n1\n1\\0\n',
  ],
  ['a=1; a=2 b=$a; echo $b; echo $((2 ** 10)) $((0x10 | 1)) $((010)) $((7 & 3 << 1))', '2\n1024 17 8 6\n'],
  ['sh -c "cups=(red green)" 2>&1', 'sh: syntax error: unexpected "("\n'],
  ['declare a=1 2>&1', 'sh: declare: not found\n'],
])('sh: %s', (script, want) => {
  expect(printed(script)).toBe(want);
});

test.each(cases)('%s', (script, want) => {
  const output = printed(script);
  expect(output === '' || output.endsWith('\n') ? output : `${output}\n`).toBe(want);
});
