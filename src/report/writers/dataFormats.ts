import { isRecord } from '#core/base/collections';
import { inertJson } from '#core/base/inertJson';
import { keyText } from '#core/keyspace/keyText';

/** Bytes. A key can have more than a megabyte, and a file that lists thousands of them would not fit into a string. */
const maxKeyLength = 16 * 1024;

/** Returns data from a cluster as JSON, in the convention that docs/reference/command-line.md describes. */
export function jsonText(data: unknown): string {
  return `${inertJson(JSON.stringify(data, plainValue, 2))}\n`;
}

/** Like {@link jsonText}, in one line. */
export function jsonLine(data: unknown): string {
  return `${inertJson(JSON.stringify(data, plainValue))}\n`;
}

function plainValue(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  if (typeof value === 'bigint') {
    return String(value);
  }
  // `value` is already the result of `toJSON`, which a Buffer has.
  const given = this[name];
  if (given instanceof Uint8Array) {
    return keyText(given.subarray(0, maxKeyLength));
  }
  if (typeof value === 'number' && timeName.test(name)) {
    // An object can claim any time, but RFC 3339 has years of four digits.
    return value >= 0 && value < Date.UTC(10_000, 0) ? new Date(value).toISOString().replace('.000', '') : undefined;
  }
  return isRecord(value) ? Object.fromEntries(Object.entries(value).flatMap(plainFields)) : value;
}

/** The fields in which a number is milliseconds since 1970. */
const timeName = /^(?:time|notAfter|notBefore|recordedSince|[a-z]\w*(?:At|Time))$/;

/**
 * Replaces the types that results share, a `RevisionTimeSpan`, a `Listed` page and a `WriteOrigin`, with plain fields.
 */
function plainFields([name, value]: [string, unknown]): [string, unknown][] {
  const { from, to, isOpenEnded, items, skip, total, kind, manager } = isRecord(value) ? value : {};
  if (name === 'time' && typeof to === 'number') {
    // `time` promises that the write was not later.
    return Object.entries(
      isOpenEnded ? { earliestTime: from } : { time: to, earliestTime: from === to ? undefined : from },
    );
  }
  if (Array.isArray(items) && skip !== undefined) {
    return Object.entries({ [name]: items, page: { skip, total } });
  }
  if (name === 'origin' && kind !== undefined) {
    return isRecord(manager) ? [kind === 'writer' ? ['writer', manager.name] : ['managers', [manager.name]]] : [];
  }
  return [[name === 'modRevision' ? 'revision' : name, value]];
}

/** Comma-separated values (RFC 4180). Spreadsheets treat every cell as text, whatever it contains. */

/**
 * Characters that start a formula, at every place where a cell can start. Full-width signs count in Japanese Excel
 * (owasp.org, "CSV Injection"). A spreadsheet that expects a different separator, such as the semicolon of German
 * Excel, ignores the quotes around our cells and splits them at its own.
 */
const formulaStart = /(?<=^|[\s,;|"'])[=+\-@＝＋－＠]/g;

/** Returns the lines of a CSV file. Cells that contain a formula get an apostrophe before it, which makes it text. */
export function csvFromRows(rows: readonly (readonly string[])[]): string {
  return rows.map(cells => `${cells.map(quotedCell).join(',')}\r\n`).join('');
}

function quotedCell(text: string): string {
  return `"${text.replaceAll(formulaStart, "'$&").replaceAll('"', '""')}"`;
}
