/**
 * The media types in a registry, those of OCI and of Docker. Models opencontainers/image-spec media-types.md.
 */

export const manifestType = 'application/vnd.oci.image.manifest.v1+json';
export const indexType = 'application/vnd.oci.image.index.v1+json';
export const configType = 'application/vnd.oci.image.config.v1+json';
export const layerGzipType = 'application/vnd.oci.image.layer.v1.tar+gzip';
const dockerManifestType = 'application/vnd.docker.distribution.manifest.v2+json';
export const dockerListType = 'application/vnd.docker.distribution.manifest.list.v2+json';

/** The types of manifests that a pull accepts. */
export const manifestTypes: readonly string[] = [manifestType, indexType, dockerManifestType, dockerListType];

export type Compression = 'none' | 'gzip' | 'zstd';

const layerForm =
  /^application\/vnd\.(?:oci\.image\.layer(?:\.nondistributable)?\.v1\.tar|docker\.image\.rootfs(?:\.foreign)?\.diff\.tar)(?:[.+](gzip|zstd))?$/;

/** Returns the compression of a layer, or null if the media type is not that of a layer. */
export function compressionOf(mediaType: string): Compression | null {
  const match = layerForm.exec(mediaType);
  if (match === null) return null;
  return (match[1] ?? 'none') as Compression;
}

/** The length of the beginning of a file that shows its compression. */
export const magicBytes = 4;

/** Returns the compression that the first bytes of a file show. */
export function compressionOfBytes(head: Uint8Array): Compression {
  const starts = (...magic: readonly number[]): boolean => magic.every((byte, at) => head[at] === byte);
  if (starts(0x1f, 0x8b)) return 'gzip';
  return starts(0x28, 0xb5, 0x2f, 0xfd) ? 'zstd' : 'none';
}

/** Returns the media type of a layer. */
export function layerType(compression: Compression): string {
  return `application/vnd.oci.image.layer.v1.tar${compression === 'none' ? '' : `+${compression}`}`;
}

/** Returns whether a value consists of a type and a subtype, without parameters. */
export function isMediaType(value: unknown): value is string {
  return typeof value === 'string' && /^[\w.+-]+\/[\w.+-]+$/.test(value);
}
