/**
 * Reads the `generated.proto` files of Kubernetes: proto2, messages one level deep, fields on a line of their own.
 *
 * @param {string} text
 * @returns {{ name: string, messages: Map<string, Map<number, { label: string, type: string, name: string, listKeys:
 * string[] }>> }}
 *   the proto package and, by message and field number, each field's label (`optional`, `repeated`, `map`) and type,
 *   and the fields that identify an element if it is a list of the type `map`.
 */
export function readProtoFile(text) {
  const name = /^package (?<name>[\w.]+);/m.exec(text)?.groups?.name ?? '';
  const messages = new Map();
  for (const { groups } of text.matchAll(/^message (?<message>\w+) \{\n(?<body>[\s\S]*?)^\}/gm)) {
    const fields = new Map();
    let comments = '';
    for (const whole of groups.body.split('\n')) {
      const line = whole.replace(/\/\/.*/, '').trim();
      if (line === '') {
        comments += `${whole}\n`;
        continue;
      }
      const field =
        /^(?:(?<label>optional|required|repeated) |map<string, *)(?<type>[\w.]+)>? (?<name>\w+) = (?<number>\d+);$/.exec(
          line,
        )?.groups;
      if (!field) {
        throw new Error(`${name}.${groups.message}: cannot read ${JSON.stringify(line)}`);
      }
      fields.set(Number(field.number), {
        label: field.label ?? 'map',
        type: field.type.replace(/^\./, ''),
        name: field.name,
        listKeys: /\+listType=map$/m.test(comments) ? [...new Set(comments.match(/(?<=\+listMapKey=)\w+/g))] : [],
      });
      comments = '';
    }
    messages.set(groups.message, fields);
  }
  return { name, messages };
}
