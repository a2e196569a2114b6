/** Cuts the recorded cases down to what people paste, and brings what the answer asks for. */

import assert from 'node:assert/strict';
import { chooseRequest, type NextRequest } from '#capabilities/diagnosis/nextRequest';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { diagnoseTexts, filesOfCase, type Texts, type Truth, truths } from '#test/support/troubleCases';

const isLog = (name: string) => /\.log$|journal/.test(name);
const lastLines = (text: string, count: number) => text.trimEnd().split('\n').slice(-count).join('\n');

/** @param folder That of the member about which the person asks. */
function listPastes(files: Texts, folder: string): Texts {
  const own = Object.entries(files).filter(([name]) => name.startsWith(folder));
  const log = own.findLast(([name]) => isLog(name))?.[1] ?? '';
  const pastes: Record<string, string> = {
    client: '$ etcdctl get a\nError: context deadline exceeded',
    lastLines: lastLines(log, 20),
    lastLine: lastLines(log, 1),
  };
  if (own.some(([name]) => name.endsWith('.yaml'))) {
    pastes.pods = `NAME READY STATUS RESTARTS AGE\netcd-${folder.slice(0, -1)} 0/1 CrashLoopBackOff 7 12m`;
  }
  if (/ systemd\[1\]: .*Failed with result/.test(lastLines(log, 10))) {
    pastes.status = `× etcd.service - etcd\n     Active: failed (Result: exit-code)\n\n${lastLines(log, 4)}`;
  }
  return pastes;
}

/** Returns the files that the command of a request reads. The recordings have no data directories. */
function follow({ id, command }: NextRequest, files: Texts, folder: string): Texts {
  const isFetched = {
    nodes: () => true,
    pods: (name: string) => isLog(name) || name.endsWith('.yaml'),
    log: (name: string) => isLog(name) && (name.startsWith(folder) || !command.startsWith('journalctl')),
    dataDirectory: () => false,
    health: () => false,
  }[id];
  return Object.fromEntries(Object.entries(files).filter(([name]) => isFetched(name)));
}

const idsOf = ({ causes }: Diagnosis) => causes.map(({ id }) => id).filter(id => id !== 'unknown-error');

/** A refused write looks the same whether or not space was freed since, and the steps for a full database end both. */
function isRight(id: string, { causes }: Truth): boolean {
  return causes.includes(id) || (id === 'quota-exceeded' && causes.includes('alarm-not-disarmed'));
}

function chooseFolder(files: Texts, { memberAtFault }: Truth): string | undefined {
  const folders = Object.keys(files).flatMap(name => (isLog(name) && /^[^/]+\//.exec(name)?.[0]) || []);
  const isAtFault = (folder: string) => memberAtFault.some(name => folder.at(-2) === name.at(-1));
  return folders.find(isAtFault) ?? folders[0];
}

describe('the diagnosis of a short paste', function () {
  this.timeout(120_000);

  it('misleads nobody, and gets to the cause by the second turn in 9 of 10 cases @slow', async () => {
    const misleading: string[] = [];
    const missed: string[] = [];
    let count = 0;
    for (const [name, truth] of Object.entries(truths).filter(([, each]) => each.suffices && each.causes.length > 0)) {
      const files = await filesOfCase(name);
      const folder = chooseFolder(files, truth);
      for (const [form, stdin] of Object.entries(folder ? listPastes(files, folder) : {})) {
        count++;
        const first = await diagnoseTexts({ stdin }, truth.now);
        const request = chooseRequest(first);
        const more = request && follow(request, files, folder ?? '');
        const last = more && Object.keys(more).length > 0 ? await diagnoseTexts(more, truth.now) : first;
        if (!request && idsOf(first).some(id => !isRight(id, truth))) {
          misleading.push(`${name} ${form}: ${idsOf(first)} for ${truth.causes}`);
        }
        if (!idsOf(last).some(id => isRight(id, truth))) {
          missed.push(`${name} ${form}: ${request?.id} ${idsOf(last)} for ${truth.causes}`);
        }
      }
    }
    assert.deepEqual(misleading, []);
    assert.ok(count > 150 && missed.length <= count / 10, missed.join('\n'));
  });
});
