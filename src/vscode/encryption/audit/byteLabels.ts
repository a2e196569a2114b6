import * as l10n from '@vscode/l10n';
import { bytesFromText, indexOfBytes } from '#core/base/bytes';
import { isRecord } from '#core/base/collections';
import type { AtRestEnvelope, EnvelopePartName, EnvelopeProblemCode } from '#core/encryption/atRestEnvelope';
import { keyText } from '#core/keyspace/keyText';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { numberText, shortened } from '#report/messageText';
import { byteCountText, type LabelledBytes, type Tone } from './rawBytesText';

const tones: Readonly<Record<EnvelopePartName, Tone>> = {
  prefix: 'name',
  provider: 'name',
  version: 'name',
  keyName: 'key',
  separator: 'other',
  iv: 'nonce',
  nonce: 'nonce',
  tag: 'tag',
  ciphertext: 'ciphertext',
  dekLength: 'other',
  encryptedDek: 'key',
  encryptedData: 'ciphertext',
  info: 'nonce',
  fieldHeader: 'other',
  keyId: 'key',
  annotation: 'other',
  dekSourceType: 'other',
  unknownField: 'other',
  rest: 'other',
};

/** Returns the parts of an envelope with their names. A separator is included in the part before it. */
export function labelledEnvelope({ parts }: AtRestEnvelope): readonly LabelledBytes[] {
  const names = partNames();
  const runs: LabelledBytes[] = [];
  for (const { name, start, end } of parts) {
    const before = runs.at(-1);
    if (name === 'separator' && before) {
      runs[runs.length - 1] = { ...before, end, label: l10n.t('{name} and a colon', { name: before.label }) };
    } else {
      runs.push({ start, end, label: names[name], tone: tones[name] });
    }
  }
  return runs;
}

/** Returns the facts of an envelope, one per line: names, lengths, and what an API server would reject. */
export function envelopeFacts(envelope: AtRestEnvelope): readonly string[] {
  const { provider, version, keyName, encryptedObject, problem } = envelope;
  const name = JSON.stringify(shortened(keyName));
  const facts = [
    provider === 'kms'
      ? l10n.t('Encrypted at rest by {provider} {version} with the plugin {name}', { provider, version, name })
      : l10n.t('Encrypted at rest by {provider} {version} with the key {name}', { provider, version, name }),
  ];
  if (encryptedObject) {
    const { keyId, dekSourceType, encryptedDekSource, annotations } = encryptedObject;
    facts.push(
      l10n.t('Key ID: {keyId}', { keyId: shortened(printableText(keyId)) }),
      l10n.t('Encrypted data key source: type {type} ({meaning}), {bytes}', {
        type: numberText(dekSourceType),
        meaning: dekSourceMeaning(dekSourceType),
        bytes: byteCountText(encryptedDekSource.length),
      }),
    );
    for (const [annotation, content] of [...annotations].slice(0, 20)) {
      const text = shortened(keyText(content.subarray(0, 400)));
      facts.push(l10n.t('Annotation {name}: {text}', { name: shortened(printableText(annotation)), text }));
    }
  }
  if (problem) {
    const { offset } = problem;
    facts.push(
      l10n.t('An API server cannot read it: {problem} (at byte {offset})', {
        problem: problemTexts()[problem.code],
        offset: String(offset),
      }),
    );
  }
  return facts;
}

function printableText(text: string): string {
  return keyText(bytesFromText(text));
}

/** The values of `EncryptedDEKSourceType` in KMS v2. */
const dekSourceTypes = { aesGcmKey: 0, hkdfSeed: 1 } as const;

function dekSourceMeaning(type: number): string {
  switch (type) {
    case dekSourceTypes.aesGcmKey:
      return l10n.t('AES-GCM key');
    case dekSourceTypes.hkdfSeed:
      return l10n.t('seed for HKDF-SHA256');
    default:
      return l10n.t('unknown');
  }
}

function partNames(): Readonly<Record<EnvelopePartName, string>> {
  return {
    prefix: l10n.t('Prefix of every encrypted value'),
    provider: l10n.t('Provider'),
    version: l10n.t('Version'),
    keyName: l10n.t('Key name'),
    separator: l10n.t('Separator'),
    iv: l10n.t('Initialization vector (IV)'),
    nonce: l10n.t('Nonce'),
    tag: l10n.t('Authentication tag'),
    ciphertext: l10n.t('Ciphertext'),
    dekLength: l10n.t('Length of the encrypted data key'),
    encryptedDek: l10n.t('Encrypted data key'),
    encryptedData: l10n.t('Encrypted data: nonce or IV, ciphertext, tag'),
    info: l10n.t('Key derivation info'),
    fieldHeader: l10n.t('Protobuf field header'),
    keyId: l10n.t('Key ID'),
    annotation: l10n.t('Annotation'),
    dekSourceType: l10n.t('Type of the data key source'),
    unknownField: l10n.t('Unknown field'),
    rest: l10n.t('Unknown'),
  };
}

function problemTexts(): Readonly<Record<EnvelopeProblemCode, string>> {
  return {
    badPrefix: l10n.t('provider or version is not terminated'),
    badKeyName: l10n.t('the key name is not terminated'),
    shortBody: l10n.t('too short'),
    partialBlock: l10n.t('the last block is incomplete'),
    badLength: l10n.t('a length exceeds the value'),
    badProtobuf: l10n.t('not a protobuf message'),
    missingField: l10n.t('a field is missing'),
    fieldTooLong: l10n.t('a field is too long'),
    unknownDekSourceType: l10n.t('unknown type of data key source'),
  };
}

/** The maximum number of entries of a Secret that are searched for in its value. */
const maxEntries = 100;

/**
 * Returns the parts of an unencrypted value. For a Secret, they mark where its data is readable; any other value is a
 * single part. The data is found by searching for its stored bytes, so the marked bytes are exactly those that an
 * attacker could read.
 */
export function labelledPlaintext(value: Uint8Array, decoded: DecodedValue): readonly LabelledBytes[] {
  const found = secretEntries(decoded)
    .flatMap(({ name, stored }) => {
      const start = stored.length === 0 ? -1 : indexOfBytes(value, stored);
      const label = l10n.t('Readable, {name}', { name: shortened(printableText(name)) });
      return start < 0 ? [] : [{ start, end: start + stored.length, label, tone: 'readable' as const }];
    })
    .sort((a, b) => a.start - b.start || b.end - a.end);
  const runs: LabelledBytes[] = [];
  let at = 0;
  const fill = (end: number) => {
    if (end > at) {
      runs.push({ start: at, end, label: l10n.t('In plaintext'), tone: 'other' });
    }
  };
  for (const run of found) {
    if (run.start >= at) {
      fill(run.start);
      runs.push(run);
      at = run.end;
    }
  }
  fill(value.length);
  return runs;
}

/** Returns the data of a Secret as it is stored: protobuf contains the bytes, JSON and YAML their base64 encoding. */
function secretEntries({ object, kind, format }: DecodedValue): readonly { name: string; stored: Uint8Array }[] {
  const data = kind === 'Secret' && isRecord(object) ? object.data : undefined;
  if (!isRecord(data)) {
    return [];
  }
  return Object.entries(data)
    .slice(0, maxEntries)
    .flatMap(([name, text]) =>
      typeof text === 'string'
        ? [{ name, stored: format === 'kubernetes-protobuf' ? Buffer.from(text, 'base64') : bytesFromText(text) }]
        : [],
    );
}
