import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { guidePages } from '#report/guides';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('the documentation', () => {
  const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');
  const inDocs = (suffix: string) =>
    readdirSync(join(repositoryRoot, 'docs'), { recursive: true, encoding: 'utf8' })
      .filter(name => name.endsWith(suffix))
      .map(name => name.replaceAll(sep, '/'));

  it('shows every picture in docs/, and no other', () => {
    const shown = new Set([...read('docs/views.md').matchAll(/\((pictures\/[\w-]+\.png)\)/g)].map(([, name]) => name));
    assert.deepEqual([...shown].sort(), inDocs('.png').sort());
  });

  it('has pictures that are small enough to clone', () => {
    const size = (path: string) => statSync(join(repositoryRoot, path)).size;
    assert.ok(inDocs('.png').reduce((sum, name) => sum + size(`docs/${name}`), 0) <= 4_000_000);
  });

  it('links only to files and headings that exist', () => {
    const anchorsOf = (path: string) =>
      Array.from(read(path).matchAll(/^#+ (.*)/gm), ([, title = '']) =>
        title
          .toLowerCase()
          .replaceAll(/[^\w -]/g, '')
          .replaceAll(' ', '-'),
      );
    const isBroken = (page: string, link: string) => {
      const [, published, file = '', anchor] =
        /^(https:\/\/github.com\/etcdscope\/etcdscope\/blob\/main\/)?([^#]*)#?(.*)/.exec(link) ?? [];
      if (!published && link.startsWith('https://')) {
        return false;
      }
      const path = file === '' ? page : join(published ? '' : dirname(page), file);
      return !existsSync(join(repositoryRoot, path)) || (anchor && !anchorsOf(path).includes(anchor));
    };
    const withoutCode = (text: string) => text.replaceAll(/```.*?```/gs, '');
    const broken = [
      'README.md',
      'CONTRIBUTING.md',
      'SECURITY.md',
      'CHANGELOG.md',
      'package.nls.json',
      'package.nls.zh-cn.json',
      ...inDocs('.md').map(name => `docs/${name}`),
    ].flatMap(page =>
      [...withoutCode(read(page)).matchAll(/\]\((\S+?)\)/g)]
        .filter(([, link = '']) => !link.startsWith('command:') && isBroken(page, link))
        .map(([, link]) => `${page}: ${link}`),
    );
    assert.deepEqual(broken, []);
  });

  it('has each guide that the program links to', () => {
    assert.deepEqual(
      Object.values(guidePages).filter(page => !inDocs('.md').includes(page)),
      [],
    );
  });

  it('lists each guide and each reference page in its index', () => {
    const index = read('docs/README.md');
    assert.deepEqual(
      inDocs('.md').filter(page => page.includes('/') && !index.includes(`(${page})`)),
      [],
    );
  });

  it('names only sources that exist', () => {
    const designs = inDocs('.md').flatMap(name => (name.startsWith('design/') ? [`docs/${name}`] : []));
    const missing = ['CONTRIBUTING.md', 'docs/architecture.md', 'docs/maintaining.md', ...designs].flatMap(page =>
      [...read(page).matchAll(/`((?:src|test|[a-z]\w+)\/(?:[\w/.]+\/)?(?:[\w.]+\.ts)?)`/g)]
        .map(([, path = '']) => path)
        // The design texts also have keys, which end with a slash.
        .filter(path => !designs.includes(page) || path.endsWith('.ts'))
        .filter(path => !['', 'src', 'src/core'].some(top => existsSync(join(repositoryRoot, top, path)))),
    );
    assert.deepEqual(missing, []);
  });

  it('names only commands that exist', () => {
    const manifest = Object.values<string>(JSON.parse(read('package.nls.json')));
    const titles = new Set(manifest.map(title => title.replace(/ \(.*\)$/, '').replace(/…$/, '')));
    const labels = ['src', 'media']
      .flatMap(top =>
        readdirSync(join(repositoryRoot, top), { recursive: true, encoding: 'utf8' }).map(name => join(top, name)),
      )
      .filter(name => name.endsWith('.ts'))
      .map(read)
      .join();
    const pages = ['README.md', 'package.nls.json', ...inDocs('.md').map(name => `docs/${name}`)];
    const unknown = pages.flatMap(page => {
      const text = read(page).replaceAll(/\s+/g, ' ');
      const commands = [...text.matchAll(/(?:\*\*|`)etcd: ([A-Z][^*`]*?)…?(?:\*\*|`)/g)];
      const tasks = [...text.matchAll(/All Tasks…(?:\*\*|`) › \*\*([^*]*?)…?\*\*/g)];
      // Any other name with an ellipsis can also be a button. One with a number is only an example.
      const buttons = [...text.matchAll(/\*\*([A-Z][^*\d]*\w)…\*\*/g)].filter(
        ([, name]) => !labels.includes(`${name}…`),
      );
      return [...commands, ...tasks, ...buttons].flatMap(([, name = '']) =>
        titles.has(name) ? [] : `${page}: ${name}`,
      );
    });
    assert.deepEqual(unknown, []);
  });
});
