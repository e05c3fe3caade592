/** Builds the variables that npm, pnpm and Yarn give to a script, except those that describe their own installation. */
import type { Variables } from './node-options.ts';
import type { Manager, Settings } from './package-request.ts';
import type { PackageManifest } from './project-launch.ts';

type Entry = readonly [name: string, value: string];

/** Returns the variables `npm_package_*`. Yarn has one for each field. */
export function manifestVariables(manager: Manager, manifest: PackageManifest): Variables {
  const isPassed = (field: string): boolean =>
    manager === 'yarn' ? !/^(?:_|readme$)/.test(field) : /^(?:name|version|config|engines|bin)$/.test(field);
  const flattened = (name: string, value: unknown): readonly Entry[] => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([key, inner]) => flattened(`${name}_${key}`, inner));
    if (manager === 'npm') return [[name, value === null || value === false ? '' : String(value)]];
    const text = String(value);
    return [[name.replaceAll(/\W/g, '_'), text.includes('\n') ? JSON.stringify(text) : text]];
  };
  const fields = Object.entries(manager === 'yarn' ? { name: '', version: '', ...manifest } : manifest);
  return Object.fromEntries(
    fields.flatMap(([field, value]) => (isPassed(field) ? flattened(`npm_package_${field}`, value) : [])),
  );
}

/** Returns the variables `npm_config_*` for `exported`, and those that `settings` stand for. */
export function settingVariables(manager: Manager, settings: Settings, exported: Settings): Variables {
  const isPassed = (name: string): boolean =>
    name === 'production' ? manager !== 'npm' : !/^(?:if-present|only|prefix|silent)$/.test(name);
  const entries = [...exported]
    .filter(([name]) => isPassed(name))
    .map(([name, value]): Entry => [`npm_config_${name.replaceAll('-', '_')}`, value === 'false' ? '' : value]);
  const nodeOptions = manager === 'yarn' ? undefined : settings.get('node-options');
  return {
    ...Object.fromEntries(entries),
    ...(isProduction(manager, settings) && { NODE_ENV: 'production' }),
    ...(nodeOptions !== undefined && { NODE_OPTIONS: nodeOptions }),
  };
}

function isProduction(manager: Manager, settings: Settings): boolean {
  const hasDev = (name: string): boolean => /\bdev\b/.test(settings.get(name) ?? '');
  if (manager !== 'npm') return manager === 'yarn' && settings.get('production') === 'true';
  const omitsDev = settings.get('production') === 'true' || settings.get('only')?.startsWith('prod') || hasDev('omit');
  return omitsDev && !hasDev('include');
}
