import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunningEtcd } from '#test/support/etcd/index';
import type { Figures } from '#test/support/sideBySide';
import { measureNode } from '../large/measureProgram';
import { type DataSet, type Entry, entriesOf, jsonLines, putEntries } from './dataSets';

let names = 0;

/** A real etcd with one set of data. Each measurement gets keys of its own. */
export class Setting {
  constructor(
    readonly etcd: RunningEtcd,
    /** The address that the commands use. */
    readonly endpoint: string,
    readonly set: DataSet,
    readonly count: number,
    private readonly folder: string,
  ) {}

  get directEndpoint(): string {
    return `http://127.0.0.1:${this.etcd.members[0]?.port}`;
  }

  newPrefix(): string {
    return `/app-${++names}/`;
  }

  newPath(): string {
    return join(this.folder, `file-${++names}`);
  }

  entries(prefix: string, options?: Parameters<typeof entriesOf>[3]): readonly Entry[] {
    return entriesOf(this.set, prefix, this.count, options);
  }

  /** Returns the prefix of the keys. */
  async fill(options?: Parameters<typeof entriesOf>[3]): Promise<string> {
    const prefix = this.newPrefix();
    await putEntries(this.directEndpoint, this.entries(prefix, options));
    return prefix;
  }

  async fileOf(content: readonly Entry[] | string): Promise<string> {
    const path = this.newPath();
    await writeFile(path, typeof content === 'string' ? content : jsonLines(content));
    return path;
  }

  async revision(): Promise<number> {
    const body = JSON.stringify({ key: 'AA==' });
    const response = await fetch(`${this.directEndpoint}/v3/kv/range`, { method: 'POST', body });
    return Number(((await response.json()) as { header: { revision: string } }).header.revision);
  }

  run(build: string, ...words: readonly string[]): Promise<Figures> {
    return measureNode(join(build, 'dist/etcdscope.mjs'), ...words, `--endpoints=${this.endpoint}`);
  }

  change(build: string, ...words: readonly string[]): Promise<Figures> {
    return this.run(build, ...words, '--yes', `--confirm=${this.endpoint}`);
  }
}
