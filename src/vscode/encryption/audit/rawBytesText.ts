import * as l10n from '@vscode/l10n';
import { numberText } from '#report/messageText';

/** Consecutive bytes of a value, and their meaning. */
export interface LabelledBytes {
  /** The range [start, end), in bytes of the value. */
  readonly start: number;
  readonly end: number;
  readonly label: string;
  /** One of {@link toneNames}, which determines the color. */
  readonly tone: Tone;
}

export const toneNames = ['name', 'nonce', 'tag', 'key', 'ciphertext', 'readable', 'other'] as const;
export type Tone = (typeof toneNames)[number];

/** The position of bytes in the text, for their color. */
export interface ToneRange {
  readonly tone: Tone;
  readonly line: number;
  readonly start: number;
  readonly end: number;
}

export interface RawBytesText {
  readonly text: string;
  readonly ranges: readonly ToneRange[];
}

const width = 16;
/** The maximum number of bytes shown for one part: half from its beginning, half from its end. */
const maxOfRun = 2048;
/** The maximum number of parts shown. A malicious value can have hundreds of thousands. */
const maxRuns = 500;

const indent = '  ';
const offsetWidth = 8;
const digitsStart = indent.length + offsetWidth + 2;
const textStart = digitsStart + width * 3 + 1;

/**
 * Returns the bytes as offset, hexadecimal digits and printable ASCII, each part below a line that describes it. The
 * bytes are indented, so that each part can be folded and its description stays visible while scrolling. Of a long
 * part, only the beginning and the end are shown.
 * @param head Lines above the bytes.
 * @param isHidden True to list only the parts.
 */
export function rawBytesText(
  value: Uint8Array,
  runs: readonly LabelledBytes[],
  head: readonly string[],
  isHidden = false,
): RawBytesText {
  const lines = [...head, ''];
  const ranges: ToneRange[] = [];
  const addLine = (start: number, end: number, tone: Tone) => {
    const bytes = value.subarray(start, end);
    const digits = Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');
    const text = Array.from(bytes, printable).join('');
    const offset = start.toString(16).padStart(offsetWidth, '0');
    lines.push(`${indent}${offset}  ${digits.padEnd(width * 3)} ${text}`);
    const line = lines.length - 1;
    ranges.push({ tone, line, start: digitsStart, end: digitsStart + digits.length });
    ranges.push({ tone, line, start: textStart, end: textStart + text.length });
  };
  const addBytes = (start: number, end: number, tone: Tone) => {
    for (let from = start; from < end; from += width) {
      addLine(from, Math.min(end, from + width), tone);
    }
  };
  for (const { start, end, label, tone } of runs.slice(0, maxRuns)) {
    lines.push(l10n.t('{label}: {bytes}', { label, bytes: byteCountText(end - start) }));
    if (isHidden) {
      lines.push(`${indent}${l10n.t('(hidden)')}`);
      continue;
    }
    if (end - start <= maxOfRun) {
      addBytes(start, end, tone);
      continue;
    }
    const half = maxOfRun / 2;
    addBytes(start, start + half, tone);
    lines.push(`${indent}… ${l10n.t('{bytes} more', { bytes: byteCountText(end - start - maxOfRun) })}`);
    addBytes(end - half, end, tone);
  }
  if (runs.length > maxRuns) {
    lines.push(`… ${l10n.t('{count} more parts', { count: numberText(runs.length - maxRuns) })}`);
  }
  return { text: `${lines.join('\n')}\n`, ranges };
}

export function byteCountText(count: number): string {
  return count === 1 ? l10n.t('1 byte') : l10n.t('{count} bytes', { count: numberText(count) });
}

function printable(byte: number): string {
  return byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·';
}
