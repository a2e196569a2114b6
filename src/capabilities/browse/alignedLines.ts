/** As in kubectl. */
const columnGap = 3;
const minColumnWidth = 6;
/** The longest name of an object. One long cell must not widen thousands of rows. */
const maxPaddedLength = 253;
const linesInChunk = 2000;

/** Aligns the lines of a table as kubectl does. Later lines can widen a column, but it never shrinks. */
export class AlignedLines {
  private readonly widths: number[] = [];

  /** Yields the lines in chunks. @param rows The cells of each line. */
  *format(rows: readonly (readonly string[])[]): Generator<string> {
    const { widths } = this;
    for (const cells of rows) {
      cells.forEach(({ length }, column) => {
        widths[column] = Math.max(widths[column] ?? minColumnWidth, Math.min(maxPaddedLength, length) + columnGap);
      });
    }
    for (let from = 0; from < rows.length; from += linesInChunk) {
      const chunk = rows.slice(from, from + linesInChunk);
      yield chunk.map(cells => this.formatLine(cells)).join('');
    }
  }

  private formatLine(cells: readonly string[]): string {
    const padded = cells.map((cell, column) => `${cell} `.padEnd(this.widths[column] ?? 0));
    return `${padded.join('').trimEnd()}\n`;
  }
}
