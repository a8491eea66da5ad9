// See init_store.h.
#include "harness/commands/init/init_store.h"

#include <iostream>

#include "harness/base/bad_usage.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/shared_text.h"
#include "harness/base/suggest.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/commands/doctor/rehearsal.h"
#include "harness/commands/init/data_paths.h"
#include "harness/commands/init/draft_file.h"
#include "harness/commands/init/first_draft.h"
#include "harness/commands/init/learn/cas.h"
#include "harness/commands/init/learn/deletes.h"
#include "harness/commands/init/learn/experiment.h"
#include "harness/commands/init/learn/first_options.h"
#include "harness/commands/init/learn/groups.h"
#include "harness/commands/init/learn/observed.h"
#include "harness/commands/init/learn/offers.h"
#include "harness/commands/init/learn/roles.h"
#include "harness/commands/init/learn/status_page.h"
#include "harness/commands/init/trial_news.h"
#include "harness/commands/init/watch/find_layouts.h"
#include "harness/controller/run_plan.h"
#include "harness/project/rehearsal_stage.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"
#include "reports/screen/wrapped.h"
#include "targets/described/description_reader.h"

namespace cleave {
namespace {

void PrintNotes(Draft* draft) {
  for (const std::string& note : draft->notes) std::cout << Wrapped(Format("note:  {}\n", note));
  std::cout.flush();
  draft->notes.clear();
}

std::string TextToSave(Draft draft) {
  // Without rules, a run would take any error for a success or for a value.
  if (!draft.has_rules) {
    for (Json& request : draft.json["client"]["register"]) request["expect"] = kMeaningToFillIn;
  }
  return draft.Text();
}

constexpr int kAllWorks = 3;

/// Greater if more of the store has worked.
int ProgressOf(const Rehearsal& seen) {
  if (!seen.started) return 0;
  if (seen.writers.empty()) return 1;
  return seen.apart ? 2 : kAllWorks;
}

bool SurvivedRestart(const Rehearsal& seen) { return seen.restarted && !seen.apart; }

std::string NamesOfOptions(const FirstOptions& options) {
  std::vector<std::string> names;
  for (const FirstOption& option : options) names.push_back(option.name);
  return Join(names, " and ");
}

/// A server that has ended explains more than any response does.
asio::awaitable<void> ExperimentAndFindDead(const RehearsedStore& rehearsed,
                                            std::vector<ObservedCall>* calls, std::string* dead) {
  co_await ExperimentWithClients(rehearsed, calls);
  for (const auto& node : rehearsed.cluster.nodes()) {
    if (dead->empty() && !node->Running()) *dead = DescribeNode(*node);
  }
}

class DraftRehearsals {
 public:
  DraftRehearsals(const std::string& name, const ReadmeCommands& commands,
                  const std::function<Plan(const std::string&)>& plan_of)
      : name_(name), file_(name + ".json"), commands_(commands), plan_of_(plan_of) {}

  int Complete(const std::vector<StoreLayout>& layouts, const std::filesystem::path& folder) {
    folder_ = folder;
    // A whole attempt takes long, so a layout gets one only if it works, or is the best.
    Attempt best = {{}, {}, {}, -1};
    for (const StoreLayout& layout : layouts) {
      Attempt attempt = Survey(layout);
      if (attempt.seen.login_refused || client_is_broken_)
        return Finish(attempt.draft, attempt.seen);
      if (attempt.progress == kAllWorks) {
        Refine(&attempt);
        if (SurvivedRestart(attempt.seen)) return Finish(attempt.draft, attempt.seen);
      }
      if (attempt.progress > best.progress) best = attempt;
    }
    if (best.seen.started && best.progress != kAllWorks) Refine(&best);
    return Finish(best.draft, best.seen);
  }

  /// The draft of the latest start, which a parent process can read; "" if there was none.
  std::string LatestText() const { return latest_.Get(); }

  Plan PlanOf(const Draft& draft) const {
    AssumeDescriptionFile(file_, draft.json);
    return plan_of_(file_);
  }

 private:
  struct Attempt {
    StoreLayout layout;
    Draft draft;
    Rehearsal seen;  // the latest
    int progress;    // of the first
  };

  std::filesystem::path NextFolder() { return folder_ / (Format("start-{}", ++starts_)); }

  Rehearsal Try(const Draft& draft, const RehearsalStep& instead = nullptr) {
    latest_.Set(TextToSave(draft));
    Rehearsal seen = Rehearse(PlanOf(draft), NextFolder(), instead);
    latest_kinds_ = seen.kinds;
    return seen;
  }

  Attempt Survey(const StoreLayout& layout) {
    layout_ = layout;
    Draft draft = FirstDraft(name_, commands_, layout_);
    if (starts_ > 0) std::cout << "Trying another way to start the store.\n";
    std::cout << "The nodes have the ports " << DumpJson(draft.json["ports"]["port"]) << ".\n";
    PrintNotes(&draft);
    if (const Rehearsal asked = AskClientProgram(&draft); client_is_broken_) {
      return {layout_, draft, asked, 0};
    }
    const bool restarts = layout.script && layout.script->keeps_data;
    const Rehearsal seen = restarts ? SurveyKeptData(&draft) : ChooseOrder(&draft);
    PrintNotes(&draft);
    // Another way may do without the user's old data.
    return {layout_, draft, seen,
            std::min(ProgressOf(seen), needs_old_data_ ? kAllWorks - 1 : kAllWorks)};
  }

  /// Every later trial needs a function that the program has.
  Rehearsal AskClientProgram(Draft* draft) {
    if (!draft->json["client"].is_array()) return {};
    std::cout << "Starting the store, to see what your client offers." << std::endl;
    Rehearsal seen =
        Try(*draft, [draft](const RehearsedStore& on) { return LearnOffersOfProgram(on, draft); });
    client_is_broken_ = seen.started && !seen.Fits();
    return seen;
  }

  /// Each start is a restart then, which an option for the first start may prevent.
  Rehearsal SurveyKeptData(Draft* draft) {
    Rehearsal seen = ChooseOrder(draft);
    if (seen.started) return seen;
    ChooseFirstOptions(draft, [this](const Draft& tried, bool) {
      const auto nothing = [](const RehearsedStore&) { return Sleep(std::chrono::seconds(0)); };
      return Try(tried, nothing).started ? Comeback::kWhole : Comeback::kExits;
    });
    if (layout_.once.empty()) return seen;
    return SurveyStore(draft, "Starting it again, to see where it writes.");
  }

  void Refine(Attempt* attempt) {
    layout_ = attempt->layout;
    attempt->seen = LearnAndRehearse(&attempt->draft);
  }

  Rehearsal LearnAndRehearse(Draft* draft) {
    if (!draft->has_rules) {
      if (std::optional<Rehearsal> failed = LearnResponses(draft)) return *failed;
    }
    if (commands_.client.starts_with("redis://")) {
      std::cout << "Starting it again, to see which data types it serves." << std::endl;
      Try(*draft,
          [draft](const RehearsedStore& rehearsed) { return LearnOffers(rehearsed, draft); });
    }
    ChooseFirstOptions(draft, [this](const Draft& tried, bool without_first) {
      Comeback seen = Comeback::kUntried;
      Try(tried, [&](const RehearsedStore& rehearsed) {
        return TryRestarts(rehearsed, stores_data_, without_first, &seen);
      });
      return seen;
    });
    if (!stores_data_) OfferTestWithoutKills(draft);
    PrintNotes(draft);
    std::cout << "Starting it again, for a dry run of the file." << std::endl;
    Rehearsal last = Try(*draft);
    if (last.Fits() && !(commands_.cas + commands_.remove + commands_.status).empty()) {
      LearnFurtherRequests(draft);
      std::cout << "Starting it again, for a dry run of the whole file." << std::endl;
      last = Try(*draft);
    }
    if (last.Fits()) NoteWhoServes(&last, draft);
    if (last.Fits()) LookForGroups(draft);
    return last;
  }

  /// Three nodes are nearly always one group. A run with disk faults still learns if they are not.
  void LookForGroups(Draft* draft) {
    constexpr size_t kFewestNodes = 4;
    if (layout_.nodes.size() < kFewestNodes || !stores_data_ || !commands_.client.empty()) return;
    std::cout << "Starting it again, to see which nodes get each key." << std::endl;
    const auto learn = [draft](const RehearsedStore& rehearsed) {
      return LearnGroups(rehearsed, draft);
    };
    try {
      Rehearse(PlanOf(*draft), NextFolder(), learn, {.disks = true});
    } catch (const std::runtime_error& error) {
      draft->Note(Format("Cleave could not look for replica groups: {}", error.what()));
    }
    PrintNotes(draft);
  }

  /// Returns the trial if it has not shown what the responses mean.
  std::optional<Rehearsal> LearnResponses(Draft* draft) {
    std::cout << "Starting the store, to see how it responds." << std::endl;
    std::vector<ObservedCall> calls;
    std::string dead;
    Rehearsal seen = Try(*draft, [&](const RehearsedStore& rehearsed) {
      return ExperimentAndFindDead(rehearsed, &calls, &dead);
    });
    LearnRoles(&calls, &layout_);
    if (const std::string note = NoteOnRoles(layout_); !note.empty()) draft->Note(note);
    DraftStart(layout_, draft);
    const std::string doubt = FillInObserved(calls, draft);
    if (doubt.empty()) return std::nullopt;
    if (!dead.empty()) seen.Add(Rehearsal::kProblem, "server", dead);
    if (seen.Fits()) seen.Add(Rehearsal::kProblem, "client", doubt);
    // A draft without rules takes any response for a success.
    for (ResponseKind& kind : seen.kinds) {
      if (kind.of_client && kind.understood.grade == Understanding::kOk)
        kind.understood = {Understanding::kUnexplained, "not interpreted"};
    }
    return seen;
  }

  /// Surveys the store. If it does not work, it may do better with an order, or without one.
  Rehearsal ChooseOrder(Draft* draft) {
    Draft changed = *draft;
    Rehearsal seen = SurveyStore(draft, "Starting the store, to see where it writes.");
    const bool works = !seen.writers.empty() && !seen.apart;
    if (works || seen.login_refused || layout_.nodes.size() == 1) return seen;
    if (seen.started && seen.writers.empty() && WorksAfterPause(&changed)) {
      *draft = changed;
      return SurveyStore(draft, "Starting it again, to see where it writes.");
    }
    StoreLayout layout = layout_;
    layout.in_order = !layout.in_order;
    DraftStart(layout, &changed);
    Rehearsal other =
        SurveyStore(&changed, layout.in_order ? "Starting it again, with the nodes in order."
                                              : "Starting it again, with all nodes at once.");
    if (ProgressOf(other) <= ProgressOf(seen)) return seen;
    std::tie(*draft, layout_) = std::tie(changed, layout);
    return other;
  }

  /// A request that comes before the cluster has formed may keep it from forming. Nobody types that
  /// fast, so a README does not mention it.
  bool WorksAfterPause(Draft* draft) {
    std::cout << "Starting it again, with a pause before the first request." << std::endl;
    StoreLayout layout = layout_;
    layout.setup.emplace_back("sleep 5");
    Draft paused = *draft;
    DraftStart(layout, &paused);
    Draft brief = paused;
    brief.json["start_timeout"] = "20s";
    if (SurveyFiles(PlanOf(brief), NextFolder()).seen.writers.empty()) return false;
    paused.Note(R"(the store took writes only after 5 s without requests, so "setup" waits.)");
    std::tie(*draft, layout_) = std::tie(paused, layout);
    return true;
  }

  Rehearsal SurveyStore(Draft* draft, const char* why) {
    needs_old_data_ = false;
    const auto survey = [&](const Draft& tried) {
      std::cout << std::exchange(why, "Starting it again, to see which files it needs.")
                << std::endl;
      latest_.Set(TextToSave(tried));
      FileSurvey files = SurveyFiles(PlanOf(tried), NextFolder());
      if (!files.seen.started || files.seen.writers.empty()) TellProblem(files.seen);
      stores_data_ |=
          !files.in_service.empty() || (files.seen.started && files.seen.writers.empty());
      needs_old_data_ |= layout_.script && !layout_.script->keeps_data && !files.seen.started;
      return files;
    };
    return FindDataPaths(survey, draft);
  }

  void ChooseFirstOptions(Draft* draft,
                          const std::function<Comeback(const Draft&, bool)>& restart) {
    if (!layout_.once.empty()) return;
    TrialBudget budget(consent_);
    const auto trial = [&](const FirstOptions& once, bool without_first) {
      if (!once.empty() && !budget.AllowsMore()) return Comeback::kUntried;
      std::cout << "Starting it again, to try a restart"
                << (once.empty() ? "" : Format(" without {}", NamesOfOptions(once))) << "."
                << std::endl;
      StoreLayout layout = layout_;
      layout.once = once;
      Draft tried = *draft;
      DraftStart(layout, &tried);
      const Comeback seen = restart(tried, without_first);
      TellComeback(seen, latest_kinds_);
      budget.CountTrial();
      return seen;
    };
    layout_.once = LearnFirstOptions(layout_.nodes, trial);
    if (layout_.once.empty()) return;
    DraftStart(layout_, draft);
    draft->Note("a restart worked only without " + NamesOfOptions(layout_.once) +
                R"(, so the file has that under "first". If a restart should work with it, the )"
                "store has a bug.");
  }

  void LearnFurtherRequests(Draft* draft) {
    DraftFurtherRequests(commands_, draft);
    if (!commands_.cas.empty()) {
      std::cout << "Starting it again, to see how it compares and sets." << std::endl;
      Try(*draft, [draft](const RehearsedStore& rehearsed) { return LearnCas(rehearsed, draft); });
      DropUnlearntCas(draft);
      PrintNotes(draft);
    }
    if (!commands_.remove.empty()) {
      std::cout << "Starting it again, to see how it deletes." << std::endl;
      Json& request = draft->json["client"]["register"]["delete"];
      Try(*draft,
          [&](const RehearsedStore& rehearsed) { return LearnDeletes(rehearsed, &request); });
    }
    if (commands_.status.empty()) return;
    std::cout << "Starting it again, to see its status during failovers." << std::endl;
    Json rules = Json::object();
    Try(*draft,
        [&](const RehearsedStore& rehearsed) { return LearnStatusPage(rehearsed, &rules); });
    draft->json["leader"].update(rules);
    if (rules.empty()) {
      draft->json.erase("leader");
      draft->Note(R"(no field of the status moved in a failover, so the file has no "leader".)");
    }
    PrintNotes(draft);
  }

  static void OfferTestWithoutKills(Draft* draft) {
    draft->Note(
        "the servers changed no file while they took writes, so a kill may lose data. If the store "
        R"(is meant to keep nothing on disk, remove the // before "avoid" in the file.)");
    draft->offers.emplace_back("If the store is meant to keep nothing on disk:");
    draft->offers.emplace_back(R"("avoid": ["kill"],)");
  }

  int Finish(const Draft& draft, const Rehearsal& last) {
    latest_.Set("");
    SaveDraft(file_, TextToSave(draft), last.Fits());
    std::cout << "\n" << ScreenOf(last) << "\nwrote " << file_ << "\n" << NextStep(draft, last);
    for (const std::string& question : draft.questions)
      std::cout << Wrapped(Format("But first answer this. {}\n", question));
    return last.Fits() ? 0 : kEnvironment;
  }

  void NoteWhoServes(Rehearsal* seen, Draft* draft) const {
    const auto fronts = std::ranges::count(layout_.nodes, true, &NodeLayout::has_clients);
    if (fronts == 1 || seen->writers.size() > 1 || seen->readers != seen->writers) return;
    draft->json["leader_only"] = true;
    draft->comments["leader_only"] = "Only one node served reads and writes.";
    std::erase_if(seen->more_keys,
                  [](const auto& key) { return key.starts_with("\"leader_only"); });
  }

  std::string NextStep(const Draft& draft, const Rehearsal& last) const {
    const std::string cleave = "\n  " + CleaveAsCalled();
    if (!draft.has_rules) {
      return Format(
          "Fix the problem, and run `init` again. Or write the rules in place of each \"?\", and "
          "try them in a dry run:{} doctor {}\n",
          cleave, file_);
    }
    if (last.MayBeBug()) {
      return Format(
          "If the file is wrong, fix it there, and make a dry run:{} doctor {}\n"
          "If it is right, a test will show the bug:{} test {}\n",
          cleave, file_, cleave, file_);
    }
    if (!last.Fits())
      return Format("Fix the problem there, and make a dry run:{} doctor {}\n", cleave, file_);
    // The store's sources may have a folder of that name.
    const Json& data = draft.json.at("data_paths");
    const bool taken =
        std::find(data.begin(), data.end(), "store") != data.end() ||
        (std::filesystem::exists("store") && !std::filesystem::is_symlink("store/latest"));
    const std::string words = file_ + (taken ? " --store runs\n" : "\n");
    const std::string why =
        taken ? ". Without --store, the results would go into your folder ./store" : "";
    return Format(
        "Now test the store{}:{} test {}One test can miss a bug, so then search with many "
        "faults:{} explore {}",
        why, cleave, words, cleave, words);
  }

  const std::string name_, file_;
  const ReadmeCommands& commands_;
  const std::optional<bool> consent_ = EarlyConsent(commands_.yes);
  const std::function<Plan(const std::string&)>& plan_of_;
  std::filesystem::path folder_;
  StoreLayout layout_;
  SharedText latest_;
  std::vector<ResponseKind> latest_kinds_;
  int starts_ = 0;
  bool client_is_broken_ = false;  // so no other way to start the store helps
  bool needs_old_data_ = false;    // the script has not started the store without some of it
  bool stores_data_ = false;       // also if the survey could not tell
};

}  // namespace

int InitFromCommands(const std::string& name, const ReadmeCommands& commands,
                     const std::function<Plan(const std::string& file)>& plan_of) {
  RequireCommands(commands);
  const std::string file = name + ".json";
  RequireFreeName(file);
  ResolvePathThroughRun();
  const WatchedLines watched = LinesToWatch(commands);
  DraftRehearsals rehearsals(name, commands, plan_of);
  // A draft without real servers shows the mistakes in the other options before anything starts.
  StoreLayout blank;
  for (const int port : watched.ports) blank.nodes.push_back({port, {"true"}});
  if (blank.nodes.empty()) blank.nodes = {{80, {"true"}}, {443, {"true"}}};
  Draft early = FirstDraft(name, commands, blank, true);
  DraftFurtherRequests(commands, &early);
  RequireMachine(rehearsals.PlanOf(early));
  const int code = OnRehearsalStage([&](const std::filesystem::path& folder) {
    try {
      return rehearsals.Complete(FindLayouts(commands, watched, folder / "watched"), folder);
    } catch (const UsageError& error) {
      remove_all(folder / "watched");
      std::cerr << "cleave: " << error.what() << "\n";
      return kBadUsage;
    }
  });
  if (const std::string text = rehearsals.LatestText(); RelayedInterrupt() != 0 && !text.empty()) {
    SaveDraft(file, text, false);
    std::cout << "\nwrote " << file << ", which is only a draft. Finish it by hand, and try it:\n  "
              << CleaveAsCalled() << " doctor " << file << "\n";
  }
  return code;
}

}  // namespace cleave
