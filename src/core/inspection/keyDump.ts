/** The keys in a text file: what `parseDump` returns. */

import type { KeyValue } from '../base/keyValue';
import type { InValueFile } from '../base/valueFile';

/**
 * `jsonl`: the JSON Lines of an export, see `keyRecord`. `etcdctl`: the output of `etcdctl get -w json`, or the entries
 * of its list `kvs`. `map`: one object in JSON or YAML, whose names are the keys.
 */
export const dumpFormats = ['jsonl', 'etcdctl', 'map'] as const;
export type DumpFormat = (typeof dumpFormats)[number];

/** What the user says about a file. */
export interface DumpOptions {
  /** Absent to recognize it. */
  readonly format?: DumpFormat | undefined;
  /** True to accept an export of which lines are missing. */
  readonly partial?: boolean | undefined;
}

/** Bytes of a pipe, or of a file that is no export. All of its text is in memory at once. */
export const maxDumpBytes = 256 * 1024 * 1024;

/** Bytes. The parser takes about a second for each megabyte, and cannot pause. */
export const maxYamlBytes = 8 * 1024 * 1024;

export interface DumpedKey extends Pick<KeyValue, 'key' | 'value'>, InValueFile {
  /** 0n for none. Absent in a map, which cannot say. */
  readonly lease?: bigint;
}

export interface KeyDump {
  readonly format: DumpFormat;
  /** In the order of the file, each once. */
  readonly keys: readonly DumpedKey[];
  /** The seconds that each lease had left, by its ID. Only an export has them. */
  readonly timesToLive: ReadonlyMap<bigint, number>;
  /** Present if the file is an export of all keys with this prefix. */
  readonly prefix?: Uint8Array | undefined;
  /** True if the file says that it lacks keys. */
  readonly isIncomplete: boolean;
  /** False if the text of the file has other characters. */
  readonly isAscii?: boolean;
  /** True if a program has probably rounded the IDs of its leases: see `looksRounded`. */
  readonly hasRoundedLeases: boolean;
}

/** The first lines of the exports that cannot be imported, by which they are recognized. */
export const exportHeaders = {
  yaml: '# Exported by etcdscope for reading, without leases. To import keys, export them as JSON Lines.',
  script: '#!/usr/bin/env bash\n# Writes the exported keys',
} as const;

/**
 * `zeroByte`: a script omits the key, because no shell can pass it. `unknownTime`: the time to live of its lease is
 * unknown. A script then omits the key too, because it would never expire.
 */
export type ExportGap = 'zeroByte' | 'unknownTime';
