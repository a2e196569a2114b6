#!/usr/bin/env bash
# node-sqlite3-wasm 0.8.62 does not roll back a hot journal. After a writer has died within a transaction, it returns the rows
# that were never committed, without an error. The SQLite of Python returns the committed ones from the same files.
#
# Seen:
#   node-sqlite3-wasm: uncommitted
#   python: committed
set -euo pipefail
cd "$(mktemp -d)"
trap 'rm -rf "$PWD"' EXIT
npm install --silent --no-audit --no-fund --prefix . node-sqlite3-wasm@0.8.62

# The small cache makes SQLite write changed pages to the database before the commit. The copies are what a crash leaves.
python3 - <<'PYTHON'
import shutil, sqlite3
database = sqlite3.connect('live.db', isolation_level=None)
database.executescript('PRAGMA cache_size = 2; CREATE TABLE t (state TEXT, padding BLOB)')
database.executemany("INSERT INTO t VALUES ('committed', zeroblob(2000))", [()] * 100)
database.execute('BEGIN')
database.execute("UPDATE t SET state = 'uncommitted'")
for name in ('a', 'b'):
    for ending in ('', '-journal'):
        shutil.copy(f'live.db{ending}', f'{name}.db{ending}')
PYTHON

query='SELECT state FROM t WHERE rowid = 1'
seen="node-sqlite3-wasm: $(node -p "new (require('node-sqlite3-wasm').Database)('a.db').get('$query').state")
python: $(python3 -c "import sqlite3; print(sqlite3.connect('b.db').execute('$query').fetchone()[0])")"
echo "$seen"
[ "$seen" = $'node-sqlite3-wasm: uncommitted\npython: committed' ]
