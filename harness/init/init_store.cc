// See init_store.h.
#include "harness/init/init_store.h"

#include <re2/re2.h>

#include <iostream>

#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/controller/doctor/rehearsal.h"
#include "harness/controller/run_plan.h"
#include "harness/controller/screen/wrapped.h"
#include "harness/init/data_paths.h"
#include "harness/init/draft_file.h"
#include "harness/init/learn/experiment.h"
#include "harness/init/learn/observed.h"
#include "targets/common/user/description_reader.h"

namespace cleave {
namespace {

void RequireCommands(const ReadmeCommands& commands) {
  if (commands.starts.empty() == commands.procfile.empty()) {
    throw UsageError("give either --start for each node, or --procfile");
  }
  if (commands.ports.empty()) throw UsageError("--ports must name the clients' port of each node");
  const auto lacks = [](const std::string& line, const char* name) {
    return line.find(name) == line.npos;
  };
  if (lacks(commands.write, "{key") || lacks(commands.write, "{value")) {
    throw UsageError(
        "--write must be a command with {key} and {value}, such as 'curl -X PUT "
        "localhost:9001/kv/{key} -d {value}'");
  }
  if (lacks(commands.read, "{key")) {
    throw UsageError("--read must be a command with {key}, such as 'curl localhost:9001/kv/{key}'");
  }
}

Draft FirstDraft(const std::string& name, const ReadmeCommands& commands, bool joins_once) {
  Draft draft = {std::filesystem::current_path(), commands.ports};
  draft.json = {{"name", name}, {"nodes", commands.ports.size()}, {"localhost", true}};
  draft.json["ports"]["port"] = commands.ports;
  draft.comments["localhost"] = "Each node has its own network, and finds the others on localhost.";
  draft.json["private_files"] = true;
  draft.comments["private_files"] = "Each node has its own view of your files, and changes none.";
  draft.json["data_paths"] = Json::array();
  draft.comments["data_paths"] = "The servers write here. A run hides what you have there.";
  const bool listed = commands.procfile.empty();
  DraftStart(listed ? commands.starts : LinesOfProcfile(commands.procfile), joins_once, &draft);
  draft.json["ready"] = "tcp://{ip}:{port}";
  draft.json["start_timeout"] = "40s";
  // A read has no value to send, so this one is the store's own word, as in GraphQL.
  std::string read = commands.read;
  if (read.find("{{value}}") == read.npos) RE2::GlobalReplace(&read, R"(\{value\})", "{{value}}");
  const Json requests = {{"write", DraftRequest(commands.write, &draft)},
                         {"read", DraftRequest(read, &draft)}};
  draft.json["client"]["register"] = requests;
  draft.comments["write"] =
      R"(After any other response, the outcome is unknown. "answers" can name definite errors.)";
  MakePortable(&draft);
  return draft;
}

class DraftRehearsals {
 public:
  DraftRehearsals(std::string file, const std::function<Plan(const std::string&)>& plan_of)
      : file_(std::move(file)), plan_of_(plan_of) {}

  /// `always_joining` differs from `draft` if the nodes join by an option.
  int Complete(Draft draft, Draft always_joining, const std::filesystem::path& folder) {
    const Rehearsal surveyed = SurveyStore(&draft, folder);
    if (!surveyed.started) return Finish(draft, surveyed);
    std::cout << "Starting the store, to see how it responds." << std::endl;
    std::vector<ObservedCall> calls;
    Rehearsal last = Try(draft, folder / "first", [&calls](const RehearsedStore& stage) {
      return ExperimentWithClients(stage, &calls);
    });
    const std::string doubt = FillInObserved(calls, &draft);
    if (doubt.empty()) {
      std::cout << "Starting it again, to rehearse the file." << std::endl;
      last = Try(draft, folder / "second");
    } else if (last.Fits()) {
      last.Add(Rehearsal::kProblem, "client", doubt);
    }
    const bool lost_its_cluster = doubt.empty() && last.started && (last.apart || !last.restarted);
    if (lost_its_cluster && draft.json["start"] != always_joining.json["start"]) {
      std::cout << "Starting it once more, with nodes that join at every start." << std::endl;
      const Json start = always_joining.json["start"];
      always_joining.json = draft.json;
      always_joining.json["start"] = start;
      const Rehearsal other = Try(always_joining, folder / "third");
      if (other.restarted && !other.apart) std::tie(draft, last) = std::tie(always_joining, other);
    }
    if (last.Fits()) NoteWhoServes(&last, &draft);
    return Finish(draft, last);
  }

  Plan PlanOf(const Draft& draft) const {
    AssumeDescriptionFile(file_, draft.json);
    return plan_of_(file_);
  }

 private:
  Rehearsal Try(const Draft& draft, const std::filesystem::path& folder,
                const RehearsalStep& instead = nullptr) {
    return Rehearse(PlanOf(draft), folder, instead);
  }

  Rehearsal SurveyStore(Draft* draft, const std::filesystem::path& folder) const {
    int starts = 0;
    const auto survey = [&](const Draft& tried) {
      std::cout << (starts == 0 ? "Starting the store, to see where it writes."
                                : "Starting it again, to see which files it needs.")
                << std::endl;
      return SurveyFiles(PlanOf(tried), folder / ("files-" + std::to_string(++starts)));
    };
    draft->notes.clear();
    Rehearsal seen = FindDataPaths(survey, draft);
    for (const std::string& note : draft->notes) std::cout << Wrapped("note:  " + note + "\n");
    return seen;
  }

  int Finish(const Draft& draft, const Rehearsal& last) const {
    SaveDraft(file_, draft, last.Fits());
    std::cout << "\n" << ScreenOf(last) << "\nwrote " << file_ << "\n" << NextStep(draft, last);
    return last.Fits() ? 0 : kEnvironment;
  }

  static void NoteWhoServes(Rehearsal* seen, Draft* draft) {
    if (draft->ports.size() == 1 || seen->writers.size() > 1 || seen->readers != seen->writers)
      return;
    draft->json["leader_only"] = true;
    draft->comments["leader_only"] = "Only one node served reads and writes.";
    std::erase_if(seen->more_keys,
                  [](const auto& key) { return key.starts_with("\"leader_only"); });
  }

  std::string NextStep(const Draft& draft, const Rehearsal& last) const {
    const std::string cleave = "\n  " + CleaveAsCalled();
    if (!last.Fits())
      return "Mend the problem there, and rehearse it:" + cleave + " doctor " + file_ + "\n";
    // The store's sources may have a folder of that name.
    const Json& data = draft.json.at("data_paths");
    const bool taken =
        std::find(data.begin(), data.end(), "store") != data.end() ||
        (std::filesystem::exists("store") && !std::filesystem::is_symlink("store/latest"));
    if (!taken) return "Now test the store:" + cleave + " test " + file_ + "\n";
    return "Now test the store. Without --store, the results would go into your folder ./store:" +
           cleave + " test " + file_ + " --store runs\n";
  }

  const std::string file_;
  const std::function<Plan(const std::string&)>& plan_of_;
};

}  // namespace

int InitFromCommands(const std::string& name, const ReadmeCommands& commands,
                     const std::function<Plan(const std::string& file)>& plan_of) {
  RequireCommands(commands);
  const std::string file = name + ".json";
  RequireFreeName(file);
  const Draft draft = FirstDraft(name, commands, true), other = FirstDraft(name, commands, false);
  DraftRehearsals rehearsals(file, plan_of);
  RequireMachine(rehearsals.PlanOf(draft));
  for (const std::string& note : draft.notes) std::cout << Wrapped("note:  " + note + "\n");
  std::cout.flush();
  return OnRehearsalStage([&](const std::filesystem::path& folder) {
    return rehearsals.Complete(draft, other, folder);
  });
}

}  // namespace cleave
