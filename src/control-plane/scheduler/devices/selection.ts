/**
 * Evaluates the CEL selectors of ResourceClaims and DeviceClasses against devices, for the scheduler's device search.
 * Compiled expressions are cached across pods, and results while one pod is scheduled.
 */
import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { DeviceClass } from '../../../kubernetes/kinds/deviceclass/types.ts';
import {
  type CompiledSelector,
  compileSelector,
  type DeviceVerdict,
  judgeDevice,
} from '../../../kubernetes/kinds/devices/selector.ts';
import type { DeviceSelector } from '../../../kubernetes/kinds/devices/types.ts';
import type { ResourceClaim } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import { compiledSelectorsMax } from '../limits.ts';
import type { Demand } from './demand.ts';
import type { OfferedDevice } from './pools.ts';

const chosen: DeviceVerdict = { type: 'chosen' };

/** Compiled expressions by their text. */
export class CompiledSelectors {
  readonly #known = new Map<string, CompiledSelector>();

  get(text: string): CompiledSelector {
    const known = this.#known.get(text);
    if (known !== undefined) return known;
    if (this.#known.size >= compiledSelectorsMax) this.#known.clear();
    const compiled = compileSelector(text, 'stored');
    this.#known.set(text, compiled);
    return compiled;
  }
}

export class Selection {
  readonly #compiled: CompiledSelectors;
  readonly #verdicts = new Map<Demand, Map<OfferedDevice, DeviceVerdict>>();

  constructor(compiled: CompiledSelectors) {
    this.#compiled = compiled;
  }

  judge(demand: Demand, offered: OfferedDevice): DeviceVerdict {
    const verdicts = this.#verdicts.get(demand) ?? new Map<OfferedDevice, DeviceVerdict>();
    this.#verdicts.set(demand, verdicts);
    const known = verdicts.get(offered);
    if (known !== undefined) return known;
    const { deviceClass, claim, asked } = demand;
    const byClass = this.#match(classWord(deviceClass), deviceClass.spec?.selectors ?? [], offered);
    const verdict = byClass.type === 'chosen' ? this.#match(claimWord(claim), asked.selectors ?? [], offered) : byClass;
    verdicts.set(offered, verdict);
    return verdict;
  }

  #match(owner: string, selectors: readonly DeviceSelector[], { key, driver, device }: OfferedDevice): DeviceVerdict {
    for (const [index, { cel }] of selectors.entries()) {
      const compiled = this.#compiled.get(cel?.expression ?? '');
      if (compiled.type === 'malformed') {
        return { type: 'failed', message: `${owner}: selector #${index}: CEL compile error: ${compiled.message}` };
      }
      const verdict = judgeDevice(compiled.program, driver, device);
      if (verdict.type === 'passedOver') return verdict;
      if (verdict.type === 'chosen') continue;
      const message = `${owner}: selector #${index} on device ${key}: CEL runtime error: ${verdict.message}`;
      return { type: 'failed', message };
    }
    return chosen;
  }
}

function classWord(deviceClass: DeviceClass): string {
  return `class ${nameOf(deviceClass)}`;
}

export function claimWord(claim: ResourceClaim): string {
  return `claim ${namespaceOf(claim)}/${nameOf(claim)}`;
}
