/** Writes the snapshot that a repair restores, on this machine, and checks that the nodes can serve it. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { throwIfUnexpected } from '#core/base/errors';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { findEncryptionConfiguration } from '#core/nodes/kubeadmLayout';
import { writeScript } from '#core/nodes/nodeScript';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import { chooseRevision } from '#core/nodes/planRestore';
import { isRebuildCertain, type RebuildAccount } from '#core/rebuild/rebuildAccount';
import { rebuildSnapshot } from '#core/rebuild/rebuildSnapshot';
import type { Machine } from '#core/repair/machines';
import { hasSurvivingFiles } from '#core/repair/nextAction';
import { findApiServers } from '#core/repair/observeCluster';
import { hasState, isOnNode, listHosts, type ObservedMember } from '#core/repair/observedCluster';
import type { PreparedData } from '#core/repair/planRepair';
import { type RepairRefusal, refuseRepair } from '#core/repair/repairRefusal';
import type { ReportFinding } from '#report/reportView';
import { withoutButtons } from '#report/reportView';
import { inspectBackup, isOtherAuthority } from '../../backups/check/inspectBackup';
import { findUsersFrom, listFaults } from '../../backups/rebuild/backupFaults';
import { rebuildView } from '../../backups/rebuild/rebuildView';
import { findMissingKeys, type SnapshotNeeds } from '../../backups/restoreGuide/snapshotNeeds';
import { timeOfRevision } from '../../revisionTimes';
import type { SurvivingFiles } from '../../source';
import { listNames } from './repairCommand';
import type { NodeSession, Survey } from './surveyNodes';

export interface RebuiltData extends PreparedData {
  /** What is not certain about it. */
  readonly findings: readonly ReportFinding[];
  /** True if the nodes have a different CA than the Kubernetes cluster in it. */
  readonly isOfOtherCluster: boolean;
}

export async function prepareBackup(
  session: NodeSession,
  survey: Survey,
  path: string,
): Promise<RebuiltData | RepairRefusal> {
  const { access, signal } = session;
  return access.withSurvivingFiles([path], signal, async survivingFiles => {
    const [fault] = await listFaults(survivingFiles.sources, signal);
    if (fault) {
      return { ...refuseRepair('unusableBackup', path), subject: fault };
    }
    const account = await rebuildSnapshot(survivingFiles.sources, { signal });
    // A data directory has only this judgment.
    const isCorrupted = account.databases.some(({ digest, isCorrupted }) => digest === 'wrong' || isCorrupted);
    return isCorrupted
      ? refuseRepair('unusableBackup', path)
      : writeData(session, survey, survivingFiles, account, (await stat(path)).mtimeMs);
  });
}

/**
 * Takes the newest data of all machines. Its last requests are included, because the lost leader can have confirmed
 * them.
 */
export async function prepareSurvivors(
  session: NodeSession,
  survey: Survey,
  members: readonly ObservedMember[],
): Promise<RebuiltData | RepairRefusal> {
  const { access, signal } = session;
  session.announce(l10n.t('Reading the data that is left on {0}…', listNames(listHosts(members))));
  const sources = new Map<string, string>();
  for (const member of members.filter(isOnNode).filter(hasSurvivingFiles)) {
    const { setup } = member.node;
    const path = hasState(member, 'withoutData')
      ? await copyIfReadable(session, setup)
      : await access.copyData(setup, signal);
    if (path !== undefined) {
      sources.set(path, setup.host);
    }
  }
  if (sources.size === 0) {
    return refuseRepair('noData', ...listHosts(members));
  }
  const copied = survey.machines.filter(({ node }) => [...sources.values()].includes(node.host));
  const writtenAt = Math.max(...copied.map(({ profile }) => profile.writtenAt ?? profile.probedAt));
  return access.withSurvivingFiles([...sources.keys()], signal, async found => {
    const survivingFiles = {
      ...found,
      sources: found.sources.map(each => ({ ...each, name: sources.get(each.name) ?? each.name })),
    };
    return writeData(
      session,
      survey,
      survivingFiles,
      await rebuildSnapshot(survivingFiles.sources, { signal, includesUncommitted: true }),
      writtenAt,
    );
  });
}

/**
 * Returns undefined if a broken member has no keys left. A failure of the connection or of this machine is no such
 * case.
 */
async function copyIfReadable({ access, signal }: NodeSession, node: NodeSetup): Promise<string | undefined> {
  try {
    const path = await access.copyData(node, signal);
    const { keys, log } = await access.withSurvivingFiles([path], signal, ({ sources }) =>
      rebuildSnapshot(sources, { signal }),
    );
    return keys.total > 0 || log?.missingEntries ? path : undefined;
  } catch (error) {
    throwIfUnexpected(error);
    if (!['noDataDirectory', 'nothingReadable', 'noSnapshot', 'noLog'].includes(String(error.facts.reason))) {
      throw error;
    }
    return error.facts.hasLog ? access.copyData(node, signal) : undefined;
  }
}

/** @param fileTime When the sources were written, for data without Leases of Kubernetes. */
async function writeData(
  session: NodeSession,
  { cluster, machines }: Survey,
  survivingFiles: SurvivingFiles,
  { revision }: RebuildAccount,
  fileTime: number,
): Promise<RebuiltData | RepairRefusal> {
  const { access, signal } = session;
  const names = survivingFiles.sources.map(({ name }) => name);
  const known = Math.max(revision, cluster.revision);
  const file = join(access.folder, `restore-${Date.now()}.db`);
  const bump = chooseRevision(BigInt(known), Date.now()) - BigInt(revision);
  const account = await rebuildSnapshot(survivingFiles.sources, {
    path: file,
    bump,
    includesUncommitted: true,
    signal,
  });
  const snapshot = await access.openSnapshot(file, signal);
  try {
    const apiServers = findApiServers(machines);
    const content = await inspectBackup(snapshot, signal);
    const { hasKubernetes, needs } = content;
    if (account.keys.total === 0 || (apiServers.length > 0 && !hasKubernetes)) {
      return refuseRepair('noData', ...names);
    }
    const { sections } = rebuildView({
      ...account,
      usersFrom: account.usersFrom ?? findUsersFrom(survivingFiles.sources, account),
      path: undefined,
      knownAt: undefined,
      sources: names,
      isCertain: isRebuildCertain(account),
    });
    const time = await findTime(survivingFiles, revision, signal);
    return (
      (await checkEncryptionKeys(session, apiServers, needs)) ?? {
        file,
        minRevision: BigInt(account.revision) + bump,
        needs: { bytes: (await stat(file)).size, release: account.release, keyNames: needs.keyNames },
        kept: {
          revision: account.revision,
          keys: account.keys.total,
          time: Math.round(time ?? fileTime),
          isTimeOfFile: time === undefined,
        },
        members: account.members.map(({ name = '', peerUrls: [peerUrl = ''] }) => ({ name, peerUrl })),
        findings: sections.flatMap(({ findings = [] }) => findings.map(withoutButtons)),
        isOfOtherCluster: apiServers.some(({ authority = '' }) => isOtherAuthority(content, authority)),
      }
    );
  } finally {
    await snapshot.close();
  }
}

async function findTime(
  survivingFiles: SurvivingFiles,
  revision: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  // Files that can be rebuilt need not be readable.
  const history = await survivingFiles.openHistory().catch(error => void throwIfUnexpected(error));
  try {
    return history ? (await timeOfRevision(history.reader, BigInt(revision), { signal }))?.from : undefined;
  } finally {
    await history?.close();
  }
}

/** A key can have its former name and a new secret, so each is tried. The configuration stays in memory. */
async function checkEncryptionKeys(
  { openShell }: NodeSession,
  apiServers: readonly Machine[],
  needs: SnapshotNeeds,
): Promise<RepairRefusal | undefined> {
  for (const { node } of apiServers) {
    const shell = await openShell(node.host);
    const read = await shell.run(writeScript(node, '', [...findEncryptionConfiguration, 'cat "$keys"']));
    const configuration = read.isSuccess ? parseIfRequired(read.output, needs) : undefined;
    const missing = configuration ? await findMissingKeys(needs, configuration) : needs.keyNames;
    if (missing.length > 0) {
      return { ...refuseRepair('missingKeys', ...missing), subject: node.host };
    }
  }
  return undefined;
}

/** A configuration that etcdscope cannot read must not keep a backup without encrypted values from being restored. */
function parseIfRequired(text: string, { keyNames }: SnapshotNeeds): EncryptionConfiguration | undefined {
  try {
    return parseEncryptionConfiguration(text);
  } catch (error) {
    throwIfUnexpected(error);
    if (keyNames.length > 0) {
      throw error;
    }
    return undefined;
  }
}
