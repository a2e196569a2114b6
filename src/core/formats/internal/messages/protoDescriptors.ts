/**
 * Converts what protobufjs has parsed to descriptors. @bufbuild/protobuf has the standard JSON format, but no parser of
 * `.proto` files. It refuses the descriptors that protobufjs 7.6 makes itself, because they name the entry type of a
 * map without its full path.
 */

import { create, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import {
  type DescriptorProtoSchema,
  Edition,
  FeatureSet_FieldPresence,
  FeatureSet_MessageEncoding,
  FeatureSet_RepeatedFieldEncoding,
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  type FieldDescriptorProtoSchema,
  FileDescriptorSetSchema,
} from '@bufbuild/protobuf/wkt';
import protobuf from 'protobufjs';

export { protobuf };

type MessageInit = MessageInitShape<typeof DescriptorProtoSchema>;
type FieldInit = MessageInitShape<typeof FieldDescriptorProtoSchema>;

const { Enum, MapField, Namespace, Service, Type } = protobuf;

/**
 * Returns an encoded FileDescriptorSet with all messages and enums. It has a single file, in which packages are
 * messages without fields: that gives each type its full name, and needs no order of files.
 *
 * Fields whose type is in an import that was not found are omitted. Values that have them are then read-only.
 * @throws Error if the types are not valid.
 */
export function descriptorsOf(root: protobuf.Root): Uint8Array {
  removeUnused(root);
  root.resolveAll();
  const { nestedType, enumType } = nestedIn(root);
  const file = {
    name: 'types.proto',
    syntax: 'editions',
    edition: Edition.EDITION_2023,
    messageType: nestedType,
    enumType,
  };
  return toBinary(FileDescriptorSetSchema, create(FileDescriptorSetSchema, { file: [file] }));
}

/**
 * Removes services, extensions and fields of unknown types. protobufjs refuses to resolve a type that is missing in any
 * of them.
 */
function removeUnused(namespace: protobuf.NamespaceBase): void {
  for (const each of [...namespace.nestedArray]) {
    if (each instanceof Namespace && !(each instanceof Service)) {
      removeUnused(each);
    } else if (!(each instanceof Enum)) {
      namespace.remove(each);
    }
  }
  if (namespace instanceof Type) {
    for (const field of [...namespace.fieldsArray]) {
      // The field of an extension is removed together with its declaration.
      if (!field.declaringField && !(scalarType(field.type) || namespace.lookup(field.type, [Type, Enum]))) {
        field.partOf?.remove(field);
        if (namespace.fields[field.name]) {
          namespace.remove(field);
        }
      }
    }
  }
}

function nestedIn({ nestedArray }: protobuf.NamespaceBase) {
  return {
    nestedType: nestedArray
      .filter(each => each instanceof Namespace && each.fullName !== '.google.protobuf')
      .map(each => messageOf(each as protobuf.Namespace)),
    enumType: nestedArray
      .filter(each => each instanceof Enum)
      .map(({ name, values }) => ({ name, value: Object.entries(values).map(([name, number]) => ({ name, number })) })),
  };
}

function messageOf(namespace: protobuf.Namespace): MessageInit {
  const { nestedType, enumType } = nestedIn(namespace);
  const { fieldsArray = [], oneofsArray = [] } = namespace instanceof Type ? namespace : {};
  const oneofs = oneofsArray.filter(oneof => oneof.fieldsArray.length > 0);
  const field = fieldsArray.map((each): FieldInit => {
    const common = { name: each.name, number: each.id, jsonName: protobuf.util.camelCase(each.name) };
    if (each instanceof MapField) {
      // On the wire, a map is a list of messages with a key and a value.
      const name = `${each.name}_MapEntry`;
      const key = { name: 'key', number: 1, type: scalarType(each.keyType) };
      nestedType.push({
        name,
        options: { mapEntry: true },
        field: [key, { name: 'value', number: 2, ...typeOf(each) }],
      });
      const typeName = `${namespace.fullName}.${name}`;
      return {
        ...common,
        label: FieldDescriptorProto_Label.REPEATED,
        type: FieldDescriptorProto_Type.MESSAGE,
        typeName,
      };
    }
    return {
      ...common,
      ...typeOf(each),
      ...(each.repeated && { label: FieldDescriptorProto_Label.REPEATED }),
      ...(each.partOf && { oneofIndex: oneofs.indexOf(each.partOf) }),
      options: { features: featuresOf(each) },
    };
  });
  return { name: namespace.name, field, nestedType, enumType, oneofDecl: oneofs.map(({ name }) => ({ name })) };
}

function typeOf({ type, resolvedType }: protobuf.FieldBase) {
  const { ENUM, MESSAGE } = FieldDescriptorProto_Type;
  return resolvedType
    ? { type: resolvedType instanceof Enum ? ENUM : MESSAGE, typeName: resolvedType.fullName }
    : { type: scalarType(type) };
}

function scalarType(name: string): FieldDescriptorProto_Type | undefined {
  return Object.hasOwn(protobuf.types.basic, name)
    ? FieldDescriptorProto_Type[name.toUpperCase() as keyof typeof FieldDescriptorProto_Type]
    : undefined;
}

/** What differs between proto2, proto3 and editions. */
function featuresOf({ required, hasPresence, packed, delimited }: protobuf.Field) {
  const { EXPLICIT, IMPLICIT, LEGACY_REQUIRED } = FeatureSet_FieldPresence;
  const { EXPANDED, PACKED } = FeatureSet_RepeatedFieldEncoding;
  const presenceIfOptional = hasPresence ? EXPLICIT : IMPLICIT;
  return {
    fieldPresence: required ? LEGACY_REQUIRED : presenceIfOptional,
    repeatedFieldEncoding: packed ? PACKED : EXPANDED,
    ...(delimited && { messageEncoding: FeatureSet_MessageEncoding.DELIMITED }),
  };
}
