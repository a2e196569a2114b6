/**
 * Makes the table of the fields of API messages, in the format that src/core/kubernetes/schema.ts describes and reads.
 *
 * A field's number and type come from the `.proto` files, its JSON name and when it is omitted from the json tags of
 * the Go types beside them.
 */
import { readGoPackage } from './goPackage.mjs';
import { shortPackage } from './kubernetesSources.mjs';

/**
 * Types that write themselves to JSON in a form of their own (their MarshalJSON); `schema/specialTypes.ts` knows each.
 */
const specialTypes = {
  'k8s.io.apimachinery.pkg.apis.meta.v1.Time': 'Time',
  'k8s.io.apimachinery.pkg.apis.meta.v1.MicroTime': 'MicroTime',
  'k8s.io.apimachinery.pkg.apis.meta.v1.Duration': 'Duration',
  'k8s.io.apimachinery.pkg.apis.meta.v1.FieldsV1': 'RawJson',
  'k8s.io.apimachinery.pkg.api.resource.Quantity': 'Quantity',
  'k8s.io.apimachinery.pkg.util.intstr.IntOrString': 'IntOrString',
  'k8s.io.apimachinery.pkg.runtime.RawExtension': 'RawJson',
  'k8s.io.apiextensions_apiserver.pkg.apis.apiextensions.v1.JSON': 'RawJson',
  'k8s.io.apiextensions_apiserver.pkg.apis.apiextensions.v1beta1.JSON': 'RawJson',
  'k8s.io.apiextensions_api.pkg.apis.apiextensions.v1.JSON': 'RawJson',
  'k8s.io.apiextensions_api.pkg.apis.apiextensions.v1beta1.JSON': 'RawJson',
};

/** Messages whose JSON is one of their fields: the schema types of custom resources (their marshal.go). */
const alternatives = ['JSONSchemaPropsOrArray', 'JSONSchemaPropsOrBool', 'JSONSchemaPropsOrStringArray'];

/**
 * @param {readonly import('./kubernetesSources.mjs').Source[]} sources Newest first. Older ones add the kinds, versions
 * and fields that the newer ones no longer have.
 * @returns {string}
 */
export function makeSchemaTable(sources) {
  /** Short package name → { apiVersion, messages: name → { mark, fields: number → line } }. */
  const table = new Map();
  for (const { packages, folderOf } of sources) {
    for (const apiPackage of packages) {
      addPackage(table, apiPackage, folderOf);
    }
  }
  removeUnusedMessages(table);
  return tableText(table);
}

/** Removes the messages that are part of no kind, such as those that only annotations contain as JSON. */
function removeUnusedMessages(table) {
  const used = new Set();
  const use = (short, message) => {
    if (message && !used.has(message)) {
      used.add(message);
      for (const { text } of message.fields.values()) {
        const [, owner = short, name] = /(?:([\w.]+)\.)?(\w+)\??~?$/.exec(text);
        use(owner, table.get(owner)?.messages.get(name));
      }
    }
  };
  for (const [short, { messages }] of table) {
    for (const kind of [...messages.values()].filter(({ mark }) => mark === ' kind')) {
      use(short, kind);
    }
  }
  for (const entry of table.values()) {
    entry.messages = new Map([...entry.messages].filter(([, message]) => used.has(message)));
  }
}

function addPackage(table, { short, folder, proto }, folderOf) {
  const go = readGoPackage(folder, folderOf);
  if (go.group === undefined) {
    throw new Error(`${proto.name} registers no API group`);
  }
  const version = short.split('.').at(-1);
  const apiVersion = go.group === '' ? version : `${go.group}/${version}`;
  const entry = table.get(short) ?? { apiVersion, messages: new Map() };
  table.set(short, entry);
  for (const [name, fields] of proto.messages) {
    if (`${proto.name}.${name}` in specialTypes) {
      continue;
    }
    const type = go.types.get(name);
    if (type === undefined) {
      throw new Error(`${proto.name}.${name} has no Go type`);
    }
    addMessage(entry, { package: proto.name, go, name, fields, type });
  }
}

function addMessage(entry, { package: packageName, go, name, fields, type }) {
  const known = entry.messages.get(name);
  const message = known ?? { mark: markOf(name, type), fields: new Map() };
  entry.messages.set(name, message);
  const names = new Set([...message.fields.values()].map(field => field.name));
  for (const [number, field] of fields) {
    const json = type.isList ? { name: field.name } : type.json.get(number);
    if (json === undefined) {
      throw new Error(`${packageName}.${name}.${field.name} has no Go field with number ${number}`);
    }
    // encoding/json prints a list that was never set as null, and one without elements as empty.
    const isPointer = json.pointer || (!json.omitEmpty && go.types.get(json.type)?.isList === true);
    const jsonName = json.inline ? '.' : json.name || field.name;
    if (known && (message.fields.has(number) || names.has(jsonName))) {
      continue;
    }
    message.fields.set(number, {
      name: jsonName,
      // What the newer release dropped is printed only where it is stored.
      text: `${number} ${jsonName} ${typeOf(field, isPointer, packageName)}${json.omitEmpty || known ? '?' : ''}${json.omitZero ? '~' : ''}`,
    });
  }
}

function markOf(name, type) {
  if (alternatives.includes(name)) {
    return ' oneOf';
  }
  if (type.isKind) {
    return ' kind';
  }
  return type.isList ? ' list' : '';
}

function typeOf(field, isPointer, packageName) {
  const reference = field.type.includes('.') ? field.type : `${packageName}.${field.type}`;
  // A number of 32 bits without a sign has the same bytes as one of 64 bits.
  const scalar = field.type === 'uint32' ? 'int64' : field.type;
  const type = /^(string|bytes|bool|int32|int64|double)$/.test(scalar)
    ? scalar
    : (specialTypes[reference] ?? shortReference(reference, packageName));
  const before = { map: '{}', repeated: '[]' }[field.label] ?? (isPointer ? '*' : '');
  return `${before}${type}`;
}

function shortReference(reference, packageName) {
  const at = reference.lastIndexOf('.');
  const short = shortPackage(reference.slice(0, at));
  if (short === undefined) {
    throw new Error(`${packageName} refers to ${reference}`);
  }
  return reference.startsWith(`${packageName}.`) ? reference.slice(at + 1) : `${short}.${reference.slice(at + 1)}`;
}

function tableText(table) {
  const lines = [];
  for (const [short, { apiVersion, messages }] of [...table].sort(byKey)) {
    lines.push(`package ${short} ${apiVersion}`);
    for (const [name, { mark, fields }] of [...messages].sort(byKey)) {
      lines.push(`${name}${mark}`);
      lines.push(...[...fields].sort(([a], [b]) => a - b).map(([, field]) => field.text));
    }
  }
  return lines.join('\n');
}

function byKey([a], [b]) {
  return a < b ? -1 : 1;
}
