/** Undoes the escapes with which a message can disguise the name of a credential, or the separator after it. */

/** Those of URLs, JSON, Go and HTML. Colors of terminals and invisible characters are removed. */
const escapes =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a color begins with the escape character.
  /%(?:25){0,3}([0-7][\da-f])|\\{1,8}(?:u00|x)(?!1b)([0-7][\da-f])|&#x([\da-f]{2});|&#(\d{2,3});|(?:\x1b|\\{1,8}(?:u00|x)1b)\[[\d;]{0,20}m|\p{Cf}|\\{1,64}[nrt"']|&(?:quot|apos|lt|gt);|[：＝\u00a0]/giu;

const namedCharacters: Readonly<Record<string, string>> = {
  '\\n': '\n',
  '\\r': '\r',
  '\\t': '\t',
  '\\"': '"',
  "\\'": "'",
  '&quot;': '"',
  '&apos;': "'",
  '&lt;': '<',
  '&gt;': '>',
  '：': ':',
  '＝': '=',
  '\u00a0': ' ',
};

export interface DecodedText {
  readonly text: string;
  /** For each index of `text`, and for its length, the index in the original text. */
  readonly origins: readonly number[];
}

/** Returns undefined if a text has no escapes. */
export function decodeEscapes(original: string): DecodedText | undefined {
  if (original.search(escapes) < 0) {
    return undefined;
  }
  const origins: number[] = [];
  let text = '';
  let copied = 0;
  const copyUpTo = (end: number) => {
    text += original.slice(copied, end);
    while (copied < end) {
      origins.push(copied++);
    }
  };
  for (const match of original.matchAll(escapes)) {
    copyUpTo(match.index);
    const character = decodeEscape(match);
    if (character !== '') {
      text += character;
      origins.push(match.index);
    }
    copied += match[0].length;
  }
  copyUpTo(original.length);
  origins.push(original.length);
  return { text, origins };
}

function decodeEscape([all, inUrl, inString, inHtml, decimal]: RegExpExecArray): string {
  const hex = inUrl ?? inString ?? inHtml;
  if (hex !== undefined) {
    return String.fromCharCode(Number.parseInt(hex, 16));
  }
  if (decimal !== undefined) {
    return String.fromCharCode(Number(decimal));
  }
  return namedCharacters[all.replace(/^\\+/, '\\')] ?? '';
}
