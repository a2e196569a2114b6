/** The controls of all panels. This is the only file that uses the toolkit. */
import {
  provideVSCodeDesignSystem,
  vsCodeButton,
  vsCodeDropdown,
  vsCodeOption,
  vsCodeTextField,
} from '@vscode/webview-ui-toolkit';
import { apply, element, icon, setAttributes } from './element';
import { l10n } from './l10n';

provideVSCodeDesignSystem().register(vsCodeButton(), vsCodeDropdown(), vsCodeOption(), vsCodeTextField());

export interface ButtonOptions {
  readonly label: string;
  readonly isPrimary?: boolean;
  readonly onClick: () => void;
}

export function button({ label, isPrimary = false, onClick }: ButtonOptions): HTMLElement {
  return apply(document.createElement('vscode-button'), {
    text: label,
    attributes: { appearance: isPrimary ? 'primary' : 'secondary' },
    on: { click: onClick },
  });
}

export interface IconButtonOptions {
  /** For screen readers and as the tooltip. */
  readonly label: string;
  /** One of `icons`. */
  readonly icon: string;
  readonly onClick: () => void;
}

export function iconButton({ label, icon: markup, onClick }: IconButtonOptions): HTMLElement {
  const options = { title: label, attributes: { appearance: 'icon', 'aria-label': label }, on: { click: onClick } };
  return apply(document.createElement('vscode-button'), options, [icon(markup)]);
}

/** Marks a button as a toggle button that is on or off. */
export function setPressed(button: HTMLElement, isPressed: boolean): void {
  // The property, because the toolkit does not pass the attribute on to the inner button, which screen readers read.
  button.ariaPressed = String(isPressed);
}

export interface TextFieldOptions {
  readonly label: string;
  readonly value: string;
  /** Called after a short pause in typing. */
  readonly onInput: (value: string) => void;
}

/** Milliseconds between the last keystroke and `onInput`. */
const typingPause = 150;

/** A one-line field with its label as the placeholder. Setting its `value` does not call `onInput`. */
export function textField({ label, value, onInput }: TextFieldOptions): HTMLElement & { value: string } {
  const field = document.createElement('vscode-text-field') as HTMLElement & { value: string };
  field.value = value;
  let pause: ReturnType<typeof setTimeout> | undefined;
  field.addEventListener('input', () => {
    clearTimeout(pause);
    pause = setTimeout(() => onInput(field.value), typingPause);
  });
  setAttributes(field, { placeholder: label });
  // The toolkit names an empty field "Text field" whenever it is added to the page.
  const name = () => field.getAttribute('aria-label') !== label && setAttributes(field, { 'aria-label': label });
  name();
  new MutationObserver(name).observe(field, { attributeFilter: ['aria-label'] });
  return field;
}

export interface DropdownOptions<T extends string> {
  readonly label: string;
  readonly value: T;
  readonly choices: readonly { readonly value: T; readonly label: string }[];
  readonly onChange: (value: T) => void;
}

/** A dropdown list. Setting its `value` does not call `onChange`. */
export function dropdown<T extends string>({
  label,
  value,
  choices,
  onChange,
}: DropdownOptions<T>): HTMLElement & { value: string } {
  const box = document.createElement('vscode-dropdown') as HTMLElement & { value: string };
  setAttributes(box, { 'aria-label': label, title: label });
  for (const choice of choices) {
    const isSelected = choice.value === value ? '' : undefined;
    box.append(
      apply(document.createElement('vscode-option'), {
        text: choice.label,
        attributes: { value: choice.value, selected: isSelected },
      }),
    );
  }
  box.addEventListener('change', () => {
    const chosen = choices.find(choice => choice.value === box.value);
    if (chosen) {
      onChange(chosen.value);
    }
  });
  return box;
}

/** A progress bar with a text below it. `share` is from 0 to 1, or undefined while the total is unknown. */
export function progressLine(
  label: string,
  { share, text }: { readonly share?: number; readonly text: string },
): HTMLElement {
  const percent = share === undefined ? undefined : Math.round(share * 100);
  const fill = element('div', { class: 'progress-fill' });
  fill.style.width = `${percent ?? 0}%`;
  const attributes = { 'aria-label': label, 'aria-valuenow': percent, 'aria-valuetext': text };
  const track = element('div', { class: 'progress-track', role: 'progressbar', attributes }, fill);
  return element('div', { class: 'progress' }, track, element('div', { class: 'progress-text', text }));
}

/** A text that only screen readers announce, whenever it changes. */
export function announcement(): HTMLElement {
  return element('div', { class: 'announcement', role: 'status', attributes: { 'aria-live': 'polite' } });
}

/** Returns the sentence for an error of the page, or of one of its requests. */
export function failureText(error: unknown): string {
  const message = error instanceof Error ? error.message : '';
  return message === '' ? l10n.t('An internal error occurred in this panel.') : message;
}

export interface ErrorLine {
  readonly element: HTMLElement;
  show(error: unknown): void;
}

/** A line for errors that occur in the page. It is hidden until there is one. */
export function errorLine(): ErrorLine {
  const line = element('p', { class: 'problem', role: 'alert', hidden: true });
  return {
    element: line,
    show: error => {
      line.textContent = failureText(error);
      line.hidden = false;
    },
  };
}
