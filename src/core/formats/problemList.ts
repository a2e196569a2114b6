import { firstNotBefore } from '../base/collections';
import { startsOfLines } from '../base/textLines';
import type { EditProblem, EditProblemCode } from './editError';
import { EditError } from './editError';
import { pathText } from './json';
import type { TextRange } from './textNode';

/** Maximum number of problems to list. A longer list does not help. */
const maxProblems = 100;

/** Collects the problems of a text, and converts offsets to lines and columns. */
export class ProblemList {
  /** The path in the object that is being read. */
  readonly path: (string | number)[] = [];
  private readonly problems: (EditProblem & { readonly start: number })[] = [];
  private lineStarts: readonly number[] | undefined;

  constructor(private readonly text: string) {}

  /** False if the list is full. Further problems are dropped, so there is no need to collect details about them. */
  get hasRoom(): boolean {
    return this.problems.length < maxProblems;
  }

  add(
    code: EditProblemCode,
    { start, end }: TextRange,
    more: Pick<EditProblem, 'expected' | 'suggestion' | 'declared'> & { readonly name?: string } = {},
  ): void {
    if (this.hasRoom) {
      const { name, ...facts } = more;
      const [line, column] = this.place(start);
      const [endLine, endColumn] = this.place(Math.max(start, end));
      const path = pathText(name === undefined ? this.path : [...this.path, name]);
      this.problems.push({ code, line, column, endLine, endColumn, path, ...facts, start });
    }
  }

  /** Reads a field or an element: the problems that are added in the meantime have its path. */
  within<T>(part: string | number, read: () => T): T {
    this.path.push(part);
    const result = read();
    this.path.pop();
    return result;
  }

  /** @throws {EditError} if any problem was added. */
  throwIfAny(): void {
    if (this.problems.length > 0) {
      // Two parts of the parser can report the same.
      const different = new Map(this.problems.map(problem => [`${problem.code} ${problem.start}`, problem]));
      // A placeholder is not valid base64 either, but that would not explain it.
      const sorted = [...different.values()]
        .filter(({ code, start }) => code === 'placeholder' || !different.has(`placeholder ${start}`))
        .sort((a, b) => a.start - b.start);
      throw new EditError(sorted.map(({ start: _, ...problem }) => problem));
    }
  }

  /** Adds a problem and throws immediately. Use this if the rest of the text cannot be read. */
  fail(...problem: Parameters<ProblemList['add']>): never {
    this.add(...problem);
    this.throwIfAny();
    throw new EditError([]);
  }

  private place(offset: number): [line: number, column: number] {
    this.lineStarts ??= startsOfLines(this.text);
    const starts = this.lineStarts;
    const line = firstNotBefore(index => (starts[index] as number) <= offset, starts.length, 1);
    return [line, Math.min(offset, this.text.length) - (starts[line - 1] as number) + 1];
  }
}
