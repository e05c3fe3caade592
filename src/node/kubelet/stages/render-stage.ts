/**
 * Renders the Go templates in a KWOK Stage into patch bodies and event messages, with KWOK's template functions such as
 * `Now` and `PodIP`.
 * Models kwok pkg/utils/gotpl funcs.go, lifecycle next.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { isJsonObject, type Json } from '../../../kubernetes/api/json/json.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../kubernetes/api/object-tree.ts';
import { writeYaml } from '../../../kubernetes/api/yaml/write-yaml.ts';
import { readYaml } from '../../../kubernetes/api/yaml/yaml-text.ts';
import { type Call, numberAt, type TemplateFunctions, taking } from '../../template/functions.ts';
import type { Template } from '../../template/template.ts';
import { isTrue, type Value } from '../../template/values.ts';
import type { StagePatch, stageFunctionNames } from './stage.ts';

/** The data for the functions of templates. */
export interface TemplateData {
  readonly nodeName: string;
  readonly nodeIp: string;
  /** Returns the address of the pod; empty when the node has none left. */
  readonly podIp: () => string;
  readonly startedMs: WallMs;
  readonly nowMs: WallMs;
}

export type Rendered<T> =
  { readonly type: 'rendered'; readonly value: T } | { readonly type: 'faulty'; readonly message: string };

export function renderText(template: Template, object: KubeObject, data: TemplateData): Rendered<string> {
  const rendered = template.render(treeOf(object) as Value, functionsOf(data));
  return rendered.type === 'rendered'
    ? { type: 'rendered', value: rendered.text }
    : { type: 'faulty', message: `line ${rendered.line}: ${rendered.message}` };
}

/**
 * Returns the body of the patch, with the uid of the object, so that it does not change another object of the same
 * name.
 */
export function renderPatch(
  { template, root, patch }: StagePatch,
  object: KubeObject,
  data: TemplateData,
): Rendered<Json> {
  const rendered = renderText(template, object, data);
  if (rendered.type === 'faulty') return rendered;
  const read = readYaml(rendered.value);
  if (read.type === 'malformed') return { type: 'faulty', message: read.message };
  const uid = uidOf(object);
  if (patch === 'json') {
    if (!Array.isArray(read.value)) return { type: 'faulty', message: 'a JSON patch must be a list' };
    const operations = read.value.map((operation) => belowRoot(operation, root));
    return { type: 'rendered', value: [{ op: 'test', path: '/metadata/uid', value: uid }, ...operations] };
  }
  const content = root === '' ? read.value : { [root]: read.value };
  if (!isJsonObject(content) || (root !== '' && !isJsonObject(read.value))) {
    return { type: 'faulty', message: 'what it writes must be an object' };
  }
  const metadata = isJsonObject(content['metadata']) ? content['metadata'] : {};
  return { type: 'rendered', value: { ...content, metadata: { ...metadata, uid } } };
}

function belowRoot(operation: Json, root: string): Json {
  if (root === '' || !isJsonObject(operation)) return operation;
  return { ...operation, path: `/${root}${String(operation['path'] ?? '')}` };
}

function functionsOf(data: TemplateData): TemplateFunctions & Record<(typeof stageFunctionNames)[number], unknown> {
  const { nodeName, nodeIp, podIp, startedMs, nowMs } = data;
  const podIpWith = ({ args: [, isHostNetwork] }: Call): string => (isTrue(isHostNetwork) ? nodeIp : podIp());
  return {
    Quote: taking(1, 1, ({ args: [value] }) => quoted(value)),
    // Timestamps in a status have whole seconds.
    Now: taking(0, 0, () => timestampSeconds(nowMs)),
    StartTime: taking(0, 0, () => timestampSeconds(startedMs)),
    YAML: taking(1, 2, (call) => {
      const text = writeYaml(call.args[0] ?? null);
      const indent = Math.min(50, call.args.length > 1 ? Math.trunc(numberAt(call, 1)) : 0);
      return indent > 0 ? `\n${text}`.replaceAll('\n', `\n${'  '.repeat(indent)}`) : text;
    }),
    Version: taking(0, 0, () => 'threemaster'),
    NodeConditions: taking(0, 0, () => nodeConditions),
    NodeIP: taking(0, 0, () => nodeIp),
    NodeName: taking(0, 0, () => nodeName),
    NodePort: taking(0, 0, () => 0),
    PodIP: taking(0, 0, podIp),
    NodeIPWith: taking(1, 1, () => nodeIp),
    NodeIPsWith: taking(1, 1, () => [nodeIp]),
    PodIPWith: taking(2, 5, podIpWith),
    PodIPsWith: taking(2, 5, (call) => [podIpWith(call)].filter((address) => address !== '')),
  };
}

/** Returns a string in quotes for any value. */
function quoted(value: Value): string {
  const text = JSON.stringify(value ?? null);
  return typeof value === 'string' ? text : JSON.stringify(text);
}

const nodeConditions = [
  ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'],
  ['MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'],
  ['DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'],
  ['PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'],
  ['NetworkUnavailable', 'False', 'RouteCreated', 'RouteController created a route'],
].map(([type = '', status = '', reason = '', message = '']) => ({ type, status, reason, message }));
