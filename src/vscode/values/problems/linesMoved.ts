import { startsOfLines } from '#core/base/textLines';

/** A range of zero-based lines and characters, such as a `vscode.Range`. */
export interface TextSpan {
  readonly start: { readonly line: number; readonly character: number };
  readonly end: { readonly line: number; readonly character: number };
}

export interface TextChange {
  /** The range that was replaced. */
  readonly range: TextSpan;
  readonly text: string;
}

/**
 * Returns the number of lines by which a problem moves when the text changes; undefined if the change affects its own
 * lines, because the problem may no longer exist.
 */
export function linesMoved(problem: TextSpan, changes: readonly TextChange[]): number | undefined {
  let moved = 0;
  for (const { range, text } of changes) {
    if (range.start.line <= problem.end.line && range.end.line >= problem.start.line) {
      return undefined;
    }
    if (range.end.line < problem.start.line) {
      moved += startsOfLines(text).length - 1 - (range.end.line - range.start.line);
    }
  }
  return moved;
}
