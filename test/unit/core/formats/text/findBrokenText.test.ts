import assert from 'node:assert/strict';
import { rootCertificates } from 'node:tls';
import { findBrokenText } from '#core/formats/findBrokenText';

const yaml = 'a: 1\nb:\n  - x\n  - y: z\n';
const toml = 'title = "shop"\n[server]\nport = 80\n';
const xml = '<?xml version="1.0"?>\n<shop>\n  <name a="b">x</name>\n</shop>\n';
const ini = '[server]\nname = shop\n; comment\npath = a\n';
const properties = '# comment\nserver.name=shop\nserver.path=a\n\n';

describe('a configuration file that was edited', () => {
  it('is broken at the first error', () => {
    const places = (before: string, after: string) => {
      const { language, line, column } = findBrokenText(before, after) ?? {};
      return [language, line, column];
    };
    assert.deepEqual(places(yaml, `${yaml}- x: : y\n`), ['yaml', 5, 1]);
    assert.deepEqual(places(yaml, `${yaml}b: 2\n`), ['yaml', 5, 1]);
    assert.deepEqual(places(yaml, `---\n${yaml}---\nc: 1\nd: "x\n`).slice(0, 2), ['yaml', 9]);
    assert.deepEqual(places(yaml, 'a:\n\t- 1\nb: 1\n').slice(0, 2), ['yaml', 2]);
    assert.deepEqual(places(toml, toml.replace('80', '')).slice(0, 2), ['toml', 3]);
    assert.deepEqual(places(toml, `${toml}port = 81\n`).slice(0, 2), ['toml', 4]);
    assert.deepEqual(places(xml, xml.replace('</name>', '')).slice(0, 2), ['xml', 4]);
    assert.deepEqual(places(xml, xml.replace('"b"', 'b')).slice(0, 2), ['xml', 3]);
    assert.deepEqual(places(ini, ini.replace('[server]', '[server')), ['ini', 1, 1]);
    assert.deepEqual(places(properties, `${properties}oops\n`), ['properties', 5, 1]);
  });

  it('is not broken by what its language permits', () => {
    for (const [before, after] of [
      [yaml, ''],
      [yaml, `%YAML 1.2\n---\n${yaml}...\n---\nc: !vault |\n  x\nd: &e {f: 1}\ng: *e\n`],
      [yaml, 'base: &base\n  a: 1\nb:\n  <<: *base\n  <<: *base\n'],
      [toml, `${toml}[[list]]\na = 1979-05-27T07:32:00Z\n`],
      [xml, '<a xmlns:b="c"><b:d>&lt;&#10;<![CDATA[<]]></b:d><!-- e --></a>'],
      [ini, `${ini}  continued\nempty =\n[other] ; comment\nurl: http://a?b=c\n`],
      [properties, `${properties}! other comment\na : b\\\nc\nc=\n`],
    ] as const) {
      assert.equal(findBrokenText(before, after), undefined, after);
    }
  });

  it('is not judged if it was none before', () => {
    for (const before of [
      '',
      'Note: a: b\nother: 1\n',
      'a: {{ .Values.a }}\nb: [\n',
      'a: 1\na: 2\n',
      'one line',
      '<a>\n<b>\n',
    ]) {
      assert.equal(findBrokenText(before, 'a: b: c: [\n<x'), undefined, before);
    }
  });

  it('is not parsed if it is nested too deep, whatever hides that', () => {
    const [open, close] = ['<a>', '</a>'].map(tag => tag.repeat(20_000)) as [string, string];
    for (const before of [
      '',
      `<!-->${close}-->`,
      `<!DOCTYPE a SYSTEM ">${close}">`,
      `<!DOCTYPE a [<!ENTITY b ">${close}">] >`,
    ]) {
      assert.equal(findBrokenText(xml, `${before}${open}${close}`), undefined, before.slice(0, 20));
    }
    // The limit counts no tags in comments and definitions.
    const hidden = `<!DOCTYPE a [<!ENTITY b "${open}">]><!-- ${open} --><a>`;
    assert.deepEqual(findBrokenText(xml, hidden)?.column, hidden.length + 1);
  });

  it('finds the certificate of a chain that an edit broke', () => {
    const [first = '', second = ''] = rootCertificates;
    const chain = `${first}\n${second}\n`;
    const line = first.split('\n').length + 1;
    assert.equal(findBrokenText(chain, `${second}\n`), undefined);
    assert.deepEqual(findBrokenText(chain, `${first}\n${second.replace(/\n.*\n/, '\n')}`), {
      language: 'pem',
      line,
      column: 1,
    });
    assert.equal(findBrokenText(chain, 'nothing')?.line, 1);
  });
});
