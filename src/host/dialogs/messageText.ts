import type { MarkdownString } from 'vscode';

/**
 * Neutralizes text from a cluster, a file or a server for places where VS Code renders markup. This is not necessary
 * for dialogs, progress and the status bar: `dialogs/dialogs.ts` neutralizes every text.
 */

/** Maximum length in characters. A key can have a megabyte, but a notification should not. */
const maxShown = 200;

/**
 * Returns the text without links. VS Code renders `[text](command:…)` in messages as a link that runs the command.
 * Links cannot be escaped, so a space separates their two parts.
 */
export function withoutLinks(text: string): string {
  return text.replaceAll('](', '] (');
}

/**
 * Returns the text with icon codes escaped by a backslash, so that they are displayed literally (vscode:
 * src/vs/base/common/iconLabels.ts).
 */
export function withoutIcons(text: string): string {
  // VS Code removes the backslash only if a whole icon follows.
  return text.replaceAll(/\$\((?=[\w~-]+\))/g, '\\$(');
}

/**
 * Returns the text as the last segment of a URI's path. VS Code uses this segment as the name of a document, also in
 * its own messages, which render links.
 */
export function documentName(text: string): string {
  return withoutLinks(shortened(text.replaceAll(/\p{Cc}/gu, ' ')))
    .replaceAll(/[/\\]/g, ' ')
    .trim();
}

/**
 * Returns text for one line: its beginning, with an ellipsis if something was omitted, and with a replacement for control
 * characters and for those that change the writing direction, which could reorder the text around it.
 */
export function shortened(text: string): string {
  const characters = [...text.slice(0, 2 * maxShown).replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD')];
  return characters.length > maxShown || text.length > 2 * maxShown
    ? `${characters.slice(0, maxShown).join('')}…`
    : characters.join('');
}

/**
 * Returns a name from a cluster, such as a kind or the name of an encryption key, for use in a sentence or a list of facts.
 * Anything that does not look like a name is quoted and escaped, so that it cannot pass for our own words.
 */
export function nameText(name: string): string {
  return /^[\w.:/@+-]+$/.test(name) ? shortened(name) : quotedText(name);
}

/** Returns text from a cluster in quotes, so that it cannot pass for our own words. */
export function quotedText(text: string): string {
  return `"${shortened(text).replaceAll('"', '\\"')}"`;
}

/**
 * Appends plain text to a tooltip or a hover. `appendText` escapes markup but not bare addresses, which Markdown turns
 * into links (GitHub Flavored Markdown, 6.9). It also makes every space a non-breaking one, so that lines would not
 * wrap.
 */
export function appendPlainText(markdown: MarkdownString, text: string): MarkdownString {
  const start = markdown.value.length;
  markdown.appendText(text);
  const appended = markdown.value
    .slice(start)
    .replaceAll(/[:.@]/g, '\\$&')
    .replaceAll(/(?<!^|&nbsp;)&nbsp;(?!$|&nbsp;)/g, ' ');
  markdown.value = markdown.value.slice(0, start) + appended;
  return markdown;
}
