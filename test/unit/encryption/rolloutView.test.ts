import assert from 'node:assert/strict';
import { type RolloutFacts, type RolloutFile, rolloutSteps } from '#capabilities/encryption/keyRollout/rolloutSteps';
import {
  canCreateNextFile,
  isComplete,
  listOpenSteps,
  rolloutView,
} from '#capabilities/encryption/keyRollout/rolloutView';
import type { KeyUse, KeyUseReport } from '#core/encryption/keyUse';
import { markdownOfReport } from '#report/writers/reportMarkdown';

const file: RolloutFile = {
  path: '/home/me/encryption.step-2.yaml',
  hash: 'abc',
  stage: 'write',
  keyName: 'new',
  newKeys: ['new'],
  isKms: false,
  hasIdentity: false,
  resources: ['secrets'],
};
const fresh: KeyUse = {
  resource: 'secrets',
  provider: 'aescbc',
  version: 'v1',
  keyName: 'new',
  count: 10,
  isRotated: true,
  isNew: true,
  isFirst: true,
  isReadable: true,
  newestRevision: 90n,
};
const old: KeyUse = { ...fresh, keyName: 'old', count: 5, isNew: false, isFirst: false };
const live: KeyUseReport = {
  state: 'live',
  revision: 100n,
  progress: { done: 10, total: 10 },
  uses: [fresh],
  left: [],
  cleanSince: 90n,
  servers: [],
};

const factsOf = (use: Partial<KeyUseReport>, others: Partial<RolloutFacts> = {}): RolloutFacts => ({
  file,
  servers: ['10.0.0.1'],
  checked: [],
  use: { ...live, ...use },
  ...others,
});
const words = { name: 'production' };
const read = { file: { ...file, stage: 'read' as const } };
const view = (facts: RolloutFacts) => rolloutView(facts, words);
const toDo = (facts: RolloutFacts) => listOpenSteps(facts).map(({ id }) => id);

describe('the page of a key rollout', () => {
  it('begins with the worst that is true', () => {
    const verdict = (facts: RolloutFacts) => {
      const { level, sentence } = view(facts).verdict;
      return `${level}: ${sentence}`;
    };
    assert.equal(
      verdict(factsOf({ uses: [fresh, { ...old, isReadable: false }] })),
      'bad: With this file, API servers cannot read 5 of 15 objects.',
    );
    assert.equal(
      verdict(factsOf({ state: 'unconfirmed' })),
      "warning: The figures may be outdated: 'production' has not confirmed them.",
    );
    assert.equal(verdict(factsOf({ uses: [fresh, old] })), 'warning: With the new key: 10 of 15 objects.');
    assert.equal(verdict(factsOf({})), 'information: With the new key: 10 of 10 objects.');
    assert.equal(rolloutView(factsOf({}), { ...words, problem: 'Gone.' }).verdict.sentence, 'Gone.');
  });

  it('offers what can be done now, and no more', () => {
    const current = { ...old, isFirst: true };
    assert.deepEqual(toDo(factsOf({ uses: [current] }, read)), ['read']);
    assert.deepEqual(toDo(factsOf({ uses: [old] })), ['write', 'rewrite']);
    assert.deepEqual(toDo(factsOf({ uses: [old] }, { servers: ['a', 'b'] })), ['write']);
    assert.deepEqual(toDo(factsOf({ uses: [fresh, old] })), ['rewrite']);
    assert.deepEqual(toDo(factsOf({ uses: [fresh, old], state: 'unconfirmed' })), []);
    const server = { server: '10.0.0.2', isNew: false, revision: 95n };
    const outdated = factsOf({ uses: [fresh, old], servers: [server] }, { servers: ['10.0.0.1', '10.0.0.2'] });
    assert.deepEqual(toDo(outdated), ['write']);
    assert.match(view(outdated).verdict.sentence, /^The API server 10\.0\.0\.2 does not encrypt/);
    assert.deepEqual(toDo(factsOf({}, { oldestRevision: 89n })), ['compact']);
    assert.deepEqual(toDo(factsOf({}, { oldestRevision: 90n })), ['remove']);
  });

  it('shows no step as done before a single API server has used the new key', () => {
    for (const servers of [['10.0.0.1'], []]) {
      const { stages = [], verdict } = view(factsOf({ uses: [old] }, { servers }));
      assert.deepEqual(
        stages.map(({ state }) => state),
        ['current', 'planned', 'planned', 'planned'],
      );
      assert.match(verdict.detail, /^Step 1 of 4: /);
      assert.equal(rolloutSteps(factsOf({ uses: [old] }, { servers }))[0]?.id, 'write');
    }
  });

  it('never tells to load a file that API servers have left behind, or do not use', () => {
    const verdict = (uses: readonly KeyUse[]) => {
      const facts = factsOf({ uses }, read);
      assert.deepEqual(toDo(facts), []);
      assert.equal(view(facts).verdict.level, 'bad');
      return view(facts).verdict.sentence;
    };
    assert.equal(verdict([{ ...fresh, isFirst: false }]), 'API servers already encrypt with the new key.');
    assert.equal(verdict([old]), 'API servers do not encrypt with the first key of this file.');
  });

  it('takes the last write of a single API server as proof', () => {
    const earlierWrite = { key: new Uint8Array([65]), revision: 80n, resource: 'secrets', provider: 'aescbc' };
    assert.ok(!toDo(factsOf({ earlierWrite })).includes('write'));
    assert.ok(toDo(factsOf({ earlierWrite: { ...earlierWrite, revision: 95n } })).includes('write'));
  });

  it('creates no file that leaves objects or revisions unreadable', () => {
    const ready = { oldestRevision: 90n };
    assert.equal(canCreateNextFile(factsOf({}, ready)), true);
    assert.equal(canCreateNextFile(factsOf({})), false);
    assert.equal(canCreateNextFile(factsOf({ uses: [fresh, old] }, ready)), false);
    assert.equal(canCreateNextFile(factsOf({ state: 'unconfirmed' }, ready)), false);
    assert.equal(canCreateNextFile(factsOf({ state: 'counting' }, ready)), false);
  });

  it('checks each of several API servers', () => {
    const servers = ['10.0.0.1', 'fd00::2'];
    const ready = { servers, oldestRevision: 90n };
    assert.deepEqual(toDo(factsOf({}, ready)), ['write']);
    assert.equal(canCreateNextFile(factsOf({}, ready)), false);
    assert.deepEqual(toDo(factsOf({}, { ...ready, checked: ['10.0.0.1', 'fd00--2'] })), ['remove']);
    const [first, second] =
      view(factsOf({}, { servers })).sections.flatMap(({ findings = [] }) => findings)[0]?.commands ?? [];
    assert.match(
      first ?? '',
      /--server=https:\/\/10\.0\.0\.1:6443 .*create secret generic encryption-check-10\.0\.0\.1/,
    );
    assert.match(
      second ?? '',
      /--server='https:\/\/\[fd00::2\]:6443' .*create secret generic encryption-check-fd00--2/,
    );
  });

  it('tells how to go on when all are checked and nothing is written again yet', () => {
    const facts = factsOf({ uses: [old] }, { servers: ['a', 'b'], checked: ['a', 'b'] });
    assert.deepEqual(toDo(facts), ['rewrite']);
  });

  it('is never green, because etcd does not show whether the last file was loaded', () => {
    const only = { file: { ...file, stage: 'only' as const } };
    assert.equal(isComplete(factsOf({}, only)), false);
    const all = factsOf({}, { ...only, oldestRevision: 90n });
    assert.equal(isComplete(all), true);
    assert.equal(view(all).verdict.level, 'information');
    assert.deepEqual(toDo(all), ['remove']);
  });

  it('describes all steps in their order without a cluster', () => {
    const text = markdownOfReport(rolloutView({ ...read, servers: [], checked: [] }, words));
    const order = [
      'Back up etcd',
      'Copy `/home/me',
      'kubectl get secrets',
      'compact etcd',
      'backups of etcd that need',
    ];
    const places = order.map(part => text.indexOf(part));
    assert.ok(
      places.every(place => place >= 0),
      `${places} in ${text}`,
    );
    assert.deepEqual(
      places,
      places.toSorted((a, b) => a - b),
    );
  });
});
