/**
 * The one judgment of a backup by its own content. The check, a rebuild, a restore plan and a repair all take it from
 * here.
 */

import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { BackupChain } from '#core/snapshot/backupParts';
import { describeSnapshot } from '#core/snapshot/openSnapshot';
import type { JobOptions } from '#core/snapshot/runJob';
import type { KineOrigin, SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { keysText, numberText, shortened } from '#report/messageText';
import { describeLeftOut } from '../../leftOutParts';
import { utcTimeText } from '../../timeSpanTexts';
import { statusReport } from '../status/statusReport';
import type { BackupCheck, Judgment } from './backupAccess';

/** An open backup. */
export interface BackupFile {
  /** Of its database, which is unpacked. It is not read if there is a `chain`. */
  readonly path: string;
  readonly kine?: KineOrigin | undefined;
  readonly chain?: BackupChain | undefined;
}

export interface JudgedBackup {
  /** Its `status` has the revision up to which it restores. */
  readonly description: SnapshotDescription;
  readonly checks: readonly BackupCheck[];
  /** The first of these that makes it unusable. */
  readonly fault: BackupCheck | undefined;
}

/**
 * Reads a whole backup.
 * @throws EtcdscopeError as `describeSnapshot`; `snapshot.notUnpacked` for a chain without a full backup.
 */
export async function judgeBackup(file: BackupFile, options: JobOptions): Promise<JudgedBackup> {
  const { chain, kine } = file;
  const description = await describeBackup(file, options);
  const integrity = chain ? judgeChain(chain, description) : judgeIntegrity(description, kine);
  const checks: BackupCheck[] = [{ id: 'integrity', ...integrity }];
  if (integrity.level !== 'bad') {
    checks.push({ id: 'alarms', ...judgeAlarms(description) });
  }
  if (integrity.level !== 'bad' && description.status.keys === 0) {
    checks.push({ id: 'size', level: 'bad', sentence: l10n.t('It has no keys.') });
  }
  return { description, checks, fault: checks.find(({ level }) => level === 'bad') };
}

async function describeBackup({ path, chain }: BackupFile, options: JobOptions): Promise<SnapshotDescription> {
  if (!chain) {
    return describeSnapshot(path, options);
  }
  const { base, revision, keys, parts } = chain;
  if (!base) {
    throw new EtcdscopeError('snapshot.notUnpacked', { path: parts.at(-1)?.path, reason: 'noFullBackup' });
  }
  return { ...base, status: { ...base.status, revision, keys } };
}

function judgeChain(chain: BackupChain, description: SnapshotDescription): Judgment {
  const { parts, revision, keys, time } = chain;
  const used = parts.filter(({ leftOut }) => !leftOut);
  const ofFull = judgeIntegrity(chain.base ?? description, undefined);
  if (ofFull.level === 'bad') {
    return { level: 'bad', sentence: `${shortened(basename(used[0]?.path ?? ''))}: ${ofFull.sentence}` };
  }
  const leftOut = describeLeftOut(chain);
  if (leftOut.length > 0) {
    const advice = l10n.t('etcdscope snapshot rebuild makes a snapshot of what is intact.');
    return { level: 'bad', sentence: [...leftOut, advice].join(' ') };
  }
  const facts = {
    count: numberText(used.length - 1),
    keys: keysText(keys),
    revision: time === undefined ? numberText(revision) : `${numberText(revision)} (${utcTimeText(time)})`,
  };
  const reach = l10n.t('With its incremental backups ({count}), it restores {keys} at revision {revision}.', facts);
  const state = ofFull.level === 'good' ? l10n.t('All parts are intact.') : ofFull.sentence;
  return { level: ofFull.level, sentence: `${state} ${reach}` };
}

function judgeIntegrity(description: SnapshotDescription, kine: KineOrigin | undefined): Judgment {
  const { level, sentence, detail } = statusReport({ name: '', path: '', isChanged: false, kine }, description).verdict;
  if (level === 'bad') {
    return { level, sentence: `${sentence}.` };
  }
  if (kine || description.digest !== 'absent') {
    return { level: level === 'information' ? 'warning' : level, sentence: `${sentence}. ${detail}`.trim() };
  }
  const { keys, revision } = description.status;
  // A copy of a database ends with a whole page. Padding, as on a tape, hides the digest of a snapshot.
  return {
    level: description.fileSize % description.pageSize === 0 ? 'warning' : 'bad',
    sentence: `${l10n.t(
      'The file does not end with a digest, so its values are not verified. etcdutl restores it only with --skip-hash-check.',
    )} ${l10n.t('It has {keys} at revision {revision}.', { keys: keysText(keys), revision: numberText(revision) })}`,
  };
}

function judgeAlarms({ alarms }: SnapshotDescription): Judgment {
  const names = [...new Set(alarms.map(({ alarm }) => alarm))].filter(name => name !== 'NONE');
  if (names.includes('CORRUPT')) {
    return {
      level: 'bad',
      sentence: l10n.t(
        'It carries the alarm CORRUPT, so it can have the data of a member that differed from the others.',
      ),
    };
  }
  return names.length > 0
    ? {
        level: 'warning',
        sentence: l10n.t(
          'It carries the alarm {0}, which blocks writes after a restore with etcdutl. etcdscope repair disarms it.',
          shortened(names.join(', ')),
        ),
      }
    : { level: 'good', sentence: l10n.t('It carries no alarm.') };
}
