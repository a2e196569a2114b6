/** The licences of everything that is bundled, as most of them ask for in every copy. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * Packages that publish no licence file, and one that has the text: the same licence, and for MIT, which names its
 * holder, the same holder.
 */
const licenceElsewhere = {
  '@bufbuild/protobuf': '@grpc/grpc-js',
  '@microsoft/fast-element': '@vscode/webview-ui-toolkit',
  '@microsoft/fast-foundation': '@vscode/webview-ui-toolkit',
  '@microsoft/fast-web-utilities': '@vscode/webview-ui-toolkit',
  '@vscode/l10n': '@vscode/webview-ui-toolkit',
};

/**
 * @param {string} root the checkout.
 * @param {Iterable<string>} inputs the files that went into the bundles, as esbuild names them.
 * @returns {string} name, version, licence and licence text of each package, in the order of their names, and of etcd's
 *   protocol files.
 * @throws {Error} for a package without a licence or without its text.
 */
export function thirdPartyNotices(root, inputs) {
  const filesOf = new Map();
  for (const input of inputs) {
    const folder = packageFolder(input);
    if (folder !== undefined) {
      filesOf.set(folder, [...(filesOf.get(folder) ?? []), input]);
    }
  }
  const notices = [...filesOf]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([folder, files]) => noticeOf(root, folder, files));
  return [...notices, protocolNotice(root)].join(`\n${'-'.repeat(80)}\n\n`);
}

/** The folder of the innermost package that a file belongs to. */
function packageFolder(input) {
  return /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(input)?.[0];
}

function noticeOf(root, folder, files) {
  const { name, version, license } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  if (typeof license !== 'string') {
    throw new Error(`${name} states no licence.`);
  }
  const other = licenceElsewhere[name];
  const texts =
    other === undefined
      ? [licenceText(join(root, folder))]
      : [...fileHeaders(root, files), licenceText(join(root, 'node_modules', other))];
  if (texts.includes('')) {
    throw new Error(
      `${name} has no text of its licence (${license}). Name a package that has it in ${basename(import.meta.url)}.`,
    );
  }
  return `${name} ${version} (${license})\n\n${texts.join('\n\n')}\n`;
}

function licenceText(folder) {
  const file = readdirSync(folder).find(entry => /^(licen[cs]e|copying)(\.|-|$)/i.test(entry));
  return file === undefined ? '' : readFileSync(join(folder, file), 'utf8').trim();
}

/** What the files themselves say of their holders and licences: the comments that they begin with, each once. */
function fileHeaders(root, files) {
  const headers = files.map(file => /^(?:\/\/.*\n)*/.exec(readFileSync(join(root, file), 'utf8'))?.[0] ?? '');
  return [...new Set(headers.filter(header => /copyright/i.test(header)))].map(header =>
    header.replaceAll(/^\/\/ ?/gm, '').trim(),
  );
}

/** `proto/` holds etcd's own files, which come with the package etcd3 but not under its licence. */
function protocolNotice(root) {
  const apache = licenceText(join(root, 'node_modules/@grpc/grpc-js'));
  return `etcd: proto/*.proto (Apache-2.0)\n\nCopyright The etcd Authors\nhttps://github.com/etcd-io/etcd\n\n${apache}\n`;
}
