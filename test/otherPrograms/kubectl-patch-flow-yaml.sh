#!/usr/bin/env bash
# kubectl 1.34.3: `kubectl patch` accepts JSON and YAML, but takes every patch that begins with a brace for JSON.
# The valid YAML `{data: {a: b}}` is refused, while the same mapping without its outer braces works.
# Output seen: "with braces: error: Invalid JSON Patch, without: b".
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
micromamba create -q -y -p "$work/env" -c conda-forge kubernetes-client=1.34.3 >"$work/log" 2>&1

patched() {
  echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"settings"}}' |
    "$work/env/bin/kubectl" patch --local -f - --type=merge --patch "$1" -o 'jsonpath={.data.a}' 2>&1 || true
}

seen="with braces: $(patched '{data: {a: b}}'), without: $(patched 'data: {a: b}')"
echo "$seen"
[ "$seen" = "with braces: error: Invalid JSON Patch, without: b" ]
