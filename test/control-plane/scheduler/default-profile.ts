/** The default profile, with the plugins and weights of Kubernetes. */
import { compileProfiles } from '../../../src/control-plane/scheduler/compile-profiles.ts';
import type { Profile } from '../../../src/control-plane/scheduler/plugin.ts';
import { builtInPlugins } from '../../../src/control-plane/scheduler/registry.ts';

const defaultProfiles: readonly Profile[] = compileProfiles({}, builtInPlugins);
export const defaultProfile = defaultProfiles[0] as Profile;
