import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { showFileDialog } from '#vscode/shared/dialogs/fileDialog';
import { scriptDialogs } from '../scriptedDialogs';

describe('a file dialog', () => {
  const here = vscode.Uri.file('/keys.yaml');
  /** A file of the user's own machine, as an extension on a remote machine sees it. */
  const elsewhere = here.with({ scheme: 'vscode-local' });
  let errors: string[];

  beforeEach(() => {
    errors = [];
    scriptDialogs({ error: async (text: string) => void errors.push(text) });
  });

  function choose(...files: readonly vscode.Uri[]): void {
    scriptDialogs({ open: async () => files, save: async () => files.at(-1) });
  }

  for (const kind of ['open', 'save'] as const) {
    it(`to ${kind} returns a file of a different machine only to a caller that allows it`, async () => {
      choose(here);
      assert.deepEqual(await showFileDialog({ kind }), [here]);
      choose(elsewhere);
      assert.deepEqual(await showFileDialog({ kind, allowsOtherMachines: true }), [elsewhere]);
      assert.deepEqual(errors, []);
      choose(here, elsewhere);
      assert.deepEqual(await showFileDialog({ kind }), []);
      assert.match(errors.join(), /^vscode-local:\/keys\.yaml is not on the machine where the extension runs/);
    });
  }
});
