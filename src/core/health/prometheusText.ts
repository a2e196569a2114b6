/** Parses the text format of Prometheus. */

/**
 * A line of a Prometheus text exposition. The text is untrusted: malformed lines are skipped, and every size is
 * limited.
 *
 * Format: https://prometheus.io/docs/instrumenting/exposition_formats/, "Text-based format".
 */
export interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  /** Can be infinite or NaN. */
  readonly value: number;
}

/** etcd writes about 2500 lines, or about 20,000 with extensive metrics. */
const maxLines = 100_000;
const maxLabels = 32;
const maxLineCharacters = 16 * 1024;

const noLabels: ReadonlyMap<string, string> = new Map();

/**
 * Yields the samples with the wanted names.
 *
 * @param isWanted Receives the full name of the sample, for a histogram including `_bucket`, `_sum` or `_count`.
 */
export function* prometheusSamples(
  text: string,
  isWanted: (name: string) => boolean,
): Generator<Sample, void, undefined> {
  let lineStart = 0;
  for (let lines = 0; lines < maxLines && lineStart < text.length; lines++) {
    const newline = text.indexOf('\n', lineStart);
    const lineEnd = newline < 0 ? text.length : newline;
    const nameEnd = endOfName(text, lineStart, lineEnd);
    if (nameEnd > lineStart && lineEnd - lineStart <= maxLineCharacters) {
      const name = text.slice(lineStart, nameEnd);
      if (isWanted(name)) {
        const sample = readSample(name, text.slice(nameEnd, lineEnd));
        if (sample) {
          yield sample;
        }
      }
    }
    lineStart = lineEnd + 1;
  }
}

/** Returns the end of a name, which consists of letters, digits, `_` and `:`. Comments have no name. */
function endOfName(text: string, start: number, end: number): number {
  let index = start;
  for (; index < end; index++) {
    const code = text.charCodeAt(index);
    const isLetter = (code >= 97 && code <= 122) || (code >= 65 && code <= 90) || code === 95 || code === 58;
    if (!isLetter && !(code >= 48 && code <= 57 && index > start)) {
      break;
    }
  }
  return index;
}

function readSample(name: string, rest: string): Sample | undefined {
  let labels = noLabels;
  let tail = rest;
  if (rest.startsWith('{')) {
    const read = readLabels(rest);
    if (!read) {
      return undefined;
    }
    labels = read.labels;
    tail = rest.slice(read.end);
  }
  // A timestamp can follow.
  const match = /^[ \t]*([^ \t\r]{1,40})(?:[ \t]+-?\d{1,20})?[ \t\r]*$/.exec(tail);
  const value = readNumber(match?.[1] ?? '');
  return value === undefined ? undefined : { name, labels, value };
}

/** Parses the labels in braces at the beginning of the string. */
function readLabels(text: string): { readonly labels: Map<string, string>; readonly end: number } | undefined {
  const labels = new Map<string, string>();
  const pattern = /[ \t]*([A-Za-z_][A-Za-z0-9_]{0,99})[ \t]*=[ \t]*"((?:[^"\\]|\\.){0,500})"[ \t]*(,?)/y;
  let end = 1;
  for (let count = 0; count <= maxLabels; count++) {
    const close = /[ \t]*\}/y;
    close.lastIndex = end;
    if (close.test(text)) {
      return { labels, end: close.lastIndex };
    }
    pattern.lastIndex = end;
    const match = pattern.exec(text);
    if (!match) {
      return undefined;
    }
    labels.set(match[1] as string, withoutEscapes(match[2] as string));
    end = pattern.lastIndex;
  }
  return undefined;
}

function withoutEscapes(text: string): string {
  return text.includes('\\') ? text.replace(/\\(.)/g, (_, letter: string) => (letter === 'n' ? '\n' : letter)) : text;
}

/** Parses a floating-point number in Go's format. */
function readNumber(text: string): number | undefined {
  if (/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) {
    return Number(text);
  }
  return /^([+-]?Inf|NaN)$/.test(text) ? Number(text.replace('Inf', 'Infinity')) : undefined;
}
