/** Asks a real API server whether it loads an EncryptionConfiguration, in less than a second and without an etcd. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts, makeCertificates } from '../etcd';
import { startGuarded } from '../etcd/guardedProcess';
import { eventually } from '../eventually';

/** Returns the error with which the API server refuses a file; undefined if it loads the file. */
export type ConfigurationJudge = (path: string) => Promise<string | undefined>;

/**
 * An API server loads its EncryptionConfiguration just before its file of tokens (kubernetes,
 * pkg/controlplane/apiserver/config.go). That file is missing, so it always exits, and its error shows how far it got.
 */
export async function createConfigurationJudge(apiServer: string, folder: string): Promise<ConfigurationJudge> {
  const { server } = makeCertificates();
  const certificate = join(folder, 'tls.crt');
  const key = join(folder, 'tls.key');
  const tokens = join(folder, 'no-tokens');
  await writeFile(certificate, server.certificate);
  await writeFile(key, server.key);
  const signingKey = join(folder, 'signing.key');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await writeFile(signingKey, privateKey.export({ type: 'sec1', format: 'pem' }));
  return async path => {
    const [port] = await freePorts(1);
    const flags = {
      'encryption-provider-config': path,
      'feature-gates': 'KMSv1=true',
      'token-auth-file': tokens,
      'etcd-servers': `unix://${join(folder, 'no-etcd.sock')}`,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'secure-port': port,
      'tls-cert-file': certificate,
      'tls-private-key-file': key,
      'service-account-issuer': 'test',
      'service-account-key-file': signingKey,
      'service-account-signing-key-file': signingKey,
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const started = await startGuarded(apiServer, args, { GOGC: 'off' });
    await started.exited;
    const findError = (): string | undefined => /"command failed" err=(.*\n(?:\t.*\n)*)/.exec(started.output())?.[1];
    await eventually('the error of the API server', async () => findError() !== undefined);
    const error = findError() ?? '';
    if (error.includes(tokens)) {
      return undefined;
    }
    if (!/error while (?:parsing file|building transformers)/.test(error)) {
      throw new Error(`The API server has failed for a different reason: ${error}`);
    }
    return error;
  };
}
