/**
 * The Services of a cluster with their EndpointSlices, and which of them have changed. The cost of a change does not
 * depend on the number of Services.
 * Models kubernetes pkg/proxy/servicechangetracker.go and endpointschangetracker.go.
 */
import { objectKey } from '../../kubernetes/api/object-meta.ts';
import { serviceKeyOf } from '../../kubernetes/kinds/endpointslice/labels.ts';
import type { EndpointSlice } from '../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../kubernetes/kinds/service/types.ts';

/** The current state of one Service. */
export interface ServiceState {
  /** `namespace/name`. */
  readonly key: string;
  /** Null if the Service is gone. */
  readonly service: Service | null;
  readonly slices: readonly EndpointSlice[];
}

export class ServiceTable {
  readonly #services = new Map<string, Service>();
  /** By Service, then by their own key. */
  readonly #slices = new Map<string, Map<string, EndpointSlice>>();
  readonly #changed = new Set<string>();

  setService(service: Service): void {
    this.#services.set(objectKey(service), service);
    this.#changed.add(objectKey(service));
  }

  deleteService(service: Service): void {
    this.#services.delete(objectKey(service));
    this.#changed.add(objectKey(service));
  }

  /** `old` is the former version of the slice, if it is known. */
  setSlice(slice: EndpointSlice, old?: EndpointSlice): void {
    if (old !== undefined && serviceKeyOf(old) !== serviceKeyOf(slice)) this.deleteSlice(old);
    const service = serviceKeyOf(slice);
    if (service === null) return;
    const slices = this.#slices.get(service) ?? new Map<string, EndpointSlice>();
    this.#slices.set(service, slices.set(objectKey(slice), slice));
    this.#changed.add(service);
  }

  deleteSlice(slice: EndpointSlice): void {
    const service = serviceKeyOf(slice);
    if (service === null) return;
    const slices = this.#slices.get(service);
    slices?.delete(objectKey(slice));
    if (slices?.size === 0) this.#slices.delete(service);
    this.#changed.add(service);
  }

  /** Sets a Service together with all of its slices. */
  replace(service: Service, slices: readonly EndpointSlice[]): void {
    this.#slices.delete(objectKey(service));
    this.setService(service);
    for (const slice of slices) this.setSlice(slice);
  }

  /**
   * Returns the Services that have changed since the last call. Deleted ones come first, because another Service may
   * have their addresses now.
   */
  takeChanged(): readonly ServiceState[] {
    const changed = Array.from(this.#changed, (key) => this.state(key));
    this.#changed.clear();
    return [...changed.filter(({ service }) => service === null), ...changed.filter(({ service }) => service !== null)];
  }

  states(): readonly ServiceState[] {
    return Array.from(this.#services.keys(), (key) => this.state(key));
  }

  state(key: string): ServiceState {
    return { key, service: this.#services.get(key) ?? null, slices: [...(this.#slices.get(key)?.values() ?? [])] };
  }
}
