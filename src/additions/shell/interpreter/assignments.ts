/**
 * Executes the assignments of a script in the built-in shell: to a variable (`a=1`, `a+=x`), to an element
 * (`list[2]=x`), or to a whole array (`list=(x y)`).
 */
import { type Expander, expandText, expandWords, keyOf } from './expand.ts';
import type { Assignment } from './syntax.ts';
import type { Task } from './tasks.ts';

export function* assign(expander: Expander, assignment: Assignment): Task<void> {
  const { state } = expander;
  const { name, index, isAddition = false, value, elements } = assignment;
  if (elements !== undefined) {
    yield* assignElements(expander, assignment, elements);
    return;
  }
  const target = index === undefined ? name : `${name}[${yield* keyOf(expander, name, index)}]`;
  const text = yield* expandText(expander, value);
  state.set(target, isAddition ? (state.get(target) ?? '') + text : text);
}

function* assignElements(
  expander: Expander,
  { name, isAddition = false }: Assignment,
  elements: NonNullable<Assignment['elements']>,
): Task<void> {
  const { state } = expander;
  const made: (readonly [key: string | null, value: string])[] = [];
  // All elements are expanded before the array changes, because `list=("${list[@]}" more)` uses the old ones.
  for (const { index, value } of elements) {
    if (index === null) for (const text of yield* expandWords(expander, [value])) made.push([null, text]);
    else made.push([yield* keyOf(expander, name, index), yield* expandText(expander, value)]);
  }
  if (!isAddition) state.declareArray(name, state.isKeyed(name));
  let next = Number(state.keysOf(name).at(-1) ?? -1) + 1;
  for (const [key, value] of made) {
    state.setElement(name, key ?? String(next), value);
    next = Number(key ?? next) + 1;
  }
}
