// See compose_stores.h.
#include "harness/commands/init/stack/compose_stores.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/user_text.h"
#include "harness/base/words.h"
#include "targets/described/dot_env.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

/// The variables of a store's service. Those that nobody takes are left over.
struct ImageVariables {
  std::map<std::string, std::string> left;

  std::string Take(std::initializer_list<const char*> names, std::string otherwise) {
    for (const char* name : names) {
      if (auto entry = left.extract(name)) otherwise = entry.mapped();
    }
    return otherwise;
  }
};

std::string ShellWordsOfSetup(const std::vector<std::string>& words) {
  return WithoutPlaceholders(VariableMarks::ShellWords(words));
}

/// The image runs the scripts of this folder at its first start, in the order of their names.
std::vector<std::string> FirstScriptsOf(const ComposeService& service, Draft* draft) {
  std::vector<std::filesystem::path> files;
  for (const auto& [there, here] : service.mounts) {
    if (!there.starts_with("/docker-entrypoint-initdb.d")) continue;
    if (!is_directory(here)) files.push_back(here);
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(here, none))
      files.push_back(entry);
  }
  std::ranges::sort(files);
  std::vector<std::string> scripts;
  for (const std::filesystem::path& file : files) {
    if (file.extension() == ".sql")
      scripts.push_back(ShellWordsOfSetup({file.lexically_relative(draft->folder)}));
    if (file.extension() != ".sql")
      draft->Note(service.name + ": " + file.filename().string() +
                  " is not run, because it is no .sql file.");
  }
  return scripts;
}

/// The shipped server trusts every user, so the password does not matter.
std::vector<std::string> SetupOfPostgres(const ComposeService& service, ImageVariables* variables,
                                         const VariableMarks& marks, Draft* draft) {
  const std::string user = variables->Take({"POSTGRES_USER", "POSTGRESQL_USERNAME"}, "postgres");
  const std::string database = variables->Take({"POSTGRES_DB", "POSTGRESQL_DATABASE"}, user);
  variables->Take(
      {"POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD", "POSTGRES_HOST_AUTH_METHOD", "PGDATA"}, "");
  const std::string psql = "psql -q -v ON_ERROR_STOP=1 -h {" + service.name + ".host} ";
  std::vector<std::string> lines;
  // psql quotes the names, which may come from variables.
  const auto run = [&](const std::string& sql) {
    lines.push_back(
        ShellWordsOfSetup({"echo", sql}) + " | " + psql +
        ShellWordsOfSetup({"-U", "postgres", "-v", "u=" + user, "-v", "d=" + database}));
  };
  if (marks.WithValues(user) != "postgres") run(R"(CREATE ROLE :"u" SUPERUSER LOGIN)");
  if (marks.WithValues(database) != "postgres") run(R"(CREATE DATABASE :"d" OWNER :"u")");
  for (const std::string& script : FirstScriptsOf(service, draft)) {
    lines.push_back(psql + ShellWordsOfSetup({"-U", user, "-d", database, "-f"}) + " " + script);
  }
  return lines;
}

/// The shipped server always keeps an append-only file.
std::string OptionsOfRedis(const ComposeService& service, const VariableMarks& marks,
                           Draft* draft) {
  const auto value = [&](const char* option) {
    const auto at = std::ranges::find(service.command, option);
    return service.command.end() - at > 1 ? marks.WithValues(*(at + 1)) : "";
  };
  if (value("--appendonly") == "yes")
    return " --appendfsync " +
           (value("--appendfsync").empty() ? "everysec" : value("--appendfsync"));
  draft->Note(
      service.name +
      ": without --appendonly yes, your server forgets its recent writes when it is killed. " +
      "Cleave's forgets them only when it loses power, which a search tries.");
  return " --appendfsync no";
}

struct KnownImage {
  enum Family : uint8_t { kOther, kPostgres, kRedis };

  std::string target;  // "": the image is not known
  Family family = kOther;
};

/// By the last part of the image's name.
KnownImage ImageNamed(const std::string& image) {
  using enum KnownImage::Family;
  static const std::map<std::string, KnownImage> kImages = {{"postgres", {"postgres", kPostgres}},
                                                            {"postgresql", {"postgres", kPostgres}},
                                                            {"redis", {"redis-sentinel", kRedis}},
                                                            {"valkey", {"valkey", kRedis}},
                                                            {"mariadb", {"mariadb"}},
                                                            {"mysql", {"mysql"}},
                                                            {"mongo", {"mongodb"}},
                                                            {"mongodb", {"mongodb"}},
                                                            {"rabbitmq", {"rabbitmq"}},
                                                            {"nats", {"nats"}},
                                                            {"etcd", {"etcd"}},
                                                            {"minio", {"minio"}},
                                                            {"kafka", {"kafka"}},
                                                            {"cp-kafka", {"kafka"}},
                                                            {"zookeeper", {"zookeeper"}},
                                                            {"cassandra", {"cassandra"}},
                                                            {"couchdb", {"couchdb"}},
                                                            {"consul", {"consul"}},
                                                            {"vault", {"vault"}}};
  std::string name;
  RE2::FullMatch(image, "(?:[^@]*/)?([^/:@]+)(?:[:@].*)?", &name);
  return kImages.contains(name) ? kImages.at(name) : KnownImage();
}

}  // namespace

std::string PathInDraft(const std::filesystem::path& path, const Draft& draft) {
  const std::string below = (path / "").parent_path().lexically_relative(draft.folder);
  return below == "." ? "{dir}" : "{dir}/" + WithoutPlaceholders(below);
}

StoreOfImage StoreOfService(const ComposeService& service, VariableMarks* marks, Draft* draft) {
  const KnownImage image = ImageNamed(service.built ? "" : service.image);
  StoreOfImage store = {image.target, {}};
  if (store.target.empty()) return store;
  draft->Note(service.name + ": Cleave starts its own " + store.target + " in place of the image " +
              service.image + ". Each verdict names the release that ran.");
  ImageVariables variables = {service.environment};
  for (const std::filesystem::path& file : service.env_files) {
    for (const auto& [name, value] : ParseDotEnv(ReadUserText(file)))
      variables.left.emplace(name, marks->Mark(name, value, file));
  }
  std::vector<std::string> unused = service.unused;
  std::vector<std::string> options = service.command;
  if (image.family == KnownImage::kPostgres) {
    store.setup = SetupOfPostgres(service, &variables, *marks, draft);
    store.keeps_login = true;
  } else if (image.family == KnownImage::kRedis) {
    store.target += OptionsOfRedis(service, *marks, draft);
    std::erase_if(options, [](const std::string& word) {
      return !word.starts_with("--") || word.starts_with("--append");
    });
  }
  if (!options.empty()) unused.push_back("command (" + marks->WithNames(Join(options, " ")) + ")");
  for (const auto& [there, here] : service.mounts) {
    if (!store.keeps_login || !there.starts_with("/docker-entrypoint-initdb.d"))
      unused.push_back("the mount " + there);
  }
  // A file of variables is often shared by all services.
  for (const auto& [name, value] : variables.left) {
    if (service.environment.contains(name)) unused.push_back(name);
  }
  if (service.replicas > 1) unused.emplace_back("replicas");
  if (!unused.empty()) draft->Note(service.name + ": not used: " + Join(unused) + ".");
  return store;
}

}  // namespace cleave
