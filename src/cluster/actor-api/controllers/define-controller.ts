/**
 * Defines a user's controller as an actor. This file only checks the options, because every program loads it. The
 * thread or the simulation that runs the actor has the machinery (run-controller.ts), and offers it in the context.
 */
import {
  accepting,
  callback,
  exactFields,
  listOf,
  optional,
  recordOf,
  requireArgument,
  textMatching,
  trueOrFalse,
  wholeNumber,
} from '../../../base/argument-checks.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { parseLabelSelector } from '../../../kubernetes/api/selectors/label-selector-parser.ts';
import type { ActorBehaviour, ActorContext } from '../../../runtime/spawned/define-actor.ts';
import { defineActor } from '../../../runtime/spawned/definitions.ts';
import type { ControllerDefinition, ControllerOptions } from './controller-types.ts';

/** A thread can have several copies of this package, which must find the same member of the context. */
export const controllerRunner: unique symbol = Symbol.for('threemaster.controllerRunner');

export interface ControllerServices {
  readonly [controllerRunner]: (options: ControllerOptions, context: ActorContext) => ActorBehaviour;
}

const label = '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?';
const kind = textMatching(
  /^[\w.-]+$/,
  'the name of a kind as for kubectl, such as "configmaps" or "sites.example.com"',
);

export const selectorCheck = accepting('a label selector such as "app=web"', (value) => {
  try {
    return typeof value === 'string' && parseLabelSelector(value) !== undefined;
  } catch {
    return false;
  }
});

const watch = exactFields(
  {},
  { selector: selectorCheck, filter: callback, map: callback, indexes: recordOf(callback, 'functions by index name') },
  'an object such as { map }, or {} for a kind that is only cached',
);
const finalizerName = textMatching(
  /^[a-z0-9.-]+\/[\w.-]{1,63}$/,
  'a name with a domain, such as "example.com/cleanup"',
);

const optionsCheck = exactFields(
  {
    // Those names belong to the Leases of the control plane.
    name: textMatching(
      new RegExp(`^(?!kube-)${label}$`),
      'up to 63 lower-case letters, digits and hyphens that do not begin with "kube-", such as "site-controller"',
    ),
    kind,
    reconcile: callback,
  },
  {
    owns: listOf(kind, 'a list of kinds, such as ["configmaps"]'),
    watches: recordOf(optional(watch), 'settings by kind, such as { secrets: { map } }'),
    finalizer: exactFields({ name: finalizerName, finalize: callback }, {}, '{ name, finalize }'),
    namespace: textMatching(new RegExp(`^${label}$`), 'the name of a namespace'),
    workers: wholeNumber(1, 1_000),
    leaderElection: trueOrFalse,
    fence: trueOrFalse,
    readOwnWrites: trueOrFalse,
  },
  'an object such as { name, kind, reconcile }',
);

/**
 * Defines a Kubernetes controller, which `cluster.spawn` starts as an actor. Spawn it several times for replicas: one
 * of them leads, keeps the caches, and calls `reconcile` for each object that may need work. As with `defineActor`,
 * call it in the top-level code of a module, and pass `import.meta.url`. Throws a TypeError for invalid options.
 * @example const secret = (name?: string) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name } });
 * const options = { name: 'secret-maker', kind: 'configmaps', owns: ['secrets'] };
 * defineController(import.meta.url, { ...options, reconcile: (map, { api }) => api.apply(secret(map.metadata.name)) });
 */
export function defineController<Kinds = Record<string, KubernetesObject>, Args = unknown>(
  module: string,
  options: NoInfer<{ [Kind in keyof Kinds]: ControllerOptions<Kinds, Kind, Args> }[keyof Kinds]>,
): ControllerDefinition<Args> {
  requireArgument('defineController: module', textMatching(/:/, 'import.meta.url'), module);
  requireArgument('defineController: options', optionsCheck, options);
  const checked = options as unknown as ControllerOptions;
  const { name, leaderElection = true } = checked;
  const start = (context: ActorContext<Args>): ActorBehaviour =>
    (context as ActorContext<Args> & ControllerServices)[controllerRunner](checked, context);
  return Object.assign(defineActor(module, start), { name, leaderElection });
}
