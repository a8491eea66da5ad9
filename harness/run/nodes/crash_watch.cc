// See crash_watch.h. A fault explains only the end of a server that it struck. It never explains
// the end of the server that its healing started.
#include "harness/run/nodes/crash_watch.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/record/crash_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/asio.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/faults/membership_rules.h"
#include "harness/run/nodes/crash_evidence.h"
#include "harness/run/nodes/disk_room.h"
#include "harness/run/nodes/last_words.h"
#include "harness/run/spawn.h"

namespace cleave {
namespace {

/// A server that crashes so often in a row, each time so soon, will not recover.
constexpr int kHopelessStarts = 6;
constexpr std::chrono::seconds kEarlyCrash{20};
/// A start script ends right after its server, and that is one crash.
constexpr std::chrono::seconds kTimeToFollowWorker{1};

bool MentionsAny(const std::string& words, std::initializer_list<const char*> texts) {
  return std::ranges::any_of(
      texts, [&](const char* text) { return strcasestr(words.c_str(), text) != nullptr; });
}

/// No clean shutdown ends with one of these.
bool IsCrashSignal(int signal) {
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

struct MemoryErrorText {
  std::string_view text;
  /// Other texts are too common for that. They only say what an exit or a failure was.
  bool is_failure;
};

constexpr MemoryErrorText kMemoryErrorTexts[] = {
    {"panic: runtime error: ", true},  // Go
    {"[signal SIGSEGV: ", true},
    {"fatal error: concurrent map ", true},
    {"WARNING: DATA RACE", true},
    {"A fatal error has been detected by the Java Runtime Environment", true},
    {"ERROR: AddressSanitizer", true},
    {"WARNING: MemorySanitizer", true},
    {"WARNING: ThreadSanitizer", true},
    {"SUMMARY: UndefinedBehaviorSanitizer", true},
    {"*** stack smashing detected ***", true},  // glibc
    {"*** buffer overflow detected ***", true},
    {"terminated by signal 11", true},  // a supervisor, whose worker may load no library of ours
    {"exited on signal 11", true},
    {"double free or corruption", false},
    {"free(): invalid ", false},
    {"free(): double free", false},
    {"malloc(): corrupted", false},
    {"malloc(): invalid ", false},
    {"corrupted size vs. prev_size", false},
    {"invalid memory address or nil pointer dereference", false},  // a panic that Go caught
    {"Segmentation fault", false},
    {"got signal 11", false},          // MySQL and MariaDB
    {"crashed by signal: 11", false},  // Redis
};

/// The handlers of Redis, MySQL and Python print these when they begin to report an abort.
constexpr std::string_view kTextsOfAbort[] = {"=== ASSERTION FAILED", "Guru Meditation",
                                              "crashed by signal: 6", "got signal 6 ",
                                              "Fatal Python error: Aborted"};

/// The signal, also if a shell reports it as the code 128 + signal; otherwise 0.
int SignalBehind(ServerExit exit) {
  return exit.code > 128 && exit.code < 160 ? exit.code - 128 : exit.signal;
}

ExitKind KindOfExit(ServerExit exit) {
  const int signal = SignalBehind(exit);
  if (signal == SIGSEGV || signal == SIGFPE) return ExitKind::kMemoryError;
  if (signal == 0) return exit.code == 0 ? ExitKind::kStopped : ExitKind::kError;
  const bool told = signal == SIGKILL || signal == SIGTERM || signal == SIGINT ||
                    signal == SIGHUP || signal == SIGQUIT;
  return told ? ExitKind::kStopped : ExitKind::kAborted;
}

/// The row for a line that reports a memory error; nullptr for any other line.
const MemoryErrorText* MemoryErrorIn(const std::string& line) {
  // GCC's UBSan prints only "store.cc:12:7: runtime error: …".
  static constexpr MemoryErrorText kUndefined = {": runtime error: ", true};
  for (const MemoryErrorText& known : kMemoryErrorTexts) {
    if (line.contains(known.text)) return &known;
  }
  const size_t at = line.find(kUndefined.text);
  if (at == std::string::npos) return nullptr;
  const std::string_view place(line.data(), at);
  const std::string_view file = place.substr(0, place.find_last_not_of("0123456789:") + 1);
  const bool of_source = file.ends_with(".c") || file.ends_with(".cc") || file.ends_with(".cpp") ||
                         file.ends_with(".h") || file.ends_with(".hpp");
  return of_source && file.size() < place.size() ? &kUndefined : nullptr;
}

/// Whether a shell says that one of its commands has died of SIGSEGV. A static program loads no
/// library of ours, so nothing else shows that. Bash prints "start.sh: line 3: 17 Segmentation …".
bool IsShellsReportOfSegfault(std::string_view line) {
  constexpr std::string_view kWords = "Segmentation fault";
  const size_t at = line.find(kWords);
  if (at == std::string_view::npos) return false;
  if (at == 0) return line == kWords || line.substr(kWords.size()) == " (core dumped)";
  const size_t place = line.substr(0, at).rfind(": line ");
  return place != std::string_view::npos &&
         line.find_first_not_of("0123456789: ", place + std::strlen(": line ")) == at;
}

/// Whether the target declares an exit that such a report goes with.
bool IsDeclared(const Program& program, const std::string& report) {
  return std::ranges::any_of(program.exits, [&](const ExpectedExit& exit) {
    return exit.log.empty() ? exit.signal == SIGSEGV : report.contains(exit.log);
  });
}

}  // namespace

void CrashWatch::Starts(const Node& node, const Program& program) {
  lives_.erase(&node);
  interrupted_.erase(&node);
  if (!program.server) return;
  if (at_start) at_start(node, program);
  Life& life = lives_[&node];
  life.program = program;
  life.log_begins = SizeOfLog(node.log_directory() / program.log);
  life.backtraces = life.workers_read = SizeOfLog(node.log_directory() / kBacktracesFile);
  life.interruptions = SizeOfLog(node.log_directory() / kInterruptedCallsFile);
  life.logs = ServerLogs(node.log_directory(), program.log);
  NoteFaults();
}

void CrashWatch::NoteFaults() {
  if (nemesis_ == nullptr) return;
  for (auto& [node, life] : lives_) life.excuses.Note(*nemesis_, node->name());
}

std::string CrashWatch::FaultBehind(const Node& node, const Life& life, ExitKind ending) const {
  return nemesis_ == nullptr ? "" : life.excuses.FaultBehind(*nemesis_, node.name(), ending);
}

void CrashWatch::Ended(const Node& node, ServerExit exit, bool asked) {
  const auto found = lives_.find(&node);
  if (found == lives_.end()) return;
  Life& life = found->second;
  NoteFaults();
  ReadLogs(node, life, true);
  const Streak before = std::exchange(streaks_[&node], {});
  const bool executed = exit.code >= 0 || exit.signal != 0;
  const bool recorded =
      executed && (!asked || IsCrashSignal(exit.signal) || SignalBehind(exit) == SIGSEGV);
  const bool same_crash = recorded && life.worker && life.worker->signal == SignalBehind(exit);
  if (life.worker && !same_crash && !(asked && life.aborted_first)) RecordWorkerCrash(node, life);
  if (recorded) {
    Json event = Json::object();
    if (exit.signal != 0) event["signal"] = exit.signal;
    if (exit.signal == 0) event["code"] = exit.code;
    event["file"] = life.program.log;
    const std::string words =
        QuoteLastWords(node.log_directory() / life.program.log, life.log_begins);
    event["log"] = words;
    ExitKind ending = KindOfExit(exit);
    if (life.memory_error && ending != ExitKind::kStopped) ending = ExitKind::kMemoryError;
    // Cleave's signal has reached a handler of a crash, which may have scrambled the memory.
    if (asked && life.aborted_first) ending = std::min(ending, ExitKind::kAborted);
    const std::string fault = FaultBehind(node, life, ending);
    const char* cause = fault.empty() ? CauseOf(node, life, exit, ending) : "fault";
    if (cause == std::string_view("crash")) cause = WhoElse(node, life, ending, words);
    if (cause == std::string_view("interrupted")) interrupted_.insert(&node);
    const auto now = std::chrono::steady_clock::now();
    if (!life.served && now - life.began < kEarlyCrash && cause == std::string_view("crash"))
      streaks_[&node] = {before.count + 1, before.count > 0 ? before.first : life.began, now};
    Record(node, cause, fault, ending, std::move(event));
  }
  lives_.erase(found);
}

void CrashWatch::Served(const Node& node) {
  if (const auto life = lives_.find(&node); life != lives_.end()) life->second.served = true;
}

void CrashWatch::TakeOperation(const Node& node, const Event& event) {
  const auto found = lives_.find(&node);
  if (found == lives_.end() || found->second.served) return;
  Life& life = found->second;
  life.asked = life.asked || event.type == EventType::kInvoke;
  life.served = life.asked && event.type == EventType::kOk && event.node == node.name();
}

bool CrashWatch::LastStartCrashed(const Node& node) const {
  return streaks_.contains(&node) && streaks_.at(&node).count > 0;
}

bool CrashWatch::CrashedAtStart(const Node& node) const {
  return LastStartCrashed(node) && !node.Running();
}

bool CrashWatch::DiesAtEveryStart(const Node& node, std::chrono::nanoseconds least) const {
  if (!CrashedAtStart(node)) return false;
  const Streak& streak = streaks_.at(&node);
  return streak.count >= kHopelessStarts && streak.last - streak.first >= least;
}

const char* CrashWatch::CauseOf(const Node& node, const Life& life, ServerExit exit,
                                ExitKind ending) const {
  const std::string words =
      Join(LastWords(node.log_directory() / life.program.log, life.log_begins), "\n");
  const auto* rules = target_.membership_rules();
  std::vector<ExpectedExit> exits = life.program.exits;
  if (rules != nullptr) std::ranges::copy(rules->ExitsOfOutsider(node), std::back_inserter(exits));
  for (const ExpectedExit& expected : exits) {
    if (expected.code >= 0 && expected.code != exit.code) continue;
    if (expected.signal != 0 && expected.signal != exit.signal) continue;
    if (words.contains(expected.log)) return "design";
  }
  if (SignalBehind(exit) == SIGKILL) return "outside";
  const bool orderly = exit.signal == 0 && ending != ExitKind::kMemoryError;
  return orderly && !target_.MustRecover(node) ? "design" : "crash";
}

const char* CrashWatch::WhoElse(const Node& node, const Life& life, ExitKind ending,
                                const std::string& words) {
  if (ending == ExitKind::kMemoryError) return "crash";
  const bool complains = MentionsAny(words, {"no space left", "ENOSPC", "quota exceeded"});
  if (!FullDisk(complains).empty()) return "environment";
  const bool held = SizeOfLog(node.log_directory() / kInterruptedCallsFile) > life.interruptions;
  const bool says = MentionsAny(words, {"interrupted system call", "InterruptedError"}) ||
                    words.contains("EINTR");
  return held && says ? "interrupted" : "crash";
}

const std::string& CrashWatch::FullDisk(bool server_complains) {
  if (!full_disk_.empty() || disk_.empty()) return full_disk_;
  if (const std::string lack = LackOfRoom(disk_, server_complains); !lack.empty()) {
    full_disk_ =
        Format("the disk of the results has {}. Make room, or choose another --store", lack);
  } else if (const std::string rest = LackOfRoom(data_, server_complains); !rest.empty()) {
    full_disk_ =
        Format("the disk of the servers' data has {}. Make room, or set XDG_STATE_HOME", rest);
  }
  return full_disk_;
}

void CrashWatch::RestartInterrupted(const asio::any_io_executor& executor, Cluster& cluster) {
  for (const auto& node : cluster.nodes()) {
    if (interrupted_.erase(node.get()) == 0 || node->Running()) continue;
    // If this start fails, the recovery makes the next one, and reports its error.
    Spawn(executor, "the start of an interrupted server", target_.Start(*node));
  }
}

void CrashWatch::ReadLogs() {
  NoteFaults();
  for (auto& [node, life] : lives_) {
    ReadLogs(*node, life, false);
    const auto since = std::chrono::steady_clock::now() - life.worker_noticed;
    if (life.worker && since >= kTimeToFollowWorker) RecordWorkerCrash(*node, life);
  }
}

void CrashWatch::ReadLogs(const Node& node, Life& life, bool ended) {
  bool segfault = false;
  life.logs.Read(ended, [&](const ServerLogLine& line) {
    segfault = segfault || IsShellsReportOfSegfault(line.text);
    TakeLine(node, life, line);
  });
  LookForWorkerCrash(node, life);
  if (!segfault || life.worker) return;
  life.worker = WorkerCrash{"a command of its script", SIGSEGV};
  life.worker_noticed = std::chrono::steady_clock::now();
}

void CrashWatch::LookForWorkerCrash(const Node& node, Life& life) {
  for (const WorkerCrash& crash : ReadWorkerCrashes(node.log_directory(), &life.workers_read)) {
    // The C library aborts when it finds a corrupted heap.
    const bool of_memory = KindOfExit({.signal = crash.signal}) == ExitKind::kMemoryError ||
                           (crash.signal == SIGABRT && life.memory_error);
    if (!of_memory || life.worker) continue;
    life.worker = crash;
    life.worker_noticed = std::chrono::steady_clock::now();
  }
}

void CrashWatch::RecordWorkerCrash(const Node& node, Life& life) {
  const std::optional<WorkerCrash> crash = std::exchange(life.worker, std::nullopt);
  const std::string fault = FaultBehind(node, life, ExitKind::kMemoryError);
  if (!crash || !life.logged.insert(fault).second) return;
  const char* cause =
      fault.empty() ? CauseOf(node, life, {.signal = crash->signal}, ExitKind::kMemoryError)
                    : "fault";
  if (cause == std::string_view("design")) life.logged.erase(fault);  // It must hide no failure.
  // The member "failure" says that the server has lived on.
  const std::string program = std::filesystem::path(crash->program).filename();
  Record(node, cause, fault, ExitKind::kMemoryError,
         {{"failure", NameOfSignal(crash->signal)},
          {"worker", program},
          {"file", life.program.log},
          {"log", QuoteLastWords(node.log_directory() / life.program.log, life.log_begins)}});
}

void CrashWatch::TakeLine(const Node& node, Life& life, const ServerLogLine& line) {
  const auto in_line = [&line](std::string_view text) {
    return line.text.contains(text);
  };
  if (!life.memory_error && std::ranges::any_of(kTextsOfAbort, in_line)) life.aborted_first = true;
  const auto declared = std::ranges::find_if(life.program.failures, in_line);
  const MemoryErrorText* known = MemoryErrorIn(line.text);
  bool of_memory = known != nullptr;
  std::string failure = declared != life.program.failures.end() ? *declared : "";
  if (failure.empty() && !of_memory) return;
  // A failure that is repeated must fill neither the history nor the time.
  const ExitKind seems = of_memory ? ExitKind::kMemoryError : ExitKind::kAborted;
  if ((!of_memory || life.memory_error) && life.logged.contains(FaultBehind(node, life, seems))) {
    return;
  }
  const std::string report = QuoteLogFrom(line.content, line.offset);
  // A bad disk makes a SIGBUS of the access to a mapped file, and runtimes report that alike.
  of_memory =
      of_memory && !report.contains("SIGBUS") && !IsDeclared(life.program, report);
  life.memory_error = life.memory_error || of_memory;
  if (failure.empty() && of_memory && known->is_failure) failure = known->text;
  const ExitKind ending = of_memory ? ExitKind::kMemoryError : ExitKind::kAborted;
  const std::string fault = FaultBehind(node, life, ending);
  if (failure.empty() || !life.logged.insert(fault).second) return;
  Record(node, fault.empty() ? WhoElse(node, life, ending, report) : "fault", fault, ending,
         {{"failure", Redact(failure)}, {"file", line.file}, {"log", report}}, &line);
}

void CrashWatch::Record(const Node& node, const char* cause, const std::string& fault,
                        ExitKind ending, Json event, const ServerLogLine* line) const {
  event["node"] = node.name();
  event["cause"] = cause;
  if (!fault.empty()) event["fault"] = fault;
  const Life& life = lives_.at(&node);
  const auto age = std::chrono::steady_clock::now() - life.began;
  AddCrashEvidence(node.log_directory(), life.backtraces, age, &event);
  const std::filesystem::path log = line ? line->content : node.log_directory() / life.program.log;
  const uint64_t begin = line ? line->offset : life.log_begins;
  for (const std::string& frame : FramesOfReport(ReportOfCrash(log, begin))) {
    event["frames"].push_back(Redact(frame));
  }
  if (!fault.empty() && event.contains("log")) {
    // The error that shows whether the fault is the cause may stand at the end of a long line.
    const std::string whole =
        line ? QuoteLogFrom(log, begin, kWholeLines) : QuoteLastWords(log, begin, kWholeLines);
    if (event["log"] != whole) event["whole-log"] = whole;
  }
  if (ending == ExitKind::kMemoryError) event["memory-error"] = true;
  if (nemesis_ != nullptr) event["active"] = nemesis_->Active();
  record_(std::move(event));
}

}  // namespace cleave
