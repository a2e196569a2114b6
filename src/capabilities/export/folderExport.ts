/** Writes a file for each key of a prefix, and later only the files whose keys have changed. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, concatBytes, equalBytes, latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { FolderWriter, openForExport } from '#core/folders/folderWriter';
import { listIgnoredByGit } from '#core/folders/gitFiles';
import { keepIgnoredFields } from '#core/folders/ignoredFields';
import { type KeyFile, type KeyFolder, type Marker, readKeyFile } from '#core/folders/keyFolder';
import { KeyRules } from '#core/folders/keyRules';
import { markerName, projectFileName } from '#core/folders/ownFiles';
import { hideSecrets } from '#core/folders/secretPlaceholders';
import { pathText } from '#core/formats/json';
import { readPages } from '#core/inspection/inspect';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { plainPlaceholder } from '#core/kubernetes/placeholders';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { concealValue } from '#core/values/concealValue';
import { decodeValue } from '#core/values/decodeValue';
import { renderInThread } from '#core/values/textThread';
import { buildTable } from '#report/buildTable';
import { shownKey } from '#report/keyInput';
import { firstNames, keysText, numberText, shortened } from '#report/messageText';
import type { ReportSection } from '#report/reportView';
import type { RunContext } from '../capability';
import { optionName } from '../commandText';
import { readPlaintext } from '../keyContent';
import { leasedText, needsVerbatim, requireClosedPrefix, withoutEditorMarks } from '../keys/shared/folders';
import { describeIgnored, type ProjectInput } from '../keys/shared/ignoredParts';
import { asUnwritable } from '../outputFile';
import { unexportedSentences } from './unexportedSentences';

export interface FolderRequest extends ProjectInput {
  readonly path: string;
  readonly reader: KeyspaceReader;
  /** What is read. All of these begin with `prefix`, or the reader has no other keys. */
  readonly prefixes: readonly Uint8Array[];
  readonly prefix: Uint8Array;
  /** Set if only some keys of the prefix are read: those of them whose files are removed if they do not exist. */
  readonly onlyKeys?: readonly Uint8Array[] | undefined;
  readonly includeSecrets?: boolean | undefined;
  readonly isDryRun?: boolean | undefined;
}

export interface FolderExport {
  readonly path: string;
  /** The number of keys that have a file. */
  readonly count: number;
  readonly written: number;
  readonly removed: number;
  /** The keys with placeholders, and what these stand for. */
  readonly hidden: readonly { readonly key: Uint8Array; readonly fields: readonly string[] }[];
  readonly notes: readonly string[];
  readonly isDryRun: boolean;
}

/**
 * @throws EtcdscopeError `folder.invalid`, `folder.uncommitted`, `file.unreadable`, `file.unwritable`, `key.notFound` if
 * there are no keys, and whatever reading throws. No file has changed then, unless the disk has failed.
 */
export async function exportFolder(request: FolderRequest, context: RunContext): Promise<FolderExport> {
  const { path, prefix, project, isDryRun = false } = request;
  requireClosedPrefix(prefix);
  const folder = await openForExport(path, prefix);
  const environments = [...(project?.environments.values() ?? [])];
  const areEnvironments = [prefix, folder.prefix].every(one => environments.some(each => equalBytes(each.prefix, one)));
  if (!equalBytes(folder.prefix, prefix) && !areEnvironments) {
    throw new EtcdscopeError('folder.invalid', {
      reason: 'otherPrefix',
      path,
      prefix: keyText(prefix),
      found: folder.marker.prefix,
    });
  }
  const pass = new FolderPass(folder, request, context);
  const writer = await FolderWriter.run(folder, request, each => pass.run(each)).catch(error => {
    throw asUnwritable(path, error);
  });
  const created = writer.written.filter(({ name }) => !folder.files.has(latin1FromBytes(name)));
  const skipped =
    isDryRun || created.length === 0
      ? []
      : await listIgnoredByGit(
          path,
          created.map(file => file.path),
        );
  // In a folder that git ignores as a whole, nobody expects the files to be committed.
  if (skipped.length > 0 && (await listIgnoredByGit(path, [markerName])).length === 0) {
    context.completeness?.omit(
      l10n.t(
        'Git ignores these files, so a clone would lack their keys: {0}. Add them with git add --force.',
        firstNames(skipped, 5, shortened),
      ),
    );
  }
  const { count, hidden, notes } = pass;
  return { path, count, written: writer.written.length, removed: writer.removed.length, hidden, notes, isDryRun };
}

class FolderPass {
  count = 0;
  readonly hidden: FolderExport['hidden'][number][] = [];
  private readonly rules: KeyRules;
  private readonly ignored = { keys: 0, fields: 0 };
  /** The files whose keys have not been read. */
  private readonly unseen: Map<string, KeyFile>;
  private leased = 0;
  private hasObjects = false;

  constructor(
    private readonly folder: KeyFolder,
    private readonly request: FolderRequest,
    private readonly context: RunContext,
  ) {
    this.rules = new KeyRules({ ...request, otherPrefix: folder.prefix, isFolder: true });
    this.unseen = new Map(folder.files);
  }

  get notes(): readonly string[] {
    return presentItems([
      describeIgnored(this.rules, this.ignored),
      this.leased > 0 && leasedText(this.leased),
      this.hasObjects && l10n.t('Kubernetes objects are decoded for reading, so this folder cannot be applied.'),
    ]);
  }

  async run(writer: FolderWriter): Promise<Partial<Marker>> {
    const { folder, request, context } = this;
    const { reader, prefixes, prefix, onlyKeys } = request;
    const { signal, completeness } = context;
    let last = { withoutValue: 0, moves: 0 };
    for await (const page of readPages(reader, { prefixes, signal, takesAnyOrder: false })) {
      for (const keyValue of page.keyValues) {
        await this.add(writer, keyValue);
      }
      context.progress?.(page.walked / Math.max(1, page.total));
      last = page;
    }
    completeness?.omit(...unexportedSentences({ withoutValue: last.withoutValue, hasMoved: last.moves > 0 }, 0));
    await completeness?.settle(signal ?? new AbortController().signal);
    // A misspelled prefix or an empty cluster must not remove all files.
    if (this.count === 0 && !onlyKeys?.length) {
      throw new EtcdscopeError('key.notFound', { reason: 'noKeys' });
    }
    const isComplete = !completeness?.sentences.length;
    const named = onlyKeys && new Set(onlyKeys.map(latin1FromBytes));
    for (const file of isComplete ? this.unseen.values() : []) {
      const key = concatBytes(prefix, file.name);
      if (!this.rules.ignoresKey(key) && (named?.has(latin1FromBytes(key)) ?? true)) {
        writer.remove(file);
      }
    }
    const isWhole = isComplete && !onlyKeys;
    const wasWhole = folder.files.size > 0 && !folder.marker.partial;
    const hasObjects = this.hasObjects || (!isWhole && folder.marker.kubernetes);
    return { partial: isWhole || wasWhole ? undefined : true, kubernetes: hasObjects || undefined };
  }

  private async add(writer: FolderWriter, keyValue: KeyValue): Promise<void> {
    const { key, lease } = keyValue;
    const { reader, prefix } = this.request;
    const isObject = registryOfKey(key, reader.etcdPrefixes) !== undefined;
    const name = concatBytes(key.subarray(prefix.length), bytesFromText(isObject ? '.yaml' : ''));
    const file = this.unseen.get(latin1FromBytes(name));
    this.unseen.delete(latin1FromBytes(name));
    if (this.rules.ignoresKey(key)) {
      this.ignored.keys++;
      return;
    }
    if (lease !== 0n) {
      this.leased++;
      return;
    }
    this.count++;
    this.hasObjects ||= isObject;
    const content = isObject ? await this.renderObject(keyValue) : this.renderValue(keyValue);
    const isVerbatim = !isObject && (await needsVerbatim(key, content));
    if (file && (await this.isCurrent({ ...file, isVerbatim }, key, content))) {
      writer.keep({ ...file, isVerbatim });
    } else {
      await writer.write(name, content, isVerbatim);
    }
  }

  /** Returns true if applying a file would not change the value whose content this is. */
  private async isCurrent(file: KeyFile, key: Uint8Array, content: Uint8Array): Promise<boolean> {
    const { etcdPrefixes } = this.request.reader;
    const saved = { ...file, key, content: await readKeyFile(this.folder, file), stored: content };
    const target = withoutEditorMarks(saved, etcdPrefixes);
    const kept = await keepIgnoredFields(
      key,
      { value: content, target },
      this.rules.listIgnoredFields(key),
      etcdPrefixes,
    );
    const isCurrent = kept !== undefined && equalBytes(kept, target);
    this.ignored.fields += Number(isCurrent && kept !== content);
    return isCurrent;
  }

  private includesSecrets(key: Uint8Array): boolean {
    return this.request.includeSecrets === true || this.rules.includesSecrets(key);
  }

  private renderValue({ key, value }: KeyValue): Uint8Array {
    const hidden = this.includesSecrets(key) ? undefined : hideSecrets(key, value, this.request.reader.etcdPrefixes);
    if (hidden) {
      const whole = hidden.isWhole ? l10n.t('the whole value') : l10n.t('comments');
      this.hidden.push({ key, fields: hidden.paths.length > 0 ? hidden.paths.map(pathText) : [whole] });
    }
    return hidden?.content ?? value;
  }

  private async renderObject(keyValue: KeyValue): Promise<Uint8Array> {
    const { key } = keyValue;
    const { etcdPrefixes } = this.request.reader;
    const plaintext = await readPlaintext(keyValue, this.context);
    let isHidden = false;
    const replacement = () => {
      isHidden = true;
      return plainPlaceholder;
    };
    const hiding = { replacement, wasEncrypted: isEncryptedAtRest(keyValue.value), hidesOpaque: true };
    const shown = this.includesSecrets(key) ? plaintext : concealValue(key, plaintext, etcdPrefixes, hiding);
    if (isHidden) {
      this.hidden.push({ key, fields: [l10n.t('secret fields')] });
    }
    const decoded = decodeValue(key, shown);
    return decoded.object === undefined ? shown : bytesFromText(await renderInThread(decoded, 'yaml'));
  }
}

/** Returns the outcome of an export as one sentence. */
export function describeFolderExport({ path, count, written, removed, isDryRun }: FolderExport): string {
  const words = [keysText(count), shortened(path), numberText(written), numberText(removed)];
  return isDryRun
    ? l10n.t('Nothing was written. An export of {0} to {1} would write files: {2}, and remove: {3}.', ...words)
    : l10n.t('Exported {0} to {1}. Files written: {2}, removed: {3}.', ...words);
}

/** Returns the list of the keys with placeholders. */
export function placeholderSection({ hidden }: FolderExport): ReportSection {
  return {
    title: l10n.t('Placeholders Instead of Secrets'),
    text: [
      l10n.t(
        'To export the values, add {0}, or name their keys in includeSecrets of {1}.',
        optionName('includeSecrets'),
        projectFileName,
      ),
    ],
    table: buildTable(hidden, [
      { title: l10n.t('Key'), cell: ({ key }) => [{ code: shownKey(key) }] },
      { title: l10n.t('Hidden'), cell: ({ fields }) => firstNames(fields, 10, shortened) },
    ]),
  };
}
