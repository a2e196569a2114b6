#!/usr/bin/env bash
# The npm package @bufbuild/protobuf 2.17.0: reading an Any from JSON replaces what its type URL has before the last slash with
# type.googleapis.com. Writing JSON keeps the URL, so a value that is shown, read again and stored has a different one. Programs that
# compare whole URLs no longer recognize it.
# Output seen: "types.example.com/google.protobuf.Duration -> type.googleapis.com/google.protobuf.Duration".
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
npm install --silent --no-save --ignore-scripts @bufbuild/protobuf@2.17.0
seen=$(node -e 'const { create, createRegistry, fromJson, toJson } = require("@bufbuild/protobuf");
  const { AnySchema, DurationSchema } = require("@bufbuild/protobuf/wkt");
  const options = { registry: createRegistry(DurationSchema) };
  const stored = create(AnySchema, { typeUrl: "types.example.com/google.protobuf.Duration", value: Uint8Array.of(8, 1) });
  const json = toJson(AnySchema, stored, options);
  console.log(json["@type"], "->", fromJson(AnySchema, json, options).typeUrl);')
echo "$seen"
[ "$seen" = "types.example.com/google.protobuf.Duration -> type.googleapis.com/google.protobuf.Duration" ]
