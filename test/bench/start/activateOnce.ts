/** Runs in the extension host, and writes how long loading and activating the extension took. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { extensionId } from '#manifest/ids';
import { timed } from '#test/support/sideBySide';

/** A new window keeps all processors busy for some seconds. */
const settleMilliseconds = 4000;

export async function run(): Promise<void> {
  await sleep(settleMilliseconds);
  const extension = vscode.extensions.getExtension(extensionId);
  assert.ok(extension && !extension.isActive);
  const { milliseconds } = await timed(async () => extension.activate());
  await writeFile(process.env.ETCDSCOPE_FIGURES ?? assert.fail(), JSON.stringify({ milliseconds }));
}
