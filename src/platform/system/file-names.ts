/**
 * The names that the files of containers have on the machine. On Windows, some names would be a path, a drive, a stream
 * or a device. Their characters are moved to the private use area of Unicode, at U+F000, as Cygwin and WSL do.
 */
import { system } from './system.ts';

const shift = 0xf000;
/** Reserved characters, control characters, and a dot or space at the end, which Windows would remove. */
const reservedCharacters = /[\\:*?"<>|]|[^ -\uffff]|[. ]$/g;
/** The first letter of a name for a device, with or without an extension. */
const deviceName = /^(?=(?:con|conin\$|conout\$|prn|aux|nul|(?:com|lpt)[\d¹²³]) *(?:\.|$))./i;

/** Returns a name that Windows takes for one ordinary file in its folder. */
export function escapedForWindows(name: string): string {
  const shifted = (character: string): string => String.fromCharCode(shift + character.charCodeAt(0));
  return name.replace(reservedCharacters, shifted).replace(deviceName, shifted);
}

/** Undoes `escapedForWindows`. */
export function unescapedFromWindows(name: string): string {
  return name.replace(/[\uf000-\uf02e\uf030-\uf07f]/g, (each) => String.fromCharCode(each.charCodeAt(0) - shift));
}

/** Returns the name on the machine for the name of a file in a container. */
export function nameOnMachine(name: string): string {
  return system.hasPosixFileNames ? name : escapedForWindows(name);
}

/** Returns the name in a container for the name of a file on the machine. */
export function nameInContainer(name: string): string {
  return system.hasPosixFileNames ? name : unescapedFromWindows(name);
}
