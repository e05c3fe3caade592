/**
 * Resources as they are stored and served, and the store keys of their objects.
 *
 * Keys are those of Kubernetes: `/registry/pods/NAMESPACE/NAME` for the core group, `/registry/GROUP/RESOURCE/…` for
 * others. Store keys are binary strings, and names are encoded as UTF-8.
 */
import { utf8 } from '../../../../base/bytes.ts';
import type { ResourceInfo } from '../../../../kubernetes/kinds/registry.ts';
import type { KindStrategy } from '../../../../kubernetes/kinds/strategy.ts';
import type { ServedCustom, StoredCustom } from '../catalog/custom-versions.ts';

/** A resource in the version in which it is stored. The keys of all its objects have one prefix. */
export interface StoredResource {
  readonly info: ResourceInfo;
  readonly strategy: KindStrategy;
  /** Ends with a slash. */
  readonly prefix: string;
  /** Null for built-in resources. */
  readonly custom: StoredCustom | null;
}

/** One resource in one version that clients can request. */
export interface ServedResource {
  readonly info: ResourceInfo;
  readonly strategy: KindStrategy;
  readonly stored: StoredResource;
  /** Whether the served version differs from the stored one. */
  readonly isConverted: boolean;
  /** Null for built-in resources. */
  readonly custom: ServedCustom | null;
}

/** Returns the strategy for writes through `served`. Each version of a custom kind has its own strategy. */
export function strategyOf(served: ServedResource): KindStrategy {
  return served.custom === null ? served.stored.strategy : served.strategy;
}

/** Returns the store key of an object. */
export function storageKey(stored: StoredResource, namespace: string, name: string): string {
  return `${namespacePrefix(stored, namespace)}${encodeKeyText(name)}`;
}

/** Returns the prefix of all keys in a namespace, or of the whole resource when `namespace` is empty. */
export function namespacePrefix(stored: StoredResource, namespace: string): string {
  return namespace === '' ? stored.prefix : `${stored.prefix}${namespace}/`;
}

const asciiOnly = /^[ -~]*$/;

function encodeKeyText(text: string): string {
  return asciiOnly.test(text) ? text : String.fromCharCode(...utf8(text));
}

/** Decodes a part of a store key. */
export function decodeKeyText(key: string): string {
  return asciiOnly.test(key) ? key : decodeURIComponent(escapeBytes(key));
}

function escapeBytes(key: string): string {
  let escaped = '';
  for (const character of key) {
    escaped += asciiOnly.test(character) && character !== '%' ? character : percent(character.charCodeAt(0));
  }
  return escaped;
}

function percent(byte: number): string {
  return `%${byte.toString(16).padStart(2, '0')}`;
}
