/** The list of all capabilities, for front ends that loop over it. VS Code loads each one with its first use instead. */
import type { Capability } from './capability';
import { auditCapability } from './encryptionAudit/auditCapability';
import { etcdUpgradeCapability } from './etcdUpgrade/etcdUpgradeCapability';
import { healthCapability } from './health/healthCapability';
import { kubernetesUpgradeCapability } from './kubernetesUpgrade/kubernetesUpgradeCapability';
import { leftoversCapability } from './leftovers/leftoversCapability';
import { snapshotStatusCapability } from './snapshotStatus/snapshotStatusCapability';
import { spaceCapability } from './space/spaceCapability';

export const capabilities: readonly Capability[] = [
  healthCapability,
  spaceCapability,
  leftoversCapability,
  kubernetesUpgradeCapability,
  etcdUpgradeCapability,
  auditCapability,
  snapshotStatusCapability,
];
