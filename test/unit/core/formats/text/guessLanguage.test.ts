import assert from 'node:assert/strict';
import { guessLanguage } from '#core/formats/guessLanguage';

describe('guessLanguage', () => {
  it('recognizes configuration by its text', () => {
    const texts = {
      yaml: ['name: web\nports:\n  - 80\n  - 443\n', '# comment\n- a\n- b\n', '---\n"a b": 1\nc:\n'],
      toml: ['[server]\nport = 80\nname = "web"\n', 'a = 1\nb = [1, 2]\n'],
      ini: ['; comment\n[server]\nhost = example.com\n'],
      properties: ['DB_HOST=old\nDB_PORT=5432\n'],
      xml: ['<?xml version="1.0"?>\n<a/>', '<config>\n</config>'],
      html: ['<!DOCTYPE html>\n<html></html>'],
      shellscript: ['#!/bin/sh\necho 1\n', '#!/usr/bin/env bash\nset -e\n'],
      python: ['#!/usr/bin/env python3\nprint(1)\n'],
    };
    for (const [language, examples] of Object.entries(texts)) {
      assert.deepEqual(
        examples.map(guessLanguage),
        examples.map(() => language),
      );
    }
  });

  it('leaves other text alone', () => {
    const key = '-----BEGIN PRIVATE KEY-----\nMIIEvQ==\n-----END PRIVATE KEY-----\n';
    for (const text of [
      '',
      'one line: 1',
      'Two lines\nof prose.',
      key,
      'a,b\n1,2\n',
      '1\n2\n',
      'http://a\nhttp://b\n',
    ]) {
      assert.equal(guessLanguage(text), undefined, text);
    }
  });

  it('reads only the beginning of a long text', () => {
    assert.equal(guessLanguage(`${'key: value\n'.repeat(100_000)}<not yaml`), 'yaml');
  });
});
