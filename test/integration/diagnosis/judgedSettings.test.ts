import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { get as getPlain } from 'node:http';
import { get as getSecure } from 'node:https';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { flagRows, keyRows } from '#core/diagnosis/internal/settings/etcdSettings.generated';
import { flagTable, keyTable } from '#core/diagnosis/internal/settings/settingTables';
import { etcdVersionUnderTest, findEtcd } from '#test/support/etcd/findEtcd';
import { freePorts } from '#test/support/etcd/freePorts';
import { startGuarded } from '#test/support/etcd/guardedProcess';
import { issueCertificate, serverShape } from '#test/support/etcd/issueCertificate';
import { eventually } from '#test/support/eventually';
import { type GeneratedSettings, generateSettings, settingsForms } from '#test/support/generatedSettings';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { diagnoseTexts, printDiagnosis } from '#test/support/troubleCases';

const seed = Number(process.env.ETCDSCOPE_SEED ?? 1);
const casesOfEachForm = Number(process.env.ETCDSCOPE_CASES ?? 25);

function answers(url: string): Promise<boolean> {
  if (!/^https?:\/\/(?:127\.0\.0\.\d|localhost):\d+\/\w+$/.test(url)) {
    return Promise.resolve(false);
  }
  return new Promise(resolve => {
    const get = url.startsWith('https:') ? getSecure : getPlain;
    const options = { agent: false, rejectUnauthorized: false, family: 4, signal: AbortSignal.timeout(2000) };
    get(url, options, response => resolve(response.resume().statusCode === 200)).on('error', () => resolve(false));
  });
}

/** Starts etcd without data. Returns its last words if it ends, and undefined if it serves. */
async function findRefusal(etcd: string, { title, words, variables, readyUrls }: GeneratedSettings) {
  const member = await startGuarded(etcd, words, variables);
  try {
    const serves = async () => (await Promise.all(readyUrls.map(answers))).every(Boolean);
    await eventually(`etcd to serve or to end: ${title}`, async () => member.hasExited() || serves(), 40_000);
    return member.hasExited() ? member.output().trim().slice(-300) : undefined;
  } finally {
    await member.kill();
  }
}

/** Returns true if a diagnosis says that a release refuses the settings, at least at a first start. */
function saysRefused({ causes, remarks }: Diagnosis, minor: number): boolean {
  const problems = remarks.flatMap(remark => remark.problem ?? []);
  return causes.length > 0 || problems.some(each => each.effect !== 'ignored' && each.minors.includes(minor));
}

describe('the settings of a member, as Diagnose and a real etcd judge them @slow @newEtcd', () => {
  for (const [index, form] of settingsForms.entries()) {
    it(`agree in the form ${form}`, async function () {
      this.timeout(casesOfEachForm * 10_000);
      const { etcd, version } = await findEtcd(etcdVersionUnderTest());
      const minor = Number(version.split('.')[1]);
      const random = seededRandom(seed * 7919 + index * 104_729);
      const root = temporaryFolder();
      const { certificate, key } = issueCertificate(serverShape);
      const files = { certificateFile: join(root, 'server.crt'), keyFile: join(root, 'server.key') };
      writeFileSync(files.certificateFile, certificate);
      writeFileSync(files.keyFile, key);
      const misses: string[] = [];
      let refused = 0;
      for (let count = 0; count < casesOfEachForm; count++) {
        const folder = join(root, String(count));
        const generated = generateSettings(form, random, { folder, ports: await freePorts(5), version, ...files });
        const { title, texts, misspelled } = generated;
        mkdirSync(folder);
        writeFileSync(join(folder, 'etcd.conf.yml'), texts['etcd.conf.yml'] ?? '');
        const refusal = await findRefusal(etcd, generated);
        refused += Number(refusal !== undefined);
        const withRelease = await diagnoseTexts({ ...texts, 'version.txt': `etcd Version: ${version}\n` });
        const alone = await diagnoseTexts(texts);
        // Without a release, the newest patch releases count. The 3.4 of Debian is older than these flags.
        const isOfLaterPatch = minor === 4 && /tls.m..?.version|client.http.urls/i.test(title);
        const verdicts = presentItems([withRelease, !isOfLaterPatch && alone]).map(each => saysRefused(each, minor));
        if (verdicts.includes(refusal === undefined)) {
          misses.push(refusal ? `called faultless: ${title}\n${refusal}` : `wrongly refused: ${title}`);
        } else if (misspelled && !printDiagnosis(alone).includes(misspelled)) {
          misses.push(`not named: ${title}`);
        }
      }
      assert.deepEqual(misses, [], `${misses.length} of ${casesOfEachForm}, of which etcd refuses ${refused}`);
      assert.ok(refused > 0 && refused < casesOfEachForm, 'etcd accepts some, and refuses some');
    });
  }
});

describe('the tables of settings @slow @newEtcd', () => {
  const namesIn = (rows: string) => [...new Set(rows.split('\n').map(row => row.split(' ')[0] ?? ''))];

  it('have exactly those flags and keys of all releases that a real etcd has', async function () {
    this.timeout(180_000);
    const { etcd, version } = await findEtcd(etcdVersionUnderTest());
    const [, minor = 0, patch = 0] = version.split('.').map(Number);
    const release = { minor, patch };
    const run = (...words: readonly string[]) => spawnSync(etcd, words, { encoding: 'utf8', timeout: 20_000 }).stderr;
    // `--version` and the heartbeat of 0 end etcd before it opens a port.
    const hasFlag = (name: string) => !run('--version', `--${name}=1`).includes('flag provided but not defined');
    const file = join(temporaryFolder(), 'etcd.json');
    const hasKey = (name: string) => {
      const [key = '', inner] = name.split('.');
      const wrong = [[1]];
      writeFileSync(file, JSON.stringify({ 'heartbeat-interval': 0, [key]: inner ? { [inner]: wrong } : wrong }));
      return run(`--config-file=${file}`).includes('cannot unmarshal');
    };
    // The keys of the v2 proxy are read only after all others were accepted.
    const keys = namesIn(keyRows).filter(name => !/^(?:proxy|fallback|discovery-fallback)/.test(name));
    assert.deepEqual(
      {
        flags: namesIn(flagRows).filter(name => hasFlag(name) !== Boolean(flagTable.typeIn(release, name))),
        keys: keys.filter(name => hasKey(name) !== Boolean(keyTable.typeIn(release, name))),
      },
      { flags: [], keys: [] },
    );
  });
});
