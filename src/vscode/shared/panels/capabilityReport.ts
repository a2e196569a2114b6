import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import { type Capability, completenessOf, type Sources } from '../../../capabilities/capability';
import { withGaps } from '../../../capabilities/completeness';
import { decrypting } from '../../../capabilities/encryption/atRest/decrypting';
import type { SavedSubject } from '../../../capabilities/health/overview/savedResults';
import { currentStore, type Source } from '../../../capabilities/source';
import { isCluster } from '../../../report/connectionConfiguration';
import { shownSource } from '../connections/connectedSource';
import type { Connection } from '../connections/connection';
import { keyCacheOf } from '../connections/keyCacheOf';
import { chooseConnection } from '../dialogs/chooseConnection';
import { withCancellableProgress } from '../dialogs/dialogs';
import type { Services } from '../services';
import type { ReportKind } from './reportTabs';

/** More connections than anyone has open. */
const maxTabs = 1000;

/** What a tab needs besides its capability. */
interface CapabilityTab<T> extends Pick<ReportKind<T>, 'icon' | 'tabTitle' | 'act'> {
  /** Asks for the input, and runs the capability, usually with {@link runWithProgress}. Returns undefined if the user closes a question. */
  readonly inspect: (source: Source) => Promise<T | undefined>;
  /** The title of the dialog that exports the report, and the end of the file's name. */
  readonly exported?: { readonly title: string; readonly suffix: string };
  /** The name under which the Overview saves and shows the last verdict. */
  readonly savedAs?: SavedSubject;
}

/** Returns the tab of a capability, for `registerReport`: it chooses a connection, shows the report, runs it again and exports it. */
export function capabilityReport<T>(
  services: Services,
  capability: Capability<'keyspace' | 'cluster', unknown, T>,
  { inspect, exported, savedAs, ...tab }: CapabilityTab<T>,
): ReportKind<T> {
  const { title, needs, formats } = capability;
  /** What each result lacks. A result that a button of the tab replaces keeps the gaps of its connection. */
  const gaps = new LRUCache<string, readonly string[]>({ max: maxTabs });
  const reportOf = (connectionId: string, content: T) =>
    withGaps(capability.report(content), gaps.get(connectionId) ?? []);
  return {
    ...tab,
    title,
    view: ({ connectionId, content, takenAt }) => ({ ...reportOf(connectionId, content), takenAt }),
    exported: { title: l10n.t('Export the Report'), suffix: 'report', formats, ...exported },
    run: async target => {
      const connection = await chooseConnection(services, target, {
        title,
        ...(needs === 'cluster' && { applies: isCluster }),
      });
      const source = connection && (await inspectedKeyspace(services, connection));
      const content = source && (await inspect(source));
      if (!connection || !source || content === undefined) {
        return undefined;
      }
      const { configuration, browsedRevision } = connection;
      gaps.set(configuration.id, completenessOf(capability, source, {})?.sentences ?? []);
      if (savedAs && browsedRevision === undefined) {
        (await services.clusterStatus()).keep(configuration, savedAs, reportOf(configuration.id, content).verdict);
      }
      return { configuration, content };
    },
  };
}

/** Returns the source that the tree shows, with what earlier inspections have read. Connects if necessary, and throws the errors of connecting. */
export async function inspectedKeyspace(
  services: Pick<Services, 'connections'>,
  { configuration }: Connection,
): Promise<Source> {
  const source = await shownSource(services.connections, configuration.id);
  // kine gets no cache: it cannot omit unchanged keys, and a connection does not notice when its database is restored.
  return currentStore(source)?.isKine === false ? { ...source, kept: keyCacheOf(source.reader) } : source;
}

/** Runs a capability with progress and a button that cancels it. Values are decrypted as the connection permits. */
export async function runWithProgress<Needs extends 'keyspace' | 'cluster', Input, Result>(
  services: Services,
  capability: Capability<Needs, Input, Result>,
  source: Sources[Needs],
  { input, title }: { readonly input: Input; readonly title: string },
): Promise<Result> {
  return withCancellableProgress(title, (report, signal) =>
    capability.run(source, input, {
      signal,
      progress: share => report({ share }),
      atRest: services.atRest,
      decrypt: decrypting(services, source.configuration.id, signal),
    }),
  );
}
