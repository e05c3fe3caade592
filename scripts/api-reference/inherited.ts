/** Documents what an export inherits from types that have no section, such as those that are not exported. */
import type { Documented, Export } from './exports.ts';

/** Adds those members to a type. A reader can look up the others, whose types are among `documented`. */
export function withInherited(type: Export, documented: readonly Export[]): Export {
  const membersOf = ({ members, bases }: Documented): readonly Documented[] => {
    const inherited = (bases?.() ?? [])
      .filter((base) => !documented.some((each) => isSame(each, base.type)))
      .flatMap(({ type: base, has }) => base.declarations.flatMap(membersOf).filter(({ name }) => has(name)));
    return [...members, ...inherited.filter(({ name }) => !members.some((own) => own.name === name))];
  };
  return { ...type, declarations: type.declarations.map((each) => ({ ...each, members: membersOf(each) })) };
}

/** An export can have another name than its declaration. */
function isSame(one: Export, other: Export): boolean {
  return one.file === other.file && one.declarations[0]?.name === other.declarations[0]?.name;
}
