/** Quotes hostile text for a POSIX shell. */
import { visibleText } from './visibleText';

/** Ends single quotes in PowerShell, or is an operator of cmd, which only knows double quotes. */
const unsafeInSingleQuotes = /(['‘’‚‛&|<>^]+)/;

/**
 * Returns a value quoted as a single argument for a POSIX shell, on one line. Nothing in it is run either if the
 * command is pasted into PowerShell or cmd. Double quotes are replaced: PowerShell before 7.3 does not escape them for
 * programs, so that a name could add options.
 */
export function shellWord(given: string): string {
  const text = visibleText(given).replaceAll('"', '\uFFFD');
  if (/^[\w@+=:,./-]+$/.test(text)) {
    return text;
  }
  const parts = text.split(unsafeInSingleQuotes);
  return parts.map((part, index) => (index % 2 === 1 ? `"${part}"` : `'${part}'`)).join('');
}

/**
 * Returns a value as a single word of a POSIX script that this process sends to a shell. Unlike {@link shellWord}, it
 * changes nothing.
 */
export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
