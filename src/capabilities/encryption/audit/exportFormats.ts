import { keyText } from '../../../core/keyspace/keyText';
import { csvFromRows, jsonText } from '../../../report/writers/dataFormats';
import type { AuditedCluster } from './auditDocument';

const csvColumns = ['key', 'resource', 'namespace', 'name', 'state', 'atRest', 'type'] as const;

/** Returns the audit as CSV, one line per object. */
export function csvOfExport({ rows }: AuditedCluster): string {
  const lines = rows.map(row => csvColumns.map(column => (column === 'key' ? keyText(row.key) : row[column])));
  return csvFromRows([csvColumns, ...lines]);
}

/** Returns the audit as JSON: the report from `core` with keys as text, and the listed objects. */
export function jsonOfExport({ record, view, report, rows, omitted }: AuditedCluster): string {
  const audit = {
    name: record.connection,
    ...record,
    verdict: view.verdict,
    report,
    objects: rows,
    omittedObjects: omitted,
  };
  return jsonText(audit);
}
