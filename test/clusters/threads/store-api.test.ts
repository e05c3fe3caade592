/** The API of the store and its locks on threads. */
import { testStoreApi } from '../../support/cases/store-api.ts';

testStoreApi(() => ({}));
