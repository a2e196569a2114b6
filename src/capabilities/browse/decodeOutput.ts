import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { keyText } from '#core/keyspace/keyText';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { type RenderOptions, renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { listUnnamedFields } from '#core/values/unnamedFields';
import { decodeContent } from '#core/values/unpackValue';
import type { RunContext } from '../capability';
import { describeUndecodedPart } from '../undecodedParts';
import { UnnamedFieldNotes } from '../unnamedFieldNotes';
import { readDumpedKeys, readHexDump } from './pastedValues';

const lineFeed = 0x0a;
const maxKeyLine = 2000;

/** Bytes. etcd accepts 1.5 MiB by default. */
const maxDumpedBytes = 32 * 1024 ** 2;

export interface DecodedOutput {
  readonly text: string;
  /** Absent if everything was decoded. */
  readonly problem?: 'terminal' | 'notWhole' | 'noKind' | 'encrypted' | 'noKeys' | undefined;
  /** Says which fields cannot be named. Absent if there are none. */
  readonly note?: string | undefined;
}

/**
 * Decodes what `etcdctl get` prints: its JSON, or one value with or without the line of its key and the line end after
 * it, also through `hexdump -C`.
 * @param decrypt AES-GCM and KMS require the key.
 * @throws EtcdscopeError `encryption.locked` for a single value.
 */
export async function decodeOutput(
  output: Buffer,
  format: 'yaml' | 'json',
  options: RenderOptions,
  decrypt: RunContext['decrypt'],
): Promise<DecodedOutput> {
  const decode = async (key: Uint8Array, value: Uint8Array) =>
    decodeContent(key, (isEncryptedAtRest(value) && (await decrypt?.({ key, value }))) || value, undefined);
  const keyValues = await readDumpedKeys(output);
  if (!keyValues) {
    return decodeValueOutput(readHexDump(output, maxDumpedBytes) ?? output, format, options, decode);
  }
  const entries: DecodedEntry[] = [];
  for (const { key, value } of keyValues) {
    entries.push({ key, content: await decode(key, value) });
  }
  return {
    text: format === 'json' ? renderEntriesAsJson(entries, options) : renderEntriesAsYaml(entries, options),
    problem: findProblem(entries),
    note: describeUnnamedFields(entries),
  };
}

async function decodeValueOutput(
  output: Buffer,
  format: 'yaml' | 'json',
  options: RenderOptions,
  decode: (key: Uint8Array, value: Uint8Array) => Promise<DecodedValue>,
): Promise<DecodedOutput> {
  const keyLine =
    /^\/\S+\r?\n(?=k8s[\0:]|\0k8s|\{"|apiVersion:|\xd9\xd9\xf7)/.exec(output.toString('latin1', 0, maxKeyLine))?.[0] ??
    '';
  const key = bytesFromText(keyLine.trimEnd());
  const whole = output.subarray(keyLine.length);
  // A terminal has then also changed each byte of a binary value that looks like a line end.
  if (keyLine.endsWith('\r\n') && !/^[{a]/.test(whole.toString('latin1', 0, 1))) {
    return { text: '', problem: 'terminal' };
  }
  const asGiven = await decode(key, whole);
  // The last byte of a value itself can be that of a line end.
  const isRight =
    whole.at(-1) !== lineFeed || (!asGiven.problem && asGiven.format !== 'encrypted' && asGiven.format !== 'binary');
  const content = isRight ? asGiven : await decode(key, whole.subarray(0, -1));
  if (content.format === 'encrypted') {
    throw new EtcdscopeError('encryption.locked', { key: keyText(key), ...content.atRest });
  }
  const isWhole = !content.problem && (format === 'yaml' || content.object !== undefined);
  return {
    text: withLineEnd((format === 'json' ? renderJson : renderYaml)(content, options)),
    problem: isWhole ? undefined : explainUndecoded(content, whole),
    note: describeUnnamedFields([{ key, content }]),
  };
}

/** @param given The bytes as they were given, with the line end after the value. */
function explainUndecoded({ kind, problem }: DecodedValue, given: Buffer): DecodedOutput['problem'] {
  // A terminal puts a carriage return before every line feed, and each object in protobuf contains a line feed.
  const text = given.toString('latin1');
  if (problem && text.startsWith('k8s\0\r\n') && !/(?<!\r)\n/.test(text)) {
    return 'terminal';
  }
  return kind === undefined && (!problem || problem.code === 'badEnvelope') ? 'noKind' : 'notWhole';
}

interface DecodedEntry {
  readonly key: Uint8Array;
  readonly content: DecodedValue;
}

function describeUnnamedFields(entries: readonly DecodedEntry[]): string | undefined {
  const notes = new UnnamedFieldNotes();
  for (const { key, content } of entries) {
    notes.add(key, listUnnamedFields(content));
  }
  return notes.takeSentence();
}

function findProblem(entries: readonly DecodedEntry[]): DecodedOutput['problem'] {
  if (entries.length === 0) {
    return 'noKeys';
  }
  if (entries.some(({ content }) => content.format === 'encrypted')) {
    return 'encrypted';
  }
  return entries.some(({ content }) => content.problem) ? 'notWhole' : undefined;
}

function renderEntriesAsYaml(entries: readonly DecodedEntry[], options: RenderOptions): string {
  return entries
    .map(({ key, content }) => `# ${keyText(key)}\n${withLineEnd(renderYaml(content, options))}`)
    .join('---\n');
}

/** The text of each object is kept, because JSON.parse would round its large numbers. */
function renderEntriesAsJson(entries: readonly DecodedEntry[], options: RenderOptions): string {
  const items = entries.map(({ key, content }) => {
    const text = renderJson(content, options);
    const value = content.object === undefined ? JSON.stringify(text) : text.trimEnd().replaceAll('\n', '\n    ');
    const gap = describeUndecodedPart(content);
    const incomplete = gap ? `,\n    "incomplete": ${JSON.stringify([gap])}` : '';
    return `\n  {\n    "key": ${JSON.stringify(keyText(key))},\n    "value": ${value}${incomplete}\n  }`;
  });
  return `[${items.join(',')}\n]\n`;
}

function withLineEnd(text: string): string {
  return text.endsWith('\n') ? text : `${text}\n`;
}
