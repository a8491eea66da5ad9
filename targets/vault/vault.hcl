api_addr      = "http://{ip}:{port}"
cluster_addr  = "https://{ip}:{cluster_port}"
disable_mlock = true

listener "tcp" {
  address         = "{ip}:{port}"
  cluster_address = "{ip}:{cluster_port}"
  tls_disable     = true
}

storage "raft" {
  path    = "{data}"
  node_id = "{node}"
  # Vault's manual recommends 1 for production.
  performance_multiplier = 1
  # A new node gets its vote sooner.
  autopilot_reconcile_interval = "1s"
  autopilot_update_interval    = "1s"
  retry_join { leader_api_addr = "http://{other.ip}:{other.port}" }
}
