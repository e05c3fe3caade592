/** Makes all tables from the source tree of a Kubernetes release. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Row } from '../rows.ts';
import type { Tables } from '../tables.ts';
import { columnRows } from './columns.ts';
import { enumRows } from './enums.ts';
import { featureGateRows } from './feature-gates.ts';
import { fieldRows } from './fields.ts';
import { lifecycleRows } from './lifecycles.ts';
import { coreResourceRows, groupResourceRows } from './resources.ts';
import { functionRows, markerRows } from './rules.ts';

interface SourceFile {
  /** Relative to the folder of the release. */
  readonly path: string;
  readonly text: string;
}

const staging = 'staging/src/k8s.io';

/** Packages with structs of the API besides those in `staging/src/k8s.io/api`. */
const packages: Readonly<Record<string, string>> = {
  'meta.v1': `${staging}/apimachinery/pkg/apis/meta/v1`,
  'apiextensions.v1': `${staging}/apiextensions-apiserver/pkg/apis/apiextensions/v1`,
  'apiregistration.v1': `${staging}/kube-aggregator/pkg/apis/apiregistration/v1`,
  'metrics.v1beta1': `${staging}/metrics/pkg/apis/metrics/v1beta1`,
};

/** Where Kubernetes keeps its list of feature gates: now, and up to 1.32. */
const featureGateLists = [
  'test/compatibility_lifecycle/reference/versioned_feature_list.yaml',
  'test/featuregates_linter/test_data/versioned_feature_list.yaml',
] as const;

/** Folders with functions for validation, defaults, disabled fields and warnings, and the files that matter there. */
const ruleFolders: Readonly<Record<string, RegExp>> = {
  'pkg/api': /^pkg\/api\/(?!legacyscheme\/)(?!.*\btesting\/)/,
  'pkg/apis': /\/validation\/|\/defaults\.go$/,
  'pkg/registry': /^(?!.*\/testapigroup\/).*\/strategy\.go$/,
  [`${staging}/apiextensions-apiserver/pkg/apis/apiextensions`]: /\/validation\/|\/v1\/defaults\.go$/,
  [`${staging}/apimachinery/pkg/api/validation`]: /./,
  [`${staging}/apimachinery/pkg/apis/meta/v1/validation`]: /./,
  [`${staging}/apimachinery/pkg/util/validation`]: /validation\/\w+\.go$/,
  [`${staging}/kube-aggregator/pkg/apis/apiregistration`]: /\/validation\/|\/v1\/defaults\.go$/,
};

/** Reads the release in `folder`. Throws if the folder lacks one of the files that are read. */
export function readRelease(folder: string): Tables {
  const read = (path: string): string => {
    if (!existsSync(join(folder, path))) throw new Error(`${folder} is not a source tree of Kubernetes: no ${path}`);
    return readFileSync(join(folder, path), 'utf8');
  };
  const resources = [
    ...groupResourceRows(read('api/discovery/aggregated_v2.json')),
    ...coreResourceRows(read('api/discovery/api__v1.json')),
  ];
  const structs = apiPackages(folder);
  const texts = new Map(structs.map(({ name, files }) => [name, files.map(({ text }) => text).join('\n')]));
  const [gatesNow, gatesBefore] = featureGateLists;
  const release = releaseOf(read(`${staging}/component-base/version/base.go`));
  return {
    release,
    resources,
    fields: structs.flatMap(({ name, files }) => files.flatMap(({ text }) => fieldRows(name, text))),
    enums: [...texts].flatMap(([name, text]) => enumRows(name, text, texts.get('api.core.v1') ?? '')),
    columns: columnRows({
      resources,
      printers: read('pkg/printers/internalversion/printers.go'),
      apiServices: read(`${staging}/kube-aggregator/pkg/registry/apiservice/etcd/etcd.go`),
      registries: goFiles(folder, 'pkg/registry').map(({ text }) => text),
    }),
    featureGates: featureGateRows(read(existsSync(join(folder, gatesBefore)) ? gatesBefore : gatesNow), release),
    lifecycles: structs.flatMap(({ path }) => {
      const file = `${path}/zz_generated.prerelease-lifecycle.go`;
      const isBuiltIn = path.startsWith(`${staging}/api/`) && existsSync(join(folder, file));
      return isBuiltIn ? lifecycleRows(read(`${path}/register.go`), read(file)) : [];
    }),
    rules: [...functionRules(folder), ...structs.flatMap(({ name, files }) => markerRules(name, files))],
  };
}

function releaseOf(text: string): string {
  const release = /DefaultKubeBinaryVersion = "([\d.]+)"/.exec(text)?.[1];
  if (release === undefined) throw new Error('component-base/version/base.go does not name the release');
  return release;
}

interface ApiPackage {
  readonly name: string;
  readonly path: string;
  readonly files: readonly SourceFile[];
}

function apiPackages(folder: string): readonly ApiPackage[] {
  const groups = readdirSync(join(folder, staging, 'api'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'testdata')
    .map(({ name }) => name)
    .sort();
  const all = groups.flatMap((group) =>
    readdirSync(join(folder, staging, 'api', group))
      .filter((version) => /^v\d/.test(version))
      .sort()
      .map((version): [string, string] => [`api.${group}.${version}`, `${staging}/api/${group}/${version}`]),
  );
  return [...all, ...Object.entries(packages)].map(([name, path]) => ({
    name,
    path,
    files: goFiles(folder, path).filter((file) => !file.path.slice(path.length + 1).includes('/')),
  }));
}

function functionRules(folder: string): readonly Row[] {
  return Object.entries(ruleFolders).flatMap(([path, pattern]) =>
    goFiles(folder, path)
      .filter((file) => pattern.test(file.path))
      .flatMap((file) => functionRows(file.path, file.text)),
  );
}

function markerRules(name: string, files: readonly SourceFile[]): readonly Row[] {
  return files.flatMap(({ text }) => markerRows(name, text));
}

/** Returns the Go files below a folder that people wrote, without tests, in the order of their paths. */
function goFiles(folder: string, path: string): readonly SourceFile[] {
  return readdirSync(join(folder, path), { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => name.endsWith('.go') && !/_test\.go$|(?:^|\/)(?:zz_)?generated\./.test(name))
    .sort()
    .map((name) => ({ path: `${path}/${name}`, text: readFileSync(join(folder, path, name), 'utf8') }));
}
