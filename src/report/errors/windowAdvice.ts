/**
 * The texts of errors are written for VS Code. A terminal and an agent get the same texts without the advice that only
 * a window can follow, and the command line adds its own (`cli/session.ts`). Write such advice as a separate sentence
 * that begins with "Edit".
 */

/** Keep the part of a sentence that also applies to options and settings files. */
const rewrites: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/, (or|then) edit the connection.*/, '.'],
  [/, edit the connection and /, ', '],
  [/^Edit the connection(?: and|:) change/, 'Change'],
  [/^Edit the connection(?: and|:) use/, 'Use'],
  [/ on the machine where the extension runs/, ''],
  [/^Correct it in the connection/, 'Correct it'],
  [/that Export Keys has/, 'that etcdscope export has'],
];

const windowAdvice =
  /^(Edit|Refresh|Reload) |[Ss]ee the log for|edit the connection|run Edit Connection|open History|the settings?\b|Disconnect and|Connect again|the editor|…"/;

/** Returns the text of an error without advice for a window. Its first sentence is the fact, and always remains. */
export function withoutWindowAdvice(text: string): string {
  return text
    .split(/(?<=\.) (?=[A-Z])/)
    .map(sentence =>
      rewrites.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), sentence),
    )
    .filter((sentence, index) => index === 0 || !windowAdvice.test(sentence))
    .join(' ');
}
