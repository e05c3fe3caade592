/**
 * Chooses the controllers that run. `*` stands for all of them, `NAME` for one that runs, `-NAME` for one that does
 * not. If two entries name the same controller, the first counts.
 * The names of kube-controller-manager are accepted, too.
 * Models kubernetes' kube-controller-manager --controllers (k8s.io/controller-manager/app/helper.go).
 */
import { type ControllerName, controllerNames } from './names.ts';

const all = '*';

/** Controllers that have another name in kube-controller-manager. */
const namesInKubernetes: Readonly<Record<string, ControllerName>> = {
  'endpoints-controller': 'endpoint-controller',
  'endpointslice-mirroring-controller': 'endpointslicemirroring-controller',
  'garbage-collector-controller': 'garbage-collector',
  'horizontal-pod-autoscaler-controller': 'horizontal-pod-autoscaler',
  'node-lifecycle-controller': 'node-controller',
  'persistentvolume-attach-detach-controller': 'attachdetach-controller',
  'persistentvolume-binder-controller': 'persistentvolume-binder',
  'persistentvolume-expander-controller': 'volume-expander',
  'persistentvolume-protection-controller': 'persistentvolume-protection',
  'persistentvolumeclaim-protection-controller': 'persistentvolumeclaim-protection',
  'pod-garbage-collector-controller': 'pod-garbage-collector',
};

export const defaultControllers: readonly string[] = [all];

/** Returns the names of the controllers that run, or what is wrong in one line. */
export function chooseControllers(selectors: readonly string[]): readonly string[] | string {
  const asked = selectors.map(ownSelector);
  const unknown = asked.find((each) => each !== all && !controllerNames.includes(withoutSign(each) as ControllerName));
  if (unknown !== undefined) {
    return `controllers must be *, NAME or -NAME, not ${JSON.stringify(unknown)}; the controllers are ${controllerNames.join(', ')}`;
  }
  return controllerNames.filter((name) => {
    const first = asked.find((each) => each !== all && withoutSign(each) === name);
    return first === undefined ? asked.includes(all) : first === name;
  });
}

/** Returns the selector with the name that the controller has here. */
function ownSelector(selector: string): string {
  const name = withoutSign(selector);
  return selector.slice(0, selector.length - name.length) + (namesInKubernetes[name] ?? name);
}

function withoutSign(selector: string): string {
  return selector.startsWith('-') ? selector.slice(1) : selector;
}
