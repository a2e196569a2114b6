/** Guesses what kind of text a value contains. */

/**
 * Returns true if bytes can be a text in an encoding that includes ASCII, such as Latin-1 or GBK. They do not say in
 * which one.
 */
export function mayBeEncodedText(bytes: Uint8Array): boolean {
  return bytes.every(byte => byte >= 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}

/** The languages of configuration files that are recognized by their text. VS Code itself knows only names of files. */
export type GuessedLanguage = 'html' | 'ini' | 'properties' | 'python' | 'shellscript' | 'toml' | 'xml' | 'yaml';

/** Characters at the beginning that are enough to recognize a language. */
const maxRead = 16 * 1024;

const interpreters = /^#!.*?\b(?:(bash|sh|zsh|ksh|dash|ash)|(python[\d.]*))\b/;
const section = /^\s*\[[^\]]+\]+\s*$/;
const assignment = /^\s*["']?[\w.-]+["']?\s*=/;
/** TOML requires quotes around text (toml.io, version 1.0); INI and property files have none. */
const tomlValue = /=\s*(?:["'[{]|true\b|false\b|[-+]?(?:\d|inf\b|nan\b))/;
const yamlEntry = /^(?:- |-$|---(?:\s|$)|\.\.\.$|["'][^"']*["']:(?:\s|$)|[^\s:#"'[{<=][^:=]*:(?:\s|$))/;

/** Returns the language of a text with several lines; undefined if it can be anything. */
export function guessLanguage(text: string): GuessedLanguage | undefined {
  const start = text.slice(0, maxRead).replace(/^\ufeff/, '');
  const [, shell, python] = interpreters.exec(start) ?? [];
  if (shell || python) {
    return shell ? 'shellscript' : 'python';
  }
  if (/^\s*<(?:!doctype html|html)\b/i.test(start)) {
    return 'html';
  }
  if (/^\s*(?:<\?xml\s|<[A-Za-z][\w:.-]*[\s>/])/.test(start)) {
    return 'xml';
  }
  const complete = text.length > maxRead ? start.slice(0, start.lastIndexOf('\n')) : start;
  const lines = complete.split(/\r?\n/).filter(line => line.trim() !== '' && !/^\s*[#;]/.test(line));
  if (lines.length < 2) {
    return undefined;
  }
  if (lines.every(line => section.test(line) || assignment.test(line))) {
    const values = lines.filter(line => assignment.test(line));
    const isToml = values.length > 0 && values.every(line => tomlValue.test(line));
    if (isToml) {
      return 'toml';
    }
    return lines.some(line => section.test(line)) ? 'ini' : 'properties';
  }
  return lines.every(line => /^\s/.test(line) || yamlEntry.test(line)) && yamlEntry.test(lines[0] ?? '')
    ? 'yaml'
    : undefined;
}
