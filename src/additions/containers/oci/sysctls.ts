/**
 * Finds the file of a sysctl that a pod with Linux containers sets. Only sysctls that belong to the pod's own
 * namespaces are allowed. Models runc libcontainer/configs/validate sysctl.
 */

const ofMessages = new Set(['kernel.msgmax', 'kernel.msgmnb', 'kernel.msgmni', 'kernel.sem']);
const ofSharedMemory = new Set(['kernel.shmall', 'kernel.shmmax', 'kernel.shmmni', 'kernel.shm_rmid_forced']);

/**
 * Returns the file of a setting below /proc/sys. Throws an error with a message for users if the setting belongs to the
 * whole machine.
 */
export function sysctlFile(name: string): string {
  const parts = name.split(/[./]/);
  const dotted = parts.join('.');
  const isOwn = /^(net|fs\.mqueue)\../.test(dotted) || ofMessages.has(dotted) || ofSharedMemory.has(dotted);
  if (!isOwn || !parts.every((part) => /^[\w-]+$/.test(part))) {
    throw new Error(`the sysctl ${JSON.stringify(name)} belongs to the machine, so a pod cannot change it`);
  }
  return parts.join('/');
}
