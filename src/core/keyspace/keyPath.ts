/**
 * Converts keys to URI paths and back. Each key has exactly one path, for any byte string.
 *
 * The path of a key that begins with `/` is the key itself. Any other key follows the marker segment `%relative`.
 * Within segments, `%XX` represents a byte that cannot be displayed or would be lost:
 *
 * | in the key                          | in the path                                                     |
 * |-------------------------------------|-----------------------------------------------------------------|
 * | empty segment (`//`, a trailing `/`)  | `%` alone                                                       |
 * | segment `.` or `..`                 | `%2E`, `%2E%2E`                                                 |
 * | bytes that are not readable UTF-8   | `%XX` each                                                      |
 * | `%` and `\`                         | `%25` and `%5C`                                                 |
 * | colon of a leading drive (`/C:`)    | `%3A`: VS Code converts such a letter to lowercase (its uri.ts)  |
 * | `/` after 64 segments               | `%2F`: VS Code shows a breadcrumb for each segment of a path, and |
 * |                                     | thousands of them freeze or crash its window                     |
 * | the dot of a final `.ipynb` or      | `%2E`: VS Code would open the value as a notebook, which runs its  |
 * | `.code-workspace`                   | scripts at once, or offer to open it as a workspace               |
 * | `(` after `]`                       | `%28`: VS Code shows file names in its own messages, in which    |
 * |                                     | `[text](command:…)` is a link that runs the command              |
 *
 * So path normalization does not change a path, and `%relative` never appears in the path of a key as its own text. The
 * path is not encoded for URIs yet: percent-encode it when you put it into one.
 */
import { byteFromHex, bytesFromText, concatBytes, emptyBytes } from '../base/bytes';
import { EtcdscopeError, throwUnless } from '../base/errors';
import { escapedText, spellBytes } from './keyText';

const slash = 0x2f;
const percent = 0x25;
const emptySegment = '%';

/** The extensions of files that VS Code does more with than to show them, whatever the settings of a workspace say. */
const actingFile = /\.(ipynb|code-workspace)$/i;

/** The maximum number of segments of a path. Kubernetes keys have fewer than ten. */
const maxSegments = 64;

/**
 * The maximum length, in bytes, of a key that can open as a document. VS Code renders a URI in several places on each
 * click, and a window with a few URIs of a megabyte freezes for seconds. Kubernetes keys have fewer than 1000 bytes.
 */
export const maxDocumentKey = 8 * 1024;

/** The path of the folder for keys that do not start with a slash. */
export const relativeFolder = '/%relative';

/** Returns the canonical path of a key. It begins with `/`, and `path.posix.normalize` does not change it. */
export function pathFromKey(key: Uint8Array): string {
  if (key[0] !== slash) {
    return `${relativeFolder}/${pathOfSegments(key)}`;
  }
  return `/${pathOfSegments(key.subarray(1))}`.replace(/^(\/[A-Za-z]):/, '$1%3A');
}

/**
 * Returns the key that has this canonical path.
 * @throws EtcdscopeError `key.invalid` for any other string, including other spellings of a key's path.
 */
export function keyFromPath(path: string): Uint8Array {
  const isRelative = path.startsWith(`${relativeFolder}/`);
  const segments = (isRelative ? path.slice(relativeFolder.length) : path).split('/').slice(1);
  const text = segments.map(segment => (segment === emptySegment ? '' : segment)).join('/');
  const key = bytesOfEscapedText(isRelative ? text : `/${text}`);
  if (pathFromKey(key) !== path) {
    throw new EtcdscopeError('key.invalid', { path });
  }
  return key;
}

/** Returns the prefix of the keys in a folder; undefined for a path that cannot be a folder. */
export function prefixFromFolder(path: string): Uint8Array | undefined {
  if (path === '/' || path === '') {
    return Uint8Array.of(slash);
  }
  if (path === relativeFolder) {
    return emptyBytes;
  }
  try {
    return concatBytes(keyFromPath(path), Uint8Array.of(slash));
  } catch (error) {
    throwUnless(error, 'key.invalid');
    return undefined;
  }
}

function pathOfSegments(bytes: Uint8Array): string {
  const segments = escapedText(bytes, '%', percentEscapes)
    .replaceAll('\\', '%5C')
    .replaceAll('](', ']%28')
    .replace(actingFile, '%2E$1')
    .split('/');
  return [...segments.slice(0, maxSegments - 1), segments.slice(maxSegments - 1).join('%2F')]
    .slice(0, segments.length)
    .map(escapeSpecialSegment)
    .join('/');
}

function escapeSpecialSegment(segment: string): string {
  if (segment === '') {
    return emptySegment;
  }
  return segment === '.' || segment === '..' ? segment.replaceAll('.', '%2E') : segment;
}

const percentEscapes = spellBytes(byte => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`);

/**
 * Converts each `%XX` to its byte and everything else to UTF-8. The caller detects non-canonical paths by converting
 * the key back.
 */
export function bytesOfEscapedText(text: string): Uint8Array {
  const escaped = bytesFromText(text);
  const bytes = new Uint8Array(escaped.length);
  let length = 0;
  for (let at = 0; at < escaped.length; at++) {
    const byte = escaped[at] as number;
    const spelled = byte === percent ? byteFromHex(escaped, at + 1) : undefined;
    bytes[length++] = spelled ?? byte;
    at += spelled === undefined ? 0 : 2;
  }
  return bytes.slice(0, length);
}
