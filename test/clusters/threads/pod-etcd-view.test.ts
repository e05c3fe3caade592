/** What pods on threads can do with etcd's API, where their certificate identifies them. */
import { describe } from 'vitest';
import { testPodEtcdView } from '../../support/cases/pod-etcd-view.ts';

describe('etcd3 in a pod', () => testPodEtcdView({}));
