/** A pod can only change the kernel's settings for itself. */
import { expect, test } from 'vitest';
import { sysctlFile } from '../../../../src/additions/containers/oci/sysctls.ts';

test.each([
  ['net.ipv4.tcp_syncookies', 'net/ipv4/tcp_syncookies'],
  ['kernel/shm_rmid_forced', 'kernel/shm_rmid_forced'],
])('%s is the file %s', (name, file) => {
  expect(sysctlFile(name)).toBe(file);
});

test.each(['kernel.core_pattern', 'vm.swappiness', 'net', 'net/../kernel/core_pattern', 'net..a', 'net.a b', ''])(
  '%j is refused',
  (name) => {
    expect(() => sysctlFile(name)).toThrow('belongs to the machine');
  },
);
