/** What the generated pages of `docs/reference/` share. */

/** Returns a page of Markdown that says how it is made. */
export function joinPage(title: string, blocks: readonly string[]): string {
  const notice = '<!-- Generated from the program. To renew it, run: npm test -- unit --grep generated --update -->';
  return `${[`# ${title}`, notice, ...blocks.filter(block => block !== '')].join('\n\n')}\n`;
}

/** Returns plain text as Markdown, in which options and paths keep their characters. */
export function escapeText(text: string): string {
  return text.replaceAll(/(?<![\w`-])(--[a-z][\w-]*(?:=\w+)?)/g, '`$1`').replaceAll('<', '&lt;');
}

export function textBlock(lines: string): string {
  return `\`\`\`text\n${lines.trimEnd()}\n\`\`\``;
}
