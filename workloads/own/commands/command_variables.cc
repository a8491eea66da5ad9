// See command_variables.h.
#include "workloads/own/commands/command_variables.h"

#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/store_url.h"
#include "workloads/own/own_client.h"

namespace cleave {
namespace {

using CommandVariables = std::map<std::string, std::string>;

/// Each pair is a variable that clients read, and the one whose value it gets. PostgreSQL's own are
/// among those of every workload.
std::vector<std::pair<const char*, const char*>> UsualVariables(const TargetInfo& target,
                                                                const std::string& url) {
  if (url.starts_with("postgres")) return {{"DATABASE_URL", "STORE_URL"}};
  if (url.starts_with("redis")) return {{"REDIS_URL", "STORE_URL"}};
  if (url.starts_with("mysql") || url.starts_with("mariadb")) {
    return {{"DATABASE_URL", "STORE_URL"},
            {"MYSQL_HOST", "STORE_HOST"},
            {"MYSQL_TCP_PORT", "STORE_PORT"},
            {"MYSQL_PWD", "STORE_PASSWORD"}};
  }
  const bool etcd = std::ranges::contains(target.offers, "mvcc", &Offer::interface);
  if (etcd) return {{"ETCDCTL_ENDPOINTS", "STORE_URL"}};
  return {};
}

void AppendToList(std::string* list, char separator, const std::string& entry) {
  *list += (list->empty() ? "" : std::string(1, separator)) + entry;
}

/// The client has no variables for these, and would log in with the name of the caller.
void AddOptionsOfMysql(const std::filesystem::path& folder, CommandVariables* all) {
  const auto quoted = [all](const char* name) { return DumpJson((*all)[name]); };
  create_directory(folder);
  WriteFile(folder / "my.cnf", Format("[client]\nuser={}\n[mysql]\ndatabase={}\n",
                                      quoted("STORE_USER"), quoted("STORE_DATABASE")));
  (*all)["MYSQL_HOME"] = (*all)["MARIADB_HOME"] = folder;
}

/// etcdctl stops if a flag names the endpoints beside the variable. So a script of that name comes
/// first in the PATH, and takes the variable away then.
void WrapEtcdctl(const std::filesystem::path& folder, CommandVariables* all) {
  constexpr char kScript[] = R"sh(#!/bin/sh
for word; do case $word in --endpoints | --endpoints=*) unset ETCDCTL_ENDPOINTS ;; esac; done
PATH=${PATH#*"${0%/*}":} exec etcdctl "$@"
)sh";
  if (create_directory(folder)) {
    WriteFile(folder / "etcdctl", kScript);
    permissions(folder / "etcdctl", std::filesystem::perms::owner_all);
  }
  (*all)["PATH"].insert(0, folder.string() + ":");
}

}  // namespace

CommandVariables VariablesOfCommands(const TargetInfo& target, const TestSetup& setup,
                                     const Node& node) {
  CommandVariables all = CallersVariables();
  AddStoreVariables(setup.target, setup.cluster, node,
                    FlagsWithDefaults(target, setup.options.target_flags), &all);
  if (all.contains("STORE_PORT")) {
    const std::vector<std::string>& schemes = target.connect.schemes;
    all.emplace("STORE_URL", Format("{}://{}", schemes.empty() ? "http" : schemes.front(),
                                    HostAndPort(all["STORE_HOST"], std::stoi(all["STORE_PORT"]))));
  }
  for (const auto& [usual, own] : UsualVariables(target, all["STORE_URL"])) all[usual] = all[own];
  if (!all["STORE_BIN"].empty()) AppendToList(&all["PATH"], ':', all["STORE_BIN"]);
  const std::filesystem::path files = absolute(DataOfRun(setup.directory.path()) / ".clients");
  if (all["STORE_URL"].starts_with("mysql") && !all["STORE_USER"].empty())
    AddOptionsOfMysql(files, &all);
  if (all.contains("ETCDCTL_ENDPOINTS")) WrapEtcdctl(files, &all);
  // A proxy would hide the store's address.
  for (const char* name : {"no_proxy", "NO_PROXY"})
    AppendToList(&all[name], ',', all["STORE_HOSTS"]);
  return all;
}

}  // namespace cleave
