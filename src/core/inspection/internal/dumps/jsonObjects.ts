/**
 * Reads the objects of a JSON text one at a time. `JSON.parse` cannot be used: it rounds the IDs of leases, drops a
 * name that appears twice, knows no lines, and takes only one value.
 */
import { createScanner, type JSONScanner } from 'jsonc-parser';
import { createLineError } from './dumpedKeys';

/** A name with its value. A `literal` is a number, `true` or `false`, as it is written. */
export interface DumpField {
  readonly name: string;
  /** From 1. */
  readonly line: number;
  readonly kind: 'string' | 'literal' | 'null' | 'nested';
  /** Empty for `nested`. */
  readonly text: string;
}

export interface DumpObject {
  readonly line: number;
  readonly fields: readonly DumpField[];
  readonly isInList: boolean;
}

/** `SyntaxKind` of jsonc-parser, which is a constant enum and so does not exist at run time. */
const token = { openObject: 1, closeObject: 2, openList: 3, closeList: 4, comma: 5, colon: 6, end: 17 } as const;
const scalarKinds: Readonly<Record<number, DumpField['kind']>> = {
  7: 'null',
  8: 'literal',
  9: 'literal',
  10: 'string',
  11: 'literal',
};

export class JsonObjects {
  private readonly scanner: JSONScanner;
  private current = 0;

  /** @param firstLine The number of the line with which the text begins. */
  constructor(
    text: string,
    private readonly firstLine = 1,
  ) {
    this.scanner = createScanner(text, true);
    this.advance();
  }

  /**
   * Yields the objects at the top, those of a list at the top, and those of a list `kvs` before the object that has it.
   * @throws EtcdscopeError `dump.invalid`.
   */
  *read(): Generator<DumpObject, void> {
    while (this.current !== token.end) {
      if (this.current === token.openList) {
        yield* this.readList();
      } else {
        yield* this.readObject(false);
      }
    }
  }

  /** The line of the next token. After {@link read}, that in which the text ends. */
  get line(): number {
    return this.scanner.getTokenStartLine() + this.firstLine;
  }

  private *readList(): Generator<DumpObject, void> {
    this.expect(token.openList);
    for (let isFirst = true; this.hasNext(token.closeList, isFirst); isFirst = false) {
      yield* this.readObject(true);
    }
  }

  private *readObject(isInList: boolean): Generator<DumpObject, void> {
    const { line } = this;
    if (scalarKinds[this.current] || this.current === token.openList) {
      throw createLineError('json', line, 'noKey');
    }
    this.expect(token.openObject);
    const fields: DumpField[] = [];
    while (this.hasNext(token.closeObject, fields.length === 0)) {
      const start = { name: this.scanner.getTokenValue(), line: this.line };
      this.check(scalarKinds[this.current] === 'string');
      this.advance();
      this.expect(token.colon);
      const kind = scalarKinds[this.current] ?? 'nested';
      fields.push({ ...start, kind, text: kind === 'nested' ? '' : this.scanner.getTokenValue() });
      if (start.name === 'kvs' && this.current === token.openList && !isInList) {
        yield* this.readList();
      } else {
        this.skipValue();
      }
    }
    yield { line, fields, isInList };
  }

  /** Moves behind the comma before the next entry, or behind the end of the collection. */
  private hasNext(closing: number, isFirst: boolean): boolean {
    if (this.current === closing) {
      this.advance();
      return false;
    }
    if (!isFirst) {
      this.expect(token.comma);
    }
    return true;
  }

  /** Only counts brackets, because nothing inside a nested value is used. */
  private skipValue(): void {
    let depth = 0;
    do {
      const { current } = this;
      const opens = current === token.openObject || current === token.openList;
      this.check(depth > 0 ? current !== token.end : opens || scalarKinds[current] !== undefined);
      depth += Number(opens) - Number(current === token.closeObject || current === token.closeList);
      this.advance();
    } while (depth > 0);
  }

  private expect(wanted: number): void {
    this.check(this.current === wanted);
    this.advance();
  }

  private advance(): void {
    this.current = this.scanner.scan();
    this.check(this.scanner.getTokenError() === 0);
  }

  private check(isValid: boolean): void {
    if (!isValid) {
      throw createLineError('json', this.line, 'syntax');
    }
  }
}
