/** Reads the types that allow only the values of their constants. */
import type { Row } from '../rows.ts';
import { typeMarkersOf } from './go.ts';

/** `values` is a sorted list in JSON. */
export const enumColumns = ['package', 'type', 'values'];

/** Returns a row for each type with the marker `+enum`. `text` has all files of the package, and `core` those of core/v1. */
export function enumRows(packageName: string, text: string, core: string): readonly Row[] {
  const types = [...typeMarkersOf(text)].filter(
    ([, markers]) => markers.includes('enum') || markers.includes('k8s:enum'),
  );
  return types.flatMap(([type]) => {
    const constant = new RegExp(`^(?:const |\\t)\\w+(?: +${type} += | += ${type}\\()(?:"([^"]*)"|v1\\.(\\w+))`, 'gm');
    const inCore = (name = ''): string | undefined => new RegExp(`^\\t${name} .*= "([^"]*)"`, 'm').exec(core)?.[1];
    const values = new Set([...text.matchAll(constant)].flatMap(([, value, name]) => value ?? inCore(name) ?? []));
    // An alias of another type has no constants.
    return values.size === 0 ? [] : { package: packageName, type, values: JSON.stringify([...values].sort()) };
  });
}
