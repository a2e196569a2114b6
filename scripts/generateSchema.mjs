/**
 * Writes src/core/kubernetes/internal/schema/schema.generated.ts: the fields of every Kubernetes API message, as facts.
 *
 *   npm run generate:schema [-- --refresh] [-- --source FOLDER]
 *   npm run generate:schema -- --openshift FOLDER
 *
 * A field's number and type come from the `.proto` files that Kubernetes publishes, its JSON name and when it is
 * omitted from the json tags of the Go types beside them. Both are read from Debian's packages of two suites, and
 * before them from FOLDER, if given: one that holds `k8s.io/api` and, optionally, `k8s.io/apimachinery` and
 * `k8s.io/apiextensions-apiserver`, such as `staging/src` of Kubernetes itself. The newest release comes first; older
 * ones add the kinds, versions and fields that it no longer has.
 *
 * With `--openshift`, it writes the table beside it instead, openShift.generated.ts, from a checkout of
 * github.com/openshift/api.
 *
 * The format of the result is described in src/core/kubernetes/schema.ts, which reads it.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { readGoPackage } from './schema/goPackage.mjs';
import { fetchKubernetesSources, shortPackage } from './schema/kubernetesSources.mjs';
import { readProtoFile } from './schema/protoFile.mjs';

const { refresh, source, openshift } = parseArgs({
  options: { refresh: { type: 'boolean' }, source: { type: 'string' }, openshift: { type: 'string' } },
}).values;
const output = fileURLToPath(
  new URL(`../src/core/kubernetes/internal/schema/${openshift ? 'openShift' : 'schema'}.generated.ts`, import.meta.url),
);

/** The API groups of OpenShift. Others in its repository are custom resources, which are stored as JSON. */
const openShiftFile =
  /^(?:apps|authorization|build|image|network|oauth|project|quota|route|security|template|user)\/v1\/generated\.proto$/;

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
};

/** Messages whose JSON is one of their fields: the schema types of custom resources (their marshal.go). */
const alternatives = ['JSONSchemaPropsOrArray', 'JSONSchemaPropsOrBool', 'JSONSchemaPropsOrStringArray'];

/** Short package name → { apiVersion, messages: name → { mark, fields: number → line } }. */
const table = new Map();
/** Newest first. @type {{ name: string, folder: string }[]} `folder` holds Go packages by their import path. */
const sources = openshift
  ? fromOpenShift(openshift)
  : [...(source ? fromFolder(source) : []), ...(await fetchKubernetesSources(refresh))];

for (const { folder } of sources) {
  const files = readdirSync(folder, { recursive: true });
  for (const file of files.filter(path => (openshift ? openShiftFile.test(path) : path.endsWith('/generated.proto')))) {
    addPackage(join(folder, file), importPath => folderOf(importPath, folder));
  }
}
writeFileSync(output, asModule());
reportTo(process.stdout);

function fromFolder(folder) {
  const api = join(folder, 'k8s.io/api');
  if (!existsSync(api)) {
    throw new Error(`${folder} has no k8s.io/api`);
  }
  return [{ name: `k8s.io/api ${git(api, 'describe', '--tags', '--match=v*', '--always')}`, folder }];
}

function fromOpenShift(folder) {
  // Its tags are not those of releases.
  return [{ name: `github.com/openshift/api ${git(folder, 'rev-parse', '--short=12', 'HEAD')}`, folder }];
}

function git(folder, ...command) {
  return execFileSync('git', ['-C', folder, ...command], { encoding: 'utf8' }).trim();
}

/** The folder of an imported Go package: beside the importing one, or in the newest source that has it. */
function folderOf(importPath, importer) {
  const folders = [importer, ...sources.map(({ folder }) => folder)].flatMap(folder => [
    join(folder, importPath),
    join(folder, 'vendor', importPath),
  ]);
  return folders.find(existsSync) ?? importPath;
}

function addPackage(path, folderOf) {
  const proto = readProtoFile(readFileSync(path, 'utf8'));
  const short = shortPackage(proto.name);
  if (short === undefined) {
    return;
  }
  const go = readGoPackage(dirname(path), folderOf);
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

function asModule() {
  const lines = [];
  for (const [short, { apiVersion, messages }] of [...table].sort(byKey)) {
    lines.push(`package ${short} ${apiVersion}`);
    for (const [name, { mark, fields }] of [...messages].sort(byKey)) {
      lines.push(`${name}${mark}`);
      lines.push(...[...fields].sort(([a], [b]) => a - b).map(([, field]) => field.text));
    }
  }
  return [
    '// Generated by scripts/generateSchema.mjs: do not edit. The format is described in schema.ts beside it.',
    `// Facts of ${openshift ? "OpenShift's" : "Kubernetes'"} API (Apache-2.0, see NOTICE), read from these packages:`,
    ...sources.map(({ name }) => `//   ${name}`),
    `export const ${openshift ? 'openShiftText' : 'schemaText'} = \`\\\n${lines.join('\n')}\n\`;`,
    '',
  ].join('\n');
}

function byKey([a], [b]) {
  return a < b ? -1 : 1;
}

function reportTo(stream) {
  const messages = [...table.values()].flatMap(({ messages }) => [...messages.values()]);
  const kinds = messages.filter(({ mark }) => mark === ' kind').length;
  stream.write(
    `${relative(process.cwd(), output)}: ${table.size} packages, ${messages.length} messages, ${kinds} kinds, from ${sources.map(({ name }) => name).join(', ')}\n`,
  );
}
