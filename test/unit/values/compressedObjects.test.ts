import assert from 'node:assert/strict';
import { decodeOutput } from '#capabilities/browse/index';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { replaceUids } from '#core/writes/internal/restoration/replaceUids';
import { renderValue } from '#vscode/values/opening/renderDocument';

const key = bytesFromText('/registry/deployments/shop/web');
const uid = '0b0e7d52-3f4c-4a0e-9d55-0c1f6a2b7e11';
/** The API server stores an object literally after the prefix if compression does not make it smaller. */
const value = bytesFromText(`\0k8s\0{"metadata":{"uid":"${uid}"}}`);

describe('an object that the API server has compressed', () => {
  it('opens as a read-only document that says so', async () => {
    const form = { language: 'yaml', hideManagedFields: true } as const;
    const { content, isEditable } = await renderValue(key, decodeValue(key, value), form, undefined);
    assert.match(textFromBytes(content) ?? '', /^The API server has compressed this object/);
    assert.doesNotMatch(textFromBytes(content) ?? '', /decoded|Delete/);
    assert.equal(isEditable, false);
  });

  it('keeps its bytes when a restore replaces uids', () => {
    assert.equal(replaceUids(value, new Map([[uid, uid.replace('0b', 'ff')]])), value);
  });

  it('is recognized in the output of etcdctl', async () => {
    const output = Buffer.concat([key, Buffer.from('\n'), value, Buffer.from('\n')]);
    assert.equal((await decodeOutput(output, 'yaml', {}, undefined)).problem, 'compressed');
  });
});
