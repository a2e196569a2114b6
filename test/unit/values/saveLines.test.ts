import assert from 'node:assert/strict';
import type { Remark } from '#capabilities/values/shared/reviewWrite';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { bypassLines } from '#vscode/values/saving/saveLines';

const generation: Remark = { level: 'information', code: 'generation', path: [], sentence: 'The remark.' };
const textOf = (path: string, ...remarks: Remark[]) =>
  bypassLines(bytesFromText(`/registry/${path}`), remarks, registryPrefixes).join();

describe('the question before the first save of an object', () => {
  it('mentions the generation only if the edit would raise it, and rollouts only for kinds that have them', () => {
    assert.doesNotMatch(textOf('secrets/shop/db'), /generation|rollout/);
    assert.doesNotMatch(textOf('deployments/shop/web'), /generation|rollout/);
    assert.match(textOf('deployments/shop/web', generation), /rollout status/);
    assert.doesNotMatch(textOf('deployments/shop/web', generation), /The remark/);
    assert.match(textOf('ingress/shop/web', generation), /The remark/);
    assert.doesNotMatch(textOf('ingress/shop/web', generation), /rollout/);
  });
});
