/** The audit as it was before `etcdscope audit`, with its options and exit codes, for the pipelines that use it. */
import { access, constants } from 'node:fs/promises';
import { dirname, extname } from 'node:path';
import { parseArgs } from 'node:util';
import {
  auditCapability,
  configurationIn,
  isPolicy,
  outcomeText,
} from './capabilities/encryptionAudit/auditCapability';
import type { AuditedCluster } from './capabilities/encryptionAudit/auditDocument';
import {
  csvOfExport,
  htmlOfExport,
  jsonOfExport,
  markdownOfExport,
} from './capabilities/encryptionAudit/exportFormats';
import { corruptionSentence } from './capabilities/sourceFacts';
import { Session } from './cli/session';
import { UsageError } from './cli/terminal';
import { replacePrivateFile } from './core/base/partialFiles';
import type { EncryptionPolicy } from './core/encryption';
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

const exitCodes = { met: 0, violated: 1, violatedEarlier: 1, failed: 2, unproven: 3 } as const;

/** Is followed by the usage. */
class OptionError extends UsageError {
  constructor(sentence: string) {
    super(`${sentence}\n\n${usage}`);
  }
}

function options() {
  const text = { type: 'string' } as const;
  try {
    return parseArgs({
      options: {
        policy: text,
        snapshot: text,
        configuration: text,
        'etcd-prefix': { ...text, multiple: true },
        report: text,
        help: { type: 'boolean' },
      },
    }).values;
  } catch (error) {
    // The messages of `parseArgs` quote nothing but the arguments of this command.
    throw new OptionError((error as Error).message);
  }
}

async function run(session: Session): Promise<number> {
  const { terminal, signal } = session;
  const { help, report, snapshot, configuration, ...values } = options();
  if (help) {
    await terminal.print(usage);
    return 0;
  }
  const policy = policyFrom(values.policy);
  const write = report === undefined ? undefined : writers[extname(report).toLowerCase()];
  if (report !== undefined) {
    if (!write) {
      throw new OptionError('The report must be a .html, .md, .json or .csv file.');
    }
    await checkFolder(report);
  }
  if (configuration !== undefined) {
    // A wrong file is reported before a cluster is contacted.
    await configurationIn(configuration);
  }
  session.options = {
    ...(snapshot !== undefined && { snapshot: [snapshot] }),
    ...(configuration !== undefined && { encryptionConfiguration: configuration }),
  };
  const source = await session.sources.main(true);
  const audit = await auditCapability.run(source, { policy, etcdPrefixes: values['etcd-prefix'] }, { signal });
  const { view, outcome } = audit;
  const findings = view.findings.filter(({ level }) => level === 'bad' || level === 'warning');
  const items = [
    ...(source.isCorrupted ? [corruptionSentence()] : []),
    ...findings.map(({ title, explanation }) => `${title}. ${explanation}`),
  ];
  await terminal.write(
    `${outcomeText(outcome)} ${view.verdict?.sentence ?? ''}\n${items.map(item => `- ${item}\n`).join('')}`,
  );
  if (write && report !== undefined) {
    try {
      await replacePrivateFile(report, Buffer.from(write(audit)));
    } catch (error) {
      terminal.warn(notWrittenSentence(report, error));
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
    throw new UsageError(notWrittenSentence(path, error));
  }
}

function policyFrom(text: string | undefined): EncryptionPolicy {
  let policy: unknown;
  try {
    policy = JSON.parse(text ?? '');
  } catch {
    throw new OptionError('--policy is missing, or is not JSON.');
  }
  if (!isPolicy(policy)) {
    throw new OptionError('--policy must be an object with a list of providers for each resource.');
  }
  return policy;
}

const session = new Session();
void run(session)
  .then(
    code => {
      session.exitCode = code;
    },
    (error: unknown) => session.fail(error),
  )
  .finally(() => session.end());
