import type { dashboard } from '#protocol/dashboard';
import type { DashboardView } from '#report/membersView';
import { announcement, button, errorLine } from '../ui/controls';
import { element, setText } from '../ui/element';
import { l10n } from '../ui/l10n';
import { onNextFrame } from '../ui/nextFrame';
import { openPage } from '../ui/page';
import { refreshButton } from '../ui/reportParts';
import { type ChartLayout, Charts, chartLayout } from './charts';
import { Members } from './members';
import { Notes } from './notes';
import { Quorum, Tiles } from './overview';

/** The cluster's name, the age of the figures, and the actions. */
class Heading {
  readonly element: HTMLElement;
  private readonly facts = element('div', { class: 'facts' });
  private readonly notes = new Notes();

  constructor() {
    this.element = element(
      'header',
      {},
      element(
        'div',
        { class: 'heading' },
        element('div', {}, element('h1', { text: l10n.t('Members') }), this.facts),
        element(
          'div',
          { class: 'toolbar' },
          button({ label: l10n.t('Run Health Check'), onClick: () => host.post('checkHealth') }),
          button({ label: l10n.t('Status as JSON'), onClick: () => host.post('openStatus') }),
        ),
        refreshButton(l10n.t('Refresh Now'), () => host.post('refresh')),
      ),
      this.notes.element,
    );
  }

  show({ name, facts, phase, problem }: DashboardView): void {
    const known = phase === 'connecting' ? [l10n.t('Checking the members…')] : facts;
    // The last fact is the time of the figures.
    setText(this.facts, [name, ...known.slice(-1)].join(' · '));
    this.facts.title = [name, ...known].join(' · ');
    const level = rateProblem(phase);
    this.notes.show(problem === undefined ? [] : [{ level, text: problem }]);
  }
}

function rateProblem(phase: DashboardView['phase']): 'bad' | 'information' | 'warning' {
  if (phase === 'failed') {
    return 'bad';
  }
  return phase === 'closed' ? 'information' : 'warning';
}

/** The latest view, until it is shown. */
let latest: DashboardView | undefined;
const planDraw = onNextFrame(draw);

const problem = errorLine();
const page = openPage<typeof dashboard, ChartLayout>({
  state: chartLayout,
  handlers: {
    view: view => {
      latest = view;
      planDraw();
    },
    history: history => {
      charts.begin(history);
      planDraw();
    },
    sample: sample => {
      charts.add(sample);
      planDraw();
    },
  },
  onError: problem.show,
});
const { host } = page;

const heading = new Heading();
const quorum = new Quorum(remedy => host.post(remedy));
const tiles = new Tiles();
const members = new Members(key => {
  host.post('copyMember', { key });
  spoken.textContent = l10n.t('Copied');
});
/** Takes the place of what will appear, so that nothing moves when it does. */
const placeholders = element(
  'div',
  { class: 'placeholders', attributes: { 'aria-hidden': true } },
  ...['verdict', 'tile', 'tile', 'tile', 'tile', 'member', 'member', 'member'].map(kind =>
    element('div', { class: `placeholder ${kind}-placeholder` }),
  ),
);
const charts = new Charts({ layout: page.state, keep: page.keep });
const spoken = announcement();
document
  .getElementById('root')
  ?.append(
    heading.element,
    placeholders,
    quorum.element,
    tiles.element,
    members.element,
    charts.element,
    problem.element,
    spoken,
  );
host.post('ready');

function draw(): void {
  try {
    if (latest) {
      show(latest);
    }
    latest = undefined;
    charts.draw();
  } catch (error) {
    problem.show(error);
  }
}

/**
 * The last announcement for screen readers. It is made once per change of the cluster's state, not for every figure.
 */
let announced = '';

function show(view: DashboardView): void {
  heading.show(view);
  placeholders.hidden = view.phase !== 'connecting' || view.quorum !== undefined;
  quorum.show(view.quorum);
  tiles.show(view.tiles);
  for (const part of [tiles, members]) {
    part.element.classList.toggle('stale', view.isStale === true);
  }
  members.show(view);
  charts.notes.show(view.metricsNotes);
  const externalChange = [view.problem ?? '', view.quorum?.sentence ?? ''].join(' ').trim();
  if (externalChange !== announced) {
    announced = externalChange;
    setText(spoken, externalChange);
  }
}
