import { expect, test } from 'vitest';
import { findTarget } from '../../src/cluster/topology/targets.ts';
import { ThreadTable } from '../../src/runtime/fabric/thread-table.ts';
import type { ThreadDesign } from '../../src/runtime/fabric/topology.ts';

const thread = (name: string, ...paths: string[]): ThreadDesign => ({
  name,
  entry: 'master',
  actors: paths.map((path) => ({ path, role: 'any', args: () => null })),
});
const store = 'master-0/store';
const api = ['master-0/apiserver', 'master-0/gateway'];
const control = ['master-0/controllers', 'master-0/scheduler'];

const layouts: readonly (readonly ThreadDesign[])[] = [
  [thread('master-0/server', store, ...api, ...control)],
  [thread('master-0/server', store, ...api), thread('master-0/control', ...control)],
  [thread(store, store), thread('master-0/api', ...api), thread('master-0/control', ...control)],
];

test.each(layouts.map((designs) => [designs.length, designs] as const))(
  'the parts of a master with %i threads have the same names',
  (_, designs) => {
    const topology = new ThreadTable(designs);
    const pathsOf = (name: string): readonly string[] | undefined => {
      const target = findTarget(topology, name);
      if (target?.type !== 'threads') return target?.paths;
      return target.threads.flatMap(({ actors }) => actors.map(({ path }) => path));
    };
    expect(pathsOf('master-0')).toEqual([store, ...api, ...control]);
    expect(pathsOf(store)).toEqual([store]);
    expect(pathsOf('master-0/api')).toEqual(api);
    expect(pathsOf('master-0/control')).toEqual(control);
    expect(pathsOf('master-0/scheduler')).toEqual(['master-0/scheduler']);
    expect(pathsOf('master-0/other')).toBeUndefined();
  },
);
