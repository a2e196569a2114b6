import { X509Certificate } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { durationText, shortened } from '#report/messageText';
import { appendPlainText } from '../../shared/dialogs/inertText';

/** Maximum number of lines of a certificate in PEM. One with 100 names has about 80. */
const maxLines = 300;
/** Maximum number of characters of base64: a chain of a few certificates. */
const maxEncoded = 64 * 1024;
const begin = '-----BEGIN CERTIFICATE-----';
const end = '-----END CERTIFICATE-----';
/** `-----BEGIN CERTI` in base64: the values of `tls.crt` and `ca.crt` in a Secret. */
const encoded = /LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS[A-Za-z0-9+/]*={0,2}/;

/** Returns what a certificate is for and when it expires, if there is one at the position. */
export function certificateHover(document: vscode.TextDocument, position: vscode.Position): vscode.Hover | undefined {
  const pem = pemAt(document, position.line) ?? encodedAt(document, position);
  const certificate = pem === undefined ? undefined : parsed(pem);
  return certificate && new vscode.Hover(textOf(certificate, Date.now()));
}

/** Returns the lines of the certificate around a line, which can be indented in YAML. */
function pemAt(document: vscode.TextDocument, line: number): string | undefined {
  const lines: string[] = [];
  for (let at = line; at >= Math.max(0, line - maxLines); at--) {
    const text = document.lineAt(at).text.trim();
    lines.unshift(text);
    if (text === begin) {
      break;
    }
    if (text === end && at < line) {
      return undefined;
    }
  }
  if (lines[0] !== begin) {
    return undefined;
  }
  for (let at = line + 1; at < document.lineCount && lines.at(-1) !== end && lines.length <= maxLines; at++) {
    lines.push(document.lineAt(at).text.trim());
  }
  return lines.at(-1) === end ? lines.join('\n') : undefined;
}

function encodedAt(document: vscode.TextDocument, position: vscode.Position): string | undefined {
  const range =
    document.lineAt(position.line).text.length <= maxEncoded && document.getWordRangeAtPosition(position, encoded);
  return range ? Buffer.from(document.getText(range), 'base64').toString('latin1') : undefined;
}

function parsed(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    // Not a certificate, although it is labeled as one.
    return undefined;
  }
}

function textOf({ subject, issuer, subjectAltName, validFrom, validTo, ca }: X509Certificate, now: number) {
  const from = Date.parse(validFrom);
  const to = Date.parse(validTo);
  const validity = describeValidity(from, to, now);
  const lines = presentItems([
    validity,
    l10n.t('Subject: {0}', oneLine(subject)),
    subjectAltName ? l10n.t('Names: {0}', oneLine(subjectAltName)) : undefined,
    l10n.t('Issuer: {0}', oneLine(issuer)),
    ca && l10n.t('It can sign other certificates.'),
  ]);
  const text = new vscode.MarkdownString('', true);
  text.appendMarkdown(to < now || from > now ? '$(error) ' : '$(verified) ');
  for (const [index, line] of lines.entries()) {
    appendPlainText(index === 0 ? text : text.appendMarkdown('\n\n'), line);
  }
  return text;
}

function describeValidity(from: number, to: number, now: number): string {
  const time = (milliseconds: number) => new Date(milliseconds).toISOString().replace('.000Z', 'Z');
  if (to < now) {
    return l10n.t('Expired {0} ago, {1}', durationText(now - to), time(to));
  }
  if (from > now) {
    return l10n.t('Not valid before {0}', time(from));
  }
  return l10n.t('Expires in {0}, {1}', durationText(to - now), time(to));
}

/** Node writes one attribute of a name a line. */
function oneLine(name: string): string {
  return shortened(name.split('\n').join(', '));
}
