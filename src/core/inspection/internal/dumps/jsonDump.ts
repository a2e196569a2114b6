/** Decides which format a JSON text has, and reads its keys. */

import { EtcdscopeError } from '../../../base/errors';
import { yieldIfDue } from '../../../base/eventLoop';
import type { ValueFile } from '../../../base/valueFile';
import { canBeEncoded, decodeBase64, looksLikePath } from '../../../keyspace/keyRecord';
import type { DumpFormat, DumpOptions, KeyDump } from '../../keyDump';
import { createLineError } from './dumpedKeys';
import { type DumpRecord, RecordKeys, toRecord } from './dumpRecords';
import { FoundMarks } from './exportMarks';
import { type DumpObject, JsonObjects } from './jsonObjects';
import { jsonParts, refuseLongText } from './jsonParts';
import { readMap } from './mapDump';

/** What has been read of a text so far. */
class JsonContent {
  /** Those whose keys were not taken yet. */
  readonly records: DumpRecord[] = [];
  readonly marks = new FoundMarks();
  /** True if the records are in a response of etcdctl. */
  isResponse = false;
  isIncomplete = false;
  /** The first part of the text. */
  start = '';
  private first: DumpObject | undefined;
  private objects = 0;
  private line = 1;

  /** The object of the only record, if that is the whole text. */
  get only(): DumpObject | undefined {
    return this.objects === 1 && this.records.length === 1 && !this.first?.isInList ? this.first : undefined;
  }

  async add(part: string): Promise<void> {
    const objects = new JsonObjects(part, this.line);
    this.start ||= part;
    for (const object of objects.read()) {
      this.first ??= object;
      if (++this.objects % 100 === 0) {
        await yieldIfDue();
      }
      if (isEtcdctlResponse(object)) {
        this.isResponse = true;
        this.isIncomplete ||= object.fields.some(({ name, text }) => name === 'more' && text === 'true');
      } else if (isIncompleteMark(object)) {
        this.isIncomplete = true;
      } else {
        this.records.push(toRecord(object));
        this.marks.add(object);
      }
    }
    this.line = objects.line;
  }
}

/**
 * Reads the keys of an export as they come. Any other text is read to its end before its format is decided.
 * @throws EtcdscopeError `dump.invalid`, `dump.ambiguous`, `dump.partial`, `file.unreadable`, `file.unwritable`.
 */
export async function parseJsonDump(
  chunks: AsyncIterable<string>,
  { format: stated, partial }: DumpOptions,
  valueFile: ValueFile | undefined,
): Promise<KeyDump> {
  const content = new JsonContent();
  const { records, marks } = content;
  let taken: RecordKeys | undefined;
  let characters = 0;
  for await (const part of jsonParts(chunks)) {
    await content.add(part);
    if (stated === undefined) {
      marks.refuseLaterVersion();
    }
    const canTell = !taken && records.length > 1 && characters < maxUndecided;
    if (canTell && (stated === undefined ? isCertainlyText(content) : stated === 'jsonl')) {
      taken = new RecordKeys('jsonl', valueFile);
    }
    if (taken) {
      if (stated === undefined) {
        refuseOtherRecords(content, 'jsonl');
      }
      takeRecords(records, taken);
    } else {
      characters += part.length;
      refuseLongText(characters);
    }
  }
  const format = taken?.format ?? stated ?? recognizeFormat(content);
  if (format === 'map') {
    if (!content.only) {
      throw createLineError('map', records[1]?.line ?? 1, 'severalMaps');
    }
    return readMap(content.only.fields, 'map', stated !== undefined);
  }
  taken ??= new RecordKeys(format, valueFile);
  takeRecords(records, taken);
  const read = taken.content;
  if (!partial) {
    marks.refusePartial(read.keys.length);
  }
  return { ...read, isIncomplete: content.isIncomplete || marks.isIncomplete, prefix: marks.findPrefix(read.keys) };
}

/** Characters. The first two records of an export are shorter, also with the largest values. */
const maxUndecided = 16 * 1024 * 1024;

function takeRecords(records: DumpRecord[], keys: RecordKeys): void {
  for (const record of records.splice(0)) {
    keys.add(record);
  }
}

/** Returns true if the first records show that the file has the format of an export, whatever follows. */
function isCertainlyText({ records, isResponse }: JsonContent): boolean {
  const shown = records.find(({ format }) => format)?.format;
  const hasTextKey = records.some(({ key }) => key && !decodeBase64(key.text));
  const isWellFormed = records.every(({ key, hasUnknownField }) => key && !hasUnknownField);
  return !isResponse && (shown === 'jsonl' || (shown === undefined && hasTextKey && isWellFormed));
}

function isEtcdctlResponse({ fields, isInList }: DumpObject): boolean {
  return (
    !isInList &&
    fields.some(({ kind }) => kind === 'nested') &&
    fields.every(({ name }) => name === 'header' || name === 'kvs' || name === 'count' || name === 'more')
  );
}

/** In version 1 of the format, an incomplete export ends with a line that has no key. */
function isIncompleteMark({ fields: [field, other] }: DumpObject): boolean {
  return field?.name === 'incomplete' && field.kind === 'nested' && !other;
}

const createDoubt = (reason: string) => new EtcdscopeError('dump.ambiguous', { reason });

function recognizeFormat(content: JsonContent): DumpFormat {
  const { records, only, isResponse, start } = content;
  const [first] = records;
  if (only && first && isMap(first, start)) {
    return 'map';
  }
  const shown = isResponse ? 'etcdctl' : records.find(({ format }) => format)?.format;
  refuseOtherRecords(content, shown);
  if (shown === 'etcdctl') {
    refuseChangedResponse(records);
  } else if (shown === undefined && looksEncoded(records)) {
    throw createDoubt('base64');
  }
  return shown ?? 'jsonl';
}

function refuseOtherRecords({ records, isResponse }: JsonContent, shown: DumpRecord['format']): void {
  for (const { line, key, keyBase64, format = shown, hasUnknownField } of records) {
    if (!key && !keyBase64) {
      throw createLineError(shown ?? 'json', line, 'noKey');
    }
    // A later release of etcd can add a field. Elsewhere, it shows the export of a different program, such as Consul.
    if (format !== shown || (hasUnknownField && !isResponse)) {
      throw createLineError(shown ?? 'json', line, 'unknownField');
    }
  }
}

/** Decides about a file of one object, which can be a record, or a map with keys such as `key` and `value`. */
function isMap({ key, keyBase64, value, format, hasUnknownField }: DumpRecord, text: string): boolean {
  if ((!key && !keyBase64) || (hasUnknownField && !value && !format)) {
    return true;
  }
  const isExportedLine = /^\{"key":"[^\n]*\n?$/.test(text);
  if (hasUnknownField || (format === undefined && !isExportedLine)) {
    throw createDoubt('singleObject');
  }
  return false;
}

/** A selection such as `jq '.kvs[] | {key, value}'` leaves nothing that shows the format. */
function looksEncoded(records: readonly DumpRecord[]): boolean {
  const pairs = records.map(({ key, value }) => [key?.text ?? '', value?.kind === 'string' ? value.text : ''] as const);
  return pairs.every(([key]) => decodeBase64(key)) && pairs.some(pair => canBeEncoded(...pair));
}

/** An import of these would write empty values, or bytes that were decoded twice. */
function refuseChangedResponse(records: readonly DumpRecord[]): void {
  if (records.length === 0) {
    return;
  }
  if (records.every(({ value }) => value?.kind !== 'string')) {
    throw createDoubt('noValues');
  }
  if (records.every(({ key }) => looksLikePath(key?.text ?? ''))) {
    throw createDoubt('decoded');
  }
}
