import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { importScript } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

interface JsonField {
  readonly name: string;
  readonly pointer: boolean;
  readonly omitEmpty: boolean;
  readonly omitZero: boolean;
  readonly inline: boolean;
}

interface GoPackageModule {
  readGoPackage(
    folder: string,
    folderOf: (importPath: string) => string,
  ): {
    readonly group: string | undefined;
    readonly types: ReadonlyMap<
      string,
      { readonly json: ReadonlyMap<number, JsonField>; readonly isKind: boolean; readonly isList: boolean }
    >;
  };
}

const types = `package v1

import (
	shapes "example.org/shapes"
)

const GroupName = "zoo.example.org"

// Animal is a kind.
type Animal struct {
	metav1.TypeMeta \`json:",inline"\`
	// +optional
	Name string \`json:"name,omitempty" protobuf:"bytes,1,opt,name=name"\`
	// Embedded as Kubernetes up to 1.36 writes it, and as 1.37 does.
	Food  \`json:",inline" protobuf:"bytes,2,opt,name=food"\`
	Place \`json:"" protobuf:"bytes,3,opt,name=place"\`
	shapes.Shape \`protobuf:"bytes,4,opt,name=shape"\`
	Keeper \`json:"keeper" protobuf:"bytes,5,opt,name=keeper"\`
	Age *int32 \`json:",omitzero" protobuf:"varint,6,opt,name=age"\`
}

type Names []string

type Outline shapes.Shape
`;

describe('the reader of Go packages', () => {
  let folder: string;

  before(async () => {
    folder = temporaryFolder();
    await mkdir(join(folder, 'v1'));
    await mkdir(join(folder, 'shapes'));
    await writeFile(join(folder, 'v1/types.go'), types);
    await writeFile(
      join(folder, 'shapes/shape.go'),
      'package shapes\n\ntype Shape struct {\n\tSides int32 `json:"sides" protobuf:"varint,1,opt,name=sides"`\n}\n',
    );
  });

  const read = async () => {
    const { readGoPackage } = await importScript<GoPackageModule>('schema/goPackage.mjs');
    return readGoPackage(join(folder, 'v1'), path => join(folder, path.replace('example.org/', '')));
  };

  it('takes an embedded struct as inline unless it has a JSON name', async () => {
    const fields = (await read()).types.get('Animal')?.json;
    assert.deepEqual(
      [...(fields ?? [])].map(([number, { name, inline }]) => [number, inline ? '(inline)' : name]),
      [
        [1, 'name'],
        [2, '(inline)'],
        [3, '(inline)'],
        [4, '(inline)'],
        [5, 'keeper'],
        [6, ''],
      ],
    );
  });

  it('reads group, kinds, lists and options of JSON tags', async () => {
    const { group, types } = await read();
    assert.equal(group, 'zoo.example.org');
    assert.deepEqual(
      [...types].map(([name, { isKind, isList }]) => [name, isKind, isList]),
      [
        ['Animal', true, false],
        ['Names', false, true],
        ['Outline', false, false],
      ],
    );
    assert.equal(types.get('Animal')?.json.get(1)?.omitEmpty, true);
    assert.deepEqual(types.get('Animal')?.json.get(6), {
      name: '',
      pointer: true,
      omitEmpty: false,
      omitZero: true,
      inline: false,
      type: '*int32',
    });
    assert.equal(types.get('Outline')?.json.get(1)?.name, 'sides');
  });
});
