/**
 * The theme's colors for drawing on a canvas. VS Code sets them as CSS properties of the root element, and updates them
 * when the theme changes.
 */
import { onNextFrame } from './nextFrame';

/** Returns the first of these theme colors, such as `charts-blue`, that the theme defines. */
export function themeColor(...names: readonly string[]): string {
  const style = getComputedStyle(document.documentElement);
  for (const name of names) {
    const color = style.getPropertyValue(`--vscode-${name}`).trim();
    if (color !== '') {
      return color;
    }
  }
  return style.color;
}

export function themeFont(): string {
  return getComputedStyle(document.documentElement).getPropertyValue('--vscode-font-family').trim() || 'sans-serif';
}

/** Calls the listener once after each change of the theme. */
export function onThemeChange(listener: () => void): void {
  const plan = onNextFrame(listener);
  const observer = new MutationObserver(plan);
  observer.observe(document.documentElement, { attributes: true, attributeFilter: ['style', 'class'] });
  observer.observe(document.body, { attributes: true, attributeFilter: ['class'] });
}
