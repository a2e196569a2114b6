/**
 * What a release says about itself: to krew, to the MCP registry, and to scanners. Each function takes package.json of
 * the npm package.
 */
import { nodeVersion, programOn } from './executable.mjs';

const homeOf = ({ repository }) => repository.url.replace(/\.git$/, '');

/** @param {{ platform: string, name: string, sha256: string }[]} archives */
export function krewManifest(manifest, archives) {
  const homepage = homeOf(manifest);
  const version = `v${manifest.version}`;
  return {
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: manifest.name },
    spec: {
      version,
      homepage,
      shortDescription: 'Browse, check and recover etcd',
      description: manifest.description,
      platforms: archives.map(({ platform, name, sha256 }) => {
        const [os, arch] = platform.replace('x64', 'amd64').split('-');
        const uri = `${homepage}/releases/download/${version}/${name}`;
        return { selector: { matchLabels: { os, arch } }, uri, sha256, bin: programOn(platform) };
      }),
    },
  };
}

export function mcpManifest(manifest) {
  const { name, mcpName, version } = manifest;
  const options = {
    '--endpoints': 'The members to connect to, with commas.',
    '--cacert': 'The file with the certificate of the CA.',
    '--cert': 'The file with the client certificate.',
    '--key': 'The file with its key.',
  };
  return {
    $schema: 'https://static.modelcontextprotocol.io/schemas/2025-12-11/server.schema.json',
    name: mcpName,
    description: 'Reads and checks etcd, and explains what changed in Kubernetes. Read-only.',
    version,
    repository: { url: homeOf(manifest), source: 'github' },
    packages: [
      {
        registryType: 'npm',
        identifier: name,
        version,
        transport: { type: 'stdio' },
        packageArguments: [
          { type: 'positional', value: 'mcp' },
          ...Object.entries(options).map(([name, description]) => ({ type: 'named', name, description })),
        ],
      },
    ],
  };
}

/**
 * Returns a CycloneDX document. `npm sbom` cannot know which of the development dependencies are in the bundles.
 * @param {string} notices ThirdPartyNotices.txt, which lists those.
 */
export function billOfMaterials({ name, version }, notices) {
  const libraries = Array.from(
    notices.matchAll(/(?:^|-{80}\n\n)(\S+) (\d\S*) \((.+)\)\n/g),
    ([, name, version, expression]) => ({
      type: 'library',
      name,
      version,
      purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
      licenses: [{ expression }],
    }),
  );
  const runtime = { type: 'platform', name: 'node', version: nodeVersion, purl: `pkg:generic/node@${nodeVersion}` };
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name, version } },
    components: [...libraries, runtime],
  };
}
