/**
 * A snapshot does not have the keys with which the certificates and tokens of Kubernetes are signed. They are only read
 * into memory.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { archiveEntries, readSmallEntries, readSmallFiles } from '#core/snapshot/archiveEntries';
import { peekFormat } from '#core/snapshot/backupRows';
import { frontEnd } from '#report/frontEnd';
import { shortened } from '#report/messageText';
import type { BackupStorage, Judgment } from './backupAccess';
import { type BackupContent, isOtherAuthority } from './inspectBackup';
import { judgeFailure } from './judgeFailure';

/**
 * The CA of etcd has the same names, and can be replaced without invalidating anything outside of the control plane.
 */
const pkiFile = /(?:^|(?<!(?:^|\/)etcd)\/)(?:ca\.crt|ca\.key|sa\.key)$/;
const maxReads = 20;
const maxBytes = 16 * 1024 ** 2;

/** By their paths. */
export type PkiFiles = ReadonlyMap<string, Buffer>;

/**
 * Returns the CA and its keys in the archive of a backup; undefined if it has none.
 * @throws what `unpackError` translates.
 */
export async function readOwnPki(archive: string): Promise<PkiFiles | undefined> {
  const files = await readSmallEntries(archiveEntries(archive), pkiFile);
  return [...files.keys()].some(path => path.endsWith('ca.key')) ? files : undefined;
}

/**
 * @param location A folder or a tar archive with a copy of /etc/kubernetes/pki, a folder of such copies, or what the
 * backup itself has.
 */
export async function judgeSavedPki(
  content: BackupContent,
  location: string | PkiFiles | undefined,
  storage: BackupStorage,
  signal: AbortSignal,
): Promise<Judgment> {
  if (location === undefined) {
    return {
      level: 'unknown',
      sentence: frontEnd.isTerminal
        ? l10n.t('New machines require them. Name your saved copy of /etc/kubernetes/pki with --pki.')
        : l10n.t('New machines require them. Choose your saved copy of /etc/kubernetes/pki with Set Saved CA.'),
    };
  }
  if (typeof location !== 'string') {
    return judgeFiles(content, location, l10n.t('its archive'));
  }
  try {
    return judgeFiles(content, await readPkiFiles(location, storage, signal), shortened(location));
  } catch (error) {
    return judgeFailure('bad', error);
  }
}

function judgeFiles(content: BackupContent, files: PkiFiles, location: string): Judgment {
  const folders = [...files.keys()].filter(path => path.endsWith('ca.crt')).map(path => path.replace(/ca\.crt$/, ''));
  const own = folders.filter(folder => !isOtherAuthority(content, String(files.get(`${folder}ca.crt`))));
  if (folders.length > 0 && own.length === 0) {
    return { level: 'bad', sentence: l10n.t('The CA in {0} is not that of this backup.', location) };
  }
  const [lacking = ['ca.crt']] = own
    .map(folder => listLacking(name => files.get(folder + name) ?? ''))
    .sort((a, b) => a.length - b.length);
  if (lacking.length > 0) {
    return { level: 'bad', sentence: l10n.t('Missing or not valid in {0}: {1}.', location, lacking.join(', ')) };
  }
  if (/(?:^|:)\/etc\/kubernetes(?:\/pki)?\/?$/.test(location)) {
    return {
      level: 'warning',
      sentence: l10n.t('{0} has the keys that are in use, and is lost with its machine. Save a copy.', location),
    };
  }
  return content.publishedCa === undefined
    ? {
        level: 'unknown',
        sentence: l10n.t(
          'A CA with its key, and an sa.key, are in {0}. The backup does not show whether they are its own. If its ConfigMaps are encrypted, also give the EncryptionConfiguration.',
          location,
        ),
      }
    : { level: 'good', sentence: l10n.t('The CA of this backup with its key, and an sa.key, are in {0}.', location) };
}

function listLacking(read: (name: string) => Buffer | string): readonly string[] {
  const tests = {
    'ca.key': () => new X509Certificate(read('ca.crt')).checkPrivateKey(createPrivateKey(read('ca.key'))),
    'sa.key': () => createPrivateKey(read('sa.key')),
  };
  return Object.entries(tests).flatMap(([name, test]) => {
    try {
      return test() ? [] : [name];
    } catch {
      return [name];
    }
  });
}

async function readPkiFiles(location: string, storage: BackupStorage, signal: AbortSignal): Promise<PkiFiles> {
  const { files } = await storage.list(location, signal);
  const wanted = files.filter(
    ({ name, head, bytes }) => bytes <= maxBytes && (pkiFile.test(name) || peekFormat(head) === 'tar'),
  );
  const found = new Map<string, Buffer>();
  for (const file of wanted.slice(0, maxReads)) {
    const bytes = await storage.read(file.location, maxBytes, signal);
    if (pkiFile.test(file.name)) {
      found.set(file.name, bytes);
      continue;
    }
    // A corrupted archive has saved nothing.
    for (const [path, content] of await readSmallFiles(bytes, pkiFile).catch(() => [])) {
      found.set(`${file.name}/${path}`, content);
    }
  }
  return found;
}
