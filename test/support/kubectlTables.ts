import { join } from 'node:path';
import { repositoryRoot } from './repositoryRoot';

/**
 * Written by controlPlane/kubectlTables.test.ts on 1.38 with ETCDSCOPE_UPDATE=1: a snapshot, and what kubectl printed
 * for each request.
 */
export const recordedSnapshot = join(repositoryRoot, 'test/fixtures/tables/snapshot.db.gz');
export const recordedTables = join(repositoryRoot, 'test/fixtures/tables/kubectl.json');

/** Returns the cells of each line, cut where the headings begin, with one placeholder for all durations. */
export function readCells(output: string): readonly (readonly string[])[] {
  return output
    .trimEnd()
    .split('\n\n')
    .flatMap(table => {
      const lines = table.split('\n');
      const starts = Array.from(lines[0]?.matchAll(/(?<=^| {3})\S/g) ?? [], ({ index }) => index);
      return lines.map(line =>
        starts.map((start, column) =>
          line
            .slice(start, starts[column + 1])
            .trim()
            .replace(/\b(?:\d+[smhdy]){1,2}\b/, 'TIME'),
        ),
      );
    });
}
