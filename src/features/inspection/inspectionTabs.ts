import type { Capability, KeyspaceSource } from '../../capabilities/capability';
import { saveResult } from '../../host/dialogs/saveReport';
import type { ConnectionTarget } from '../../host/keys/keyTarget';
import { type ResultTab, ResultTabs, type ResultTabsOptions } from '../../host/panels/resultTabs';
import type { Services } from '../../host/services';
import { exportAction } from '../../report/reportActions';
import type { ReportView } from '../../report/reportView';
import { chooseKeyspace } from './inspectedKeyspace';

/** VS Code's side of a capability that has a report. */
export interface InspectionKind<T> extends Omit<ResultTabsOptions, 'title'> {
  readonly capability: Capability<'keyspace' | 'cluster', unknown, T>;
  /** The title of the dialog that exports the report, and the end of the file's name. */
  readonly exported: { readonly title: string; readonly suffix: string };
  /** Asks for the input, and runs the capability. Returns undefined if the user closes a question. */
  readonly inspect: (source: KeyspaceSource) => Promise<T | undefined>;
  /** Runs an action of the report. Returns what the tab shows afterwards, if that has changed. */
  readonly act: (action: string, tab: ResultTab<T>) => Promise<T | undefined>;
}

/** The reports of one kind of inspection, one tab per connection. */
export class InspectionTabs<T> extends ResultTabs<T> {
  constructor(
    services: Services,
    private readonly kind: InspectionKind<T>,
  ) {
    super(services, { ...kind, title: kind.capability.title });
  }

  /** Asks which keyspace to inspect, and shows the result in a tab. Returns what the tab shows. */
  async inspect(target: unknown): Promise<ReportView | undefined> {
    const { kind, services } = this;
    const keyspace = await chooseKeyspace(services, target ?? this.activeTarget, kind.capability);
    const content = keyspace && (await kind.inspect(keyspace));
    return keyspace && content !== undefined ? this.showResult(keyspace.configuration, content) : undefined;
  }

  protected viewOf(content: T): ReportView {
    return this.kind.capability.report(content);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.inspect(target);
  }

  protected async act(action: string, tab: ResultTab<T>): Promise<T | undefined> {
    const { act, capability, exported } = this.kind;
    if (action !== exportAction) {
      return act(action, tab);
    }
    await saveResult({ title: exported.title, name: `${tab.name}-${exported.suffix}` }, capability, tab.content);
    return undefined;
  }
}
