/** etcd in Docker, from a Helm chart, or started in an unknown way. A person stops, configures and starts it. */

import { setupPlaceholders } from '../../nodeSetup';
import { rejoinWithEtcdctl } from '../../planRejoin';
import { restoreEachMember } from '../../planRestore';
import { commonDriver } from '../drivers/commonDriver';
import type { Distribution } from './distribution';

export const other: Distribution = {
  label: 'etcd',
  dataDirectory: setupPlaceholders.dataDirectory,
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
