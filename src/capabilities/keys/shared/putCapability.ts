import * as l10n from '@vscode/l10n';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { parseHexLeaseId } from '#core/base/leaseId';
import { readRegularFile, withFilePurpose } from '#core/base/regularFile';
import { stdinPath } from '#core/base/remotePath';
import { type ShapeType, text } from '#core/base/shape';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { isEditError } from '#core/formats/editError';
import { layersText } from '#core/formats/layer';
import { keyText } from '#core/keyspace/keyText';
import { readKey } from '#core/keyspace/readKey';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { withIdentities } from '#core/restoration/objectIdentities';
import { haveSameContent } from '#core/values/compressedStorage';
import { decodeContent } from '#core/values/unpackValue';
import { writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { plainCodec } from '#core/writes/valueCodec';
import { expectedState } from '#core/writes/writeAttempts';
import { keyFromInput, quoted } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, type RunContext } from '../../capability';
import {
  type ClusterChange,
  changeReport,
  type Lines,
  noChange,
  questionOf,
  refusedChange,
  routine,
} from '../../clusterChange';
import { optionName } from '../../commandText';
import { describeWrite } from '../../describeWrite';
import { decrypted } from '../../encryption/shared/connectionCodec';
import { isEncryptionInUse, unusedKeyText } from '../../encryption/shared/encryptionInUse';
import { isLeaseId, requireLease } from '../../knownLeases';
import { namespaceFields, objectField } from '../../nameFields';
import { findOption, refuseOptions } from '../../refuseOptions';
import type { Source } from '../../source';
import { brokenSentence } from '../../values/brokenSentence';
import { editProblemSentence } from '../../values/editProblemSentence';
import { isObjectKey } from '../../values/shared/documentFormat';
import { type DocumentText, encodeDocument } from '../../values/shared/encodeDocument';
import { hasOnlyHazards, remarkLines } from '../../values/shared/remark';
import { outdatedTextSentences } from '../../values/shared/resourceVersion';
import { objectionLines, type WriteReview } from '../../values/shared/reviewWrites';
import { singleOutcome } from '../applyPlan';
import { ifRevisionField, withCondition } from '../writeCondition';
import { reviewOn, withReview } from '../writeGate';
import { withoutAddedLineEnd } from './addedLineEnd';
import { type ChangedCluster, maxValueFileBytes, objectReader, undoLine, writableCluster } from './changedCluster';
import { bypassLine, changeLine, connectionLine, kubernetesLine, plaintextRefusal } from './changeLines';
import {
  describeWantedLease,
  hasLease,
  leaseChange,
  leftLeaseLine,
  parseTimeToLive,
  planWithLease,
  timeToLiveField,
  type WantedLease,
  writeWithLease,
} from './timeToLive';

const input = inputOf({
  key: objectField('create'),
  ...namespaceFields(),
  value: argument(field.text(l10n.t('The value. For a Kubernetes object, YAML or JSON.'), text(maxValueFileBytes))),
  file: {
    ...field.file(l10n.t('The file that contains the value. Without both, it is read from a pipe.')),
    takesPipe: true,
  },
  ttl: timeToLiveField(l10n.t('The time after which etcd deletes the key, such as 30s or 2h.')),
  lease: field.text(
    l10n.t('Attaches the key to an existing lease, by its hexadecimal or decimal ID. With 0, the key has no lease.'),
    isLeaseId,
  ),
  ignoreValue: field.flag(l10n.t('Keeps the value of the key, and changes only its lease.')),
  ignoreLease: field.flag(l10n.t('Keeps the lease, which is the default, and fails if the key does not exist.')),
  ifAbsent: field.flag(l10n.t('Only if the key does not exist. Otherwise, the exit code is 1.')),
  ifRevision: ifRevisionField(),
  exact: field.flag(l10n.t('Takes the bytes as they are, without encoding them and without checking their syntax.')),
  skipValidation: field.flag(
    l10n.t('Writes a value even if the API server would refuse it, or if its format is unusual for its key.'),
  ),
});

export const putCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Write Key'),
  description: l10n.t(
    'Writes the value of a key. A Kubernetes object is encoded and encrypted as the API server stores it.',
  ),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  hasPreviousValues: true,
  input,
  run: async (source, { key, value, file, ttl, lease: leaseId, ignoreValue, ignoreLease, ...given }, context) => {
    const { ifAbsent, ifRevision, ...options } = given;
    refuseOptions(given, ['ifRevision'], findOption(given, ['ifAbsent']));
    const revision = ifAbsent ? 0 : ifRevision;
    const cluster = await writableCluster(source, context);
    const ofLease = presentItems([
      ttl !== undefined && 'ttl',
      leaseId !== undefined && 'lease',
      ignoreLease && 'ignoreLease',
    ]);
    if (ofLease.length > 1) {
      return refusedChange(l10n.t('Nothing was written: specify either {0} or {1}.', ...ofLease.map(optionName)));
    }
    const lease = await chooseLease(source, ttl, leaseId, context);
    const stored = keyFromInput(key);
    if (ignoreValue) {
      const current = await readKey(cluster.store, stored);
      return withCondition(cluster, { key: stored, current, revision }, guarded =>
        planOnlyLease(guarded, stored, current, value === undefined && file === undefined ? lease : undefined),
      );
    }
    const content = await readContent(value, file, context);
    if (!content) {
      return refusedChange(
        l10n.t(
          'Nothing was written: specify either a value or {0}, or use a pipe that is not empty.',
          optionName('file'),
        ),
      );
    }
    const before = await readKey(cluster.store, stored);
    if (ignoreLease && !before) {
      throw new EtcdscopeError('key.notFound', { key });
    }
    return withCondition(cluster, { key: stored, current: before, revision }, guarded =>
      keyWrite(guarded, stored, content, { ...options, lease, before }, context),
    );
  },
  report: change => changeReport(putCapability.title, change),
};

/** Returns undefined if the key is to keep its lease. @throws EtcdscopeError `input.badLease`. */
async function chooseLease(
  source: Source,
  ttl: string | undefined,
  id: string | undefined,
  context: RunContext,
): Promise<WantedLease | undefined> {
  const seconds = parseTimeToLive(ttl ?? '');
  if (id === undefined) {
    return seconds === undefined ? undefined : { seconds };
  }
  return parseHexLeaseId(id) === 0n ? 'none' : { existing: await requireLease(source, id, context) };
}

/** @throws EtcdscopeError `key.notFound`. */
function planOnlyLease(
  cluster: ChangedCluster,
  key: Uint8Array,
  current: KeyValue | undefined,
  lease: WantedLease | undefined,
) {
  if (!lease) {
    const names = ['ignoreValue', 'lease', 'ttl'].map(optionName);
    return refusedChange(l10n.t('Nothing was written: {0} requires {1} or {2}, and takes no value.', ...names));
  }
  if (!current) {
    throw new EtcdscopeError('key.notFound', { key: keyText(key) });
  }
  return leaseChange(cluster, current, lease);
}

/** Returns undefined unless exactly one value is given. An empty pipe is usually that of a command that has failed. */
async function readContent(
  value: string | undefined,
  file: string | undefined,
  { readPipe }: RunContext,
): Promise<Uint8Array | undefined> {
  if (value !== undefined) {
    return file === undefined ? bytesFromText(value) : undefined;
  }
  return file === undefined || file === stdinPath
    ? readPipe?.(maxValueFileBytes)
    : withFilePurpose('value', readRegularFile(file, maxValueFileBytes));
}

interface WriteOptions extends Pick<ShapeType<typeof input>, 'exact' | 'skipValidation'> {
  /** Absent to keep the lease of the key. */
  readonly lease?: WantedLease | undefined;
  /** The state that the write replaces; undefined for a new key. */
  readonly before: KeyValue | undefined;
  /** True if the content is what to store, apart from its encryption. Unlike with `exact`, its format is reviewed. */
  readonly isEncoded?: boolean;
  /** Set if a person has typed the value, and can answer. As in the editor, its last line break is then kept. */
  readonly interactive?: {
    /** Asks about the objection of a review, if it has one. @throws EtcdscopeError `cancelled` if the user declines. */
    confirmObjection(review: WriteReview): Promise<void>;
  };
}

/**
 * Plans the write of one key. Unless it is `interactive`, it refuses what the editor would only warn about, because
 * `--yes` is given before a warning can be read.
 */
export async function keyWrite(
  cluster: ChangedCluster,
  key: Uint8Array,
  content: Uint8Array,
  options: WriteOptions,
  context: RunContext,
): Promise<ClusterChange> {
  try {
    return await checkedWrite(cluster, key, content, options, context);
  } catch (error) {
    throwUnless(error, 'edit.invalid');
    return refusedChange(
      l10n.t('Nothing was written.'),
      ...invalidValueLines(error, options.interactive ? undefined : 'exact'),
    );
  }
}

/** A value that is encoded, but not yet encrypted. */
type PreparedValue = Awaited<ReturnType<typeof prepareValue>>;

type SealedValue = Awaited<ReturnType<ChangedCluster['atRest']['seal']>>;

/** A write that is ready to be confirmed. */
interface CheckedWrite extends SealedValue, Pick<PreparedValue, 'trimmed' | 'layers'> {
  readonly key: Uint8Array;
  readonly before: KeyValue | undefined;
  readonly lease: WantedLease | undefined;
  readonly review: WriteReview;
}

async function checkedWrite(
  cluster: ChangedCluster,
  key: Uint8Array,
  content: Uint8Array,
  options: WriteOptions,
  context: RunContext,
): Promise<ClusterChange> {
  const { skipValidation = false, before } = options;
  const lease = before && options.lease && hasLease(before, options.lease) ? undefined : options.lease;
  const { atRest, configuration, store } = cluster;
  const target = { connectionId: configuration.id, key };
  const { given, stored, replaces, plaintext, trimmed, layers } = await prepareValue(cluster, target, content, options);
  const needsEncryption =
    before && !stored?.protection && (await atRest.providerCheck?.(configuration.id))?.(key, before.value) === false;
  if (stored && haveSameContent(stored.plaintext, plaintext) && !needsEncryption && !lease) {
    return noChange(l10n.t('{0} already has this value. Nothing was written.', quoted(key)));
  }
  const outdated = await outdatedTextSentences(store, { key, text: given.plaintext, current: before }, context);
  if (outdated.length > 0) {
    return refusedChange(...outdated);
  }
  // The value keeps its encryption key, which the API servers can read. They may not have loaded the first key of the
  // configuration yet.
  const { value, encryption } = await atRest.seal(target, plaintext, replaces ? { replaces, keepsKey: true } : {});
  const isNewObject = !before && isObjectKey(key, store.etcdPrefixes);
  if (!encryption && (replaces || given.protection || (isNewObject && (await isEncryptionInUse(store, key))))) {
    return refusedChange(plaintextRefusal(key));
  }
  if (encryption && !replaces && !skipValidation && !(await isEncryptionInUse(store, key, encryption))) {
    return refusedChange(
      l10n.t("Nothing was written: it would be encrypted with the key '{0}'.", shortened(encryption.keyName)),
      unusedKeyText(),
      l10n.t('To write it anyway, use {0}.', optionName('skipValidation')),
    );
  }
  const review = await reviewOn(cluster, [{ key, value, before }], { origin: 'edited', signal: context.signal });
  const refusal = refuseOnObjection(key, review, options);
  if (refusal) {
    return refusal;
  }
  await options.interactive?.confirmObjection(review);
  const change = await planWrite(cluster, { key, before, value, encryption, lease, review, trimmed, layers }, context);
  return withReview(cluster, change, review);
}

/** Decrypts the given and the stored value, and encodes the given one. */
async function prepareValue(
  cluster: ChangedCluster,
  target: ConnectionKey,
  content: Uint8Array,
  { exact = false, isEncoded = false, before, interactive }: WriteOptions,
) {
  const isExact = exact || isEncoded;
  const { atRest, store } = cluster;
  const { key } = target;
  const given = await decrypted(atRest, target, content);
  const opened = before && (await atRest.open(target, before.value));
  // A good value that is already encrypted repairs one that the configuration cannot decrypt.
  const isRepair = given.protection !== undefined && opened?.protection?.kind === 'locked';
  const stored = before && !isRepair ? await decrypted(atRest, target, before.value) : undefined;
  const trimmed =
    isExact || interactive || !stored
      ? undefined
      : withoutAddedLineEnd(key, given.plaintext, stored.plaintext, store.etcdPrefixes);
  const { plaintext: edited, layers } = await encoded(
    target,
    isExact && !given.protection ? content : (trimmed ?? given.plaintext),
    before && stored && { ...before, value: stored.plaintext },
    isExact,
    store.etcdPrefixes,
  );
  const generations = new Generations(objectReader(cluster));
  const plaintext = stored ? await generations.continue({ key, value: edited }, stored.plaintext) : edited;
  const replaces = isRepair ? given.protection : stored?.protection;
  return { given, stored, replaces, plaintext, trimmed, layers };
}

function refuseOnObjection(
  key: Uint8Array,
  review: WriteReview,
  { exact: isExact, skipValidation, interactive }: WriteOptions,
): ClusterChange | undefined {
  const { objection } = review;
  if (objection === 'placeholder' || objection === 'undecodable') {
    return refusedChange(l10n.t('Nothing was written.'), ...objectionLines(review));
  }
  if (objection && !skipValidation && !interactive && !(isExact && objection === 'unusual')) {
    const isOnlyHazards = hasOnlyHazards(review.remarks);
    const sentence = {
      refused: l10n.t('Nothing was written: the API server would refuse {0}.', quoted(key)),
      omitted: l10n.t('Nothing was written: {0} would be incomplete without the API server.', quoted(key)),
      unusual: l10n.t('Nothing was written: programs that read {0} can fail on this value.', quoted(key)),
    }[objection];
    return {
      ...refusedChange(
        isOnlyHazards ? l10n.t('Nothing was written: {0} can cause problems in Kubernetes.', quoted(key)) : sentence,
        l10n.t('To write it anyway, use {0}.', optionName('skipValidation')),
      ),
      consequences: [{ title: l10n.t('Reasons'), items: objectionLines(review).map(line => [line]) }],
    };
  }
  return undefined;
}

async function planWrite(
  cluster: ChangedCluster,
  { key, before, value, encryption, lease, review, trimmed, layers }: CheckedWrite,
  context: RunContext,
): Promise<ClusterChange> {
  const { configuration, store } = cluster;
  const described = await describeWrite(key, before?.value, value, store.etcdPrefixes, context, { showsValue: true });
  return {
    effects: [{ action: before ? 'overwrite' : 'create', key }],
    plan: planWithLease(cluster, { key, before, value }, lease),
    ...questionOf(configuration, {
      question: before ? l10n.t('Replace the value of {0}?', quoted(key)) : l10n.t('Create the key {0}?', quoted(key)),
      confirmLabel: before ? l10n.t('Replace') : l10n.t('Create'),
      lines: [
        routine(connectionLine(configuration)),
        bypassLine([{ key }], store.etcdPrefixes),
        routine(changeLine(described, [before?.value.length, value.length])),
        ...remarkLines(review.remarks.filter(({ isHazard }) => !isHazard)),
        trimmed &&
          l10n.t(
            'The line break at the end is not written, because the current value has none. To keep it, use {0}.',
            optionName('exact'),
          ),
        routine(before && l10n.t('Last changed at revision {0}.', numberText(before.modRevision))),
        routine(lease && describeWantedLease(lease)),
        typeof lease === 'object' && kubernetesLine([key], store.etcdPrefixes),
        before &&
          before.lease !== 0n &&
          (lease ? leftLeaseLine(before.lease) : l10n.t('The key keeps its lease and is deleted when it expires.')),
        routine(layers && l10n.t('Packed as the current value is: {0}.', layersText(layers))),
        routine(
          encryption &&
            l10n.t("Encrypted at rest by {0} with the key '{1}'.", encryption.provider, shortened(encryption.keyName)),
        ),
        routine(before && undoLine(cluster, 'memory')),
      ],
      extent: { existingKeys: before ? 1 : 0 },
    }),
    apply: async ({ writer }) => {
      const current = await writer(cluster);
      const written = await writeWithLease(current, lease, id =>
        writeIgnoringStatus(objectReader(cluster, current), before, state =>
          current.put(key, value, { ...expectedState(state), lease: id }),
        ),
      );
      const sentence = l10n.t('Wrote {0}, at revision {1}.', quoted(key), numberText(written.revision));
      const words = [keyText(key), String(written.revision)];
      const summary = before
        ? l10n.t('Updated {0} (revision {1})', ...words)
        : l10n.t('Created {0} (revision {1})', ...words);
      return { ...(await singleOutcome(cluster, key, { ...written, value }, sentence)), summary };
    },
  };
}

/** Encodes text as a save in the editor does. Other bytes stay as they are, except that an object keeps its uid. */
async function encoded(
  target: ConnectionKey,
  content: Uint8Array,
  before: KeyValue | undefined,
  isExact: boolean,
  etcdPrefixes: EtcdPrefixes,
): Promise<{ readonly plaintext: Uint8Array; readonly layers?: DocumentText['layers'] }> {
  const { key } = target;
  if (isExact || textFromBytes(content)?.includes('\0') !== false) {
    const [change] = before
      ? await withIdentities([{ key, value: content, lease: before.lease, before }], etcdPrefixes, {
          codec: plainCodec,
          keepsUids: true,
        })
      : [];
    return { plaintext: change?.value ?? before?.value ?? content };
  }
  const layers =
    before && !decodeContent(key, content, etcdPrefixes).layers
      ? decodeContent(key, before.value, etcdPrefixes).layers
      : undefined;
  return { plaintext: await encodeDocument({ target, content, layers }, before?.value, etcdPrefixes), layers };
}

/** Maximum number of problems that are named. */
const maxProblems = 5;

/** @param option The one with which the value can be written anyway. */
export function invalidValueLines(error: EtcdscopeError, option: string | undefined): Lines {
  if (isEditError(error)) {
    return error.problems
      .slice(0, maxProblems)
      .map(problem =>
        l10n.t('Line {0}, column {1}: {2}', String(problem.line), String(problem.column), editProblemSentence(problem)),
      );
  }
  return [
    describeInvalidValue(error),
    option &&
      l10n.t('Only if the programs that read this key accept these bytes, write them with {0}.', optionName(option)),
  ];
}

function describeInvalidValue(error: EtcdscopeError): string {
  const { reason, line, column } = error.facts;
  if (reason === 'brokenText') {
    return brokenSentence(error.facts);
  }
  return reason === 'badJson'
    ? l10n.t('The value was {0} and no longer is: see line {1}, column {2}.', 'JSON', String(line), String(column))
    : l10n.t('The new value or the current one is not text.');
}
