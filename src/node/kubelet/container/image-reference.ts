/**
 * Validates the syntax of a container's `image` before the kubelet pulls it. File paths and URLs are accepted too,
 * because a pod can run a JavaScript module instead of an image. Only the runtime knows whether these exist.
 * Models kubernetes pkg/util/parsers and distribution/reference.
 */

const host = '[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?(?::[0-9]+)?';
const component = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const tag = '[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}';
const digest = '[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}';
const reference = new RegExp(`^(?:${host}/)?${component}(?:/${component})*(?::${tag})?(?:@${digest})?$`);
const upperCase = /^[^/@:]*[A-Z]/;

/** Returns what is wrong with the name; null if it is valid. */
export function imageNameError(image: string): string | null {
  if (/^[./]/.test(image) || image.includes('://') || reference.test(image)) return null;
  const detail = upperCase.test(image) ? ': repository name must be lowercase' : '';
  return `couldn't parse image name ${JSON.stringify(image)}: invalid reference format${detail}`;
}
