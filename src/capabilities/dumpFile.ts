/** Reads the text files of keys that `import` and `diff` take. */

import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { fullPath, readFileStart, streamRegularFile } from '#core/base/regularFile';
import { isUtf16 } from '#core/base/textFile';
import { type DumpOptions, dumpFormats, type KeyDump } from '#core/inspection/keyDump';
import type { DumpStream } from '#core/inspection/parseDump';
import { fileFormatOf } from '#core/snapshot/fileFormat';
import { field, inTerminal } from './capability';
import { isPlanFile } from './fileKinds';

/** The input fields for `DumpOptions`. */
export const dumpFields = () => ({
  format: field.choice(
    l10n.t(
      'The format of a file of keys, if it is not recognized: jsonl of an export, the JSON of etcdctl, or a flat map in JSON or YAML.',
    ),
    ...dumpFormats,
  ),
  partial: inTerminal(field.flag(l10n.t('Accepts an export that lacks lines, such as one that you have filtered.'))),
});

export interface DumpFile extends KeyDump {
  /** What makes its keys doubtful, as sentences. */
  readonly warnings: readonly string[];
}

/** @throws EtcdscopeError `file.unreadable`, and as {@link readDump}. */
export async function readDumpFile(path: string, options: DumpOptions = {}): Promise<DumpFile> {
  if ((await stat(fullPath(path)).catch(() => undefined))?.isDirectory()) {
    throw new EtcdscopeError('dump.unsupported', { path, format: 'folder' });
  }
  const { start, size } = await readFileStart(path, (await loadParser()).dumpStartBytes);
  return readDump({ start, size, chunks: streamRegularFile(path) }, path, options);
}

/**
 * @param path For errors. Undefined for the standard input.
 * @throws EtcdscopeError as `parseDump` does, with the fact `path`.
 */
export async function readDump(
  file: Buffer | DumpStream,
  path: string | undefined,
  options: DumpOptions,
): Promise<DumpFile> {
  const { parseDump } = await loadParser();
  const start = 'chunks' in file ? file.start : file;
  const dump = await parseDump(file, options).catch((error: unknown) => {
    throw describeFile(error, start, path);
  });
  const warnings = presentItems([
    dump.isIncomplete && l10n.t('This file is incomplete: it says that it lacks keys.'),
    // Windows PowerShell decodes the output of a program with the code page of the console.
    isUtf16(start) &&
      dump.isAscii === false &&
      l10n.t(
        'This file is in UTF-16. If Windows PowerShell wrote it with >, characters that are not ASCII can be wrong. Check them first.',
      ),
  ]);
  return { ...dump, warnings };
}

/** This loads the parser of YAML. */
const loadParser = () => import('#core/inspection/parseDump');

/** Adds the path to an error of the parser, and the format of a file that is not text. */
function describeFile(error: unknown, start: Uint8Array, path: string | undefined): unknown {
  if (!isEtcdscopeError(error) || error.code === 'file.unwritable') {
    return error;
  }
  if (isPlanFile(start)) {
    return new EtcdscopeError('dump.unsupported', { path, format: 'plan' });
  }
  const binaryFormat = error.facts.format === 'binary' ? nameBinaryFormat(start) : undefined;
  return new EtcdscopeError(error.code, { ...error.facts, ...(binaryFormat && { format: binaryFormat }), path });
}

function nameBinaryFormat(bytes: Uint8Array): string | undefined {
  const format = fileFormatOf(bytes);
  if (format === 'database' || format === 'sqlite') {
    return 'snapshot';
  }
  return format === undefined || ['log', 'zeros', 'utf16', 'dump'].includes(format) ? undefined : 'packed';
}
