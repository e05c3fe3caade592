/** Matches the name of an image with the keys of a table, such as the option `images`. */

/** Returns the keys that stand for an image, in the order of their precedence. */
export function keysOfImage(image: string): readonly string[] {
  return [image, withoutTag(image)];
}

export function withoutTag(image: string): string {
  const withoutDigest = image.split('@')[0] ?? image;
  const slash = withoutDigest.lastIndexOf('/');
  const colon = withoutDigest.indexOf(':', slash + 1);
  return colon < 0 ? withoutDigest : withoutDigest.slice(0, colon);
}
