/** Cluster-wide keys for the devices of Dynamic Resource Allocation, made from driver, pool and device name. */

export interface DeviceAddress {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}

export function deviceKey({ driver, pool, device }: DeviceAddress): string {
  return `${driver}/${pool}/${device}`;
}

/** Returns a name for the share of a device that one claim has. Several claims can share such a device. */
export function shareKey(device: DeviceAddress & { readonly shareID?: string }): string {
  return device.shareID === undefined ? deviceKey(device) : `${deviceKey(device)}/${device.shareID}`;
}
