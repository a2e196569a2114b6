/** The tools for agents: few, each with a choice of capabilities inside. Their schemas follow from the input fields. */

import type { InputField } from '#capabilities/capability';
import { type CapabilityName, capabilities, capabilitiesOfTool } from '#capabilities/index';
import { presentItems } from '#core/base/collections';

interface Tool {
  readonly title: string;
  readonly description: string;
  readonly choices: readonly CapabilityName[];
}

export const connectionsTool = 'etcd_connections';

export const tools: Readonly<Record<string, Tool>> = {
  [connectionsTool]: {
    title: 'List etcd Connections',
    description:
      'Lists the etcd clusters, snapshots and write-ahead logs that the other etcd tools can read. Call this first.',
    choices: [],
  },
  etcd_read: {
    title: 'Read etcd Keys',
    description:
      'Reads one key, or lists a level of keys, also as they were earlier. Name Kubernetes objects as for kubectl: deploy/web -n shop. ' +
      'Secrets appear as "(hidden FINGERPRINT)": within a session, equal fingerprints mean equal values.',
    choices: capabilitiesOfTool('etcd_read'),
  },
  etcd_find: {
    title: 'Find in etcd',
    description: 'Finds keys by name, by a text in their values or by a field, and finds deleted keys.',
    choices: capabilitiesOfTool('etcd_find'),
  },
  etcd_changes: {
    title: 'Show Changes in etcd',
    description:
      'Answers what has caused an incident (start with changes), and why one object is unhealthy; who changed a key, when, and from what to what; what is different since a backup or a time; what was deleted in a ' +
      'write-ahead log; and what is being written now.',
    choices: capabilitiesOfTool('etcd_changes'),
  },
  etcd_check: {
    title: 'Check etcd',
    description:
      'Answers what is wrong with a cluster, why one does not start (diagnose), what fills its database, whether Secrets are encrypted, what an upgrade breaks, and whether ' +
      'a backup is intact. Each answer has a verdict, its evidence and the remedy.',
    choices: capabilitiesOfTool('etcd_check'),
  },
  etcd_prepare_change: {
    title: 'Prepare a Change of etcd',
    description:
      'Plans a change and changes NOTHING. Returns its consequences, and the command with which a person can review and start it. ' +
      'Show both to the user. Do not run the command yourself.',
    choices: capabilitiesOfTool('etcd_prepare_change'),
  },
};

/** The default and the maximum size of a page, in bytes of UTF-8. */
export const usualBytes = 25_000;
export const maxBytes = 200_000;

/**
 * Returns the input fields that agents can set. Paths are excluded, so that an agent reads only what a person has
 * opened for it, and so are the options that reveal secrets.
 */
export function agentFields(fields: Readonly<Record<string, InputField>>): readonly (readonly [string, InputField])[] {
  return Object.entries(fields).filter(
    ([, { type, revealsSecrets, isOnlyInTerminal }]) => type !== 'file' && !revealsSecrets && !isOnlyInTerminal,
  );
}

const schemaTypes = { count: 'integer', flag: 'boolean', json: 'object', texts: 'array' } as const;

export interface ToolDefinition extends Omit<Tool, 'choices'> {
  readonly name: string;
  /** JSON Schema. */
  readonly inputSchema: {
    readonly type: 'object';
    readonly properties: Record<string, object>;
    readonly required?: string[];
  };
}

export async function toolDefinitions(): Promise<readonly ToolDefinition[]> {
  return Promise.all(
    Object.entries(tools).map(async ([name, { choices, ...texts }]) => ({
      name,
      ...texts,
      inputSchema: await readSchema(choices),
    })),
  );
}

async function readSchema(choices: readonly CapabilityName[]): Promise<ToolDefinition['inputSchema']> {
  if (choices.length === 0) {
    return { type: 'object', properties: {} };
  }
  const all = await Promise.all(choices.map(async what => ({ what, ...(await capabilities[what]()) })));
  const uses = all.flatMap(({ what, input }) =>
    agentFields(input.fields).map(([name, field]) => ({ what, name, ...field })),
  );
  const fields = [...new Set(uses.map(({ name }) => name))].map(name => {
    const own = uses.filter(use => use.name === name);
    const descriptions = [...new Set(own.map(({ description }) => description))].map(description => {
      const users = own
        .filter(use => use.description === description)
        .map(({ what, isRequired }) => (isRequired ? `${what} (required)` : what));
      return `For ${users.join(', ')}: ${description}`;
    });
    const [{ type, choices: values }] = own as [(typeof own)[number]];
    return [
      name,
      {
        type: schemaTypes[type as keyof typeof schemaTypes] ?? 'string',
        ...(type === 'texts' && { items: { type: 'string' } }),
        ...(values && { enum: values }),
        description: presentItems([...descriptions, type === 'source' && `An id from ${connectionsTool}.`]).join(' '),
      },
    ];
  });
  return {
    type: 'object',
    properties: {
      connection: {
        type: 'string',
        description: `An id from ${connectionsTool}. If the user has not said which, ask.`,
      },
      what: {
        type: 'string',
        enum: choices,
        description: all.map(({ what, description }) => `${what}: ${description}`).join(' '),
      },
      ...Object.fromEntries(fields),
      page: { type: 'integer', description: 'The page of an answer that was cut, from 1.' },
      maxBytes: { type: 'integer', description: `The size of a page, up to ${maxBytes}. Default: ${usualBytes}.` },
    },
    required: all.some(({ needs }) => needs === 'diagnostics') ? ['what'] : ['connection', 'what'],
  };
}
