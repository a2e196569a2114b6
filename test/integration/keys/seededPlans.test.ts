/**
 * Applies and reverts generated plans while other clients write, the leader fails, or the process is killed. The judges
 * are a model of each plan and the history of etcd, which is read through its gateway.
 */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { presentItems } from '#core/base/collections';
import { type Ended, ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

const kinds = ['import', 'delete', 'move', 'replace', 'copy'] as const;
const troubles = ['none', 'writeBefore', 'writeElsewhere', 'writers', 'leader', 'kill'] as const;
const firstSeed = Number(process.env.ETCDSCOPE_SEED ?? 1);

type Keys = ReadonlyMap<string, string>;
interface Write {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
  readonly revision: number;
}

const encode = (text: string) => Buffer.from(text).toString('base64');
const decode = (text = '') => Buffer.from(text, 'base64').toString();
const rangeOf = (prefix: string) => ({ key: encode(prefix), range_end: encode(`${prefix.slice(0, -1)}0`) });

class Gateway {
  constructor(public endpoint: string) {}

  // biome-ignore lint/suspicious/noExplicitAny: the JSON of etcd.
  async send(path: string, body: object): Promise<any> {
    const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(20_000) };
    const response = await fetch(`${this.endpoint}/v3/${path}`, request);
    assert.ok(response.ok, `${path}: ${response.status}`);
    return response.json();
  }

  async revision(): Promise<number> {
    return Number((await this.send('kv/range', { key: encode('/') })).header.revision);
  }

  async read(prefix: string): Promise<Keys> {
    const { kvs = [] } = await this.send('kv/range', rangeOf(prefix));
    return new Map(kvs.map(({ key, value }: Record<string, string>) => [decode(key), decode(value)]));
  }

  /** Adds a field to a key that exists, as a careful client does. */
  async mark(key: string, mark: string): Promise<void> {
    const [found] = (await this.send('kv/range', { key: encode(key) })).kvs ?? [];
    if (found) {
      const value = encode(JSON.stringify({ ...JSON.parse(decode(found.value)), mark }));
      const compare = [{ key: found.key, target: 'MOD', mod_revision: found.mod_revision }];
      await this.send('kv/txn', { compare, success: [{ request_put: { key: found.key, value } }] });
    }
  }

  /** Returns the writes below a prefix after a revision. */
  async history(prefix: string, since: number): Promise<readonly Write[]> {
    const end = `${prefix}~end`;
    await this.send('kv/put', { key: encode(end), value: '' });
    const last = Number((await this.send('kv/deleterange', { key: encode(end) })).header.revision);
    const body = JSON.stringify({ create_request: { ...rangeOf(prefix), start_revision: since + 1 } });
    const response = await fetch(`${this.endpoint}/v3/watch`, { method: 'POST', body });
    const writes: Write[] = [];
    let text = '';
    for await (const chunk of response.body ?? []) {
      const lines = (text + Buffer.from(chunk).toString()).split('\n');
      text = lines.pop() ?? '';
      for (const { type, kv } of lines.flatMap(line => JSON.parse(line).result.events ?? [])) {
        const value = type === 'DELETE' ? undefined : decode(kv.value);
        writes.push({ key: decode(kv.key), value, revision: Number(kv.mod_revision) });
      }
      if (writes.at(-1)?.revision === last) {
        break;
      }
    }
    return writes.filter(({ key }) => key !== end);
  }
}

/** Returns a command, and what each key is to become. */
async function generatePlan(
  kind: (typeof kinds)[number],
  root: string,
  stored: Keys,
  random: SeededRandom,
  folder: string,
) {
  const wanted = new Map<string, string | undefined>();
  const some = [...stored].filter((_, index) => index === 0 || random.below(4) > 0);
  const renamed = (key: string) => key.replace(`${root}a/`, `${root}b/`);
  const file = join(folder, 'input');
  switch (kind) {
    case 'import':
      for (const [key, value] of some) {
        wanted.set(random.below(3) === 0 ? renamed(key) : key, JSON.stringify({ ...JSON.parse(value), size: -1 }));
      }
      await writeFile(file, JSON.stringify(Object.fromEntries(wanted)));
      return { wanted, command: ['import', file, '--format=map'] };
    case 'delete':
      await writeFile(file, some.map(([key]) => `${key}\n`).join(''));
      return { wanted: new Map(some.map(([key]) => [key, undefined])), command: ['delete', '--keys-from', file] };
    case 'replace':
      for (const [key, value] of stored) {
        wanted.set(key, value.replace('db.old', 'db.new'));
      }
      return { wanted, command: ['replace', 'db.old', 'db.new', '--prefix', root] };
    default:
      for (const [key, value] of stored) {
        wanted.set(renamed(key), value);
        if (kind === 'move') {
          wanted.set(key, undefined);
        }
      }
      return { wanted, command: [kind, `${root}a/`, `${root}b/`, '--prefix'] };
  }
}

const markOf = ({ value }: Pick<Write, 'value'>) => /"mark":"([^"]+)"/.exec(value ?? '')?.[1];

/** A write is of the other client if it is the first with its mark. */
function separateWriters(writes: readonly Write[]) {
  const marks = new Set<string | undefined>([undefined]);
  const foreign = writes.filter(write => !marks.has(markOf(write)) && marks.add(markOf(write)));
  return { foreign, own: writes.filter(write => !foreign.includes(write)) };
}

describe('generated plans beside other writers and failures @slow', function () {
  this.timeout(600_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd({ members: 3, arguments: ['--heartbeat-interval=100', '--election-timeout=1000'] });
  });
  after(() => etcd?.stop());

  async function findLeader(): Promise<number> {
    const statuses = await Promise.all(etcd.endpoints.map(each => new Gateway(each).send('maintenance/status', {})));
    return statuses.findIndex(({ header, leader }) => header.member_id === leader);
  }

  /** Returns what is wrong. */
  async function play(seed: number, kind: (typeof kinds)[number], trouble: (typeof troubles)[number]) {
    const random = seededRandom(seed * 7919);
    random.bytes(16);
    const folder = temporaryFolder();
    const root = `/seed-${seed}/`;
    const leader = await eventually('a leader', async () => {
      const index = await findLeader();
      assert.notEqual(index, -1);
      return index;
    });
    const gateway = new Gateway(etcd.endpoints[(leader + 1) % 3] ?? '');
    const options = [`--endpoints=${etcd.endpoints.join()}`, `--confirm=${etcd.endpoints.join()}`, '-o', 'json'];
    const isAtomic = random.below(3) === 0;
    // With so many keys, several transactions are on their way when the leader fails.
    const fewest = trouble === 'leader' ? 2000 : 200;
    const count = isAtomic ? 2 + random.below(62) : fewest + random.below(700);
    const stored: Keys = new Map(
      Array.from({ length: count }, (_, index) => [
        `${root}a/${String(index).padStart(3, '0')}`,
        JSON.stringify({
          host: 'db.old',
          size: random.below(1000),
          ...(kind === 'replace' && { password: `p-${index}` }),
        }),
      ]),
    );
    const puts = [...stored, [`${root}other`, '{}']].map(([key = '', value = '']) => ({
      key,
      value: Buffer.from(value),
    }));
    for (let from = 0; from < puts.length; from += 100) {
      await putTogether(gateway.endpoint, puts.slice(from, from + 100));
    }
    const initial = await gateway.read(root);
    const { wanted, command } = await generatePlan(kind, root, stored, random, folder);
    const plan = join(folder, 'plan.jsonl');
    const saved = await runCommandLine(
      presentItems([...command, '--save-plan', plan, isAtomic && '--atomic', ...options]),
    );
    assert.equal(saved.code, 0, saved.stdout + saved.stderr);
    const planned = await gateway.revision();

    const guarded = [...wanted.keys()].filter(key => stored.has(key));
    const isStale = trouble === 'writeBefore' && guarded.length > 0;
    if (trouble === 'writeBefore' || trouble === 'writeElsewhere') {
      await gateway.mark(isStale ? random.pick(guarded) : `${root}other`, `${seed}-before`);
    }
    const begun = await gateway.revision();
    const child = startCommandLine(['apply', plan, '--yes', ...options]);
    child.stdin.end();
    let result: Ended | undefined;
    const running = ended(child).then(end => {
      result = end;
    });
    // An atomic plan has no middle, so its trouble comes at a random time before its end.
    const latest = Date.now() + 200 + random.below(1500);
    while (!result && (await gateway.revision()) === begun && !(isAtomic && Date.now() > latest)) {
      await sleep(2);
    }
    if (trouble === 'kill') {
      child.kill('SIGKILL');
    } else if (trouble === 'leader') {
      await etcd.members[leader]?.kill();
    }
    for (let mark = 0; trouble === 'writers' && (!result || mark < 5); mark++) {
      await gateway.mark(random.pick([...new Set([...wanted.keys(), ...stored.keys()])]), `${seed}-${mark}`);
    }
    await running;
    if (trouble === 'leader') {
      await etcd.members[leader]?.restart();
    }

    const wrong: string[] = [];
    const judge = async () => {
      const { own, foreign } = separateWriters(await gateway.history(root, planned));
      for (const { key, value, revision } of own) {
        if (!wanted.has(key) || wanted.get(key) !== value || own.filter(each => each.key === key).length > 1) {
          wrong.push(`${key} was not written once as planned`);
        }
        if (foreign.some(each => each.key === key && each.revision < revision)) {
          wrong.push(`a write of ${key} was lost`);
        }
      }
      const revisions = [...new Set(own.map(({ revision }) => revision))];
      if (isAtomic && own.length > 0 && (own.length < wanted.size || revisions.length > 1)) {
        wrong.push(`an atomic plan wrote ${own.length} of ${wanted.size} keys in ${revisions.length} revisions`);
      }
      return { own, foreign, revisions };
    };
    let judged = await judge();
    const { code, stdout, stderr } = result as Ended;
    const isWhole = judged.own.length === wanted.size;
    if (trouble === 'kill' || trouble === 'leader') {
      const again = await runCommandLine(['apply', plan, '--yes', ...options]);
      judged = await judge();
      if (again.code !== 0 || judged.own.length !== wanted.size || (code === 0 && !isWhole)) {
        wrong.push(`the repetition ended with ${again.code}, after ${code}: ${again.stderr}`);
      }
    } else {
      const printed = (JSON.parse(stdout).outcome?.revisions ?? '').split(',').flatMap((range: string) => {
        const [first = 0, last = first] = range.split('-').map(Number);
        return range === '' ? [] : Array.from({ length: last - first + 1 }, (_, index) => first + index);
      });
      const mayFail = isStale || trouble === 'writers';
      if (code !== (isWhole ? 0 : 1) || (!isWhole && !mayFail) || (isStale && judged.own.length > 0)) {
        wrong.push(`it ended with ${code} after ${judged.own.length} of ${wanted.size} writes: ${stderr}`);
      }
      if (printed.join() !== judged.revisions.join()) {
        wrong.push(`it names the revisions ${printed}, but has written ${judged.revisions}`);
      }
    }

    if (judged.revisions.length > 0) {
      const reverted = await runCommandLine(['revert', judged.revisions.join(', '), '--yes', ...options]);
      if (reverted.code !== 0 && (reverted.code !== 1 || judged.foreign.length === 0)) {
        wrong.push(`revert ended with ${reverted.code}: ${reverted.stderr}${reverted.stdout.slice(0, 300)}`);
      }
    }
    const final = await gateway.read(root);
    for (const key of new Set([...initial.keys(), ...final.keys()])) {
      const last = judged.foreign.findLast(each => each.key === key);
      const value = final.get(key);
      if (last ? markOf({ value }) !== markOf(last) : value !== initial.get(key)) {
        wrong.push(`${key} is ${value} after the revert`);
      }
      // The other client has only added a field, so the fields of the plan go back too.
      if (last && initial.has(key) && value?.replace(/,?"mark":"[^"]+"/, '') !== initial.get(key)) {
        wrong.push(`${key} has kept fields of the plan: ${value}`);
      }
    }
    return wrong.slice(0, 3);
  }

  for (const [row, trouble] of troubles.entries()) {
    for (const [column, kind] of kinds.entries()) {
      const seed = 100 * firstSeed + row * kinds.length + column;
      it(`loses no write, and reverts ${kind} with the trouble ${trouble}`, async () => {
        assert.deepEqual(await play(seed, kind, trouble), []);
      });
    }
  }
});
