import { type DashboardView, type FactName, type FactView, factLabels, type MemberView } from '#report/membersView';
import { iconButton, setPressed } from '../ui/controls';
import { element, icon, keepChildren, setAttributes, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { concernMark, Notes } from './notes';

/** The facts of a table cell, one per line. */
interface MemberColumn {
  readonly id: string;
  readonly label: string;
  readonly lines: readonly (readonly FactName[])[];
  /** The fact that is shown without a label, because the column's title names it. */
  readonly bare?: FactName;
}

const columns: readonly MemberColumn[] = [
  { id: 'version', label: l10n.t('Version'), lines: [['version'], ['storage']], bare: 'version' },
  { id: 'state', label: l10n.t('State'), lines: [[], ['latency']] },
  {
    id: 'database',
    label: l10n.t('Database'),
    lines: [
      ['size', 'inUse'],
      ['reclaimable', 'quota'],
    ],
    bare: 'size',
  },
  { id: 'certificate', label: l10n.t('Certificate'), lines: [['certificate']], bare: 'certificate' },
];

/** With the ID, the details of a row. They are also displayed while one of them needs attention. */
const raftFacts: readonly FactName[] = ['term', 'index', 'applied', 'lag'];

const labels = factLabels(l10n);

/**
 * One row per member. Rows keep their elements while their figures change, so that focus and selection are preserved.
 */
export class Members {
  readonly element: HTMLElement;
  private readonly body = element('div', { class: 'member-rows', role: 'rowgroup' });
  private rows = new Map<string, MemberRow>();

  constructor(private readonly copy: (key: string) => void) {
    const titles = [l10n.t('Member'), ...columns.map(({ label }) => label)];
    const actions = element('span', { class: 'announcement', text: l10n.t('Actions') });
    const header = element(
      'div',
      { class: 'member member-header', role: 'row' },
      ...titles.map(text => element('div', { class: 'member-cell', role: 'columnheader', text })),
      element('div', { class: 'member-cell', role: 'columnheader' }, actions),
    );
    const table = element(
      'div',
      { class: 'member-table', role: 'table', attributes: { 'aria-label': l10n.t('Members') } },
      element('div', { role: 'rowgroup' }, header),
      this.body,
    );
    const title = element('h2', { text: l10n.t('Members') });
    this.element = element('section', { class: 'members', hidden: true }, title, table);
  }

  show({ members, connectionId, isWritable }: DashboardView): void {
    setAttributes(this.element, { 'data-vscode-context': JSON.stringify({ connectionId, isWritable }) });
    this.element.classList.toggle('read-only', !isWritable);
    this.element.hidden = members.length === 0;
    this.rows = new Map(members.map(({ key }) => [key, this.rows.get(key) ?? new MemberRow(() => this.copy(key))]));
    keepChildren(
      this.body,
      [...this.rows.values()].map(row => row.element),
    );
    for (const member of members) {
      this.rows.get(member.key)?.show(member);
    }
  }
}

/** Facts that are hidden if empty. All others show a dash. */
const quietFacts: readonly FactName[] = ['storage'];

/** One member: its facts in two lines, in as many columns as fit, followed by its problems. */
class MemberRow {
  readonly element: HTMLElement;
  private readonly roleMark = element('span', { class: 'role-mark' });
  private readonly name = element('span', { class: 'member-name ellipsis' });
  private readonly role = element('span', { class: 'member-role' });
  private readonly address = element('div', { class: 'member-address' });
  private readonly reach = element('div', { class: 'reach' });
  private readonly bar = element('div', { class: 'usage', attributes: { 'aria-hidden': true } });
  private readonly notes = new Notes();
  private readonly id = element('span');
  private readonly detailsButton: HTMLElement;
  private readonly copyButton: HTMLElement;
  private readonly menuButton: HTMLElement;
  private readonly facts = new Map<FactName, FactControl>();
  private readonly cells: { readonly element: HTMLElement; readonly names: readonly FactName[] }[] = [];
  private identity = '';
  private usage: string | undefined;

  constructor(copy: () => void) {
    this.menuButton = iconButton({
      label: l10n.t('Actions for {0}', ''),
      icon: icons.more,
      onClick: () => openMenu(this.menuButton),
    });
    this.copyButton = iconButton({ label: l10n.t('Copy Details of {0}', ''), icon: icons.copy, onClick: copy });
    this.detailsButton = iconButton({
      label: l10n.t('ID and Raft Figures of {0}', ''),
      icon: icons.details,
      onClick: () => setPressed(this.detailsButton, this.element.classList.toggle('expanded')),
    });
    setPressed(this.detailsButton, false);
    const details = element(
      'div',
      { class: 'member-line member-details' },
      this.id,
      ...raftFacts.map(name => this.drawFact(name, false)),
    );
    const cells = columns.map(column => this.drawCell(column));
    this.element = element(
      'div',
      { class: 'member', role: 'row' },
      element(
        'div',
        { class: 'member-cell member-identity', role: 'rowheader' },
        element('div', { class: 'member-title' }, this.roleMark, this.name, this.role),
        this.address,
      ),
      ...cells,
      element(
        'div',
        { class: 'member-cell member-actions', role: 'cell' },
        this.detailsButton,
        this.copyButton,
        this.menuButton,
      ),
      element('div', { class: 'member-notes', role: 'cell' }, details, this.notes.element),
    );
  }

  show(member: MemberView): void {
    const { database, notes } = member;
    this.showIdentity(member);
    this.showUsage(database);
    for (const [fact, control] of this.facts) {
      control.show(member.facts[fact]);
    }
    for (const { element: cell, names } of this.cells) {
      cell.classList.toggle(
        'blank',
        names.every(fact => member.facts[fact].text === ''),
      );
    }
    this.element.classList.toggle(
      'lagging',
      raftFacts.some(fact => member.facts[fact].level !== undefined),
    );
    this.notes.show(notes);
  }

  /** Shows what rarely changes: name, address, role and whether it is reachable. */
  private showIdentity({ key, name, id, endpoints, role, roleText, reach, reachText, reachLevel }: MemberView): void {
    const next = JSON.stringify([key, name, id, endpoints, role, roleText, reach, reachText, reachLevel]);
    if (next === this.identity) {
      return;
    }
    this.identity = next;
    setAttributes(this.element, { 'data-member': key, 'data-reach': reach, 'data-role': role });
    this.roleMark.className = `role-mark ${role}`;
    this.roleMark.replaceChildren(icon(icons[role === 'unstarted' ? 'unknown' : role]));
    setText(this.name, name);
    setAttributes(this.name, { title: name });
    setLabel(this.copyButton, l10n.t('Copy Details of {0}', name));
    setLabel(this.detailsButton, l10n.t('ID and Raft Figures of {0}', name));
    setLabel(this.menuButton, l10n.t('Actions for {0}', name));
    setAttributes(this.element, { 'data-vscode-context': menuContext(id, role) });
    setText(this.role, roleText);
    setText(this.id, id === '' ? '' : l10n.t('ID {0}', id));
    this.address.replaceChildren(...endpoints.map(text => element('span', { class: 'ellipsis', text })));
    setAttributes(this.address, { title: endpoints.join('\n') });
    this.reach.className = `reach ${reachLevel}`;
    this.reach.replaceChildren(icon(icons[reachLevel]), element('span', { text: reachText }));
  }

  private drawCell({ id, label, lines, bare }: MemberColumn): HTMLElement {
    const drawn = lines.map(line => {
      const facts = line.map(name => this.drawFact(name, name === bare));
      return element('div', { class: 'member-line' }, ...facts);
    });
    const cell = element(
      'div',
      { class: `member-cell member-${id}`, role: 'cell' },
      element('div', { class: 'cell-label', text: label, attributes: { 'aria-hidden': true } }),
      id === 'state' && this.reach,
      ...drawn.filter(line => line.childElementCount > 0),
      id === 'database' && this.bar,
    );
    this.cells.push({ element: cell, names: lines.flat() });
    return cell;
  }

  private drawFact(name: FactName, isBare: boolean): HTMLElement {
    const control = new FactControl(name, isBare);
    this.facts.set(name, control);
    return control.element;
  }

  private showUsage(database: MemberView['database']): void {
    const next = JSON.stringify(database) ?? '';
    if (next === this.usage) {
      return;
    }
    this.usage = next;
    this.bar.hidden = database === undefined;
    if (!database) {
      return;
    }
    const inUse = element('div', { class: 'usage-part in-use' });
    const reclaimable = element('div', { class: 'usage-part reclaimable' });
    inUse.style.width = percent(database.inUse);
    reclaimable.style.width = percent(Math.min(database.reclaimable, 1 - database.inUse));
    this.bar.className = `usage ${database.level}`;
    this.bar.replaceChildren(inUse, reclaimable);
  }
}

/** Returns the context of a member's menu, for the conditions of its entries and for their commands. */
function menuContext(memberId: string, memberRole: MemberView['role']): string {
  return JSON.stringify({ webviewSection: 'member', memberId, memberRole, preventDefaultContextMenuItems: true });
}

function setLabel(button: HTMLElement, label: string): void {
  setAttributes(button, { title: label, 'aria-label': label });
}

/** VS Code opens its menu for the event of a right click. */
function openMenu(button: HTMLElement): void {
  const { left, bottom } = button.getBoundingClientRect();
  button.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, clientX: left, clientY: bottom }));
}

/** A figure with its name, and an icon if it needs attention. */
class FactControl {
  readonly element: HTMLElement;
  private readonly mark = element('span', { class: 'fact-mark' });
  private readonly value = element('span', { class: 'fact-value' });
  private shown: FactView | undefined;

  constructor(
    private readonly name: FactName,
    isBare: boolean,
  ) {
    const label = element('span', { class: isBare ? 'announcement' : 'fact-label', text: `${labels[name]} ` });
    this.element = element('span', { class: 'fact' }, label, this.mark, this.value);
  }

  show({ text, detail, level }: FactView): void {
    const { shown } = this;
    this.shown = { text, detail, level };
    if (text !== shown?.text) {
      this.element.hidden = text === '' && quietFacts.includes(this.name);
      this.value.textContent = text === '' ? '–' : text;
    }
    if (level !== shown?.level || !shown) {
      this.element.className = `fact ${level ?? ''}`.trim();
      this.mark.replaceChildren(...concernMark(level));
    }
    if (detail !== shown?.detail) {
      setAttributes(this.element, { title: detail });
    }
  }
}

function percent(share: number): string {
  return `${Math.max(0, Math.min(1, share)) * 100}%`;
}
