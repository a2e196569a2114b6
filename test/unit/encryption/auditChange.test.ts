import assert from 'node:assert/strict';
import { findAuditChange } from '#capabilities/encryption/shared/auditChange';
import {
  chooseReading,
  countPlaintextBelow,
  type SecretsReading,
} from '#capabilities/encryption/shared/secretsReading';
import { bytesFromText } from '#core/base/bytes';

const oldKey = 'aescbc v1 · old';
const newKey = 'aescbc v1 · new';

/** Returns a live reading in which a Secret was written after revision 10. */
function watched(counts: Readonly<Record<string, number>>, rest: Partial<SecretsReading> = {}): SecretsReading {
  const count = Object.values(counts).reduce((sum, each) => sum + each, 0);
  const figures = {
    count,
    sampled: count,
    plaintext: counts.plaintext ?? 0,
    byEncryption: new Map(Object.entries(counts)),
  };
  return {
    source: 'watch',
    revision: 11n,
    modRevision: 11n,
    at: 2000,
    isLive: true,
    registries: ['/registry'],
    ...figures,
    ...rest,
  };
}

describe('readings of the Secrets', () => {
  it('outdate an audit if its findings no longer apply, and not for a Secret like the others', () => {
    const compare = (before: Readonly<Record<string, number>>, now: SecretsReading) => {
      const figures = Object.entries(before).map(([atRest, count]) => ['secrets', atRest, count] as const);
      return findAuditChange({ at: 1000, revision: '10', plaintextSecrets: before.plaintext ?? 0, figures }, now);
    };
    assert.equal(compare({ plaintext: 5, [newKey]: 3 }, watched({ [newKey]: 8 })), 'verdict');
    assert.equal(compare({ [newKey]: 8 }, watched({ plaintext: 1, [newKey]: 8 })), 'verdict');
    assert.equal(compare({ [oldKey]: 5, [newKey]: 3 }, watched({ [newKey]: 8 })), 'verdict');
    assert.equal(compare({ plaintext: 5 }, watched({ plaintext: 6 })), 'plaintext');
    assert.equal(compare({ [oldKey]: 5, [newKey]: 3 }, watched({ [oldKey]: 5, [newKey]: 4 })), 'written');
    assert.equal(compare({ [newKey]: 8 }, watched({ [newKey]: 8 })), 'written');
    assert.equal(compare({ [newKey]: 8 }, watched({ [newKey]: 8 }, { modRevision: 10n })), 'none');
    // The audit has a state for a value that is neither encrypted nor an object.
    assert.equal(compare({ corrupted: 1 }, watched({ plaintext: 1 }, { modRevision: 10n })), 'none');
    assert.equal(compare({ plaintext: 5 }, watched({ [newKey]: 5 }, { isLive: false, at: 500 })), 'none');
  });

  it('replace older ones, unless they are samples that prove less', () => {
    const audit = watched({ plaintext: 5, [newKey]: 95 }, { source: 'audit', isLive: false, at: 1000 });
    const check = (plaintext: number, sampled: number, at = 2000): SecretsReading => ({
      ...audit,
      source: 'health',
      plaintext,
      sampled,
      at,
    });
    const chosen = [check(0, 100), check(0, 30), check(6, 30), check(0, 100, 500)].map(next =>
      chooseReading(audit, next),
    );
    assert.deepEqual(
      chosen.map(({ source }) => source),
      ['health', 'audit', 'health', 'audit'],
    );
    assert.equal(chooseReading(watched({ [newKey]: 100 }), check(5, 100, 3000)).source, 'watch');
  });

  it('count the plaintext below any prefix', () => {
    const plaintextKeys = ['/registry/secrets/a/1', '/registry/secrets/a/2', '/registry/secrets/ab/\xff'];
    const reading = watched({ plaintext: 3 }, { plaintextKeys });
    const prefixes = ['', '/registry/secrets/a/', '/registry/secrets/ab/', '/registry/secrets/b/'];
    assert.deepEqual(
      prefixes.map(prefix => countPlaintextBelow(reading, bytesFromText(prefix))),
      [3, 2, 1, 0],
    );
  });
});
