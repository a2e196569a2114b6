/** Returns the YAML of an object without the escapes of its quoted strings, in the same lines; empty if it has none. */
export function unescapedYaml(yaml: string): string {
  const plain = yaml.split('\n').map(unescapeLine).join('\n');
  return plain === yaml ? '' : plain;
}

function unescapeLine(line: string): string {
  if (line.endsWith('"')) {
    return line.replaceAll(/\\["\\t]/g, each => JSON.parse(`"${each}"`));
  }
  return line.endsWith("'") ? line.replaceAll("''", "'") : line;
}
