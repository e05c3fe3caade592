/** Prepares the YAML of a stored object so that the user of the playground can edit it and apply it again. */
import { isJsonObject, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { writeYaml } from '../../../../kubernetes/api/yaml/write-yaml.ts';
import { readYaml } from '../../../../kubernetes/api/yaml/yaml-text.ts';

const ownedMetadata = ['uid', 'resourceVersion', 'generation', 'creationTimestamp'];

/** Removes the fields that the cluster sets. With its resourceVersion, the object would conflict with later writes. */
export function editableManifest(yaml: string): string {
  const read = readYaml(yaml);
  if (read.type !== 'read' || !isJsonObject(read.value) || !isJsonObject(read.value['metadata'])) return yaml;
  const { metadata } = read.value;
  const given = isJsonObject(metadata['annotations']) ? metadata['annotations'] : {};
  const annotations = without(given, ['kubectl.kubernetes.io/last-applied-configuration']);
  const kept = without(metadata, [...ownedMetadata, 'annotations']);
  const hasAnnotations = Object.keys(annotations).length > 0;
  return writeYaml({ ...without(read.value, ['status']), metadata: hasAnnotations ? { ...kept, annotations } : kept });
}

function without(object: JsonObject, fields: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([field]) => !fields.includes(field)));
}
