/** Reads the YAML or JSON that users write: config files, fault plans and manifests. */
import type { Json } from '../../kubernetes/api/json/json.ts';
import { readDocument, YamlError } from '../../kubernetes/api/yaml/read-document.ts';
import { readStream, type StreamDocument } from '../../kubernetes/api/yaml/read-stream.ts';
import { type SourceNode, sourceTreeOf, withoutSeparators } from '../../kubernetes/api/yaml/source-tree.ts';
import { foreignSpaceText, yamlErrorText } from './yaml-error-text.ts';

/**
 * Parsing takes about a second for each MiB, so a longer string is refused before it is parsed, and a larger file
 * before it is read.
 */
export const manifestCharactersMax = 32 * 1024 * 1024;
export const documentCharactersMax = 8 * 1024 * 1024;

/** Makes the error that the caller throws for a problem. */
type Refusal = (problem: string) => Error;

/** Returns the documents that are not empty. */
export function readDocuments(text: string, refusal: Refusal, charactersMax: number): readonly StreamDocument[] {
  const mebibytes = (characters: number): string => `${Math.ceil(characters / 2 ** 20)} MiB`;
  if (text.length > charactersMax)
    throw refusal(
      `expected at most ${mebibytes(charactersMax)}, but got ${mebibytes(text.length)}; split or shorten it`,
    );
  const documents = explained(text, refusal, () => readStream(text));
  const foreignSpace = foreignSpaceText(
    documents.map(({ tree }) => tree),
    text,
  );
  if (foreignSpace !== undefined) throw refusal(foreignSpace);
  return documents;
}

/** A text that must have one document. */
export class SingleDocument {
  /** Undefined if the text is empty. */
  readonly value: Json | undefined;
  readonly #text: string;
  readonly #refusal: Refusal;
  readonly #count: number;
  #root: SourceNode | undefined;

  constructor(text: string, refusal: Refusal) {
    // Unlike a manifest, such a text can begin with a directive, or with content on the line of `---`.
    this.#text = text.replace(/^%YAML 1\.1\b.*/m, '').replace(/^--- (?=[^#\s])/m, '    ');
    this.#refusal = refusal;
    const documents = readDocuments(this.#text, refusal, documentCharactersMax);
    this.value = documents[0]?.tree;
    this.#count = documents.length;
  }

  /** Throws if a part of the text would have no effect: another document, or a key that occurs twice. */
  assertUnambiguous(remedy: string): this {
    if (this.#count > 1) throw this.#refusal(`the file has several documents; ${remedy}`);
    const { ineffective } = explained(this.#text, this.#refusal, () => readDocument(withoutSeparators(this.#text)));
    if (ineffective !== undefined) throw this.#refusal(ineffective);
    return this;
  }

  get root(): SourceNode {
    this.#root ??= sourceTreeOf(this.#text);
    return this.#root;
  }

  /** Returns the line of the value with which a message begins, such as `steps[0].for` or `machines[0].labels["a"]`. */
  lineOf(message: string): number {
    return keysNamedIn(message).reduce((found, key) => found.children.get(key) ?? found, this.root).line;
  }
}

/** Returns the keys of the value with which a message begins. */
export function keysNamedIn(message: string): readonly string[] {
  const [, path = ''] = /^(?:unknown option )?((?:\["[^"]*"\]|[^\s:;])+)/.exec(message) ?? [];
  return [...path.matchAll(/"([^"]*)"|[^.[\]"]+/g)].map(([word, quoted]) => quoted ?? word);
}

function explained<Result>(text: string, refusal: Refusal, read: () => Result): Result {
  try {
    return read();
  } catch (error: unknown) {
    throw error instanceof YamlError ? refusal(yamlErrorText(error, text)) : error;
  }
}
