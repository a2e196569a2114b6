import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { openEditor, startTestCluster, type TestCluster, untilLens, uriOf, valueText } from '../testCluster';

const hostile = '[x](command:workbench.action.quit) <b>https://example.com';
const config = (level: string, manager: string, minute: number) =>
  JSON.stringify({
    apiVersion: 'example.com/v1',
    kind: 'Config',
    metadata: {
      name: 'a',
      managedFields: [{ manager, time: `2020-01-01T00:0${minute}:00Z`, fieldsV1: { 'f:spec': { 'f:level': {} } } }],
    },
    spec: { level },
  });

describe('blame in documents', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  const setBlame = (value: unknown) =>
    vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.blame, value, vscode.ConfigurationTarget.Global);
  const write = async (key: string) => {
    await cluster.put(key, config(hostile, hostile, 0));
    await cluster.put(key, config('debug', 'kubectl-edit', 1));
    return uriOf(key);
  };

  before(async () => {
    cluster = await startTestCluster();
    await setBlame(true);
  });
  after(async () => {
    await setBlame(false);
    await cluster?.stop();
  });

  it('skips the writes of a status in its lens', async () => {
    const key = '/blame/status';
    const object = (level: string, manager: string, at: number, ready: number) =>
      JSON.stringify({ ...JSON.parse(config(level, manager, at)), status: { ready } });
    await cluster.put(key, object('info', 'helm', 0, 0));
    await cluster.put(key, object('debug', 'kubectl-set', 1, 0));
    await cluster.put(key, object('debug', 'controller', 2, 1));
    await untilLens((await openEditor(uriOf(key))).uri, /^Changed .* by kubectl-set · History$/);
  });

  it('names the last writer, has no links but its own, and restores a field only in the text', async () => {
    const key = '/blame/a)%20b';
    const document = await openEditor(await write(key));
    const lens = await untilLens(document.uri, /^Changed \d+ years ago by kubectl-edit · History$/);
    assert.equal(lens.command, commands.showHistory);

    const { end } = document.lineAt(document.positionAt(document.getText().indexOf('level: debug'))).range;
    let text = '';
    await eventually('the hover of the field', async () => {
      const hovers = await vscode.commands.executeCommand<vscode.Hover[]>(
        'vscode.executeHoverProvider',
        document.uri,
        end,
      );
      const texts = hovers.flatMap(({ contents }) => contents).map(each => (each as vscode.MarkdownString).value);
      text = texts.find(each => each.includes('Restore This Field')) ?? '';
      return text !== '';
    });
    const links = [...text.matchAll(/(?<!\\)\]\(command:([\w.]+)\??([^)]*)\)/g)];
    assert.deepEqual(
      links.map(([, command]) => command),
      [commands.compareField, commands.restoreField],
    );
    assert.doesNotMatch(text, /https:|(?<!\\)<b>/);

    const given = JSON.parse(decodeURIComponent(decodeURIComponent(links[1]?.[2] ?? '')));
    await vscode.commands.executeCommand(commands.restoreField, ...given);
    await eventually('an unsaved change', () => document.isDirty);
    assert.match(document.getText(), /^ {2}level: .\[x\]\(command/m);
    assert.match(valueText(await cluster.get(key)) ?? '', /"debug"/);
  });
});
