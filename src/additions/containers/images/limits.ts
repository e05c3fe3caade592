/** Limits of images and of the registry. */

/** Size of a manifest or a configuration in bytes. The distribution specification requires at least this value. */
export const manifestBytesMax = 4 * 1024 * 1024;
/** Layers of one image, as in overlay file systems. */
export const layersMax = 127;
/** Volumes that an image declares. */
export const imageVolumesMax = 100;
/** Size of a layer in bytes: compressed, and unpacked. */
export const layerBytesMax = 2 * 1024 * 1024 * 1024;
export const layerUnpackedBytesMax = 4 * 1024 * 1024 * 1024;
/** Size of all layers of an image that a pull unpacks, in bytes. */
export const imageUnpackedBytesMax = 64 * 1024 * 1024 * 1024;
/** Files, folders and links in one layer, and in all layers of an image. */
export const layerEntriesMax = 200_000;
export const imageEntriesMax = 2_000_000;
/** Length of all paths in one layer, in characters, and of all layers of an image. They are read into memory. */
export const layerNamesMax = 32 * 1024 * 1024;
export const imageNamesMax = 256 * 1024 * 1024;
/** Length of a path in an image, in characters, and the number of symbolic links in it. */
export const pathCharactersMax = 4_096;
export const linksMax = 40;
/** Levels of nested indexes that a pull follows. */
export const indexDepthMax = 2;
/** Images of an index that are tried. */
export const indexEntriesMax = 20;
/** Open uploads in a registry. Beyond this number, the oldest idle upload is cancelled. */
export const uploadsMax = 256;
/** Length of an upload's id in characters. */
export const uploadIdCharacters = 32;
/** Repositories of a registry; tags, manifests and blobs of each repository. */
export const repositoriesMax = 1_000;
export const tagsMax = 10_000;
export const manifestsMax = 10_000;
export const blobsMax = 10_000;
/** Names on one page of a list. */
export const pageNamesMax = 1_000;
/** Files in an archive of `docker save`. */
export const archiveFilesMax = 100_000;
/** Size of the manifests and configurations of an archive together, in bytes. */
export const archiveTextBytesMax = 64 * 1024 * 1024;
/** Size of the parts in which a layer is uploaded, in bytes. */
export const uploadPartBytes = 8 * 1024 * 1024;
