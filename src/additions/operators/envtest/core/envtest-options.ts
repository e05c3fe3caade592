/**
 * Reads the environment variables, such as `THREEMASTER_NODES`, that add masters, nodes or controllers to the cluster
 * behind envtest's `etcd` and `kube-apiserver`. Without them, only an API server runs.
 */
import { collect, type Row, type VariableValues } from '../../../../cluster/options/core/row.ts';
import { clusterOptions } from '../../../../cluster/options/core/table.ts';

type Values = VariableValues<typeof clusterOptions>;

/** Options of `Cluster.start`. `name` is the first name that the cluster tries to have in `threemaster list`. */
export type EnvtestOptions = Values & Required<Pick<Values, 'masters' | 'nodes' | 'controllers' | 'name'>>;

/** An API server alone. */
export const defaultEnvtestOptions = collect(clusterOptions, ({ variable }) => variable?.default) as EnvtestOptions;

/** Leaves room for a suffix such as `-12`, which a cluster gets if its name is taken. */
const nameLengthMax = 37;

/** Returns the options, or a string that says which variable is wrong. The names of controllers are checked later. */
export function readEnvtestOptions(variables: Readonly<Record<string, string | undefined>>): EnvtestOptions | string {
  const envtestOptions = { ...defaultEnvtestOptions };
  for (const [name, { variable, parse, form }] of Object.entries<Row>(clusterOptions)) {
    const text = variable === undefined ? '' : (variables[variable.name] ?? '');
    if (text === '') continue;
    const value = parse?.(text);
    if (value === undefined) return `${variable?.name} must be ${form}, not ${JSON.stringify(text)}`;
    Object.assign(envtestOptions, { [name]: value });
  }
  if (envtestOptions.name.length <= nameLengthMax) return envtestOptions;
  return `${clusterOptions.name.variable.name} must have at most ${nameLengthMax} characters, not ${envtestOptions.name.length}`;
}
