/** Values of applications with a secret in each of the places where people put one. */

import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { type Entry, fileFormats, writeFile } from './configurationFiles';

/** An ordinary word, so that only its place can reveal that it is secret. */
export const plantedWord = 'swordfish';

export interface PlantedValue {
  readonly name: string;
  /** True if the field `app.replicas` must be shown. */
  readonly showsOthers: boolean;
  write(secret: string, replicas: number): Uint8Array;
}

const inEachFormat: readonly ((secret: string) => readonly Entry[])[] = [
  value => [{ name: 'password', value }],
  value => [{ name: 'DB_PASS', value }],
  value => [{ name: 'clientSecret', value }],
  value => [{ name: 'url', value: `postgres://shop:${value}@db:5432/shop` }],
  value => [{ name: 'jdbc', value: `jdbc:mysql://db/shop?user=shop&password=${value}` }],
  value => [{ name: 'options', value: `-Xmx1g -Ddb.password=${value}` }],
  value => [{ name: 'hint', value: `the password for the dashboard is ${value}` }],
  value => [
    { name: 'note', value },
    { name: 'token', value },
  ],
  value => [
    { name: 'name', value: 'DB_PASSWORD' },
    { name: 'value', value },
  ],
  value => [{ name: 'desc', value: `admin password for Grafana: ${value}` }],
  value => [{ name: 'snippet', value: `proxy_set_header X-Api-Key '${value}';` }],
  value => [{ name: 'rule', value: `Header(\`X-Api-Key\`, \`${value}\`)` }],
  value => [{ name: 'auth_header', value }],
  value => [{ name: 'notify', value: `https://chat.example/send?key=${value}` }],
  value => [
    { name: 'sensitive', value: true },
    { name: 'value', value },
  ],
  value => [{ comment: `password: ${value}` }],
  value => [{ comment: 'The password is' }, {}, { comment: value }],
  value => [{ comment: `old: postgres://shop:${value}@db/shop` }],
  value => [{ comment: `${value} until March` }, { name: 'password', value: 'other' }],
  value => [{ name: 'password', value: 'other' }, { comment: `before: ${value}` }],
  value => [{ name: 'password', value: 'other', comment: `was ${value}` }],
  value => [{ name: 'login', value, comment: 'the admin password' }],
  value => [
    { name: 'password', value },
    { name: 'a', value: 1 },
    { comment: `same as ${value}` },
    { name: 'b', value: 1 },
  ],
];

const inYaml: readonly ((secret: string) => string)[] = [
  secret => `password: |  # ${secret}\n  ${secret}\n  more`,
  secret => `password:\n  >-\n  ${secret}`,
  secret => `password: a #${secret}`,
  secret => `password: # ${secret}`,
  secret => `shared: &x ${secret}\npassword: *x`,
  secret => `credentials: [{user: a, pin: ${secret}}]`,
  secret => `"pass\\u0077ord": ${secret}`,
  secret => `vars:\n  - [http_x_api_key, ==, ${secret}]`,
  secret => `passwords:\n  a: b\n\n  # c: ${secret}\n\n  d: e`,
  secret => `密码: ${secret}`,
  secret => `api:\n  key: ${secret}`,
  secret => `args:\n  - --password\n  - ${secret}`,
  secret => `file: |\n  a: 1\n  password: ${secret}`,
  secret => `json: '{"token": "${secret}"}'`,
];

/** Nothing of these needs to be shown. */
const doubtful: readonly ((secret: string) => string)[] = [
  secret => `a: 1\nb: !secret ${secret}\n`,
  secret => `a: 1\nb: &db_password ${secret}\n`,
  secret => `a: 1\ndb: {user: a, password: ab,${secret}}\n`,
  secret => `db: {password: ab,${secret}}\n`,
  secret => `a: 1\nenv: [A=1, DB_PASSWORD=ab,${secret}]\n`,
  secret => `a: 1\npassword: {${secret}}\n`,
  secret => `headers: [[Authorization, ${secret}]]\n`,
  secret => `a: 1\nurl: postgres://u:ab #${secret}@h/x\n`,
  secret => `A=1\nSECRET_KEY=abcdEFGH\n${secret}Q=\nB=1\n`,
  secret => `a=1\nDB_PASSWORD="ab\\"\nz=${secret}"\n`,
  secret => `a=1\npassword=ab\\ \n  z=${secret}\n`,
  secret => `a=1\npasswords=[\nu=${secret}\nb=]\n`,
  secret => `password = '''\nz = ${secret}\nq = a'''\nx = bare\n`,
  ...[
    (secret: string) => `args: [--password, ${secret}]\n`,
    (secret: string) => `{"headers":[["Authorization","${secret}"]]}`,
  ].map(
    entry => (secret: string) => JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', data: { file: entry(secret) } }),
  ),
  secret => `a: 1\npassword: !${secret}\n`,
  secret => `a: 1\npassword: &${secret}\n`,
  secret => `args: [--password, ${secret}]\n`,
  secret => `Note: use this password for prod ${secret}`,
  secret => `a=1\nDB_PASSWORD=\`ab\nz=${secret}\`\n`,
  secret => `{"tokens": {"${secret}7f3a91c2": "alice"}}`,
  secret => JSON.stringify({ file: `{"db": {"password": "${secret}"}, "db": {}}` }),
  secret => `password: ${secret}\npassword: other\n`,
  secret => `a=1\npassword\n${secret}\n`,
  secret => `a=1\npassword="x\n${secret}=y"\n`,
  secret => `a=x\npassword=y\\\n  ${secret}\n`,
  secret => `a=x\nETCDCTL_USER=root:${secret}\n`,
  secret => `a=1\npassword=1#${secret}\n`,
  secret => `[db]\nuser=a\npassword=${secret}\n`,
  secret => `[db]\npassword = """\n${secret}\n"""\n`,
  secret => `{"password": "${secret}", "password": ""}`,
  secret => `{"a": 1, "password": "${secret}",}`,
  secret => `a: 1\n---\napiVersion: v1\nkind: Secret\nstringData:\n  x: ${secret}\n`,
  secret => `{"apiVersion":"v1","kind":"Secret","stringData":{"x":"${secret}"}}`,
];

function writeJson(entries: readonly Entry[], replicas: number): string {
  const db = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
  return JSON.stringify({ app: { replicas }, db });
}

export const plantedValues: readonly PlantedValue[] = [
  ...inEachFormat.flatMap((plant, index) =>
    fileFormats.map(format => ({
      name: `${format}-${index}`,
      showsOthers: true,
      write: (secret: string, replicas: number) =>
        bytesFromText(
          writeFile(format, [
            { name: 'app', entries: [{ name: 'replicas', value: replicas }] },
            { name: 'db', entries: plant(secret) },
          ]),
        ),
    })),
  ),
  ...inEachFormat
    .filter(plant => plant('').every(({ name, comment }) => name && !comment))
    .map((plant, index) => ({
      name: `json-${index}`,
      showsOthers: true,
      write: (secret: string, replicas: number) => bytesFromText(writeJson(plant(secret), replicas)),
    })),
  ...inYaml.flatMap((plant, index) =>
    [bytesFromText, gzipSync].map((pack, packed) => ({
      name: `yaml-form-${index}-${packed}`,
      showsOthers: true,
      write: (secret: string, replicas: number) => pack(`app:\n  replicas: ${replicas}\n${plant(secret)}\n`),
    })),
  ),
  ...doubtful.map((plant, index) => ({
    name: `doubtful-${index}`,
    showsOthers: false,
    write: (secret: string) => bytesFromText(plant(secret)),
  })),
];
