/**
 * Reads and checks the steps of an operator test's scenario, which are the changes that the user makes while the
 * operator runs: manifests, functions or commands. They are read in advance, so that a mistake is found before the
 * first run.
 */

import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { warnsOfDuplicates } from '../../../cluster/options/manifest.ts';
import { readObjects } from '../../../cluster/options/manifest-folders.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { nodeEnvironment, nodeSystem } from '../../../platform/cluster/node-system.ts';
import type { ScenarioCommand, ScenarioFunction, ScenarioStep } from '../program-options.ts';

export interface ReadStep {
  readonly action: readonly AnyObject[] | ScenarioFunction | { readonly command: ScenarioCommand };
  /** The step does not end before these hold. */
  readonly conditions: (ScenarioCommand | ScenarioFunction)[];
}

/** Rejects if an item is no step. */
export async function readScenario(items: readonly ScenarioStep[]): Promise<readonly ReadStep[]> {
  if (items.length === 0) throw new ClusterOptionsError('scenario must have at least one step');
  const steps: ReadStep[] = [];
  for (const item of items) {
    if (!has(item, 'until')) steps.push({ action: await readAction(item), conditions: [] });
    else if (steps.length === 0)
      throw new ClusterOptionsError('an `until` condition must follow the step that it ends');
    else steps.at(-1)?.conditions.push(typeof item.until === 'function' ? item.until : checked(item.until));
  }
  return steps;
}

/** Returns the steps in the form of the option, with objects in place of paths. */
export function scenarioItems(steps: readonly ReadStep[]): readonly ScenarioStep[] {
  return steps.flatMap(({ action, conditions }) => [action, ...conditions.map((until) => ({ until }))]);
}

/** Whether a manifest asks for the deletion of its object. The marker is that of a strategic merge patch. */
export function isDeletion(object: AnyObject): boolean {
  return (object as { readonly $patch?: unknown }).$patch === 'delete';
}

async function readAction(step: Exclude<ScenarioStep, { readonly until: unknown }>): Promise<ReadStep['action']> {
  if (typeof step === 'function') return step;
  if (has(step, 'command')) return { command: checked(step.command) };
  const command = typeof step === 'string' ? await scriptCommand(step) : null;
  if (command !== null) return { command };
  const objects = await readObjects(step, nodeSystem, warnsOfDuplicates(nodeEnvironment));
  if (objects.length === 0) throw new ClusterOptionsError(`a step of the scenario has no objects: ${String(step)}`);
  return objects;
}

/** Resolves with the command that runs a script, or with null for other files. */
async function scriptCommand(path: string): Promise<readonly string[] | null> {
  const file = await open(path).catch(() => null);
  const head = await file?.read(Buffer.alloc(200)).then(
    ({ buffer }) => String(buffer),
    () => '',
  );
  await file?.close();
  const interpreter = /^#!(.+)/.exec(head ?? '')?.[1] ?? (head && path.endsWith('.sh') ? 'sh' : null);
  return interpreter === null ? null : [...interpreter.trim().split(/\s+/), resolve(path)];
}

function has<Key extends string>(step: ScenarioStep, key: Key): step is Extract<ScenarioStep, Record<Key, unknown>> {
  return typeof step === 'object' && step !== null && key in step && !('kind' in step);
}

function checked(command: ScenarioCommand): ScenarioCommand {
  const words: readonly unknown[] = [command].flat();
  if (words[0] && words.every((word) => typeof word === 'string')) return command;
  throw new ClusterOptionsError(
    `a command must be a shell command line or a list of arguments, not ${JSON.stringify(command)}`,
  );
}
