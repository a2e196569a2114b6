import { bytesFromText, latin1FromBytes, textFromBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import type { DumpedKey, DumpFormat } from '../../keyDump';

/** What is wrong with a line. The texts of `dump.invalid` describe each. */
export type DumpProblem =
  | 'syntax'
  | 'noKey'
  | 'noValue'
  | 'duplicateKey'
  | 'duplicateField'
  | 'unknownField'
  | 'nested'
  | 'notString'
  | 'notBase64'
  | 'lease'
  | 'mark'
  | 'laterVersion'
  | 'severalMaps';

/** `json` is JSON of no known format, and `yaml` a map in YAML. */
export type FoundFormat = DumpFormat | 'json' | 'yaml';

export function createLineError(format: FoundFormat, line: number, reason: DumpProblem): EtcdscopeError {
  return new EtcdscopeError('dump.invalid', { format, line, reason });
}

/** Returns undefined for a text with half of a surrogate pair, which has no bytes. */
export function encodeText(text: string): Uint8Array | undefined {
  const bytes = bytesFromText(text);
  return textFromBytes(bytes) === text ? bytes : undefined;
}

/** Collects the keys of a file. */
export class DumpedKeys {
  readonly keys: DumpedKey[] = [];
  private readonly lines = new Map<string, number>();

  constructor(private readonly format: FoundFormat) {}

  /** @throws EtcdscopeError `dump.invalid` for an empty key, and for one that the file had before. */
  add(dumped: DumpedKey, line: number): void {
    const { format } = this;
    if (dumped.key.length === 0) {
      throw createLineError(format, line, 'noKey');
    }
    const name = latin1FromBytes(dumped.key);
    const from = this.lines.get(name);
    if (from !== undefined) {
      throw new EtcdscopeError('dump.invalid', { format, line, from, reason: 'duplicateKey' satisfies DumpProblem });
    }
    this.lines.set(name, line);
    this.keys.push(dumped);
  }
}
