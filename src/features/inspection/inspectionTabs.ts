import type { ConnectionTarget } from '../../host/keys/keyTarget';
import { type ResultTab, ResultTabs, type ResultTabsOptions } from '../../host/panels/resultTabs';
import type { Services } from '../../host/services';
import type { ReportView } from '../../report/reportView';
import { chooseKeyspace, type InspectedKeyspace } from './inspectedKeyspace';

/** A kind of inspection with a report. */
export interface InspectionKind<T> extends ResultTabsOptions {
  /** True if it is about the members, which a snapshot does not have. */
  readonly isLiveOnly?: boolean;
  /** Inspects a keyspace. Returns undefined if the user closes a question. */
  readonly inspect: (keyspace: InspectedKeyspace) => Promise<T | undefined>;
  readonly view: (content: T) => ReportView;
  /** Runs an action of the report. Returns what the tab shows afterwards, if that has changed. */
  readonly act: (action: string, tab: ResultTab<T>) => Promise<T | undefined>;
}

/** The reports of one kind of inspection, one tab per connection. */
export class InspectionTabs<T> extends ResultTabs<T> {
  constructor(
    services: Services,
    private readonly kind: InspectionKind<T>,
  ) {
    super(services, kind);
  }

  /** Asks which keyspace to inspect, and shows the result in a tab. Returns what the tab shows. */
  async inspect(target: unknown): Promise<ReportView | undefined> {
    const { kind, services } = this;
    const keyspace = await chooseKeyspace(services, target ?? this.activeTarget, kind);
    const content = keyspace && (await kind.inspect(keyspace));
    return keyspace && content !== undefined ? this.showResult(keyspace.configuration, content) : undefined;
  }

  protected viewOf(content: T): ReportView {
    return this.kind.view(content);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.inspect(target);
  }

  protected act(action: string, tab: ResultTab<T>): Promise<T | undefined> {
    return this.kind.act(action, tab);
  }
}
