import { count, flag, record, type ShapeType } from '#core/base/shape';
import type {
  DetailsView,
  FiguresView,
  KeyAction,
  PinView,
  RowsView,
  RowView,
  WatchStart,
  WatchView,
  watch,
} from '#protocol/watch';
import { errorLine, iconButton } from '../ui/controls';
import { element, icon, setCutText, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import { readStartData } from '../ui/startData';
import { drawDetails } from '../ui/writeDetails';
import { eventTimeText } from '../ui/writeList';
import { createEvents, menuContext, pageContext } from './events';
import { createHeading } from './heading';
import { actionLabels, changeLabels } from './labels';
import { PutForm } from './putForm';
import { createToolbar } from './toolbar';

/** The layout that the page keeps while its tab is hidden. The extension keeps the filter. */
const layout = record({ watch: count, isFollowing: flag, from: count });

const problem = errorLine();
const { watch: number } = readStartData<WatchStart>();
const {
  host,
  state: kept,
  keep,
} = openPage<typeof watch, ShapeType<typeof layout>>({
  state: layout,
  handlers: { view: show, rows: take, figures: showFigures, draft: draft => putForm.show(draft) },
  onError: problem.show,
});

const heading = createHeading(() => host.post('continue'));
const toolbar = createToolbar({
  filter: filter => host.post('filter', filter),
  run: command => host.post(command),
  follow: () => events.setFollowing(true),
});
const events = createEvents({
  onView: viewport => {
    host.post('viewport', viewport);
    keep({ watch: number, isFollowing: viewport.isFollowing, from: viewport.from });
  },
  onSelect: row => {
    putForm.select(row?.event ? row.id : undefined);
    void select(row);
  },
  onFollow: isFollowing => toolbar.setFollowing(isFollowing),
  act: (id, action) => host.post('key', { id, action }),
});
const putForm = new PutForm({
  read: (id, signal) => host.request('fill', { id }, signal),
  put: draft => host.request('put', draft),
  keep: draft => host.post('draft', draft),
  open: id => host.post('key', { id, action: 'open' }),
  undo: () => host.post('undoPut'),
  // The list shows the event of the write arrive.
  onWritten: () => {
    events.deselect();
    events.setFollowing(true);
  },
});
events.element.addEventListener('keydown', event => {
  if (event.key === 'F2') {
    putForm.focusValue();
  }
});
const pins = element('ul', { class: 'pins card', attributes: { 'aria-label': l10n.t('Pinned keys') } });
const details = element('section', { class: 'details card', attributes: { 'aria-label': l10n.t('Event details') } });
const counts = element('span', { class: 'number' });
const notice = element('span', { class: 'notice', role: 'status', attributes: { 'aria-live': 'polite' } });
const footer = element('footer', {}, counts, notice);
pins.hidden = true;
details.hidden = true;

let selected: RowView | undefined;
let isWritable = false;
let isFiltered = false;
let hidesRenewals = false;
let stateKind: WatchView['state']['kind'] = 'starting';
let shownPins = '';
let shownDetails = '';

const root = document.getElementById('root');
root?.append(heading.element, toolbar.element, pins, events.element, details, putForm.element, problem.element, footer);
toolbar.setFollowing(true);
showEmptyText();
host.post('ready');
// The list of an earlier window no longer exists, so its row numbers are invalid.
if (kept?.watch === number && !kept.isFollowing) {
  events.stayAt(kept.from);
}

function show(view: WatchView): void {
  heading.show(view);
  toolbar.show(view);
  isWritable = view.isWritable;
  putForm.element.hidden = !isWritable;
  root?.setAttribute('data-vscode-context', pageContext(number, isWritable));
  stateKind = view.state.kind;
  events.element.classList.toggle('stale', stateKind === 'reconnecting');
  const { text, change, resource, namespace } = view.filter;
  isFiltered = text !== '' || change !== 'all' || resource !== undefined || namespace !== undefined;
  showEmptyText();
  const nextPins = JSON.stringify(view.pins);
  if (nextPins !== shownPins) {
    shownPins = nextPins;
    pins.hidden = view.pins.length === 0;
    pins.replaceChildren(...view.pins.map(drawPin));
    if (selected) {
      void select(selected);
    }
  }
}

/** Draws a pinned key with its latest event. */
function drawPin({ id, key, count, latest }: PinView): HTMLElement {
  const event = latest?.event;
  const what = event ? `${changeLabels[event.change]} · ${event.words || event.revision}` : l10n.t('no events yet');
  const name = element('code', { class: 'pin-key cut-text ellipsis', title: key });
  setCutText(name, key);
  return element(
    'li',
    { class: `pin ${event ? `change-${event.change}` : ''}`, attributes: { 'data-vscode-context': menuContext(id) } },
    icon(icons.pin),
    name,
    element('span', { class: 'pin-what ellipsis', text: what, title: what }),
    element('span', { class: 'pin-count muted number', text: l10n.t('events: {0}', count) }),
    element('span', { class: 'pin-time muted number', text: latest ? eventTimeText(latest.time) : '' }),
    latest
      ? iconButton({
          label: l10n.t('Before and After'),
          icon: icons.compare,
          onClick: () => host.post('key', { id: latest.id, action: 'compare' }),
        })
      : element('span'),
    iconButton({ label: l10n.t('Unpin'), icon: icons.close, onClick: () => host.post('key', { id, action: 'unpin' }) }),
  );
}

function take(rows: RowsView): void {
  // Acknowledged first, so that the next rows arrive while these are drawn.
  host.post('taken');
  events.show(rows);
}

function showEmptyText(): void {
  if (stateKind === 'starting') {
    events.setEmptyText(l10n.t('The watch is starting…'));
  } else if (stateKind === 'empty') {
    events.setEmptyText(
      l10n.t('No key matches'),
      l10n.t(
        'The watch shows one once it exists. If you expected a match, check the spelling. An object has the form deploy/NAME -n NAMESPACE.',
      ),
    );
  } else if (stateKind === 'closed') {
    events.setEmptyText(l10n.t('Not connected'), l10n.t('The watch continues after you connect.'));
  } else if (stateKind === 'ended') {
    events.setEmptyText(l10n.t('The watch ended'), l10n.t('New events do not appear here.'));
  } else if (stateKind === 'reconnecting') {
    events.setEmptyText(
      l10n.t('No events yet'),
      l10n.t('etcd is not reachable. Changes made in the meantime appear here after it is reachable again.'),
    );
  } else if (hidesRenewals && !isFiltered) {
    events.setEmptyText(l10n.t('Only lease renewals so far'), l10n.t('All other changes appear here immediately.'));
  } else if (isFiltered) {
    events.setEmptyText(l10n.t('No event matches the filter.'));
  } else {
    events.setEmptyText(l10n.t('No events yet'), l10n.t('Changes to these keys appear here immediately.'));
  }
}

function showFigures(figures: FiguresView): void {
  heading.showFigures(figures);
  toolbar.showRenewals(figures.renewals);
  if (hidesRenewals !== figures.renewals > 0) {
    hidesRenewals = figures.renewals > 0;
    showEmptyText();
  }
  const { kept: held, fellOut, isSampled } = figures;
  const dropped = fellOut > 0 ? ` · ${l10n.t('older events dropped: {0}', fellOut)}` : '';
  setText(counts, l10n.t('Events kept: {0}', held) + dropped);
  // Sampling only applies to a list that follows new events; otherwise it shows every event.
  setText(
    notice,
    isSampled && events.isFollowing
      ? l10n.t('Too many events to display: the list shows samples. All counts are exact.')
      : '',
  );
}

async function select(row: RowView | undefined): Promise<void> {
  selected = row;
  if (!row?.event) {
    details.hidden = true;
    return;
  }
  try {
    const answer = await host.request('details', { id: row.id });
    if (selected === row) {
      showDetails(row.id, answer.details);
    }
  } catch (error) {
    problem.show(error);
  }
}

function showDetails(id: number, next: DetailsView | undefined): void {
  const text = JSON.stringify([id, next]);
  details.hidden = next === undefined;
  // Only redrawn if the details changed, because a focused button would lose the focus.
  if (text === shownDetails) {
    return;
  }
  shownDetails = text;
  const offer = (action: KeyAction) => ({
    label: actionLabels[action],
    isPrimary: action === 'compare',
    onClick: () => host.post('key', { id, action }),
  });
  const close = () => {
    events.deselect();
    events.focus();
  };
  const actions = ['compare', 'compareWithNow', 'open', 'reveal', 'copyKey', next?.isPinned ? 'unpin' : 'pin'] as const;
  const dangerous = isWritable ? offer(selected?.event?.change === 'deleted' ? 'restore' : 'delete') : undefined;
  const parts = next ? drawDetails(next, { buttons: actions.map(offer), dangerous, close }) : [];
  details.replaceChildren(...parts);
}
