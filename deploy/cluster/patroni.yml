# /etc/patroni/config.yml, the same on each database host. Names and passwords are in patroni.env.
# See docs/operation/sizing.md.
scope: mailscout

# Not etcd3: with it, Patroni 3.0.2 (Debian 12) renews its leader key without checking that it still owns it.
# A primary that returns from a partition can then take over again, and its successor's commits are lost.
etcd:
  hosts: [db1:2379, db2:2379, db3:2379]

restapi:
  listen: 0.0.0.0:8008

bootstrap:
  # Read only when the cluster is created. Change it later with `patronictl edit-config`.
  dcs:
    # A lost primary is replaced after ttl seconds. Keep loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # A commit waits for one standby, and only that standby can be promoted.
    synchronous_mode: true
    # Also if no standby is left. Otherwise the primary would acknowledge results that only it has.
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200
        # A former primary needs the log since the last common checkpoint to rejoin.
        wal_keep_size: 1GB
        # A host that stays away must not fill the others' disks.
        max_slot_wal_keep_size: 10GB
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums

postgresql:
  listen: 0.0.0.0:5432
  # 15 on Debian 12. Use the version that you have installed.
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/mailscout
  pgpass: /var/lib/postgresql/mailscout.pgpass
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  parameters:
    unix_socket_directories: /var/run/postgresql
  pg_hba:
    - local all postgres peer
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
