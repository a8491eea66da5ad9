// Logs in etcd. A log is the history of one key: a send is a put, its offset is the revision, and
// polls read a watch that stays open between them.
#pragma once

#include "targets/etcd/clients.h"

namespace cleave {

std::unique_ptr<Client> MakeEtcdWatchClient(const EtcdClientOptions& options);

}  // namespace cleave
