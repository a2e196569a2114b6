/** Recognizes lines that are only a part of a different line or message. A client can have chosen their text. */

import { decoded, type LogLine } from './logLine';

/** Characters. Container runtimes split a line after 16 KiB, and journald after 48 KiB. */
const minSplitLine = 16_000;
/** A paste can have a stray space. */
const minIndentation = 8;
const maxBodyLines = 50;
const maxSplitLines = 16;

/** gRPC and Go's HTTP server write into the log of etcd, and repeat what a client has sent. */
export const libraryLine =
  /^(?:\d{4}\/\d\d\/\d\d [\d:.]{8,20} (?!\[[a-z]+\] )|(?:WARNING|ERROR|INFO): (?:\d{4}\/|\[)|\[(?:core|transport)\] |(?:grpc|transport|http2?): )/;

/** Follows the messages of one file that take several lines. */
export class Continuations {
  /** The hosts and programs whose last line can continue in the next one. */
  private readonly continued = new Set<string>();
  /** The indentation of the last line of a log, if it can continue in lines with more. */
  private indentation: number | undefined;
  /** The lines that can still be a response, which an API server logs as it is. */
  private bodyLines = 0;

  /**
   * Returns true for the rest of a line that was split. It can be text that a client has chosen, but no JSON: etcd
   * escapes its quotes.
   */
  isRest({ origin, program, format }: LogLine, length: number): boolean {
    const isRest = this.continued.size > 0 && this.continued.delete(`${origin} ${program}`);
    if (length >= minSplitLine && this.continued.size < maxSplitLines) {
      this.continued.add(decoded(`${origin} ${program}`, 400));
    }
    return isRest && format !== 'json';
  }

  /** Returns true for the further lines of a message, which klog and journalctl indent. */
  isContinuation({ program, format, prefix, message }: LogLine, text: string): boolean {
    const indentation = text[0] === ' ' || text[0] === '\t' ? text.length - text.trimStart().length : 0;
    if (this.bodyLines > 0 && format !== 'klog') {
      this.bodyLines = message.includes(', Header: map[') ? 0 : this.bodyLines - 1;
      return true;
    }
    this.bodyLines =
      format === 'klog' && message.includes(', Body: ') && !message.includes(', Header: map[') ? maxBodyLines : 0;
    if (this.indentation !== undefined) {
      const isIndentedInside = program !== '' && /^(?:\s|#011)/.test(prefix || (format === 'raw' ? message : ''));
      if (isIndentedInside || text[0] === '\t' || indentation >= this.indentation + minIndentation) {
        return true;
      }
    }
    this.indentation = format === 'klog' || format === 'logrus' || program !== '' ? indentation : undefined;
    return false;
  }
}

/** Returns true if a line of a log is only repeated in a different one, where a client can have put it. */
export function isQuoted({ prefix, format }: LogLine, jsonPrefix: string | undefined): boolean {
  if (prefix === '') {
    return false;
  }
  const isLikeOthers = jsonPrefix === undefined || jsonPrefix === shapeOf(prefix);
  return (
    !isLikeOthers ||
    (libraryLine.test(prefix) && /[a-z]{4}.* .* /.test(prefix)) ||
    (format !== 'raw' && prefix[0] === '\t')
  );
}

/** Returns what the prefixes of one wrapper have in common: their brackets, bars and quotes. */
export function shapeOf(prefix: string): string {
  return prefix && `…${prefix.replace(/[^[\]|"]+/g, '')}`;
}
