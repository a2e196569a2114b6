/**
 * Reads the EncryptionConfiguration that k3s and RKE2 keep in their bootstrap data.
 *
 * k3s and RKE2 keep their CAs and their EncryptionConfiguration in etcd, encrypted with the token of the servers.
 * Source: k3s-io/k3s at c5b15879 (February 2026), pkg/cluster/encrypt.go, pkg/clientaccess/token.go and
 * pkg/bootstrap/bootstrap.go.
 */

import { createDecipheriv, createHash, pbkdf2Sync } from 'node:crypto';
import { bytesFromText } from '../base/bytes';
import { isRecord } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';

const bootstrapPrefix = '/bootstrap/';

const hashDigits = 12;
const rounds = 4096;
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Returns the password in `K10CA-HASH::USER:PASSWORD`, or a short token itself; undefined for a text that looks like
 * neither.
 */
export function parseBootstrapToken(text: string): string | undefined {
  const [, ofLong, short] = /^(?:K10(?:[\da-f]{64})?::[^:\s]*:(.+)|([^\s{[:]{8,256}))$/.exec(text.trim()) ?? [];
  return ofLong ?? short;
}

/**
 * Returns the text of the EncryptionConfiguration; undefined if the cluster has none. The keys of the CAs are dropped.
 * @throws EtcdscopeError `encryption.noConfiguration` with the reason `wrongToken`; any error of the reader.
 */
export async function readBootstrapConfiguration(
  reader: KeyspaceReader,
  password: string,
): Promise<string | undefined> {
  const hash = createHash('sha256').update(password).digest('hex').slice(0, hashDigits);
  const { keyValues } = await reader.range({ key: bytesFromText(bootstrapPrefix + hash) });
  const files = keyValues[0] && decryptFiles(keyValues[0].value, password);
  if (!isRecord(files)) {
    throw new EtcdscopeError('encryption.noConfiguration', { reason: 'wrongToken' });
  }
  const content = isRecord(files.EncryptionConfig) && files.EncryptionConfig.Content;
  return typeof content === 'string' ? Buffer.from(content, 'base64').toString() : undefined;
}

/** @param value `SALT:BASE64`. */
function decryptFiles(value: Uint8Array, password: string): unknown {
  const [salt = '', base64 = ''] = Buffer.from(value).toString().split(':', 2);
  const sealed = Buffer.from(base64, 'base64');
  const key = pbkdf2Sync(password, salt, rounds, keyBytes, 'sha1');
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, nonceBytes), { authTagLength: tagBytes });
    decipher.setAuthTag(sealed.subarray(-tagBytes));
    return JSON.parse(
      Buffer.concat([decipher.update(sealed.subarray(nonceBytes, -tagBytes)), decipher.final()]).toString(),
    );
  } catch {
    // The error of JSON would quote keys.
    return undefined;
  }
}

/** Returns true for a store of k3s or RKE2. @throws any error of the reader. */
export async function hasBootstrapData(reader: KeyspaceReader): Promise<boolean> {
  const { count } = await reader.range({ ...prefixRange(bytesFromText(bootstrapPrefix)), countOnly: true });
  return count > 0;
}
