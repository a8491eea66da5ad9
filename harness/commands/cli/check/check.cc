// cleave check: judges a run directory again, or histories from files.
#include <algorithm>
#include <filesystem>
#include <iostream>

#include "checkers/promise.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/base/bad_usage.h"
#include "harness/base/duration.h"
#include "harness/base/suggest.h"
#include "harness/base/version.h"
#include "harness/commands/cli/check/check_notes.h"
#include "harness/commands/cli/check/check_paths.h"
#include "harness/commands/cli/check/check_printer.h"
#include "harness/commands/cli/check/foreign_options.h"
#include "harness/commands/cli/check/history_reports.h"
#include "harness/commands/cli/check/proofs.h"
#include "harness/commands/cli/check/reading_options.h"
#include "harness/commands/cli/check/unused_input.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/guards.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/controller/parts/own_speed.h"
#include "harness/controller/results/run_results.h"
#include "harness/plan/known_models.h"
#include "harness/record/history_file.h"
#include "harness/run/workload_error.h"
#include "harness/verdict/guess/guess_model.h"
#include "harness/verdict/judge_directory.h"
#include "harness/verdict/judge_failovers.h"
#include "targets/registry.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr int kUnreadable = 255;

struct CheckArguments {
  std::vector<std::string> files;
  std::string model;
  std::vector<std::string> consistency;
  CheckOptions options;  // timeout and memory come from the members below
  ValueSpelling spelling;
  RecordNames records;
  std::string format = "auto";
  bool independent = false;
  Reading reading;
  ProofFiles proofs;
  ReportFiles reports;
  std::string timeout = "60s";
  uint64_t memory_mib = 4096;
  bool json = false;
  bool execute_workload = false;
  std::string max_rto, max_rpo;
  bool asks_otherwise = false, limits_search = false;  // than the run did
};

/// A line for each format.
std::string FormatHelp() {
  std::string text = "Formats (--format), each plain or packed with gzip or zstd:\n";
  for (const HistoryFormatInfo& info : HistoryFormats()) {
    std::string name = info.name;
    name.resize(std::max<size_t>(name.size() + 1, 12), ' ');
    text += "  " + name + info.summary + "\n";
  }
  return text;
}

void RequireKnown(const char* what, const std::vector<std::string>& words,
                  const std::vector<std::string>& known) {
  for (const std::string& word : words) {
    if (std::find(known.begin(), known.end(), word) == known.end())
      throw UsageError(UnknownWord(what, word, known));
  }
}

CheckOptions OptionsFrom(const CheckArguments& arguments) {
  CheckOptions options = arguments.options;
  for (const std::string& model : arguments.consistency) {
    if (const std::string why = WhyUnknownModel(model); !why.empty()) throw UsageError(why);
  }
  RequireKnown("anomaly", options.anomalies, TransactionAnomalyNames());
  options.timeout = std::chrono::milliseconds(ParseDuration(arguments.timeout) / 1'000'000);
  options.memory = arguments.memory_mib << 20;
  if (TryParseJson(options.initial).is_discarded()) {
    throw UsageError("--initial '" + options.initial +
                     "' is not JSON: write 0, null or '\"text\"'");
  }
  return options;
}

struct Judged {
  RecordedRun run;  // its directory is "" if no files are to be written
  Judges judges;
  Judgement judgement;
  std::vector<std::string> notes;
};

/// A workload gets the run's settings, and may import a driver that was fetched for its target.
std::shared_ptr<const WorkloadFile> LoadFor(const RecordedRun& run, const std::string& file) {
  if (!run.test) return LoadWorkloadFile(file);
  const std::string store = FindTarget(run.test->target) != nullptr ? run.test->target : "";
  return LoadWorkloadFile(file, store, run.test->options.target_flags);
}

Judged JudgePath(const std::string& path, const CheckArguments& arguments, ReadOptions read,
                 CheckOptions options) {
  const std::string& model = arguments.model;
  const bool recorded = path != "-" && IsRun(path) && !MayBeFolder(read.format);
  RecordedRun run = recorded ? ReadRun(path) : RecordedRun{};
  SetFailoverLimits(arguments.max_rto, arguments.max_rpo, model.empty(), &run);
  const auto file = IsWorkloadPath(model) ? LoadFor(run, model) : nullptr;
  const auto& judging = model.empty() ? run.workload : file;
  const bool own = judging && judging->HasOwnCheck();
  read.records.for_own_model = own;
  read.records.model_takes_mismatch = own && std::ranges::count(judging->refusals, "mismatch") > 0;
  ReaderGuesses guesses;
  read.guesses = &guesses;
  if (!recorded) run.history = ReadAnyHistory(path, read);
  const bool names_keys = !run.test && (read.independent || !read.records.columns.empty());
  if (recorded && (names_keys || !read.spelling.usual()))
    run.history = ReadHistory(HistoryFile(run.directory), read);
  if (!guesses.initial.empty()) options.initial = guesses.initial;
  OpenQuestions open = ApplyReading(arguments.reading, &run, own);
  open.guesses = std::move(guesses);
  // The formats without times define their initial state.
  open.initial = !run.test && !own && run.history.real_time() && !read.records.has_initial &&
                 open.guesses.initial.empty();
  if (model.empty() && own && run.workload->JudgesByCode()) {
    if (arguments.execute_workload) run.workload = LoadFor(run, run.workload->path);
    if (!arguments.execute_workload) run.directory.clear();  // Its verdict must not be overwritten.
  }
  if (!model.empty()) {
    run.directory.clear();
  } else if (CheckersOf(run).empty()) {
    throw UsageError(path + ": cannot guess a model from its functions: give --model NAME");
  }
  Judges judges = model.empty() ? JudgesOf(run, options, arguments.consistency)
                  : file        ? JudgesOf(file, {}, arguments.consistency, options)
                                : JudgesOf({model}, arguments.consistency, options);
  if (arguments.reading != Reading()) judges.violation.clear();
  const auto began = std::chrono::steady_clock::now();
  Judgement judgement = model.empty() ? JudgeAndSummarize(run, judges) : Judge(run.history, judges);
  if (const std::string mistake = MistakeOfWorkload(judgement); !mistake.empty()) {
    throw WorkloadError(mistake);
  }
  for (const CheckResult& result : judgement.results) {
    const bool starved = result.data.contains(kMachineOutOfMemory);
    if (starved && judgement.verdict != Verdict::kInvalid) throw std::bad_alloc();
  }
  // A run without operations has no input that could be unused or misread.
  if (model.empty() && IsRunOnDirectory(run)) {
    return {std::move(run), std::move(judges), std::move(judgement), {}};
  }
  UnusedInput unused;
  if (!judgement.results.empty()) {
    unused = FindUnusedInput({options, read, open.guesses, !model.empty()}, run, judges,
                             judgement.results.front());
  }
  AddDoubt(unused.doubt, &judgement);
  if (unused.doubt.empty()) AddDoubts(run.history, open, &judges, &judgement);
  std::vector<std::string> notes = CheckNotes(model, run, judges, judgement);
  notes.insert(notes.end(), unused.notes.begin(), unused.notes.end());
  const std::string slow =
      NoteOnSlowCheck(judgement.verdict, std::chrono::steady_clock::now() - began, options.timeout,
                      CleaveIsOptimised());
  if (!slow.empty()) notes.push_back(slow);
  return {std::move(run), std::move(judges), std::move(judgement), std::move(notes)};
}

/// In `-c A B FILE`, the parser takes B for a path. Gives each word that follows such a list back
/// to it, if it is a name of its kind and not that of a history.
void ExtendLists(const CLI::App& command, CheckArguments* arguments) {
  std::vector<std::string> files, known;
  std::vector<std::string>* list = nullptr;
  size_t next = 0;
  for (const CLI::Option* option : command.parse_order()) {
    if (option->nonpositional()) {
      const bool levels = option->check_lname("consistency");
      list = levels                             ? &arguments->consistency
             : option->check_lname("anomalies") ? &arguments->options.anomalies
                                                : nullptr;
      known = levels ? PromiseNames() : TransactionAnomalyNames();
    } else if (next < arguments->files.size()) {
      const std::string& word = arguments->files[next++];
      const std::vector<std::string> names = CLI::detail::split(word, ',');
      std::error_code error;
      const bool name = std::ranges::count(known, names.at(0)) > 0 &&
                        !std::filesystem::is_regular_file(word, error) && !IsRun(word) &&
                        !IsJepsenRun(word);
      if (list != nullptr && name) {
        list->insert(list->end(), names.begin(), names.end());
      } else {
        list = nullptr;
        files.push_back(word);
      }
    }
  }
  files.insert(files.end(), arguments->files.begin() + static_cast<ptrdiff_t>(next),
               arguments->files.end());
  if (files.empty()) throw UsageError("path is missing: name a run directory or a history");
  arguments->files = std::move(files);
}

/// Any option that is not known to leave the question alone may change it.
void NoteQuestion(const CLI::App& command, CheckArguments* arguments) {
  for (const CLI::Option* option : command.parse_order()) {
    const auto is = [option](auto... names) { return (option->check_lname(names) || ...); };
    if (is("timeout", "memory")) {
      arguments->limits_search = true;
    } else if (option->nonpositional() && !is("json", "output", "report", "directory", "junit",
                                              "witness", "minimal", "execute-workload")) {
      arguments->asks_otherwise = true;
    }
  }
}

/// The files of a run have the answer to its own question.
bool ReplacesVerdict(const CheckArguments& arguments, const Judged& judged) {
  const bool gave_up = arguments.limits_search && judged.judgement.verdict == Verdict::kUnknown;
  return !judged.run.directory.empty() && !arguments.asks_otherwise && !gave_up;
}

int Check(const CheckArguments& arguments) {
  const std::string& model = arguments.model;
  if (!model.empty() && !IsWorkloadPath(model) && FindChecker(model) == nullptr) {
    throw UsageError(UnknownWord("model", model, CheckerNames()) + ", or a file such as ./" +
                     model + ".py");
  }
  CheckOptions options = OptionsFrom(arguments);
  const ReadOptions read{RequireFormat(arguments.format), arguments.independent, arguments.spelling,
                         arguments.records};
  const std::vector<std::string> paths = ExpandPaths(arguments.files, MayBeFolder(read.format));
  if (paths.size() > 1 && !(arguments.proofs.witness + arguments.proofs.minimal).empty()) {
    throw UsageError("--witness and --minimal take one history at a time");
  }
  RequireSpeedFor(paths);
  std::vector<Witness> witnesses;
  if (!arguments.proofs.witness.empty()) options.witnesses = &witnesses;
  HistoryReports reports(arguments.reports, paths.size());
  CheckPrinter printer(arguments.json);
  for (const std::string& path : paths) {
    try {
      const Judged judged = JudgePath(path, arguments, read, options);
      printer.Add(path, judged.judgement, judged.run.history);
      for (const std::string& note : judged.notes) {
        std::cerr << "  " << path << ": note: " << note << "\n";
      }
      printer.Write([&] {
        WriteProofs(arguments.proofs, judged.judgement, judged.run.history, witnesses,
                    judged.judges.options);
      });
      std::string report;
      printer.Write([&] { report = reports.Add(path, judged.run, judged.judgement); });
      if (ReplacesVerdict(arguments, judged)) {
        const std::vector<std::string> problems = WriteResults(judged.run, judged.judgement);
        for (const std::string& problem : problems) {
          std::cerr << "cleave: warning: " << problem << "\n";
        }
        if (report.empty() && problems.empty()) report = judged.run.directory / "report.html";
      }
      printer.Written(report);
    } catch (const std::exception& error) {
      const bool usage = dynamic_cast<const UsageError*>(&error) != nullptr;
      printer.AddFailure(path, ErrorInWords(error, path), usage ? kBadUsage : kUnreadable);
      reports.AddFailure(path, ErrorInWords(error));
    }
  }
  printer.Write([&] { reports.End(); });
  return printer.End();
}

}  // namespace

void AddCheck(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand("check", "Check a recorded run, or histories from files");
  auto arguments = std::make_shared<CheckArguments>();
  CheckOptions& options = arguments->options;
  command
      ->add_option("path", arguments->files,
                   "run directories, history files, glob patterns (quoted or not), or - for "
                   "standard input")
      ->required();
  command->add_option(
      "-m,--model", arguments->model,
      "the model to check files against: linearizable (cas-register), set, append (list-append), "
      "… (see `cleave list checkers`), or a workload file of your own; by default it is guessed "
      "from functions and values");
  command->add_flag(
      "--execute-workload", arguments->execute_workload,
      "check a run with the workload file that is stored in it; that executes its code");
  command
      ->add_option("-c,--consistency,--consistency-models", arguments->consistency,
                   "the consistency model: linearizable, sequential, causal, read-your-writes, "
                   "snapshot-isolation, read-committed, PL-3, …; for transactions also several, "
                   "with commas or blanks (default: what the run's test.json says, otherwise "
                   "linearizable, which is strict-serializable for transactions)")
      ->type_name("LEVEL")
      ->delimiter(',')
      ->allow_extra_args(false);  // see ExtendLists
  command
      ->add_option(
          "-a,--anomalies", options.anomalies,
          "transactions: more anomalies that must not occur, besides those that the models "
          "proscribe: G-single, lost-update, …")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_option("--max-rto", arguments->max_rto, "runs: as for `test`")->type_name("TIME");
  command->add_option("--max-rpo", arguments->max_rpo, "runs: as for `test`")->type_name("LOSS");
  command->add_flag("--wfr-keys", options.wfr_keys,
                    "transactions: assume that a transaction which reads a key and then writes it "
                    "writes a later version");
  command->add_flag("--sequential-keys", options.sequential_keys,
                    "transactions: assume that no process goes back to an older version of a key");
  command->add_flag("--linearizable-keys", options.linearizable_keys,
                    "transactions: assume that no transaction sees an older version of a key than "
                    "a transaction that finished before it began");
  command->add_option("-f,--format", arguments->format, "the format of the files: see below")
      ->capture_default_str();
  command->add_flag("--independent", arguments->independent,
                    "every value is [key value], as jepsen.independent writes it; values tagged "
                    "#jepsen.independent/tuple need no flag");
  AddReadingOptions(command, &arguments->reading);
  command
      ->add_option("--initial", options.initial,
                   "the initial value of registers and counters, as JSON")
      ->capture_default_str();
  command->add_flag("--nil-is-value", arguments->spelling.nil_is_value,
                    "EDN: a read of nil saw an empty register or set; by default it says nothing");
  command
      ->add_option("--value-field", arguments->spelling.field,
                   "JSON, EDN: the field that stands for value in the events that have it")
      ->type_name("NAME");
  AddRecordOptions(command, &arguments->records);
  command->add_option("--permits", options.permits, "semaphore: how many permits it has")
      ->capture_default_str();
  command
      ->add_option_function<std::string>(
          "--lease", [&options](const std::string& time) { options.lease = ParseDuration(time); },
          "lock: a holder counts only for this time after the call of its acquire")
      ->type_name("TIME");
  command
      ->add_option("--owner-field", options.owner_field,
                   "lock: the field of a value that names the holder in place of the process")
      ->type_name("NAME")
      ->capture_default_str();
  command->add_option("-o,--bank-total,--total-amount", options.bank_total,
                      "bank: the sum of all balances; by default that of the first read");
  command->add_flag("-n,--negative-balances,--allow-negative-balances", options.negative_balances,
                    "bank: allow balances below zero");
  command->add_option("-g,--group-size", options.group_size,
                      "long-fork: how many keys each read asks for; 0: any number");
  command->add_option("--witness", arguments->proofs.witness,
                      "if valid: write the order that proves it to this file, for cleave verify; "
                      "for transactions, one order for each isolation level");
  command->add_option("--minimal", arguments->proofs.minimal,
                      "if invalid: write the few operations that already have no valid order to "
                      "this file, as a history; for transactions, the fewest that show the "
                      "anomaly");
  command->add_option("--timeout", arguments->timeout, "time limit of a search; beyond it: unknown")
      ->capture_default_str();
  command->add_option("--memory", arguments->memory_mib, "MiB a search may use; beyond it: unknown")
      ->capture_default_str();
  command->add_flag("--json,--verbose", arguments->json, "print one JSON object per path");
  command
      ->add_option_function<std::string>(
          "-v,--output", [a = arguments.get()](const std::string& how) { a->json = how == "json"; },
          "json is --json")
      ->check(CLI::IsMember({"text", "json"}));
  command->add_option("--report", arguments->reports.page, "write the HTML report to this file");
  command->add_option("-d,--directory", arguments->reports.directory,
                      "write the HTML report of each history to this directory");
  command->add_option("--junit", arguments->reports.junit,
                      "write junit.xml to this file, with a test suite for each history");
  AddForeignOptions(command);
  command->footer(
      FormatHelp() +
      "In EDN, nil as the result of a read means that the result is unknown, as in Knossos. In\n"
      "JSON, null is a value.\n\n"
      "Prints a summary of each path on a terminal, otherwise a line PATH<TAB>true|false|unknown,\n"
      "with the reason indented on standard error. For a run directory of Cleave's it also writes\n"
      "results.json, report.html and junit.xml again, unless an option changes the question.\n"
      "The exit code is that of the worst path: 1 invalid, then 255 a path cannot be read\n"
      "or a file cannot be written, 254 bad usage, 2 unknown or vacuous, 0 all valid.\n\n"
      "Examples:\n"
      "  cleave check store/latest\n"
      "  cleave check --consistency sequential store/latest\n"
      "  cleave check --model cas-register history.edn\n"
      "  cleave check --model ./stream.py history.jsonl\n"
      "  cleave check --report report.html --junit junit.xml history.edn\n"
      "  cleave check --model cas-register --independent --initial 0 "
      "store/etcd/latest/history.edn\n"
      "  cleave check --model list-append 'histories/*.json' | grep -v true\n"
      "  cleave check --consistency snapshot-isolation history.edn\n"
      "  zcat history.edn.gz | cleave check --json -\n"
      "  cleave check --model fifo-queue --witness order.jsonl --minimal why.jsonl history.edn\n"
      "  cleave check --consistency serializable --witness order.jsonl history.edn");
  command->callback([action, arguments, command] {
    ExtendLists(*command, arguments.get());
    NoteQuestion(*command, arguments.get());
    *action = [arguments] { return Check(*arguments); };
  });
}

}  // namespace cleave
