/** Maximum number of edits. With more, it is a different name and not a typo. */
const maxEdits = 3;

/** Returns the candidate with the fewest edits, or undefined if none is close. Ignores case. */
export function nearestName(name: string, candidates: readonly string[], edits = maxEdits): string | undefined {
  const max = Math.min(edits, Math.ceil(name.length / 3));
  let nearest: string | undefined;
  let fewest = max + 1;
  for (const candidate of candidates) {
    const distance =
      Math.abs(candidate.length - name.length) > max
        ? Number.POSITIVE_INFINITY
        : editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < fewest) {
      fewest = distance;
      nearest = candidate;
    }
  }
  return nearest;
}

/** Counts the characters to insert, remove, replace or swap with their neighbor. */
function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const isSame = a[row - 1] === b[column - 1];
      let cost = Math.min(
        at(previous, column) + 1,
        at(current, column - 1) + 1,
        at(previous, column - 1) + (isSame ? 0 : 1),
      );
      if (a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1]) {
        cost = Math.min(cost, at(before, column - 2) + 1);
      }
      current.push(cost);
    }
    before = previous;
    previous = current;
  }
  return at(previous, b.length);
}

function at(row: readonly number[], column: number): number {
  return row[column] ?? Number.POSITIVE_INFINITY;
}
