import { maxFilterLength, type ProblemState, problemStates, type TableHeadingView } from '#protocol/tableMessages';
import { textField } from '../ui/controls';
import { element, icon, setAttributes, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';

export interface TableHeadingOptions {
  filter(text: string): void;
  run(command: 'chooseKind' | 'chooseNamespace' | 'chooseColumns' | 'toggleListing' | 'back' | 'retry'): void;
  /**
   * Called when the keyboard leaves the filter for the rows.
   * @param isAccepted False if the user has cleared it with Escape.
   */
  leaveFilter(isAccepted: boolean): void;
}

export interface TableHeading {
  readonly element: HTMLElement;
  show(view: TableHeadingView, selectedCount: number): void;
  /** Names the columns for which the page has no room. */
  showHiddenColumns(names: readonly string[]): void;
  /** Shows a filter that the extension already has. */
  showFilter(text: string): void;
  focusFilter(): void;
}

/** The line above the rows, and a second one while they are old or incomplete. */
export function createTableHeading(options: TableHeadingOptions): TableHeading {
  let sentFilter = '';
  const sendFilter = () => {
    if (field.value !== sentFilter) {
      sentFilter = field.value;
      options.filter(sentFilter);
    }
  };
  const field = textField({ label: l10n.t('Filter'), value: '', onInput: sendFilter });
  setAttributes(field, { maxlength: maxFilterLength });
  // The rows must match the filter before the user can select them.
  field.addEventListener('focusout', sendFilter);
  field.addEventListener('keydown', event => {
    if (event.isComposing || !['Enter', 'ArrowDown', 'Escape'].includes(event.key)) {
      return;
    }
    event.preventDefault();
    if (event.key === 'Escape') {
      field.value = '';
    }
    sendFilter();
    options.leaveFilter(event.key !== 'Escape');
  });
  const toggleProblem = (state: ProblemState) => {
    const term = `is:${state}`;
    const terms = field.value.split(' ');
    const others = terms.filter(each => !each.startsWith('is:'));
    // It comes first, because everything after -l is a selector.
    field.value = (terms.includes(term) ? others : [term, ...others]).join(' ').trim();
    sendFilter();
  };

  const connection = element('span', { class: 'connection muted ellipsis' });
  const kind = createSwitch(l10n.t('Switch the kind or the prefix (:)'), () => options.run('chooseKind'));
  const namespace = createSwitch(l10n.t('Switch the namespace'), () => options.run('chooseNamespace'));
  const back = createIconButton(icons.back, l10n.t('Back (Escape)'), () => options.run('back'));
  const asList = createIconButton(icons.asList, l10n.t('List the Keys of All Directories'), () =>
    options.run('toggleListing'),
  );
  const asDirectories = createIconButton(icons.asDirectories, l10n.t('Group Keys by Directory'), () =>
    options.run('toggleListing'),
  );
  const columns = createSwitch(l10n.t('Add or remove columns'), () => options.run('chooseColumns'));
  const count = element('span');
  const problems = problemStates.map(state => ({
    state,
    button: element('button', {
      class: `problem-count is-${state}`,
      title: l10n.t('Show only these rows'),
      hidden: true,
      on: { click: () => toggleProblem(state) },
    }),
  }));
  const selected = element('span', { class: 'selected-count muted' });
  const hiddenColumns = element('span', { class: 'muted', hidden: true });
  const noticeText = element('span');
  const retry = element('button', { class: 'retry', on: { click: () => options.run('retry') } });
  const notice = element('p', { class: 'notice', hidden: true }, icon(icons.information), noticeText, retry);
  const line = element(
    'div',
    { class: 'heading' },
    element('h1', {}, back, connection, kind.button, namespace.button),
    element('div', { class: 'tools' }, field, columns.button, asList, asDirectories),
    element('p', { class: 'counts number' }, selected, hiddenColumns, count, ...problems.map(({ button }) => button)),
  );

  return {
    element: element('header', {}, line, notice),
    show(view, selectedCount) {
      setText(connection, view.connection);
      kind.show(view.kind);
      namespace.show(view.namespace);
      back.hidden = !view.canGoBack;
      columns.show(view.hasValues ? l10n.t('Columns') : undefined);
      asList.hidden = view.listing !== 'directories';
      asDirectories.hidden = view.listing !== 'flat';
      field.title = view.hasValues
        ? l10n.t('Filter keys and values by text, !text, one|other, or a field such as status=0 (/)')
        : l10n.t('Filter by text, !text, one|other, or labels such as app=web (/)');
      setText(count, view.count);
      for (const { state, button } of problems) {
        showText(button, view.problems.find(each => each.state === state)?.text);
      }
      showText(selected, selectedCount > 1 ? l10n.t('{0} selected', selectedCount) : undefined);
      notice.hidden = view.notice === '';
      setText(noticeText, view.notice);
      showText(retry, view.retryLabel);
    },
    showHiddenColumns(names) {
      hiddenColumns.title = l10n.t('The tab is too narrow for: {0}', names.join(', '));
      showText(hiddenColumns, names.length > 0 ? l10n.t('Hidden columns: {0}', names.length) : undefined);
    },
    showFilter(text) {
      sentFilter = text;
      field.value = text;
    },
    focusFilter() {
      field.focus();
      field.shadowRoot?.querySelector('input')?.select();
    },
  };
}

function createSwitch(title: string, onClick: () => void) {
  const label = element('span', { class: 'ellipsis' });
  const options = { class: 'switch', title, hidden: true, attributes: { 'aria-haspopup': 'listbox' } };
  const button = element('button', { ...options, on: { click: onClick } }, label, icon(icons.unfold));
  const show = (text: string | undefined) => {
    button.hidden = text === undefined;
    setText(label, text ?? '');
  };
  return { button, show };
}

function createIconButton(svg: string, title: string, onClick: () => void): HTMLElement {
  const options = { class: 'icon-button', title, hidden: true, attributes: { 'aria-label': title } };
  return element('button', { ...options, on: { click: onClick } }, icon(svg));
}

/** Hides the element if there is no text. */
function showText(node: HTMLElement, text: string | undefined): void {
  node.hidden = text === undefined;
  setText(node, text ?? '');
}
