/**
 * Keeps the errors and the last lines of one file, whether or not a rule knows them. So no answer lacks the reason that
 * a log gives.
 */

import type { Evidence } from '../../evidence';
import { decoded, fieldOf, type LogLine, withoutRequests } from './logLine';
import type { NumberedLine } from './runRecorder';

export interface LoggedError {
  /**
   * `last` is the last line of a process, whatever it says. `stray` is an error of a program that nothing identifies.
   */
  readonly kind: 'error' | 'last' | 'stray';
  /** As in `LogLine`. */
  readonly origin: string;
  /** The text of the error, without what changes between its occurrences. See {@link generalize}. */
  readonly gist: string;
  readonly count: number;
  /** The last occurrence. */
  readonly line: Evidence;
}

/** `at` is replaced by `line` after each chunk: copying each line would take most of the time. */
type Entry = Pick<LoggedError, 'kind' | 'origin' | 'gist'> & { count: number; at?: NumberedLine; line?: Evidence };

/** For one file. The oldest give way. */
const maxErrors = 40;
const maxOrigins = 16;
/** Characters. */
const maxGist = 200;
const maxMessage = 100;
const maxText = 2000;

export const errorWords =
  /\b(?:error|err|fail(?:s|ed|ure)?|exception|unable|cannot|time(?:d )?out|refused|denied|unhealthy)\b(?![-_]|"?[=:] ?(?:""|null|<nil>|false|\d))|[a-z](?:Error|Exception|Degraded):/i;

/** After these, a process prints only its stack or its usage. */
const finalLine = /^(?:panic: |fatal error: |SIG[A-Z]{3,4}: |flag provided but|invalid value ")/;
/** They can have a password, and begin a new process. */
const firstLine = /^(?:recognized and used environment|unrecognized environment|etcd Version: )/;

/** Returns a text without its numbers and IDs. */
export function generalize(text: string): string {
  return text.replaceAll(/[\da-f]{8,}|\d+/g, '0');
}

export class LoggedErrors {
  private readonly errors = new Map<string, Entry>();
  /** By origin: the last line so far, and the one before the last ending. */
  private readonly lastLines = new Map<string, Entry>();
  private readonly endings = new Map<string, Entry>();
  /** The origins whose process has printed a {@link finalLine}. */
  private readonly ended = new Set<string>();
  private harmlessWarning = '';

  constructor(private readonly file: string) {}

  /** Reads any line of etcd. */
  readOwn(at: NumberedLine): void {
    const { format, message, origin } = at.line;
    const isFirst = format !== 'json' && firstLine.test(message);
    if (this.ended.size > 0 && (format !== 'raw' || isFirst)) {
      this.ended.delete(origin);
    }
    if (isFirst || (format === 'raw' && this.ended.has(origin))) {
      return;
    }
    this.setLastLine(at);
    if (this.isError(at.line)) {
      this.add(at, 'error');
    }
    if (format === 'raw' && finalLine.test(message) && this.lastLines.has(origin)) {
      this.ended.add(decoded(origin));
    }
  }

  /** Reads a line of an unknown program. */
  readStray(at: NumberedLine): void {
    const { format, level, message } = at.line;
    if (format === 'raw' ? finalLine.test(message) : level !== 'info') {
      this.add(at, 'stray');
    }
  }

  add(at: NumberedLine, kind: 'error' | 'stray' = 'error'): void {
    const text = fieldOf(at.line.fields, ',"error":') || at.line.message;
    const gist = generalize(withoutRequests(text).slice(-maxGist));
    const entry = this.errors.get(gist) ?? { kind, origin: decoded(at.line.origin), gist: copy(gist), count: 0 };
    entry.count++;
    entry.at = at;
    this.errors.delete(entry.gist);
    this.errors.set(entry.gist, entry);
    if (this.errors.size > maxErrors) {
      this.errors.delete(this.errors.keys().next().value ?? '');
    }
  }

  /** Notes that a supervisor reports the end of a process. */
  noteEnding(origin: string): void {
    const last = this.lastLines.get(origin);
    if (last && (this.endings.has(origin) || this.endings.size < maxOrigins)) {
      this.endings.set(last.origin, last);
    }
    this.lastLines.delete(origin);
    this.ended.delete(origin);
  }

  /** Copies the lines, so that the text which they are parts of can be freed. */
  flush(): void {
    for (const entry of this.listEntries()) {
      if (entry.at) {
        const { line, number, time } = entry.at;
        entry.line = { file: this.file, line: number, time, text: decoded(quote(line), maxText) };
        entry.at = undefined;
      }
    }
  }

  /** Returns them in the order of their lines. */
  finish(): readonly LoggedError[] {
    this.flush();
    return this.listEntries()
      .flatMap(({ kind, origin, gist, count, line }) =>
        line ? { kind, origin, count, line, gist: decoded(gist) || generalize(line.text) } : [],
      )
      .sort((a, b) => a.line.line - b.line.line);
  }

  private listEntries(): readonly Entry[] {
    return [...this.errors.values(), ...this.endings.values(), ...this.lastLines.values()];
  }

  private setLastLine(at: NumberedLine): void {
    const last = this.lastLines.get(at.line.origin);
    if (last) {
      last.at = at;
    } else if (this.lastLines.size < maxOrigins) {
      const origin = decoded(at.line.origin);
      this.lastLines.set(origin, { kind: 'last', origin, gist: '', count: 1, at });
    }
  }

  private isError({ format, level, message, fields }: LogLine): boolean {
    if (level === 'info') {
      return false;
    }
    if (level === 'error' || level === 'fatal' || fields.includes(',"error":"')) {
      return true;
    }
    // The text format has no field for an error, so any warning can have one.
    if (format === 'text') {
      return !message.endsWith(') to execute') || message.includes('error:');
    }
    // Most warnings of a long log repeat the one before.
    if (message === this.harmlessWarning) {
      return false;
    }
    // The libraries of etcd, such as bbolt, have no fields, and append an error to their message.
    const hasAppendedError = format === 'json' && message.includes(': ');
    const isError = hasAppendedError || finalLine.test(message) || errorWords.test(withoutRequests(message));
    this.harmlessWarning = isError ? this.harmlessWarning : message;
    return isError;
  }
}

/** A part of a string keeps the whole in memory. */
function copy(latin1: string): string {
  return Buffer.from(latin1, 'latin1').toString('latin1');
}

function quote({ message, fields }: LogLine): string {
  const error = fieldOf(fields, ',"error":');
  return withoutRequests(error === '' ? message : `${message.slice(0, maxMessage)} error=${error}`);
}
