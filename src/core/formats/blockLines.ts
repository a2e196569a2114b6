/**
 * Checks that a merge has left each changed line in its block. Blocks that resemble each other, such as the `location`s
 * of nginx or the elements of a list, differ in only a few lines. If one side swaps two of them, a comparison of lines
 * sees changes of those few lines, and the edit of the other side ends up in the wrong block. Git has the same flaw.
 */

import { getOrCreate } from '../base/collections';

/** A line, and the lines that are indented below it or follow it as a `[section]`. */
interface Block {
  readonly line: string;
  /** The same number for each line that has the same text, and the same lines above it. */
  readonly path: number;
  readonly children: Block[];
}

/** How often each line occurs in each block, by a number that stands for both. */
type Counts = ReadonlyMap<number, number>;

export type MergedTexts = readonly [before: string, mine: string, theirs: string, merged: string];

/** Returns for each side whether the result has all its changes in the blocks in which that side has made them. */
export function checkBlocks(texts: MergedTexts): { readonly keepsMine: boolean; readonly keepsTheirs: boolean } {
  const reader = new BlockReader();
  // A block needs the same identity in all texts, so all are read before any is counted.
  const counts = texts.map(text => reader.read(text)).map(root => reader.count(root));
  const [before, mine, theirs, merged] = counts as [Counts, Counts, Counts, Counts];
  const keepsChanges = (own: Counts, other: Counts) =>
    [...before.keys(), ...own.keys()].every(id => {
      const [old = 0, wanted = 0, ofOther = 0, found = 0] = [before, own, other, merged].map(each => each.get(id));
      if (wanted > old) {
        return found >= wanted - Math.max(0, old - ofOther);
      }
      return wanted === old || found <= wanted + Math.max(0, ofOther - old);
    });
  return { keepsMine: keepsChanges(mine, theirs), keepsTheirs: keepsChanges(theirs, mine) };
}

/** Deeper lines belong to the block above them. */
const maxDepth = 32;

/** The lines that tell blocks with the same first line apart, the best first. */
const identifyingLines = [
  /^\W{0,3}(?:[\w.-]{0,40}name|id)\b/i,
  /^\W{0,3}(?:[\w.-]{0,40}(?:urls?|uris?|hosts?|address|path)|listen)\b/i,
];

class BlockReader {
  private readonly ids = new Map<string, number>();
  /** The paths of the blocks that begin like another block beside them. */
  private readonly repeated = new Set<number>();

  read(text: string): Block {
    const root: Block = { line: '', path: -1, children: [] };
    const open = [{ block: root, indentation: Number.NEGATIVE_INFINITY }];
    for (const source of text.split(/\r\n?|\n/)) {
      const line = source.replace(/(?:^|\s)#.*/, '').trim();
      if (line === '') {
        continue;
      }
      const indentation = measureIndentation(source, line);
      while (open.length > maxDepth || (open.at(-1)?.indentation ?? 0) >= indentation) {
        open.pop();
      }
      const parent = open.at(-1)?.block ?? root;
      const block = { line, path: this.identify(parent.path, line), children: [] };
      parent.children.push(block);
      open.push({ block, indentation });
    }
    this.findRepeated(root);
    return root;
  }

  count(block: Block, blockId = -1, counts = new Map<number, number>()): Counts {
    for (const child of block.children) {
      const id = this.identify(blockId, this.describe(child));
      counts.set(id, (counts.get(id) ?? 0) + 1);
      this.count(child, id, counts);
    }
    return counts;
  }

  private findRepeated({ children }: Block): void {
    const seen = new Set<number>();
    for (const child of children.filter(each => each.children.length > 0)) {
      if (seen.has(child.path)) {
        this.repeated.add(child.path);
      }
      seen.add(child.path);
      this.findRepeated(child);
    }
  }

  /** Returns the first line of a block, and if that is not unique, its name or else all of its own lines. */
  private describe({ line, path, children }: Block): string {
    if (!this.repeated.has(path)) {
      return line;
    }
    const lines = children.map(child => child.line);
    const name = identifyingLines.map(pattern => lines.find(each => pattern.test(each))).find(Boolean);
    return `${line}\n${name ?? lines.join('\n')}`;
  }

  private identify(parent: number, text: string): number {
    return getOrCreate(this.ids, `${parent} ${text}`, () => this.ids.size);
  }
}

/** A section contains the lines that are as far indented as its heading, and a list can be as far as its name. */
function measureIndentation(source: string, line: string): number {
  const spaces = source.length - source.trimStart().length;
  if (/^\[\[?[\w"'][^\]]*\]\]?$/.test(line)) {
    return spaces - 0.5;
  }
  return /^-(?: |$)/.test(line) ? spaces + 0.25 : spaces;
}
