/** A pod on threads reaches no file or port of the machine. */
import { testPodIsolation } from '../../support/cases/pod-isolation.ts';

testPodIsolation({});
