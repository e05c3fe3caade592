/** The votes of the store and the elections of the masters, as a program sees them on threads. */
import { testWatchedElections } from '../../support/cases/watched-elections.ts';

testWatchedElections({});
