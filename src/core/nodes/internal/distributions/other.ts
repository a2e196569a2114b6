/** etcd in Docker, from a Helm chart, or started in an unknown way. A person stops, configures and starts it. */

import { type Distribution, rejoinWithEtcdctl, restoreEachMember } from '../../driver';
import { blanks } from '../../nodeProfile';
import { commonDriver } from '../drivers/commonDriver';

export const other: Distribution = {
  label: 'etcd',
  dataDirectory: blanks.dataDirectory,
  isRecognized: () => false,
  words: undefined,
  driver: commonDriver,
  planRestore: restoreEachMember,
  planRejoin: rejoinWithEtcdctl,
  execution: undefined,
  trial: 'inTests',
  hasShell: true,
  startedBy: 'unknown',
  isPlainEtcd: true,
  managesMembers: false,
  certificates: 'byHand',
  raisesRevision: true,
  storesEncryptionKeys: false,
};
