import type { MarkdownString } from 'vscode';
import { shortened } from '#report/messageText';

/**
 * Neutralizes text from a cluster, a file or a server for places where VS Code renders markup. This is not necessary
 * for dialogs, progress and the status bar: `dialogs/dialogs.ts` neutralizes every text.
 */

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
