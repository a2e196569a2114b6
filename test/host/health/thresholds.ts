import * as vscode from 'vscode';
import type { ThresholdName } from '#core/health/thresholds';
import { settings } from '#manifest/ids';

/**
 * How fast a cluster is that was just started, on a machine that does other work as well, is not what is looked at
 * here.
 */
export const patience = Object.fromEntries(
  (
    [
      'readLatency',
      'requestLatency',
      'peerRoundTrip',
      'walFsync',
      'backendCommit',
      'leaderChanges',
      'proposalsFailed',
      'proposalsPending',
      'clockSkew',
    ] as const satisfies readonly ThresholdName[]
  ).map(name => [name, { warning: 1e9, critical: 1e9 }]),
);

export async function setThresholds(value: unknown): Promise<void> {
  await vscode.workspace
    .getConfiguration(settings.section)
    .update(settings.healthThresholds, value, vscode.ConfigurationTarget.Global);
}
