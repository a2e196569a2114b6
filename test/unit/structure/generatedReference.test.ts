import assert from 'node:assert/strict';
import { faultIn } from '#core/diagnosis/internal/logs/reasons';
import { findProgramMessage, programMessageIds, programMessages } from '#core/diagnosis/programMessages';
import { refusalIn } from '#core/diagnosis/startRefusals';
import { frontEnd } from '#report/frontEnd';
import { assertGolden } from '#test/support/goldenFile';
import { causeExamples, programExamples, refusalExamples } from '#test/support/reference/causeExamples';
import { createCausesPage } from '#test/support/reference/causesPage';
import { createCommandsPage } from '#test/support/reference/commandsPage';
import { createHealthChecksPage } from '#test/support/reference/healthChecksPage';
import { createStoredDataPage } from '#test/support/reference/storedDataPage';
import { createWindowCommandsPage } from '#test/support/reference/windowCommandsPage';
import { undoAtEnd } from '#test/support/undoAtEnd';

describe('the generated reference', function () {
  this.timeout(120_000);

  it('has the help of each command', async () => {
    assertGolden('docs/reference/commands.md', await createCommandsPage());
  });

  it('has each command and shortcut of VS Code', () => {
    assertGolden('docs/reference/window-commands.md', createWindowCommandsPage());
  });

  it('has each health check', () => {
    assertGolden('docs/reference/health-checks.md', createHealthChecksPage());
  });

  it('has each stored format', () => {
    assertGolden('docs/reference/stored-data.md', createStoredDataPage());
  });

  it('has each cause of Diagnose', async () => {
    // Whoever reads this page during an outage has a terminal.
    frontEnd.isTerminal = true;
    undoAtEnd(() => {
      frontEnd.isTerminal = false;
    });
    assertGolden('docs/reference/causes.md', await createCausesPage());
  });

  it('quotes each message under the cause for which Diagnose takes it', () => {
    for (const [id, { messages = [] }] of Object.entries(causeExamples)) {
      for (const message of messages) {
        // No single line proves the other causes.
        assert.equal(faultIn(message, true) ?? id, id, message);
      }
    }
    for (const [id, message] of Object.entries(refusalExamples)) {
      assert.equal(refusalIn(message, false), id, message);
    }
    for (const id of programMessageIds.filter(each => programMessages[each].kind !== 'recovery')) {
      assert.equal(findProgramMessage(programExamples[id] ?? ''), id);
    }
  });
});
