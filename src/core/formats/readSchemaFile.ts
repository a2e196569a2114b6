import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { Root } from 'protobufjs';
import { EtcdscopeError, hasCode } from '../base/errors';
import { fileVersion, fullPath, readRegularFile, statRegularFile } from '../base/regularFile';
import { readTextFile } from '../base/textFile';
import { type MessageSchemaFile, messageTypeRegistry } from './messageType';

/** Maximum size in bytes of a file with all its imports. */
const maxBytes = 8 * 1024 * 1024;
const maxFiles = 500;

/**
 * Reads a `.proto` file with its imports, or any other file as a descriptor set
 * (`protoc --include_imports --descriptor_set_out`, or `buf build`). Imports are relative to a root that the file does
 * not name, so they are searched in its folder and in all folders above it.
 *
 * @param path absolute, or beginning with `~/`.
 * @throws EtcdscopeError `file.unreadable` with `file: 'protobuf'`, the `path`, and as `reason` that of
 * `readRegularFile`, `notProto` with the `line` if it is known, or `notDescriptors`.
 */
export async function readSchemaFile(path: string): Promise<MessageSchemaFile> {
  const isProto = path.toLowerCase().endsWith('.proto');
  try {
    const { descriptors, ...files } = isProto ? await readProtoFiles(fullPath(path)) : await readDescriptorSet(path);
    const schema = { descriptors, digest: createHash('sha256').update(descriptors).digest('hex') };
    const messageNames = [...messageTypeRegistry(schema)]
      .filter(
        type => type.kind === 'message' && type.fields.length > 0 && !type.typeName.startsWith('google.protobuf.'),
      )
      .map(({ typeName }) => typeName);
    return { schema, messageNames, ...files };
  } catch (error) {
    const facts = hasCode(error, 'file.unreadable') ? error.facts : { reason: isProto ? 'notProto' : 'notDescriptors' };
    // An import gets only what is left of the limit.
    const limit = 'limit' in facts ? maxBytes : undefined;
    throw new EtcdscopeError('file.unreadable', { path, ...facts, limit, file: 'protobuf' }, { cause: error });
  }
}

async function readDescriptorSet(path: string) {
  const versions = [await fileVersion(path)];
  const descriptors = new Uint8Array(await readRegularFile(path, maxBytes));
  return { descriptors, paths: [path], versions, missingImports: [] };
}

async function readProtoFiles(first: string) {
  const { protobuf, descriptorsOf } = await import('./internal/messages/protoDescriptors');
  const root: Root = new protobuf.Root();
  // Both grow while they are read.
  const paths = new Set([first]);
  const missingImports = new Set<string>();
  const seen = new Set<string>();
  const versions: string[] = [];
  let left = maxBytes;
  for (const path of paths) {
    versions.push(await fileVersion(path));
    // protoc accepts comments in any encoding.
    const text = await readTextFile(path, left, { isLossy: true });
    left -= text.length;
    let imports: readonly string[];
    try {
      const parsed = protobuf.parse(text, root, { keepCase: true });
      imports = [...(parsed.imports ?? []), ...(parsed.weakImports ?? [])];
    } catch (error) {
      const line = /line (\d+)\)$/.exec(String(error))?.[1];
      throw new EtcdscopeError('file.unreadable', { path, reason: 'notProto', line }, { cause: error });
    }
    for (const name of imports.filter(each => !seen.has(each))) {
      if (seen.add(name).size > maxFiles) {
        throw new EtcdscopeError('file.unreadable', { reason: 'tooLarge' });
      }
      if (name.startsWith('google/protobuf/')) {
        root.addJSON(protobuf.common.get(name)?.nested ?? {});
      } else {
        const found = await findImport(name, dirname(path));
        if (found) {
          paths.add(found);
        } else {
          missingImports.add(name);
        }
      }
    }
  }
  return { descriptors: descriptorsOf(root), paths: [...paths], versions, missingImports: [...missingImports] };
}

async function findImport(name: string, folder: string): Promise<string | undefined> {
  const path = join(folder, name);
  if (name.endsWith('.proto') && (await statRegularFile(path).catch(() => undefined))) {
    return path;
  }
  return dirname(folder) === folder ? undefined : findImport(name, dirname(folder));
}
