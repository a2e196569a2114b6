import assert from 'node:assert/strict';
import MarkdownIt from 'markdown-it';
import { visibleText } from '#core/base/visibleText';
import type { Prose } from '#report/reportView';
import { markdownCode, markdownTable, markdownText } from '#report/writers/markdownText';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { seededRandom } from '#test/support/seededRandom';

/** As in the preview of VS Code, and stricter than GitHub, which removes some HTML. */
const renderer = new MarkdownIt({ html: true, linkify: true });

const unescaped = (html: string) =>
  html.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&quot;', '"').replaceAll('&amp;', '&');

/** What somebody who may name a member, or answer in its place, might write. */
const hostileTexts = [
  '[click](https://evil.example) [click][1] [1]: //evil.example',
  '![x](https://evil.example/x.png)',
  '<img src=x onerror=alert(1)> <https://evil.example>',
  '</div><script>alert(1)</script>',
  'https://evil.example/www.evil.example, (www.evil.com) evil.com! admin@evil.com mailto:a@b.com //evil.com',
  '`` ` ```\n# head\n| a | b |\n|---|---|\n```sh\nrm -rf /\n```',
  '**bold** _em_ __strong__ a_b_c ~~gone~~ &lt; &#x3c; &amp;',
  'one|two\\|three\\',
  'a\u202egnp.exe\u200b\u0000\u2028b',
  '- [ ] task\n> quote\n1. one',
  ...[
    '# head',
    '> quote',
    '1. one',
    '1) one',
    '- one',
    '+ one',
    '* one',
    '---',
    '===',
    '***',
    '~~~',
    '```',
    '    code',
  ],
  '$(reboot)`reboot`\'; reboot; "',
];

describe('text from a cluster in Markdown', () => {
  it('is code that nothing in it ends', () => {
    assert.equal(markdownCode('etcd-0'), '`etcd-0`');
    assert.equal(markdownCode('a`b'), '`` a`b ``');
    assert.equal(markdownCode('```'), '```` ``` ````');
  });

  it('has no line breaks and does not change the direction of writing', () => {
    assert.equal(markdownCode('a\n# b'), '`a\ufffd# b`');
    assert.equal(markdownCode('a\u202eb\u2028c\0'), '`a\ufffdb\ufffdc\ufffd`');
  });

  it('is never empty, and never endless', () => {
    assert.equal(markdownCode(''), '` `');
    assert.equal(markdownCode('x'.repeat(1_000_000)), `\`${'x'.repeat(200)}…\``);
  });

  for (const hostile of hostileTexts) {
    it(`stays text in a preview: ${JSON.stringify(hostile).slice(0, 40)}`, () => {
      for (const place of [markdownText(hostile), markdownText(` ${hostile}`), `see ${markdownText(hostile)} now`]) {
        const elements = new Set([...renderer.render(place).matchAll(/<(\w+)/g)].map(([, name]) => name));
        assert.deepEqual(
          [...elements].filter(name => name !== 'p' && name !== 'code'),
          [],
          renderer.render(place),
        );
      }
      const shown = renderer.render(markdownText(hostile)).replaceAll(/<\/?\w+>/g, '');
      assert.equal(unescaped(shown).trim(), visibleText(hostile).trim());
    });
  }

  it('stays text in every part of a report', () => {
    for (const hostile of hostileTexts) {
      const finding = {
        level: 'bad',
        title: hostile,
        items: [[hostile]],
        paragraphs: [{ label: hostile, text: [hostile, { strong: hostile }] }],
        commands: [hostile],
      } as const;
      const markdown = markdownOfReport({
        title: hostile,
        facts: [hostile],
        notice: [hostile],
        verdict: { level: 'bad', sentence: hostile, detail: hostile },
        sections: [
          { title: hostile, text: [hostile], findings: [finding], table: { head: [[hostile]], rows: [[[hostile]]] } },
        ],
        actions: [],
      });
      const html = renderer.render(markdown);
      assert.doesNotMatch(html, /<(a|img|script|blockquote|ol|hr)\b/, html);
    }
  });

  it('stays text next to code', () => {
    const random = seededRandom(7);
    const pieces = [
      '`',
      '``',
      '```',
      'www.evil.example',
      'https://evil.example',
      ' ',
      'a',
      '|',
      '\\',
      '[',
      '](',
      ')',
      '<',
      '"',
    ];
    const text = () => Array.from({ length: 1 + random.below(6) }, () => random.pick(pieces)).join('');
    const prose = (): Prose =>
      Array.from({ length: 1 + random.below(4) }, () => random.pick([text(), { code: text() }, { strong: text() }]));
    for (let round = 0; round < 200; round++) {
      const items = [prose()];
      const section = { title: 'a', text: prose(), items, table: { rows: [[prose(), prose()]] } };
      const verdict = { level: 'bad', sentence: 'a', detail: '' } as const;
      const markdown = markdownOfReport({ title: 'a', facts: [], verdict, sections: [section], actions: [] });
      assert.doesNotMatch(renderer.render(markdown), /<(a|img)\b/, markdown);
    }
  });

  it('can also be read without a preview', () => {
    const sentence = 'Update all members to 3.5.36 first: 2 of 3 (leader included) run etcd_server-3.5.30, 40% full.';
    assert.equal(markdownText(sentence), sentence);
    assert.equal(markdownText('waits for ci.example.com/artifacts.'), 'waits for `ci.example.com/artifacts`.');
  });

  it('stays in its cell of a table', () => {
    assert.deepEqual(markdownTable(['a', 'b'], [['1', markdownCode('x|y')]], [1]), [
      '| a | b |',
      '| --- | ---: |',
      '| 1 | `x\\|y` |',
    ]);
    assert.deepEqual(markdownTable(['a'], []), []);
  });
});
