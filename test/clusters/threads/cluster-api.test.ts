/** The API of `Cluster` on threads. */
import { testClusterApi } from '../../support/cases/cluster-api.ts';

testClusterApi({});
