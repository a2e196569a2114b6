import { changeFilters, type EventFilter, type WatchView } from '#protocol/watch';
import { dropdown, iconButton, setPressed, textField } from '../ui/controls';
import { element, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { changeLabels } from './labels';

type ToolbarCommand = 'pause' | 'resume' | 'clear' | 'earlier' | 'newKey' | 'exportEvents';

export interface ToolbarActions {
  readonly filter: (filter: EventFilter) => void;
  readonly run: (command: ToolbarCommand) => void;
  readonly follow: () => void;
}

export interface Toolbar {
  readonly element: HTMLElement;
  show(view: WatchView): void;
  setFollowing(isFollowing: boolean): void;
  /** Shows how many events only renewed a lease of Kubernetes. */
  showRenewals(count: number): void;
}

/** The value of the choice "all". No resource or namespace can have this name. */
const everything = '\u0000';

/** The actions and the filters of the list. */
export function createToolbar(actions: ToolbarActions): Toolbar {
  let filter: EventFilter = { text: '', change: 'all', hasRenewals: false };
  const change = (next: EventFilter) => {
    filter = next;
    actions.filter(next);
  };
  const commandButton = (command: ToolbarCommand, label: string, icon: string) =>
    iconButton({ label, icon, onClick: () => actions.run(command) });
  const pause = commandButton('pause', l10n.t('Pause'), icons.pause);
  const resume = commandButton('resume', l10n.t('Resume'), icons.resume);
  const clear = commandButton('clear', l10n.t('Clear'), icons.clear);
  const earlier = commandButton('earlier', l10n.t('Show Earlier Events…'), icons.history);
  const create = commandButton('newKey', l10n.t('New Key…'), icons.add);
  const save = commandButton('exportEvents', l10n.t('Export…'), icons.export);
  const follow = iconButton({ label: l10n.t('Follow new events'), icon: icons.follow, onClick: actions.follow });
  const text = textField({
    label: l10n.t('Filter by key'),
    value: '',
    onInput: value => change({ ...filter, text: value.slice(0, 300) }),
  });
  const renewals = element('button', {
    class: 'chip',
    on: { click: () => change({ ...filter, hasRenewals: !filter.hasRenewals }) },
  });
  renewals.hidden = true;
  const menus = element('div', { class: 'menus' });
  let shown = '';
  const drawMenus = ({ resources, namespaces }: WatchView) => {
    const { change: kind, resource, namespace } = filter;
    // Only if the choices changed, since an open menu must not be replaced under the pointer.
    const next = JSON.stringify([resources, namespaces, kind, resource, namespace]);
    if (next === shown || menus.contains(document.activeElement)) {
      return;
    }
    shown = next;
    menus.replaceChildren(
      dropdown({
        label: l10n.t('Kind of change'),
        value: kind,
        choices: changeFilters.map(value => ({ value, label: changeLabels[value] })),
        onChange: value => change({ ...filter, change: value }),
      }),
      ...nameMenu('resource', l10n.t('Resource'), l10n.t('All resources'), resources),
      ...nameMenu('namespace', l10n.t('Namespace'), l10n.t('All namespaces'), namespaces),
    );
  };
  /** Returns the menu for a field of the filter, or none if there is nothing to choose. */
  const nameMenu = (field: 'resource' | 'namespace', label: string, all: string, names: readonly string[]) => {
    if (names.length === 0 && filter[field] === undefined) {
      return [];
    }
    const choices = [{ value: everything, label: all }, ...names.map(value => ({ value, label: value }))];
    const onChange = (value: string) => {
      const { [field]: _, ...rest } = filter;
      change(value === everything ? rest : { ...rest, [field]: value });
    };
    return [dropdown({ label, value: filter[field] ?? everything, choices, onChange })];
  };
  return {
    element: element(
      'div',
      { class: 'toolbar', role: 'toolbar', attributes: { 'aria-label': l10n.t('Watch') } },
      element('div', { class: 'buttons' }, pause, resume, clear, earlier, create, save),
      text,
      menus,
      renewals,
      element('div', { class: 'buttons' }, follow),
    ),
    show: view => {
      const isFirst = shown === '';
      filter = view.filter;
      if (isFirst) {
        text.value = filter.text;
      }
      pause.hidden = view.isPaused;
      resume.hidden = !view.isPaused;
      create.hidden = !view.isWritable;
      drawMenus(view);
    },
    setFollowing: isFollowing => setPressed(follow, isFollowing),
    showRenewals: count => {
      renewals.hidden = count === 0;
      setText(
        renewals,
        filter.hasRenewals ? l10n.t('Lease renewals: {0}', count) : l10n.t('Lease renewals hidden: {0}', count),
      );
      setPressed(renewals, filter.hasRenewals);
    },
  };
}
