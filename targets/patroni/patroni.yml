# Without --failovers, the timers are shorter than Patroni's, so that a run sees more failovers.
scope: cleave
name: {node}
restapi:
  listen: {ip}:{api}
  connect_address: {ip}:{api}
etcd3:
  host: {etcd}:{etcd_port}
bootstrap:
  dcs:
    ttl: {ttl}
    loop_wait: {loop_wait}
    retry_timeout: {retry_timeout}
    synchronous_mode: {synchronous}
    synchronous_mode_strict: {synchronous}
    postgresql:
      use_pg_rewind: true
      parameters:
        max_wal_size: {max_wal_size}
        min_wal_size: 32MB
        wal_keep_size: 128MB
        shared_buffers: 16MB
  initdb: [data-checksums]
postgresql:
  listen: {ip}:{port}
  connect_address: {ip}:{port}
  data_dir: {data}/postgres
  pgpass: {data}/pgpass
  basebackup: [checkpoint: fast]
  parameters:
    unix_socket_directories: ""
  authentication:
    superuser:
      username: daemon
    replication:
      username: daemon
  pg_hba:
    - host all all all trust
    - host replication all all trust
