// The client of the data type "mvcc", whose operations docs/reference/mvcc.md describes. Each
// is one request, and each watch is one connection that the clients of a run share.
#pragma once

#include "targets/etcd/clients.h"

namespace cleave {

std::unique_ptr<Client> MakeEtcdMvccClient(const EtcdClientOptions& options);

}  // namespace cleave
