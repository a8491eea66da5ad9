// See compose_stores.h.
#include "harness/commands/init/stack/compose_stores.h"

#include <re2/re2.h>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

struct KnownImage {
  enum Family : uint8_t { kOther, kPostgres, kMysql, kRedis, kValkey };

  std::string target;  // "": the image is not known
  Family family = kOther;
  const char* login = nullptr;  // of the shipped store, if it takes the place of that in a URL
};

/// By the last part of the image's name.
KnownImage ImageNamed(const std::string& image) {
  using enum KnownImage::Family;
  // clang-format off
  static const std::map<std::string, KnownImage> kImages = {
      {"postgres", {"postgres", kPostgres}}, {"postgresql", {"postgres", kPostgres}},
      {"mariadb", {"mariadb", kMysql}}, {"mysql", {"mysql", kMysql}},
      {"redis", {"redis", kRedis}}, {"valkey", {"valkey", kValkey}},
      {"mongo", {"mongodb", kOther, ""}}, {"mongodb", {"mongodb", kOther, ""}},
      {"rabbitmq", {"rabbitmq", kOther, "guest:guest@"}}, {"nats", {"nats", kOther, ""}},
      {"etcd", {"etcd"}}, {"minio", {"minio"}}, {"kafka", {"kafka"}}, {"cp-kafka", {"kafka"}},
      {"zookeeper", {"zookeeper"}}, {"cassandra", {"cassandra"}}, {"couchdb", {"couchdb"}},
      {"consul", {"consul"}}, {"vault", {"vault"}}};
  // clang-format on
  std::string name;
  RE2::FullMatch(image, "(?:[^:@]*(?::\\d+)?[^:@]*/)?([^/:@]+)(?:[:@].*)?", &name);
  return kImages.contains(name) ? kImages.at(name) : KnownImage();
}

/// The shipped server has no password and no file of settings. So with other options, or for
/// Valkey, the machine's server runs with the service's own command.
Json RoleOfRedis(const KnownImage& image, ComposeService* service, const ComposeShell& shell) {
  static const RE2 kOfShipped(
      "(?: redis-server)?((?: --appendonly (?:yes|no)| --appendfsync (?:always|everysec|no))*) ?");
  const std::string server = image.target + "-server";
  const bool shipped = image.family == KnownImage::kRedis;
  const std::vector<std::string> words = service->Command();
  const bool has_program =
      !words.empty() && !words[0].starts_with('-') && !words[0].ends_with(".conf");
  std::string options;
  if (shipped && service->command.back().place.empty() &&
      RE2::FullMatch(" " + Join(words, " "), kOfShipped, &options)) {
    return {{"target", image.target + options}};
  }
  if (!has_program) service->command.insert(service->command.begin(), {{server}});
  // The image's build has no protected mode, and it starts in the folder of its volume.
  if (!has_program || words[0] == server) service->command.push_back({{"--protected-mode", "no"}});
  service->files.erase("/data");
  Json role = {{"start", nullptr}, {"ports", {{"port", 6379}}}};
  if (const auto port = std::ranges::find(words, "--port"); words.end() - port > 1)
    role["ports"]["port"] = TryParseJson(port[1]);
  const std::string line = shell.Setup(*service, "", &role);
  role["environment"]["CLEAVE_DATA"] = "{data}";
  role["start"] = {"bash", "-c", "cd \"$CLEAVE_DATA\" && " + line.substr(1, line.size() - 2)};
  shell.draft.json[shipped ? "packages" : "conda"] = {server};
  return role;
}

/// Takes the settings out of the command that decide what is durable, and need no restart.
std::string SettingsOfPostgres(std::vector<std::string>* words) {
  static const RE2 kSetting(
      "(?:--|-c)?(fsync|synchronous_commit|full_page_writes|wal_writer_delay)=(\\w+)");
  std::string commands, name, value;
  std::erase_if(*words, [&](const std::string& word) {
    if (!RE2::FullMatch(word, kSetting, &name, &value)) return word == "postgres" || word == "-c";
    commands += " -c " + ShellWordInDraft(Format("ALTER SYSTEM SET {} = '{}'", name, value));
    return true;
  });
  return commands;
}

/// Leaves in `service` the files that are neither first scripts nor secrets.
std::string FirstStartOfSql(ComposeService* service, const std::string& family,
                            const ComposeShell& shell, Json* next) {
  constexpr const char* kFirstScripts = "/docker-entrypoint-initdb.d";
  ComposeService first = {service->name, service->place, service->json};
  first.image.environment = service->image.environment;
  first.folder.source = shell.draft.folder;
  (*next)["environment"]["CLEAVE_IMAGES"] = "{cleave_images}";
  std::string words = Format(R"( "$CLEAVE_IMAGES"/first_start.sh {0} {{{1}.host}} {{{1}.user}})",
                             family, service->name);
  first.command = {{{"bash"}}};
  for (const auto& [there, file] : std::exchange(service->files, {})) {
    if (LiesIn(there, kFirstScripts) && !file.source.empty()) {
      words += Format(" {} {}", shell.Path(file, next),
                      ShellWordInDraft(there.lexically_relative(kFirstScripts)));
    } else {
      (LiesIn(there, "/run") ? first : *service).files[there] = file;
    }
  }
  return shell.Setup(first, words, next);
}

}  // namespace

Json RoleOfStore(ComposeService service, ComposeShell* shell, std::vector<std::string>* setup,
                 Json* next) {
  static const RE2 kUsedVariable(
      "PGDATA|(POSTGRES(QL)?|MYSQL|MARIADB)_(USER(NAME)?|(ROOT_)?PASSWORD|DB|DATABASE|AUTO_UPGRADE|"
      "HOST_AUTH_METHOD|ALLOW_EMPTY_(ROOT_)?PASSWORD)(_FILE)?");
  const KnownImage image = ImageNamed(service.image.image);
  const std::string& target = image.target;
  std::vector<std::string> words = service.Command();
  if (target.empty()) return nullptr;
  Json role = {{"target", target}};
  const bool postgres = image.family == KnownImage::kPostgres;
  const bool sql = postgres || image.family == KnownImage::kMysql;
  if (sql) {
    setup->push_back(FirstStartOfSql(&service, postgres ? target : "mysql", *shell, next));
  }
  if (postgres && service.command.back().place.empty()) {
    if (const std::string settings = SettingsOfPostgres(&words); !settings.empty()) {
      setup->push_back(Format("psql -Xq -h {{{}.host}} -U postgres{} -c 'SELECT pg_reload_conf()'",
                              service.name, settings));
    }
  }
  if (image.family == KnownImage::kRedis || image.family == KnownImage::kValkey) {
    // Bitnami's images keep an append-only file by default.
    if (words.empty() && service.image.image.contains("bitnami"))
      service.command.push_back({{"--appendonly", "yes"}});
    service.folder = {shell->draft.folder};
    role = RoleOfRedis(image, &service, *shell);
    words.clear();
  }
  if (image.login != nullptr) shell->logins[service.name] = image.login;

  shell->draft.Note(
      Format("{}: Cleave starts the installed {} in place of the image.", service.name, target));
  if (!words.empty()) service.unused.emplace_back("the options of its command");
  for (const auto& [there, file] : service.files) {
    if (role.contains("target") && !file.place.empty())
      service.unused.push_back(file.named ? there.string() : "a mount");
  }
  // A file of variables is often shared by all services.
  const Json& listed = At(At(At(shell->model.written, "services"), service.name), "environment");
  for (const auto& [name, value] : At(service.json, "environment").items()) {
    const bool its_own = listed.contains(name) || name.starts_with(Uppercase(target.substr(0, 5)));
    if (its_own && !(sql && RE2::FullMatch(name, kUsedVariable))) service.unused.push_back(name);
  }
  if (!service.unused.empty())
    NoteDifference(service.name, Format("not used: {}.", Join(service.unused)), &shell->draft);
  return role;
}

}  // namespace cleave
