/** Trouble between the members of a cluster that was started with `hasPeerProxies`. Clients still reach all of them. */

import { openEtcd } from '#core/etcd/openEtcd';
import type { RunningEtcd } from './startEtcd';

/** Returns a test for the requests of a member. It receives its messages over the streams that it opens itself. */
async function matchSender(etcd: RunningEtcd, index: number): Promise<(request: Buffer) => boolean> {
  const store = await openEtcd({ endpoints: [etcd.endpoints[index] ?? ''] });
  const { header } = await store.status().finally(() => store.close());
  return request => request.includes(`X-Server-From: ${header.memberId.toString(16)}`);
}

/** Cuts a member off from the others. Returns a function that ends this. */
export async function cutOffMember(etcd: RunningEtcd, member: number): Promise<() => void> {
  const isItsRequest = await matchSender(etcd, member);
  for (const [index, proxy] of etcd.peerProxies.entries()) {
    proxy.refuse(request => index === member || isItsRequest(request));
    proxy.cut();
  }
  return () => {
    for (const proxy of etcd.peerProxies) {
      proxy.refuse(() => false);
    }
  };
}

/** Limits what a member receives from the others, in bytes per second. Returns a function that ends this. */
export async function slowDownMember(etcd: RunningEtcd, member: number, bytesPerSecond: number): Promise<() => void> {
  const isItsRequest = await matchSender(etcd, member);
  for (const proxy of etcd.peerProxies) {
    proxy.narrow(bytesPerSecond, isItsRequest);
  }
  return () => {
    for (const proxy of etcd.peerProxies) {
      proxy.narrow(Number.POSITIVE_INFINITY);
    }
  };
}
