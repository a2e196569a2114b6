import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { scriptDialogs } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, uriOf } from '../testCluster';

describe('documents of binary values', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  beforeEach(() => cluster.put('/binary', Uint8Array.of(0, 1, 254, 255)));
  afterEach(async () => {
    await closeEditors();
  });

  const openAs = async (label: string) => {
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(item => item.label === label),
    });
    await vscode.commands.executeCommand(commands.openAs, uriOf('/binary'));
    return openEditor(uriOf('/binary'));
  };

  it('can be edited as hexadecimal, and become text', async () => {
    const document = await openAs('Hexadecimal');
    await eventually('the bytes as hex', () => assert.equal(document.getText(), '00 01 fe ff'));
    await type(document, '0001 FEFE');
    assert.equal(await document.save(), true);
    assert.deepEqual((await cluster.get('/binary'))?.value, Uint8Array.of(0, 1, 254, 254));
    await eventually('the new bytes', () => assert.equal(document.getText(), '00 01 fe fe'));
    await type(document, '74 65 78 74');
    assert.equal(await document.save(), true);
    await eventually('the bytes as text', () => assert.equal(document.getText(), 'text'));
  });

  it('are not written while the text is wrong', async () => {
    const document = await openAs('Base64');
    await eventually('the bytes as base64', () => assert.equal(document.getText(), 'AAH+/w=='));
    await type(document, 'AAH+/w=?');
    await eventually('a problem', () => vscode.languages.getDiagnostics(document.uri).length > 0);
    assert.equal(vscode.languages.getDiagnostics(document.uri)[0]?.message, 'This is not valid base64.');
    assert.equal(await document.save(), false);
    assert.deepEqual((await cluster.get('/binary'))?.value, Uint8Array.of(0, 1, 254, 255));
  });

  it('are hex dumps that cannot be edited again', async () => {
    await openAs('Hexadecimal');
    const document = await openAs('Hex Dump');
    await eventually('the hex dump', () => document.getText().startsWith('A binary value, as a hex dump.'));
  });
});
