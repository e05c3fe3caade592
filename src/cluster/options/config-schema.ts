/** The JSON Schema of a config file. It comes from the checks of the options, so the two agree. */
import { type Check, exactFields, type Schema, withSchema } from '../../base/argument-checks.ts';
import { configurationShape } from '../../control-plane/scheduler/configuration.ts';
import { apiServerShape } from './api-server-options.ts';
import { collect, helpText, type Rows } from './core/row.ts';
import { clusterOptions } from './core/table.ts';
import { etcdShape } from './etcd-options.ts';
import { machinesShape } from './machines.ts';
import { nodeGroupsShape } from './node-group-options.ts';
import { timingShape } from './timing.ts';

/** The full checks of the options for which the option table only checks the outer type. */
const shapes: Readonly<Record<string, Check>> = {
  machines: machinesShape,
  nodeGroups: nodeGroupsShape,
  timing: timingShape,
  apiServer: apiServerShape,
  etcd: etcdShape,
  scheduler: withSchema(schedulerSchema(), (value) => clusterOptions.scheduler.check(value)),
};

const rows: Rows = clusterOptions;

/** Checks each option of a file alone. */
export const configShape: Check = exactFields(
  {},
  collect(rows, ({ check, isForPrograms }, name) => (isForPrograms ? undefined : (shapes[name] ?? check))),
);

/** Returns the schema for editors. The reader takes a number where a string is expected, so the schema does, too. */
export function configSchemaText(): string {
  const described = collect(rows, (row, name) => {
    const schema = configShape.schema?.properties?.[name];
    // The CLI and the library have different defaults for some options, so the description omits the default of those.
    return schema && { description: row.flag?.default === undefined ? helpText(row) : row.help, ...schema };
  });
  const schema = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'A cluster of threemaster',
    ...configShape.schema,
    properties: { $schema: { type: 'string' }, ...described },
  };
  const lenient = (key: string, value: unknown): unknown =>
    key === 'type' && value === 'string' ? ['string', 'number'] : value;
  return `${JSON.stringify(schema, lenient, 2)}\n`;
}

/** The scheduler checks its configuration itself, when its modules are loaded. */
function schedulerSchema(): Schema {
  const { schema } = configurationShape;
  const properties = { ...schema?.properties, modules: { type: 'array', items: { type: 'string' } } };
  return { ...schema, type: ['object', 'boolean'], not: { const: true }, properties };
}
