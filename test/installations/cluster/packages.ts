import type { Wanted } from '../system/lab/install.ts'

/** etcd and HAProxy add users to the machine, so they must be installed before any lab starts. */
export const clusterPackages: readonly Wanted[] = [
  ['patroni', '/usr/bin/patroni'],
  ['python3-etcd', '/usr/lib/python3/dist-packages/etcd'],
  ['etcd-server', '/usr/bin/etcd'],
  ['haproxy', '/usr/sbin/haproxy'],
]
