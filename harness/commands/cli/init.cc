// cleave init: copies the templates of targets/clients/template into a new folder. With the
// commands of a README, harness/commands/init writes a target file instead.
#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/init/init_store.h"
#include "harness/commands/init/stack/init_stack.h"
#include "reports/screen/wrapped.h"
#include "targets/described/description_reader.h"
#include "targets/registry.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

struct InitArguments {
  std::string folder;
  std::string language = "python";
  bool workload = false;
  ReadmeCommands readme;
};

struct ClientLanguage {
  std::string name, command;  // the beginning of "client", as JSON
  std::string build;          // what the user runs in the folder after each change; "": nothing
  /// Each file that is written, and its template. The first one is the client, if there is one.
  std::vector<std::pair<std::string, std::string>> files;
};

const std::vector<ClientLanguage>& ClientLanguages() {
  static const std::vector<ClientLanguage> languages = {
      {"http", "", "", {}},
      {"python", R"("python3", "client.py")", "", {{"client.py", "client.py"}}},
      {"javascript", R"("node", "client.js")", "", {{"client.js", "client.js"}}},
      {"go",
       R"("./client")",
       "go build -o client .",
       {{"client.go", "client.go"},
        {"go.mod", "go.mod"},
        {"cleave/client.go", "../cleave_client.go"}}},
      {"rust",
       R"("./target/debug/client")",
       "cargo build",
       {{"src/main.rs", "client.rs"},
        {"Cargo.toml", "Cargo.toml"},
        {"src/cleave_client.rs", "../cleave_client.rs"}}},
      {"java",
       R"("java", "@{dir}/cleave/lean.options",
             "-cp", "{dir}/classes:{dir}/lib/*", "cleave.CleaveClient", "Client")",
       "javac -cp 'lib/*' -d classes *.java cleave/*.java",
       {{"Client.java", "client.java"},
        {"cleave/CleaveClient.java", "../cleave_client.java"},
        {"cleave/lean.options", "../lean.options"},
        {"cleave/Json.java", "../cleave_json.java"}}}};
  return languages;
}

void RequireStoreName(const std::string& name) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto allowed = [&](char c) { return plain(c) || c == '.' || c == '_' || c == '-'; };
  if (name.empty() || name.size() > 64 || !plain(name[0]) ||
      !std::all_of(name.begin(), name.end(), allowed)) {
    throw UsageError(
        Format("'{}' cannot name a store: use up to 64 letters, digits, '.', '_' and '-', and "
               "begin with a letter or digit",
               name));
  }
  if (name == "suite" || name == "package" || name.ends_with(".schema")) {
    throw UsageError(Format("{}.json has another meaning: choose another name", name));
  }
}

std::string FilledTemplate(const std::string& name,
                           const std::map<std::string, std::string>& words) {
  const std::filesystem::path file = TargetsFolder() / "clients/template" / name;
  std::string text = ContentOfFile(file);
  if (text.empty()) throw std::runtime_error(Format("cannot read {}", file.string()));
  for (const auto& [mark, word] : words) {
    for (size_t at = 0; (at = text.find(mark, at)) != std::string::npos; at += word.size()) {
      text.replace(at, mark.size(), word);
    }
  }
  return text;
}

/// Writes nothing if one of the files exists.
void WriteNewFiles(const std::filesystem::path& folder,
                   const std::map<std::string, std::string>& files) {
  if (exists(folder) && !is_directory(folder)) {
    throw UsageError(Format("{} exists and is no folder: choose another name", folder.string()));
  }
  for (const auto& [name, text] : files) {
    if (!exists(symlink_status(folder / name))) continue;
    throw UsageError(Format("{} exists already, so nothing was written", (folder / name).string()));
  }
  for (const auto& [name, text] : files) {
    create_directories((folder / name).parent_path());
    std::ofstream out(folder / name);
    out << text << std::flush;
    if (!out) throw std::runtime_error(Format("cannot write {}", (folder / name).string()));
    std::cout << "wrote " << (folder / name).string() << "\n";
  }
}

int InitStore(const InitArguments& arguments) {
  std::filesystem::path folder = arguments.folder;
  if (!folder.has_filename()) folder = folder.parent_path();
  const std::string name = folder.filename();
  RequireStoreName(name);
  const ClientLanguage& language =
      *std::ranges::find(ClientLanguages(), arguments.language, &ClientLanguage::name);
  const std::string client = language.files.empty() ? "" : language.files[0].first;
  const std::map<std::string, std::string> words = {{"@NAME@", name},
                                                    {"\"@CLIENT@\"", language.command}};
  std::map<std::string, std::string> files = {
      {name + ".json", FilledTemplate(client.empty() ? "http.json" : "store.json", words)}};
  for (const char* file : {"suite.json", "server.py"}) files[file] = FilledTemplate(file, words);
  for (const auto& [file, source] : language.files) files[file] = FilledTemplate(source, words);
  // Copies, so that editors find them wherever the folder is checked out.
  for (const std::string schema : {"description.schema.json", "suite.schema.json"}) {
    files[schema] = FilledTemplate("../../schemas/" + schema, {});
  }
  // Otherwise a project around the folder could make the client an ES module.
  if (client.ends_with(".js")) {
    files["package.json"] = "{\"private\": true, \"type\": \"commonjs\"}\n";
  }
  WriteNewFiles(folder, files);
  if (!language.build.empty()) {
    std::cout << "\nBuild the client now, and after each change:\n  (cd " << folder.string()
              << " && " << language.build << ")\n";
  }
  std::cout << "\nThese run at once, against the small store in server.py:\n  " << CleaveAsCalled()
            << " test " << (folder / name).string() << ".json --time-limit 10s\n  "
            << CleaveAsCalled() << " suite " << (folder / "suite.json").string()
            << "\nThen put your server into \"start\", and your "
            << (client.empty() ? "requests into \"client\"" : Format("driver into {}", client))
            << ": see docs/your-own-client.md.\n";
  return 0;
}

int InitWorkload(const InitArguments& arguments) {
  std::filesystem::path folder = arguments.folder;
  if (!folder.has_filename()) folder = folder.parent_path();
  RequireStoreName(folder.filename());
  const bool python = arguments.language == "python";
  if (arguments.language == "http") {
    throw UsageError("--workload takes --language python or javascript");
  }
  if (!python && arguments.language != "javascript") {
    throw UsageError(
        Format("--workload takes --language python or javascript; a workload in {} speaks "
               "workloads/own/protocol.md itself",
               arguments.language));
  }
  const std::string name = python ? "orders.py" : "orders.js";
  const std::map<std::string, std::string> words = {{"@NAME@", folder.filename()},
                                                    {"@WORKLOAD@", name}};
  std::map<std::string, std::string> files = {
      {name, FilledTemplate("../examples/" + name, {})},
      {"suite.json", FilledTemplate("workload-suite.json", words)},
      {"suite.schema.json", FilledTemplate("../../schemas/suite.schema.json", {})}};
  if (!python) files["package.json"] = "{\"private\": true, \"type\": \"commonjs\"}\n";
  WriteNewFiles(folder, files);
  const std::string test =
      Format("{} test postgres --workload {}", CleaveAsCalled(), (folder / name).string());
  std::cout << "\nIt books the seats of a flight in PostgreSQL, and needs a driver: "
            << (python ? "pip install psycopg2-binary,\nor Debian's python3-psycopg2"
                       : Format("npm install pg,\nin {}", folder.string()))
            << ". The first of these runs overbooks, and the second does not:\n  " << test
            << " --isolation repeatable-read --time-limit 10s\n  " << test
            << " --isolation serializable --time-limit 10s\nThen put in your own transactions and "
               "your own check: see docs/your-own-workload.md.\n";
  return 0;
}

Plan PlanWithoutFaults(const std::string& file, std::vector<std::string> words = {}) {
  words.insert(words.end(), {file, "--nemesis", "none"});
  return PlanOfTestRequest(ParseTestWords(words));
}

std::vector<std::string> WorkloadsOfFile(const std::string& file) {
  // This process knows only the first draft, because a child has finished the file.
  const Json saved = ReadUserJson(file);
  AssumeDescriptionFile(file, saved);
  // If the store has refused data types, the calls of one operation may need different shards.
  const bool narrowed = saved.value("offers", Json()).is_array();
  std::vector<std::string> names;
  for (const WorkloadInfo& workload : Workloads()) {
    try {
      const Plan plan = PlanWithoutFaults(file, {"--workload", workload.name});
      if (!narrowed || !plan.workload.calls) names.emplace_back(workload.name);
    } catch (const UsageError&) {
      continue;  // The client lacks its data type.
    }
  }
  return names;
}

int InitFromReadme(const InitArguments& arguments) {
  RequireStoreName(arguments.folder);
  const ReadmeCommands& given = arguments.readme;
  const auto plan_of = [](const auto& file) { return PlanWithoutFaults(file); };
  const bool has_client = !(given.write + given.read + given.client).empty();
  if (!given.compose.empty() || (!given.procfile.empty() && !has_client)) {
    const bool of_store = !(given.remove + given.status + given.promises).empty() ||
                          !given.ports.empty() || !given.starts.empty() || !given.setup.empty();
    if (of_store || has_client || (!given.compose.empty() && !given.procfile.empty()))
      throw UsageError("for an application, give only --compose FILE or only --procfile FILE");
    return InitStack(arguments.folder, given,
                     [](const auto& file) { return PlanWithoutFaults(file, {"--run", "true"}); });
  }
  const int code = InitFromCommands(arguments.folder, given, plan_of);
  if (code != 0 || arguments.readme.client.empty()) return code;
  std::cout << Wrapped(Format(
      "Its client has these workloads for --workload: {}. A run says if the store refuses one.\n",
      Join(WorkloadsOfFile(arguments.folder + ".json"))));
  return 0;
}

std::vector<CLI::Option*> AddReadmeOptions(CLI::App* command, ReadmeCommands* readme) {
  std::vector<CLI::Option*> options = {
      command
          ->add_option("--ports", readme->ports,
                       "where each node serves its clients; by default it is observed")
          ->delimiter(',')
          ->check(CLI::Range(1, 65535).description(""))
          ->type_name("LIST"),
      command
          ->add_option("--start", readme->starts,
                       "starts the whole cluster, or one node each time that you give it")
          ->type_name("COMMAND"),
      command
          ->add_option("--procfile", readme->procfile,
                       "a Procfile to read instead of --start; alone, it gives each line a role")
          ->type_name("FILE"),
      command
          ->add_option("--compose", readme->compose,
                       "gives each service of this Compose file a role")
          ->type_name("FILE"),
      command->add_option("--without", readme->without, "services of the Compose file to leave out")
          ->delimiter(',')
          ->needs("--compose")
          ->type_name("LIST"),
      command
          ->add_option("--write", readme->write,
                       "writes {value} to {key}: curl, or your own client")
          ->type_name("COMMAND"),
      command->add_option("--read", readme->read, "reads {key}")->type_name("COMMAND"),
      command
          ->add_option("--client", readme->client,
                       "instead of --write and --read: a URL of postgres, mysql, redis or etcd, "
                       "or your own client program")
          ->type_name("URL|COMMAND"),
      command->add_option("--cas", readme->cas, "sets {key} to {new} if its value is {old}")
          ->type_name("COMMAND"),
      command->add_option("--delete", readme->remove, "deletes {key}")->type_name("COMMAND"),
      command->add_option("--status", readme->status, "shows a node's role and term")
          ->type_name("COMMAND"),
      command
          ->add_option("--setup", readme->setup,
                       "runs once when all nodes are up, such as a call to join")
          ->type_name("COMMAND"),
      command->add_flag("--yes,-y", readme->yes, "do not ask before trials that take minutes"),
      command->add_option("--promises", readme->promises, "the store's consistency model")
          ->type_name("MODEL")};
  for (CLI::Option* option : options)
    option->allow_extra_args(false)->excludes("--workload", "--language");
  command->get_option("--client")->excludes("--write", "--read", "--cas", "--delete", "--status");
  return options;
}

}  // namespace

void AddInit(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "init", "Write the first files for your own store, application or workload");
  auto arguments = std::make_shared<InitArguments>();
  command->add_option("name", arguments->folder, "its name, and the folder for its files")
      ->required();
  command->add_flag("--workload", arguments->workload,
                    "write a workload with its own operations, client and check, and no store");
  command
      ->add_option("--language", arguments->language,
                   "of the client or the workload; http needs no client")
      ->check(CLI::IsMember({"http", "python", "javascript", "go", "rust", "java"}))
      ->capture_default_str();
  const std::vector<CLI::Option*> of_readme = AddReadmeOptions(command, &arguments->readme);
  command->footer(
      "With --start, --procfile or --compose, it writes NAME.json here, and starts your servers.\n"
      "It never overwrites a file.\n\nExamples:\n  cleave init mystore\n"
      "  cleave init shop --workload\n  cleave init shop --compose compose.yaml\n"
      "  cleave init kv --start ./start-cluster.sh \\\n"
      "    --write 'curl -X PUT localhost:9001/{key} -d {value}' --read 'curl "
      "localhost:9001/{key}'");
  command->callback([action, arguments, of_readme] {
    auto* init = arguments->workload ? InitWorkload : InitStore;
    if (!std::ranges::all_of(of_readme, &CLI::Option::empty)) init = InitFromReadme;
    *action = [arguments, init] { return init(*arguments); };
  });
}

}  // namespace cleave
