/**
 * What `activate` gives a feature, over one store or file that a test opened: for the parts of a feature that have no
 * command.
 */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { extensionId } from '#manifest/ids';
import { editorStorage } from '#test/support/memoryStorage';
import { connectedTo, sourceOver } from '#test/support/sources';
import { createAtRestValues } from '#vscode/shared/atRest/createAtRestValues';
import type { Connection, Connections } from '#vscode/shared/connections/connection';
import type { Log } from '#vscode/shared/log';
import { Selection } from '#vscode/shared/selection';
import type { Services } from '#vscode/shared/services';
import { Journal } from '#vscode/shared/storedJournal';
import { createKeyChanges } from '#vscode/shared/writes/keyChanges';
import { RecentWrites } from '#vscode/shared/writes/recentWrites';

export function servicesOver(
  reader: Parameters<typeof sourceOver>[0],
  log: Log,
  configuration: Connection['configuration'],
): Services {
  const extension = vscode.extensions.getExtension(extensionId);
  assert.ok(extension);
  const connection = connectedTo(sourceOver(reader, configuration));
  const nothing = { dispose: () => undefined };
  const connections: Connections = {
    all: [connection],
    find: id => (id === configuration.id ? connection : undefined),
    onDidChangeList: () => nothing,
    onDidChangeState: () => nothing,
    onDidChangeCondition: () => nothing,
    onDidReadMembers: () => nothing,
    updateCondition: () => undefined,
    follow: () => nothing,
    check: async () => undefined,
    reader: async () => reader,
    allowChanges: async () => false,
    entries: [],
    requireChangeable: () => Promise.reject(new Error('These services only read.')),
    connect: async () => undefined,
    disconnect: async () => undefined,
    browseAt: () => undefined,
  };
  const recentWrites = new RecentWrites();
  return {
    extensionUri: extension.extensionUri,
    log,
    storage: editorStorage(),
    connections,
    facts: () => Promise.reject(new Error('A test creates its own store, and disposes of it.')),
    journal: async () => new Journal(connections, editorStorage()),
    keyChanges: createKeyChanges(),
    atRest: createAtRestValues({ connections, log }),
    recentWrites: async () => recentWrites,
    selection: new Selection(),
  };
}
