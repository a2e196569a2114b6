/** Everything that reads text or bytes from a cluster, a server or a file, as work on a text or a value. */

import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { schedules } from '#capabilities/backups/schedule/backupScript';
import { cronJobFiles } from '#capabilities/backups/schedule/cronJob';
import { readHexDump } from '#capabilities/browse/pastedValues';
import { keyQuery } from '#capabilities/search/shared/keyQuery';
import { keepLineEndings } from '#capabilities/values/lineEndings';
import { positionOfByte } from '#capabilities/values/shared/encodeDocument';
import { bytesFromText, emptyBytes, latin1FromBytes } from '#core/base/bytes';
import { describeError, isEtcdscopeError, throwUnless } from '#core/base/errors';
import { readPastedOutput } from '#core/diagnosis/internal/files/pastedOutput';
import { LogReader } from '#core/diagnosis/internal/logs/logReader';
import { judgeSettings } from '#core/diagnosis/internal/settings/judgeSettings';
import { readSource } from '#core/diagnosis/internal/settings/readSource';
import { readSettings } from '#core/diagnosis/settingsFile';
import { maxManifest } from '#core/diagnosis/staticPodManifest';
import { extractEncryptionConfiguration } from '#core/encryption/extractEncryptionConfiguration';
import { maxConfigurationCharacters } from '#core/encryption/internal/configuration/configurationText';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { parseEndpoints } from '#core/etcd/endpoint';
import { checkTlsMaterial } from '#core/etcd/internal/tlsMaterial';
import { translateWords } from '#core/etcd/internal/translateError';
import { maxReadAtOnce } from '#core/formats/configurationFile';
import { findBrokenText } from '#core/formats/findBrokenText';
import { guessLanguage } from '#core/formats/guessLanguage';
import type { JsonObject } from '#core/formats/json';
import { measureMessageFit } from '#core/formats/messageFit';
import { textOfMessagePack } from '#core/formats/messagePack';
import { messageTypeRegistry } from '#core/formats/messageType';
import { textOfBytes } from '#core/formats/notation';
import { ObjectText, unquoted } from '#core/formats/objectText';
import { outlineOfText } from '#core/formats/textOutline';
import { readMemberMetrics } from '#core/health/readMemberMetrics';
import { JsonObjects } from '#core/inspection/internal/dumps/jsonObjects';
import { hostNamesIn } from '#core/keyspace/hostNames';
import { keyFromPath, maxDocumentKey, pathFromKey } from '#core/keyspace/keyPath';
import { keyPattern } from '#core/keyspace/keyPattern';
import { keyText } from '#core/keyspace/keyText';
import { cutSpanAfterFirst } from '#core/keyspace/spans';
import { copiedNames } from '#core/kubernetes/copiedNames';
import { isEditableAsText } from '#core/kubernetes/dataEntries';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { findReferences } from '#core/kubernetes/findReferences';
import { AuditEvents } from '#core/kubernetes/internal/auditEvents';
import { cursorAt } from '#core/kubernetes/proposals';
import { describeStoredKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { isSecretText } from '#core/kubernetes/secretKeys';
import { shownMessage } from '#core/kubernetes/shownValue';
import { refusedFlags } from '#core/operations/etcdFlags';
import { areSameExceptUids } from '#core/restoration/sameExceptUids';
import { credentialsIn } from '#core/secrets/internal/credentials';
import { hideCredentials, withoutUrlCredentials } from '#core/secrets/internal/hideCredentials';
import { replaceOpaque } from '#core/secrets/internal/opaqueText';
import { isSecretName } from '#core/secrets/secretNames';
import { containsSecret } from '#core/secrets/secretText';
import { SmallMessage } from '#core/snapshot/internal/smallMessages';
import { decodeValue, decodeValueMetadata } from '#core/values/decodeValue';
import { describeChange } from '#core/values/describeChange';
import { fieldHistory, leafPaths } from '#core/values/fieldHistory';
import { packedTextsOf } from '#core/values/internal/packedTexts';
import { formatOneLineJson } from '#core/values/internal/plainJson/formatJson';
import { mergeJson } from '#core/values/internal/plainJson/mergeJson';
import { matchValues } from '#core/values/internal/search/matchValues';
import { maskValue } from '#core/values/maskValue';
import { mergeText } from '#core/values/mergeText';
import { textOfMessage } from '#core/values/messageDocument';
import { objectState } from '#core/values/objectState';
import { maxAtOnce, maxRenderedAtOnce } from '#core/values/textThread';
import { unpackValue } from '#core/values/unpackValue';
import { UsersAndRoles } from '#core/wal/internal/history/usersAndRoles';
import { eventsIn } from '#core/wal/internal/increments/incrementEvents';
import { LogRecords } from '#core/wal/internal/logRecords';
import { RequestReader } from '#core/wal/internal/requestReader';
import { readObjectLinks } from '#core/writes/objectLinks';
import { replaceUids } from '#core/writes/replaceUids';
import { keyFromInput } from '#report/keyInput';
import { markdownCode, markdownCodeBlock, markdownText } from '#report/writers/markdownText';
import { terminalWidth } from '#report/writers/terminalWidth';
import { advertisedUrlOf } from '#sources/tunnels/kubectl';
import { etcdOfApiServer } from '#sources/tunnels/nodeFinder';
import { labelledPlaintext } from '#vscode/encryption/audit/byteLabels';
import { hasTooManyBrackets } from '#vscode/values/opening/manyBrackets';
import { identityMismatches } from '#vscode/values/problems/identityMismatches';
import { watchOf } from '#vscode/watch/savedWatch';

export interface HostileWork<Input> {
  readonly name: string;
  /** Where texts of this length or more are not read by the extension host's own thread, or not at all. */
  readonly limit?: { readonly characters: number; readonly beyond: string };
  run(input: Input): unknown;
}

const inThread = { characters: maxAtOnce, beyond: 'in a thread' };
const rendered = { characters: maxRenderedAtOnce, beyond: 'in a thread' };
const inUri = { characters: maxDocumentKey, beyond: 'refused' };
const cut = { characters: 1024, beyond: 'cut' };
const refused = { characters: maxConfigurationCharacters, beyond: 'refused' };

const key = bytesFromText('/registry/configmaps/default/a');
const fieldQuery = { kind: 'field', path: ['a'], operator: '!=', value: 'b' } as const;
const atOnce = { maxMilliseconds: 50, maxParsed: maxAtOnce, maxUnpacked: maxRenderedAtOnce };

function configMap(data: JsonObject): JsonObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' }, data };
}

/** A well-known type that contains itself, lists and maps. */
const anyMessage = { name: 'google.protobuf.Value', schema: { descriptors: emptyBytes, digest: '' } };

const stored = decodeValue(key, encodeNew(key, JSON.stringify(configMap({ a: 'b' })), 'json', registryPrefixes));

/** Returns the result, or the error of a refusal: what that costs counts as well. */
function attempt(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    if (!isEtcdscopeError(error)) {
      throw error;
    }
    return error;
  }
}

export const workOnTexts: readonly HostileWork<string>[] = [
  { name: 'outline', run: outlineOfText },
  { name: 'credentials', run: text => [credentialsIn(text), isSecretName(text), replaceOpaque(text, text, () => '')] },
  { name: 'definition of a Secret', run: text => containsSecret(`${text} kind: Secret ${text}`, 'manifestValues') },
  { name: 'secret text', run: text => isSecretText(bytesFromText('/a'), text, registryPrefixes) },
  { name: 'message of an Event', run: text => shownMessage(text, [text.slice(0, 8)]) },
  {
    name: 'message with credentials',
    run: text =>
      ['password="aaaa', 'parse "postgres://a:', 'invalid port "', '%41 a:'].map(start => [
        hideCredentials(`${text} ${start}${text}@`),
        withoutUrlCredentials(`${start}${text}@`),
      ]),
  },
  {
    name: 'message that repeats the beginning of a credential',
    run: text =>
      ['://a:1/', 'a:b@', 'parse "ab://', 'etcdctl ', 'token=no '].map(unit =>
        hideCredentials(
          `${text
            .slice(0, 8)
            .concat(unit)
            .repeat(text.length / 64)}@`,
        ),
      ),
  },
  { name: 'field at the cursor', run: text => [cursorAt(`a\n${text}`, 0, 1), cursorAt(`{\n"a": 1\n${text}`, 1, 1)] },
  { name: 'place of a field', run: text => [new ObjectText(`a: ${text}`).placeOf(['a']), unquoted(text)] },
  { name: 'entry as text', run: text => isEditableAsText(bytesFromText(text)) },
  { name: 'flags of an API server', run: text => etcdOfApiServer(`--etcd-servers=https://${text} ${text}`) },
  {
    name: 'address of a pod',
    run: text => advertisedUrlOf({ spec: { containers: [{ args: [text], env: [{ name: 'A', value: text }] }] } }),
  },
  { name: 'language of a text', run: text => guessLanguage(`${text}\n${text}`) },
  {
    name: 'edit of a configuration file',
    limit: inThread,
    run: text =>
      ['a: 1\nb: 2\n', 'a = 1\nb = 2\n', 'a = b\nc = d\n', '<a></a>'].map(before => findBrokenText(before, text)),
  },
  {
    name: 'fields of a configuration file',
    limit: { characters: maxReadAtOnce, beyond: 'read by lines' },
    run: text =>
      ['password: x\n', 'password = "x"\n', 'password=x\na=', 'password: x\n# '].map(start =>
        maskValue(bytesFromText('/a'), bytesFromText(start + text), registryPrefixes),
      ),
  },
  {
    name: 'merge of a text',
    limit: inThread,
    run: text => mergeText(`a\n${text}\nb`, `c\n${text}\nb`, `a\n${text}\nd`),
  },
  { name: 'text that can be packed', run: text => unpackValue(bytesFromText(text)) },
  { name: 'bytes to edit', run: text => textOfBytes(bytesFromText(text), 'hex') },
  { name: 'line endings', run: text => keepLineEndings(`${text}\r\n`, `${text}x`) },
  { name: 'place of a problem', run: text => positionOfByte(bytesFromText(text), text.length) },
  { name: 'value', run: text => decodeValue(key, bytesFromText(text)) },
  {
    name: 'object with a long string, rendered',
    limit: rendered,
    run: text => {
      const decoded = decodeValue(key, bytesFromText(JSON.stringify(configMap({ a: text }))));
      return [renderYaml(decoded), renderJson(decoded)];
    },
  },
  {
    name: 'object with a long name, rendered',
    limit: rendered,
    run: text => {
      const decoded = decodeValue(key, bytesFromText(JSON.stringify(configMap({ [text]: 'a', [`${text}1`]: 'b' }))));
      return [renderYaml(decoded), renderJson(decoded)];
    },
  },
  {
    name: 'change of a value',
    run: text => {
      const fitting = cutForJson(text);
      const [before, after] = ['a', 'b'].map(data => bytesFromText(JSON.stringify(configMap({ text: fitting, data }))));
      return describeChange({ key, ...(before && { before }), ...(after && { after }) }, registryPrefixes);
    },
  },
  {
    name: 'change of the lines of a text',
    run: text =>
      describeChange(
        { key, before: bytesFromText(`a\n${text}\na`), after: bytesFromText(`b\n${text}\n${text}`) },
        registryPrefixes,
      ),
  },
  {
    name: 'change of many texts in an object',
    run: text => {
      const letters = [...'abcdefghijklmnopqrstuvwxyz'];
      // In JSON, each line takes three characters.
      const texts = Array.from({ length: Math.ceil(text.length / 1200) }, (_, index) =>
        Array.from({ length: 399 }, (_, line) => letters[(line * line + line * index) % letters.length]),
      );
      const [before, after] = [texts, texts.map(lines => lines.toReversed())].map(each =>
        bytesFromText(
          JSON.stringify(configMap(Object.fromEntries(each.map((lines, index) => [`${index}`, lines.join('\n')])))),
        ),
      );
      return describeChange({ key, ...(before && { before }), ...(after && { after }) }, registryPrefixes);
    },
  },
  {
    name: 'edit of a stored JSON object',
    limit: inThread,
    run: text => {
      const decoded = decodeValue(key, bytesFromText(JSON.stringify(configMap({ text }))));
      encodeEdit(decoded, JSON.stringify(configMap({ text, a: 'b' })), 'json');
    },
  },
  {
    name: 'plain JSON, formatted',
    limit: rendered,
    run: text => formatOneLineJson(decodeValue(key, bytesFromText(text))),
  },
  {
    name: 'plain JSON, merged',
    limit: inThread,
    run: text => {
      const value =
        decodeValue(key, bytesFromText(`[[${text}]]`)).format === 'json' ? `[${text}]` : JSON.stringify(text);
      return mergeJson(`{"a":${value}}`, `{"a":${value},"b":${value}}`, `{\n "a":${value},\n "c":1\n}`);
    },
  },
  { name: 'edit in JSON', limit: inThread, run: text => attempt(() => encodeEdit(stored, text, 'json')) },
  { name: 'edit in YAML', limit: inThread, run: text => attempt(() => encodeEdit(stored, text, 'yaml')) },
  {
    name: 'references',
    limit: inThread,
    run: text => findReferences(`apiVersion: v1\nkind: Pod\nspec:\n  nodeName: a\n${text}`, key, registryPrefixes),
  },
  { name: 'search for a field', limit: inThread, run: text => matchValues([bytesFromText(text)], fieldQuery, atOnce) },
  {
    name: 'copy of kubectl apply',
    run: text => {
      const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': text };
      const name = '\n    kubectl.kubernetes.io/last-applied-configuration: ';
      return copiedNames(`${name}${text}`, { metadata: { annotations } });
    },
  },
  { name: 'name of a key', run: text => keyText(bytesFromText(text)) },
  { name: 'URI of a key', limit: inUri, run: text => keyFromPath(pathFromKey(bytesFromText(text))) },
  {
    name: 'key of a restored watch',
    limit: { characters: 24 * 1024, beyond: 'refused' },
    run: text => watchOf({ connectionId: 'a', scope: 'key', path: `/${text}` }),
  },
  { name: 'typed key', run: text => attempt(() => keyFromInput(text)) },
  { name: 'names of hosts', limit: { characters: 64 * 1024, beyond: 'cut' }, run: text => hostNamesIn(text) },
  { name: 'search in a key', run: keyPattern('a*b?c') },
  {
    name: 'search in the key of an object',
    run: text => keyQuery('po a*b', registryPrefixes).matchOf(bytesFromText(`/registry/pods/${text}`)),
  },
  {
    name: 'place of a key in the registry',
    run: text =>
      [`/registry/${text}`, text]
        .map(bytesFromText)
        .map(each => [describeStoredKey(each, registryPrefixes), describeRegistryKey(each, registryPrefixes)]),
  },
  {
    name: 'parts of a level that begins with a key',
    run: text => {
      const first = bytesFromText(text);
      return cutSpanAfterFirst({ first, rangeEnd: Uint8Array.of(0xff, 0xff), count: 2 }, first);
    },
  },
  {
    name: 'log of etcd',
    run: text => {
      const reader = new LogReader('log');
      const starts = ['', '{"level":"fatal","msg":"', '{"level":"info","msg":"Running: ","args":["', 'panic: '];
      const old = ['request "', 'rejected connection from "a" (error "', 'failed to apply request '];
      for (const start of [...starts, ...old.map(message => `2026-12-26 12:00:00.0 W | etcdserver: ${message}`)]) {
        reader.add(Buffer.from(`${start}${text}\n`));
      }
      const { otherLines } = reader.finish();
      return [readSettings('', new Map([...otherLines, [0, '--data-dir=/a']])), readPastedOutput('', otherLines)];
    },
  },
  {
    name: 'settings of etcd',
    run: text => {
      const value = text.slice(0, maxManifest - 200);
      const files = [
        `name: a\ninitial-cluster: ${value}`,
        `[Service]\nExecStart=/usr/bin/etcd --listen-client-urls=${value}`,
        `ETCD_INITIAL_CLUSTER=${value}`,
        `kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --data-dir=${value}`,
      ].map(each => ({
        name: 'etcd.conf',
        runs: [],
        certificates: [],
        settings: { file: 'etcd.conf', kind: 'command', settings: [] } as const,
        source: readSource('etcd.conf', each),
      }));
      return judgeSettings({ name: 'a', isNamed: true, ids: new Set(), runs: [], files }, files);
    },
  },
  { name: 'metrics', run: text => readMemberMetrics(Buffer.from(text), 0) },
  {
    name: 'label of a metric',
    run: text => readMemberMetrics(Buffer.from(`etcd_network_active_peers{Remote="${text}"} 1\n`), 0),
  },
  { name: 'value of a metric', run: text => readMemberMetrics(Buffer.from(`process_open_fds ${text}\n`), 0) },
  { name: 'keys inside a document', limit: refused, run: text => attempt(() => extractEncryptionConfiguration(text)) },
  { name: 'events of an audit log', run: text => new AuditEvents(() => undefined).read(Buffer.from(text)) },
  { name: 'encryption configuration', limit: refused, run: text => attempt(() => parseEncryptionConfiguration(text)) },
  {
    name: 'timeout in an encryption configuration',
    limit: refused,
    run: text => attempt(() => parseEncryptionConfiguration(configurationOf(['secrets'], text))),
  },
  {
    name: 'resources of an encryption configuration',
    limit: refused,
    run: text => attempt(() => parseEncryptionConfiguration(configurationOf(text.match(/[\s\S]{1,4}/g) ?? []))),
  },
  { name: 'names before an encrypted value', run: text => parseAtRest(bytesFromText(`k8s:enc:${text}`)) },
  { name: 'address of a server', run: text => attempt(() => parseEndpoints([text], false)) },
  {
    name: 'image of a pod',
    run: image => cronJobFiles({ connection: { name: 'a', endpoints: [] }, schedule: schedules.daily }, { image }),
  },
  { name: 'error of a server', run: text => translateWords(text, {}) },
  { name: 'message of any error', run: text => describeError(new Error(`a\n    at ${text}`)) },
  {
    name: 'certificate file',
    run: text => attempt(() => checkTlsMaterial({ ca: `-----BEGIN CERTIFICATE-----${text}` })),
  },
  {
    name: 'the flags in a manifest of etcd',
    run: text => refusedFlags(text, { from: '3.6', to: '3.7', isDowngrade: false }),
  },
  { name: 'Markdown', limit: cut, run: text => [markdownText(text), markdownCode(text), markdownCodeBlock([text])] },
  { name: 'widths in a terminal', limit: cut, run: terminalWidth },
];

function readObjects(text: string): void {
  try {
    Array.from(new JsonObjects(text).read());
  } catch (error) {
    throwUnless(error, 'dump.invalid');
  }
}

export const workOnValues: readonly HostileWork<Uint8Array>[] = [
  { name: 'JSON of etcdctl', run: value => readObjects(`{"header":${latin1FromBytes(value)}`) },
  { name: 'hex dump', run: value => readHexDump(Buffer.concat([Buffer.from('00000000  '), value]), 2 ** 20) },
  { name: 'change of users', run: value => new UsersAndRoles(new Map()).apply(new SmallMessage(value)) },
  { name: 'next record of a log', run: value => new LogRecords(Buffer.from(value)).skipCorrupted() },
  { name: 'document', run: value => identityMismatches(key, decodeValue(key, value), registryPrefixes) },
  {
    name: 'document, rendered',
    limit: rendered,
    run: value => renderYaml(decodeValue(key, value), { hideManagedFields: true }),
  },
  {
    name: 'search in a value',
    limit: rendered,
    run: value => [{ kind: 'text', text: 'a' } as const, fieldQuery].map(query => matchValues([value], query, atOnce)),
  },
  {
    name: 'blame',
    limit: { characters: 256 * 1024, beyond: 'refused' },
    run: value => {
      const states = [value, Uint8Array.from(value)].map(each => objectState(key, each, false, registryPrefixes));
      const [path = []] = leafPaths(states[0]?.fields ?? null);
      return fieldHistory(states, path);
    },
  },
  { name: 'metadata', run: decodeValueMetadata },
  { name: 'layers', run: value => unpackValue(value) },
  { name: 'packed texts', run: value => packedTextsOf([value]) },
  { name: 'protobuf message', limit: inThread, run: value => textOfMessage(value, anyMessage) },
  {
    name: 'type of a protobuf message',
    run: value => measureMessageFit(value, FileDescriptorSetSchema, messageTypeRegistry(anyMessage.schema)),
  },
  { name: 'MessagePack', run: textOfMessagePack },
  { name: 'uids', run: value => replaceUids(value, new Map([['', '']])) },
  { name: 'links to other objects', run: readObjectLinks },
  { name: 'uids that differ', run: value => areSameExceptUids(key, value, Uint8Array.from(value), registryPrefixes) },
  { name: 'brackets', run: hasTooManyBrackets },
  {
    name: 'change',
    run: value => describeChange({ key, before: value, after: value.subarray(0, value.length - 1) }, registryPrefixes),
  },
  { name: 'entry of a write-ahead log', run: value => new RequestReader(Buffer.from(value)).read(0, value.length) },
  { name: 'incremental backup', run: value => [...eventsIn(Buffer.from(value))] },
  { name: 'raw bytes', run: value => labelledPlaintext(value, decodeValue(emptyBytes, value)) },
];

/**
 * So much of a text that its JSON is as long as the text: a control character takes six, and etcd takes no longer
 * value.
 */
function cutForJson(text: string): string {
  return text.slice(0, (text.length * text.length) / JSON.stringify(text).length);
}

function configurationOf(resources: readonly string[], timeout = '3s'): string {
  const kms = { name: 'a', endpoint: 'unix:///a', timeout };
  return JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources, providers: [{ kms }] }],
  });
}
