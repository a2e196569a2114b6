/** Decodes, describes and renders Kubernetes values. Loaded on first use; only `registryPath.ts` is cheap to load. */

export type { AtRestNames } from './atRest/atRestNames';
export { corruptedAt } from './corruption';
export type { Creation } from './create/createdObject';
export { definedType, newObjectText } from './create/newObjectText';
export type { DecodedValue, ValueFormat } from './decodedValue';
export { decodeValue, decodeValueMetadata } from './decodeValue';
export * from './diff';
export {
  EditError,
  type EditProblem,
  type EditProblemCode,
  type ExpectedType,
  isEditError,
} from './encode/editError';
export { type EditOptions, encodeEdit, encodeNew } from './encode/encodeEdit';
export { bytesFromNotation, type Notation, textOfBytes } from './encode/notation';
export type { EditLanguage } from './encode/readYamlText';
export { hasLostLastFinalizer, hasLostNamespaceFinalizer } from './finalizers';
export { isJsonObject, type JsonObject, type JsonValue } from './json';
export { decodeContent, isTooLargeToUnpack } from './layers/decodeContent';
export { type LayerKind, layersText } from './layers/layer';
export { packLike, packValue, unpackValue } from './layers/unpackValue';
export * from './manifests';
export type { Problem, ProblemCode } from './problem';
export type { UnknownField } from './protobuf/decodeMessage';
export type { Envelope } from './protobuf/envelope';
export type { WireField } from './protobuf/structure';
export * from './registryObjects';
export * from './registryPath';
export { type HexOptions, renderHex } from './render/renderStructure';
export { type RenderOptions, renderJson, renderYaml } from './render/renderValue';
export { knownKinds } from './schema/schema';
