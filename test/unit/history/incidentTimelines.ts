import { join } from 'node:path';
import { type Timeline, type TimelineInput, whatChangedCapability } from '#capabilities/history/index';
import type { Host } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { keyText } from '#core/keyspace/keyText';
import { textOfReport } from '#report/writers/reportText';
import { openAuditLog } from '#sources/diagnostics/index';
import { openFileSource } from '#sources/openFileSource';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToResult } from '#test/support/runInTest';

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
