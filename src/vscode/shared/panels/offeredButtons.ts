import { about, type Button, type ReportButton } from '#report/buttons';
import type { ReportArea, ReportView } from '#report/reportView';

/**
 * The buttons of a report that a page shows. A page names a button by an id, and is not trusted with any other. A
 * button with data gets a new id, which is valid only for this version of the report: a click that was made just before
 * the report changed must not act on a different row.
 */
export class OfferedButtons<Own extends Button> {
  private readonly buttons = new Map<string, ReportButton<Own>>();
  private readonly ids = new Map<unknown, string>();

  constructor(
    private readonly view: ReportView<Own>,
    version: number,
  ) {
    for (const button of listButtons(view)) {
      const id = about in button ? `${button.id} ${this.ids.size} ${version}` : button.id;
      if (!this.ids.has(button)) {
        this.ids.set(button, id);
        this.buttons.set(id, button);
      }
    }
  }

  /** Returns undefined if the report has no such button. */
  find(id: string): ReportButton<Own> | undefined {
    return this.buttons.get(id);
  }

  /** Returns the report as JSON, with the ids by which {@link find} knows its buttons. */
  writeJson(): string {
    return JSON.stringify(this.view, (_name, value: object) => {
      const id = this.ids.get(value);
      return id === undefined ? value : { ...value, id };
    });
  }
}

function listButtons<Own extends Button>(view: ReportView<Own>): readonly ReportButton<Own>[] {
  const inSections = view.sections.flatMap(
    ({ findings = [], tiles = [], tasks = [], lines = [], table, list, treemap }) => [
      ...tasks,
      ...tiles.flatMap(tile => tile.actions),
      ...lines.map(line => line.action),
      ...findings.flatMap(({ action, nextActions = [], itemActions = [] }) => [action, ...nextActions, ...itemActions]),
      ...(table?.rowActions ?? []),
      ...(table?.rowLinks ?? []),
      ...(table?.rowButtons?.flat() ?? []),
      ...(list ? [list.openAction, ...list.rowActions] : []),
      ...(treemap ? listAreaButtons(treemap.root) : []),
    ],
  );
  const all = [...view.actions, view.finder, ...(view.verdictActions ?? []), ...inSections];
  return all.flatMap(button => (button ? [button] : []));
}

function* listAreaButtons<Own extends Button>({ action, parts = [] }: ReportArea<Own>): Generator<ReportButton<Own>> {
  if (action) {
    yield action;
  }
  for (const part of parts) {
    yield* listAreaButtons(part);
  }
}
