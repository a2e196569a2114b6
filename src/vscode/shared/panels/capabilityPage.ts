import type { Answer } from '#capabilities/answer';
import type { Capability } from '#capabilities/capability';
import type { SavedSubject } from '#capabilities/health/shared/savedResults';
import type { Source } from '#capabilities/source';
import { isCluster } from '#core/connections/connectionConfiguration';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import { connectedCluster, shownSource } from '../connections/connectedSource';
import { chooseConnection } from '../dialogs/chooseConnection';
import { runInWindow } from '../runInWindow';
import type { Services } from '../services';
import type { ReportKind } from './reportTabs';

/** What a page adds to its capability. */
interface CapabilityPage<Input, Result, Own extends Button> extends Pick<ReportKind<unknown>, 'icon' | 'outdatedBy'> {
  /** Returns the title of the progress for the name of a connection. */
  readonly progressTitle?: (name: string) => string;
  /** Asks for the input. Returns undefined if the user closes a question. */
  readonly ask: (source: Source) => Input | undefined | Promise<Input | undefined>;
  /** The title of the dialog that exports the report, and the end of the file's name. */
  readonly exported: { readonly title: string; readonly suffix: string };
  /** The name under which the Overview saves and shows the last verdict. */
  readonly savedAs?: SavedSubject;
  /** Adds what only this window knows to a new result. */
  readonly complete?: (result: Result, connectionId: string) => Result;
  /** Runs the buttons that only this report has. */
  readonly act?: (button: Own, page: ShownPage<Input, Result>) => unknown;
}

/** A page whose button was pressed. */
export interface ShownPage<Input, Result> {
  readonly connectionId: string;
  readonly input: Input;
  readonly result: Result;
  /** Runs the capability again, with these fields of its input changed, and shows the answer. */
  rerun(changes?: Partial<Input>): Promise<void>;
  /** Shows a result that was derived from the shown one. */
  show(result: Result): void;
}

/** Returns the page of a capability, for `registerReport`: it chooses a connection, asks, runs, shows and exports. */
export function capabilityPage<Input, Result, Own extends Button>(
  services: Services,
  capability: Capability<'keyspace' | 'cluster', Input, Result, Own>,
  page: NoInfer<CapabilityPage<Input, Result, Own>>,
): ReportKind<Answer<Input, Result, Own>, Own> {
  const { title, needs } = capability;
  const { progressTitle = name => `${title}: ${name}`, complete = result => result, savedAs } = page;

  // The tree can show an earlier revision, but a report about a cluster is about its current state.
  const open = (connectionId: string): Promise<Source> =>
    needs === 'cluster'
      ? connectedCluster(services.connections, connectionId)
      : shownSource(services.connections, connectionId);

  async function run(source: Source, input: Input): Promise<Answer<Input, Result, Own>> {
    const { configuration, revision } = source;
    const progress = { title: progressTitle(shortened(configuration.name)) };
    const found = await runInWindow(services, capability, source, input, progress);
    const answer = found.with(complete(found.result, configuration.id));
    if (savedAs && revision === undefined) {
      (await services.facts()).keep(configuration, savedAs, answer.report.verdict);
    }
    return answer;
  }

  return {
    title,
    icon: page.icon,
    outdatedBy: page.outdatedBy,
    renew: async ({ connectionId, content }) => run(await open(connectionId), content.input),
    view: ({ content, takenAt }) => ({ ...content.report, takenAt }),
    exported: { ...page.exported, formats: answer => answer.formats },
    run: async target => {
      const applies = needs === 'cluster' ? isCluster : undefined;
      const connection = await chooseConnection(services, target, { title, applies });
      if (!connection) {
        return undefined;
      }
      const { configuration } = connection;
      const source = await open(configuration.id);
      const input = await page.ask(source);
      return input === undefined ? undefined : { configuration, content: await run(source, input) };
    },
    act: (button, { connectionId, content: answer }, change) =>
      page.act?.(button, {
        connectionId,
        input: answer.input,
        result: answer.result,
        rerun: async changes =>
          change(await run(await open(connectionId), { ...answer.input, ...changes }), Date.now()),
        show: result => change(answer.with(result)),
      }),
  };
}
