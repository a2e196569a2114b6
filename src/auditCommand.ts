/**
 * The audit of encryption at rest without VS Code, so that a pipeline can act on it. `dist/auditCommand.mjs` of the extension needs Node.js
 * 20 and nothing else.
 */

import { setMaxListeners } from 'node:events';
import { access, constants } from 'node:fs/promises';
import { dirname, extname } from 'node:path';
import { parseArgs } from 'node:util';
import type { KeyspaceSource } from './capabilities/capability';
import {
  auditCapability,
  configurationIn,
  isPolicy,
  maxConfiguration,
} from './capabilities/encryptionAudit/auditCapability';
import type { AuditedCluster } from './capabilities/encryptionAudit/auditDocument';
import {
  csvOfExport,
  htmlOfExport,
  jsonOfExport,
  markdownOfExport,
} from './capabilities/encryptionAudit/exportFormats';
import { describeError, type EtcdscopeError, hasCode, isEtcdscopeError } from './core/base/errors';
import { replacePrivateFile } from './core/base/partialFiles';
import { readRegularFile } from './core/base/regularFile';
import type { AuditReport, EncryptionPolicy } from './core/encryption';
import { policyRuleFor } from './core/encryption/audit/policy';
import { openEtcd } from './core/etcd';
import { openSnapshot } from './core/snapshot';
import { type Corruption, findCorruption } from './host/connections/snapshot/snapshotFile';
import { errorSubject } from './report/errors/errorSubject';
import { errorTexts } from './report/errors/errorTexts';
import { shortened } from './report/messageText';
import { notWrittenSentence } from './report/notWrittenSentence';

const usage = `Checks which objects of Kubernetes are encrypted at rest in etcd.

  node auditCommand.mjs --policy POLICY [--snapshot FILE] [--configuration FILE] [--etcd-prefix PREFIX] [--report FILE]

  --policy         the resources that must be encrypted, and the permitted providers, as JSON: '{"secrets":["kms v2","secretbox"]}'
  --snapshot       a snapshot file to read instead of a cluster
  --configuration  the EncryptionConfiguration of the API servers: proves that its keys decrypt the objects
  --etcd-prefix    that of the API servers, such as /registry; can be repeated. Without it, they are searched for
  --report         writes the whole report to a .html, .md, .json or .csv file

The cluster is that of etcdctl's environment variables: ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER,
ETCDCTL_PASSWORD.

Ends with
  0  if the policy is met
  1  if the policy is violated, also by older revisions that are still stored
  2  after an error
  3  if no violation was found, but not everything could be checked
`;

const writers: Readonly<Record<string, (audit: AuditedCluster) => string>> = {
  '.html': audit => htmlOfExport(audit),
  '.md': audit => markdownOfExport(audit),
  '.json': jsonOfExport,
  '.csv': csvOfExport,
};

/** In bytes, for certificates as for configurations. */
const maxFile = maxConfiguration;

const exitCodes = { met: 0, violated: 1, violatedEarlier: 1, failed: 2, unproven: 3 } as const;

const outcomeTexts = {
  met: 'The policy is met.',
  violated: 'The policy is not met.',
  violatedEarlier: 'The policy is not met: older revisions can still be read in plaintext.',
  unproven: 'No violation was found, but not everything could be checked.',
} as const;

class UsageError extends Error {}

/** Its message is a sentence for the user. */
class FileError extends Error {}

/** More than an audit has reads at a time, each of which waits for the signal. Node.js would warn of ten. */
const maxListeners = 100;

async function run(): Promise<number> {
  setMaxListeners(maxListeners);
  const { values } = parseArgs({
    options: {
      policy: { type: 'string' },
      snapshot: { type: 'string' },
      configuration: { type: 'string' },
      'etcd-prefix': { type: 'string', multiple: true },
      report: { type: 'string' },
      help: { type: 'boolean' },
    },
  });
  if (values.help) {
    process.stdout.write(usage);
    return 0;
  }
  const policy = policyFrom(values.policy);
  const write = values.report === undefined ? undefined : writers[extname(values.report).toLowerCase()];
  if (values.report !== undefined && !write) {
    throw new UsageError('The report must be a .html, .md, .json or .csv file.');
  }
  if (values.report !== undefined) {
    await checkFolder(values.report);
  }
  if (values.configuration !== undefined) {
    // A wrong file is reported before a cluster is contacted.
    await configurationIn(values.configuration);
  }
  const { corruption, close, ...source } =
    values.snapshot === undefined ? await openCluster() : await openFile(values.snapshot);
  const input = { policy, configurationFile: values.configuration, etcdPrefixes: values['etcd-prefix'] };
  const audit = await auditCapability.run(source, input, {}).finally(close);
  const { view } = audit;
  const outcome = outcomeOf(audit.report, policy, corruption);
  process.stdout.write(`${outcomeTexts[outcome]} ${view.verdict?.sentence ?? ''}\n`);
  if (corruption) {
    process.stdout.write(
      '- The snapshot is corrupted, or was changed after it was saved. Objects can be missing or different.\n',
    );
  }
  for (const { level, title, explanation } of view.findings) {
    if (level === 'bad' || level === 'warning') {
      process.stdout.write(`- ${title}. ${explanation}\n`);
    }
  }
  if (write && values.report !== undefined) {
    try {
      await replacePrivateFile(values.report, Buffer.from(write(audit)));
    } catch (error) {
      process.stderr.write(`${notWrittenSentence(values.report, error)}\n`);
      // A pipeline can ignore or repeat what ends with an error, and would miss the violation.
      return exitCodes[outcome] === exitCodes.violated ? exitCodes.violated : exitCodes.failed;
    }
  }
  return exitCodes[outcome];
}

/** Fails before the audit, which can take long. */
async function checkFolder(path: string): Promise<void> {
  try {
    await access(dirname(path), constants.W_OK);
  } catch (error) {
    throw new FileError(notWrittenSentence(path, error));
  }
}

/** Older revisions count, too: whoever has the database can read them. */
function outcomeOf(
  { policy: result, earlier }: AuditReport,
  policy: EncryptionPolicy,
  corruption: Corruption | undefined,
): keyof typeof outcomeTexts {
  if (result?.isViolated) {
    return 'violated';
  }
  if (earlier?.resources.some(({ resource }) => policyRuleFor(resource, policy) !== undefined)) {
    return 'violatedEarlier';
  }
  return result?.isMet && !earlier?.problem && !corruption ? 'met' : 'unproven';
}

function policyFrom(text: string | undefined): EncryptionPolicy {
  let policy: unknown;
  try {
    policy = JSON.parse(text ?? '');
  } catch {
    throw new UsageError('--policy is missing, or is not JSON.');
  }
  if (!isPolicy(policy)) {
    throw new UsageError('--policy must be an object with a list of providers for each resource.');
  }
  return policy;
}

interface Source extends KeyspaceSource {
  readonly close: () => Promise<void>;
  readonly corruption?: Corruption | undefined;
}

async function openFile(path: string): Promise<Source> {
  const reader = await openSnapshot(path);
  const corruption = await findCorruption(reader, new AbortController().signal);
  return {
    reader,
    close: () => reader.close(),
    configuration: { id: '', name: path, endpoints: [], snapshot: { path } },
    corruption,
  };
}

async function openCluster(): Promise<Source> {
  const { env } = process;
  const places = (env.ETCDCTL_ENDPOINTS ?? '127.0.0.1:2379').split(',');
  const [username = '', password = env.ETCDCTL_PASSWORD ?? ''] = (env.ETCDCTL_USER ?? '').split(/:(.*)/s);
  const [ca, certificate, key] = await Promise.all(
    [env.ETCDCTL_CACERT, env.ETCDCTL_CERT, env.ETCDCTL_KEY].map(path => path && readRegularFile(path, maxFile)),
  );
  const reader = await openEtcd({
    endpoints: places,
    readOnly: true,
    tls: { ...(ca && { ca }), ...(certificate && { certificate }), ...(key && { key }) },
    ...(username && { auth: { username, password } }),
  });
  return {
    reader,
    close: async () => reader.close(),
    configuration: { id: '', name: places.join(', '), endpoints: places },
  };
}

/** The messages of `parseArgs` quote nothing but the arguments of this command. */
function isUsageError(error: unknown): error is Error {
  return (
    error instanceof UsageError ||
    (error as NodeJS.ErrnoException | undefined)?.code?.startsWith?.('ERR_PARSE_ARGS') === true
  );
}

/** Those of the extension advise to edit a connection, which does not exist here. */
function unreadableFileSentence({ facts: { path, reason } }: EtcdscopeError): string {
  const name = shortened(String(path));
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: `${name} does not exist.`,
    EACCES: `The current user has no permission to read ${name}.`,
    notAFile: `${name} is not a file.`,
    tooLarge: `${name} is too large: the limit is ${maxFile / 1024 ** 2} MiB.`,
  };
  return reasons[String(reason)] ?? `${name} cannot be read (${reason}).`;
}

function sentenceOf(error: unknown): string {
  if (hasCode(error, 'file.unreadable', 'snapshot.unreadable') && error.facts.path !== undefined) {
    return unreadableFileSentence(error);
  }
  if (isEtcdscopeError(error)) {
    return errorTexts()[error.code].sentence(errorSubject(error, { all: [] }));
  }
  return isUsageError(error) || error instanceof FileError ? error.message : describeError(error);
}

run().then(
  code => {
    process.exitCode = code;
  },
  (error: unknown) => {
    process.stderr.write(`${sentenceOf(error)}\n${isUsageError(error) ? `\n${usage}` : ''}`);
    process.exitCode = exitCodes.failed;
  },
);
