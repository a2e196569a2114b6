import { join } from 'node:path';
import { type Timeline, type TimelineInput, whatChangedCapability } from '../../../src/capabilities/history';
import type { Host } from '../../../src/capabilities/runCapability';
import type { Source } from '../../../src/capabilities/source';
import { keyText } from '../../../src/core/keyspace/keyText';
import { textOfReport } from '../../../src/report/writers/reportText';
import { openAuditLog } from '../../../src/sources/diagnostics';
import { openFileSource } from '../../../src/sources/openFileSource';
import { repositoryRoot } from '../../support/repositoryRoot';
import { runToResult } from '../../support/runInTest';

export const pathOf = (name: string) => join(repositoryRoot, 'test/fixtures/incidents', name);
export const textOf = (timeline: Timeline) => textOfReport(whatChangedCapability.report(timeline));
export const keysOf = ({ lines }: Timeline, role: string) =>
  lines.filter(line => line.role === role).map(({ cause }) => keyText(cause.key).replace('/registry/', ''));
export const openRecordedLog = (name: string) => openAuditLog([pathOf(name)], new AbortController().signal);

export const audited = (name: string): Partial<Host> => ({ findAuditLog: async () => openRecordedLog(name) });

export async function withSource<T>(path: string, use: (source: Source) => Promise<T>): Promise<T> {
  const source = await openFileSource(path);
  return use(source).finally(() => source.close());
}

export const readRecording = (name: string, input: TimelineInput, context: Partial<Host> = {}) =>
  withSource(pathOf(name), source => runToResult(whatChangedCapability, source, input, context));
