import { expect, test } from 'vitest';
import { timingProfiles } from '../../../src/cluster/options/timing.ts';
import { controllerNames } from '../../../src/control-plane/controllers/names.ts';
import { type ControllerSettings, makeController } from '../../../src/control-plane/controllers/registry.ts';

const timing = timingProfiles.fast;
const settings: ControllerSettings = {
  node: {
    graceMs: timing.nodeGraceMs,
    startupGraceMs: timing.nodeStartupGraceMs,
    monitorMs: timing.nodeMonitorMs,
  },
  orphanQuarantineMs: timing.nodeGraceMs,
  jobBackoffMs: timing.jobBackoffMs,
  storage: timing,
  autoscaler: timing.autoscaler,
  serviceNetwork: '10.96',
  rootCertificate: '',
};

test.each(controllerNames)('%s is made under its own name', (name) => {
  expect(makeController(name, settings).name).toBe(name);
});

test('an unknown controller is rejected', () => {
  expect(() => makeController('no-such-controller', settings)).toThrow('no-such-controller');
});
