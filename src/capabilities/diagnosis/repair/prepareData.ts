/** Writes the snapshot that a repair restores, on this machine, and checks that the nodes can serve it. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { throwIfUnexpected } from '../../../core/base/errors';
import { parseEncryptionConfiguration } from '../../../core/encryption/configuration/parseEncryptionConfiguration';
import { findEncryptionConfiguration } from '../../../core/nodes/drivers/controlPlaneSteps';
import { writeScript } from '../../../core/nodes/nodeScript';
import { chooseRevision } from '../../../core/nodes/planRestore';
import { findApiServers, type PreparedData } from '../../../core/repair/planRepair';
import {
  isFounder,
  listHosts,
  type RepairRefusal,
  refuse,
  type Situation,
  withMembers,
} from '../../../core/repair/situation';
import type { Machine } from '../../../core/repair/surveyMachine';
import { isCertain, type RebuildAccount } from '../../../core/snapshot/rebuild/rebuildFile';
import { rebuildSnapshot } from '../../../core/snapshot/rebuild/rebuildSnapshot';
import type { ReportFinding } from '../../../report/reportView';
import { withoutButtons } from '../../../report/reportView';
import { inspectBackup, isOtherAuthority } from '../../backups/check/inspectBackup';
import { rebuildView } from '../../backups/rebuild/rebuildView';
import { type EncryptedSamples, findMissingKeys } from '../../backups/restoreGuide/snapshotNeeds';
import { timeOfRevision } from '../../history/revisionTimes';
import type { SurvivingFiles } from '../../source';
import type { Survey } from './surveyNodes';

export interface RebuiltData extends PreparedData {
  /** What is not certain about it. */
  readonly findings: readonly ReportFinding[];
  /** True if the nodes have a different CA than the Kubernetes cluster in it. */
  readonly isOfOtherCluster: boolean;
}

export async function prepareBackup(survey: Survey, path: string): Promise<RebuiltData | RepairRefusal> {
  const { access, signal } = survey;
  return access.withSurvivingFiles([path], signal, async survivingFiles => {
    const account = await rebuildSnapshot(survivingFiles.sources, { signal });
    const isCorrupted = account.databases.some(({ digest, isCorrupted }) => digest === 'wrong' || isCorrupted);
    return isCorrupted
      ? refuse('corruptedBackup', path)
      : writeData(survey, survivingFiles, account, (await stat(path)).mtimeMs);
  });
}

/** Takes the newest data of all machines. Its last requests are included, because the lost leader can have confirmed them. */
export async function prepareSurvivors(
  survey: Survey,
  { machines, broken }: Situation,
): Promise<RebuiltData | RepairRefusal> {
  const { access, signal } = survey;
  const sources = new Map<string, Machine>();
  for (const machine of withMembers(machines).filter(each => !isFounder(each))) {
    const path = await (broken.includes(machine)
      ? copyIfReadable(survey, machine)
      : access.copyData(machine.node, signal));
    if (path !== undefined) {
      sources.set(path, machine);
    }
  }
  if (sources.size === 0) {
    return refuse('noData', ...listHosts(withMembers(machines)));
  }
  const writtenAt = Math.max(...[...sources.values()].map(each => each.writtenAt ?? each.profile.probedAt));
  return access.withSurvivingFiles([...sources.keys()], signal, async found => {
    const survivingFiles = {
      ...found,
      sources: found.sources.map(each => ({ ...each, name: sources.get(each.name)?.node.host ?? each.name })),
    };
    return writeData(
      survey,
      survivingFiles,
      await rebuildSnapshot(survivingFiles.sources, { signal, includesUncommitted: true }),
      writtenAt,
    );
  });
}

/** Returns undefined if a broken member has no keys left. A failure of the connection or of this machine is no such case. */
async function copyIfReadable({ access, signal }: Survey, { node }: Machine): Promise<string | undefined> {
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
  survey: Survey,
  survivingFiles: SurvivingFiles,
  { revision }: RebuildAccount,
  fileTime: number,
): Promise<RebuiltData | RepairRefusal> {
  const { access, diagnosis, signal } = survey;
  const names = survivingFiles.sources.map(({ name }) => name);
  const known = Math.max(revision, ...diagnosis.cluster.members.map(({ answer }) => Number(answer?.revision ?? 0)));
  const file = join(access.folder, 'restore.db');
  const bump = chooseRevision(BigInt(known), Date.now()) - BigInt(revision);
  const account = await rebuildSnapshot(survivingFiles.sources, {
    path: file,
    bump,
    includesUncommitted: true,
    signal,
  });
  const snapshot = await access.openSnapshot(file, signal);
  try {
    const apiServers = findApiServers(survey);
    const content = await inspectBackup(snapshot, signal);
    const { hasKubernetes, samples } = content;
    if (account.keys.total === 0 || (apiServers.length > 0 && !hasKubernetes)) {
      return refuse('noData', ...names);
    }
    const { sections } = rebuildView({
      ...account,
      path: undefined,
      knownAt: undefined,
      sources: names,
      isCertain: isCertain(account),
    });
    return (
      (await checkEncryptionKeys(survey, apiServers, samples)) ?? {
        file,
        minRevision: BigInt(account.revision) + bump,
        needs: { bytes: (await stat(file)).size, release: account.release, keyNames: [...samples.keys()] },
        kept: {
          revision: account.revision,
          keys: account.keys.total,
          time: Math.round((await findTime(survivingFiles, revision, signal)) ?? fileTime),
        },
        members: account.members.map(({ name = '', peerUrls: [peerUrl = ''], isLearner }) => ({
          name,
          peerUrl,
          isLearner,
        })),
        findings: sections.flatMap(({ findings = [] }) => findings.map(withoutButtons)),
        isOfOtherCluster: apiServers.some(({ authority }) => isOtherAuthority(content, authority)),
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
  { shells }: Survey,
  apiServers: readonly Machine[],
  samples: EncryptedSamples,
): Promise<RepairRefusal | undefined> {
  for (const { node } of samples.size > 0 ? apiServers : []) {
    const read = await shells
      .get(node.host)
      ?.run(writeScript(node, '', [...findEncryptionConfiguration, 'cat "$keys"']));
    const missing = read?.isSuccess
      ? await findMissingKeys(samples, parseEncryptionConfiguration(read.output))
      : [...samples.keys()];
    if (missing.length > 0) {
      return { ...refuse('missingKeys', ...missing), subject: node.host };
    }
  }
  return undefined;
}
