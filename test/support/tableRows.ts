import { bytesFromText } from '#core/base/bytes';
import type { TableRow } from '#vscode/browse/table/rowCells';

/** Returns a row of a table with its name and a status as cells. Every status but `Running` is a problem. */
export function tableRow(name: string, status: string, createRevision = 1n): TableRow {
  const problem = status === 'Running' ? undefined : 'unhealthy';
  const cells = { name, cells: [name, status], problem, tokens: '' } as const;
  return { id: name, key: bytesFromText(name), createRevision, modRevision: createRevision, cells };
}
