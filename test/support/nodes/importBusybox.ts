import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { debianFolders } from '../reach/debianPrograms';
import type { NodeName, Nodes } from './startNodes';

/**
 * Gives a node an image with Debian's BusyBox, because nodes reach no registry.
 * @param programs The names under which the image has BusyBox.
 * @throws {UnavailableError}
 */
export async function importBusybox(
  nodes: Nodes,
  node: NodeName,
  image: string,
  programs: readonly string[],
): Promise<void> {
  const [folder = ''] = await debianFolders('bookworm', ['busybox-static']);
  await cp(join(folder, 'bin/busybox'), join(nodes.share, 'busybox'));
  await nodes.on(
    node,
    `cd "$(mktemp -d)"; install -D /share/busybox fs/bin/busybox
    for program in ${programs.join(' ')}; do ln -s busybox fs/bin/$program; done
    tar -C fs -cf layer.tar .
    printf '{"os":"linux","architecture":"%s","config":{"Env":["PATH=/bin"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \\
      "$(dpkg --print-architecture)" "$(sha256sum <layer.tar | cut -c-64)" >config.json
    echo '[{"Config":"config.json","RepoTags":["${image}"],"Layers":["layer.tar"]}]' >manifest.json
    tar -c manifest.json config.json layer.tar | ctr -n k8s.io images import -`,
  );
}
