import type { ReportShare, ReportState } from '#report/reportView';
import { element } from '../ui/element';
import { formatNumber } from '../ui/l10n';

/** The minimum share of a part in percent, so that one plaintext Secret among a hundred thousand is visible. */
const minPercent = 0.8;

/** Returns a bar for each group, and the names of their colors. */
export function drawShares(shares: readonly ReportShare[], title: string): readonly HTMLElement[] {
  if (shares.some(({ parts }) => parts.some(({ detail }) => detail !== undefined))) {
    return shares.map(drawListed);
  }
  const states = new Map(shares.flatMap(({ parts }) => parts.map(part => [part.label, part])));
  const attributes = { tabindex: 0, 'aria-label': title };
  return [
    element('div', { class: 'groups', role: 'list', attributes }, ...shares.map(drawShare)),
    element('div', { class: 'share-legend muted' }, ...[...states.values()].map(drawState)),
  ];
}

export function drawState({ tone, label }: ReportState): HTMLElement {
  const swatch = element('span', { class: `swatch tone-${tone}`, attributes: { 'aria-hidden': true } });
  return element('span', { class: 'marked' }, swatch, element('span', { text: label }));
}

function drawShare(share: ReportShare): HTMLElement {
  const { name } = share;
  return element(
    'div',
    { class: 'group', role: 'listitem' },
    element('span', { class: 'ellipsis', text: name, title: name }),
    drawBar(share),
    drawTotal(share),
  );
}

function drawListed(share: ReportShare): HTMLElement {
  const row = (state: ReportState | undefined, detail: string | undefined, count: number) =>
    element(
      'tr',
      {},
      element('td', {}, state && drawState(state), element('span', { class: 'muted', text: detail })),
      element('td', { class: state ? 'number' : 'number muted', text: formatNumber(count) }),
    );
  // A state is named once, with its parts below it.
  const rows = statesOf(share).flatMap(state => {
    const parts = share.parts.filter(({ label }) => label === state.label);
    return parts.length === 1
      ? [row(state, state.detail, state.count)]
      : [row(state, '', state.count), ...parts.map(({ detail, count }) => row(undefined, detail, count))];
  });
  return element(
    'div',
    { class: 'share' },
    element('div', { class: 'share-heading' }, element('h3', { text: share.name }), drawTotal(share)),
    drawBar(share),
    element('table', { attributes: { 'aria-label': share.name } }, ...rows),
  );
}

const totalOf = ({ parts }: ReportShare) => parts.reduce((sum, part) => sum + part.count, 0);
const drawTotal = (share: ReportShare) =>
  element('span', { class: 'muted number', text: formatNumber(totalOf(share)) });

/** Returns one part for each state, with the sum of all that have it. */
function statesOf({ parts }: ReportShare): ReportShare['parts'] {
  const states = new Map<string, ReportShare['parts'][number]>();
  for (const part of parts) {
    states.set(part.label, { ...part, count: part.count + (states.get(part.label)?.count ?? 0) });
  }
  return [...states.values()];
}

function drawBar(share: ReportShare): HTMLElement {
  // One piece for each state, so that the bar fits however many parts it has.
  const pieces = statesOf(share).map(({ tone, label, count }) => {
    const piece = element('div', { class: `bar-part tone-${tone}`, title: `${label}: ${formatNumber(count)}` });
    piece.style.flexGrow = String(Math.max(minPercent, (count / totalOf(share)) * 100));
    return piece;
  });
  const attributes = { 'aria-label': `${share.name}. ${pieces.map(({ title }) => title).join(', ')}` };
  return element('div', { class: 'bar', role: 'img', attributes }, ...pieces);
}
