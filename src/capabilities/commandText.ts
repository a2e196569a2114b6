/** Writes the command line that runs a capability, for a person to paste. */

import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import { prefixFromInput } from '#report/keyInput';
import type { InputField } from './capability';

/** Returns the option of an input field: `--match-case` for `matchCase`. */
export function optionName(field: string): string {
  return `--${field.replaceAll(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)}`;
}

/**
 * Returns the command-line arguments for an input.
 * @param fields The input fields of the capability.
 */
export function inputWords(
  fields: Readonly<Record<string, InputField>>,
  input: Readonly<Record<string, unknown>>,
): readonly string[] {
  return Object.entries(fields).flatMap(([name, { type, isArgument }]) => {
    const value = input[name];
    if (value === undefined || value === false) {
      return [];
    }
    const texts = type === 'json' ? [JSON.stringify(value)] : [value].flat().map(String);
    const words = texts.map(text => (type === 'key' ? keyWord(prefixFromInput(text)) : shellWord(text)));
    if (type === 'flag') {
      return [optionName(name)];
    }
    // The prefix `./` keeps an argument that begins with a hyphen from being parsed as an option.
    return isArgument
      ? words.map(word => word.replace(/^'?(?=-)/, '$&./'))
      : words.map(word => `${optionName(name)}=${word}`);
  });
}

/**
 * Returns the options that select a connection or a file.
 * @param quoted Quotes a text as one argument of a shell.
 */
export function sourceWords(
  { id, endpoints, file, ssh, kubectl, tls }: ConnectionConfiguration,
  isInSettings: boolean,
  quoted = shellWord,
): readonly string[] {
  if (!file) {
    if (isInSettings) {
      return [`--connection=${id}`];
    }
    if (kubectl) {
      return [`--kube-context=${quoted(kubectl.context)}`, `--kube-namespace=${quoted(kubectl.namespace)}`];
    }
    // Certificates on a remote host are discovered together with its endpoints, so `--endpoints` would prevent that.
    return presentItems([
      ...sshHosts({ ssh }).map(host => `--ssh=${quoted(host)}`),
      !tls?.source && `--endpoints=${quoted(endpoints.join(','))}`,
    ]);
  }
  const logs = file.kind === 'log' ? [file.path, ...file.logs] : [];
  const snapshots = file.kind === 'log' ? file.databases : [file.path];
  return [...logs.map(path => `--wal=${quoted(path)}`), ...snapshots.map(path => `--snapshot=${quoted(path)}`)];
}

const plain = bytesFromText('+-./0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz');

/**
 * Returns a key as one argument that means the same in every shell. Special bytes are written as `\xff`, which no shell
 * interprets in double quotes.
 */
export function keyWord(key: Uint8Array): string {
  const text = Array.from(key, (byte, at) =>
    plain.includes(byte) && (at > 0 || byte !== 0x2d)
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`,
  ).join('');
  return /^[\w/][^\\]*$/.test(text) ? text : `"${text}"`;
}
