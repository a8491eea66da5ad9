// See fault_trials.h. A new fault needs no row here: it is then injected with parameters of its own
// choice, and its own evidence counts. A row adds what an ordinary program notices.
#include "harness/commands/doctor/fault_trials.h"

#include <sys/mount.h>

#include <cstdio>
#include <iostream>
#include <ranges>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/commands/doctor/controller_trials.h"
#include "harness/commands/doctor/trial_cluster.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/mechanisms.h"
#include "harness/run/faults/deletable_pod.h"
#include "harness/run/run_until_done.h"
#include "harness/run/sleep.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr int kFailed = 255;
constexpr std::chrono::seconds kRecovery{15};
constexpr const char* kScratch = "/tmp";

struct Noticed {
  bool felt = false;
  std::string words;
};

struct FaultTrial {
  const char* fault;
  const char* parameters;  // JSON
  const char* asked;
  asio::awaitable<Noticed> (*look)(TrialCluster&);
};

std::string Print(const char* format, double number) {
  char text[100];
  std::snprintf(text, sizeof text, format, number);
  return text;
}

/// What n1 notices when it sends n2 datagrams. `felt` sees the figures.
asio::awaitable<Noticed> Ping(TrialCluster& cluster, std::string question, const char* words,
                              const char* figure, bool (*felt)(double)) {
  const Json pings = co_await cluster.Ask(std::move(question));
  if (!pings.is_object()) co_return Noticed{false, "n1 did not answer"};
  const double seen = pings.at(figure).get<double>();
  co_return Noticed{felt(seen), Print(words, seen)};
}

asio::awaitable<Noticed> Silence(TrialCluster& cluster) {
  const Json time = co_await cluster.Ask("time", milliseconds(300));
  co_return Noticed{time.is_null(), time.is_null() ? "it does not answer" : "it answers"};
}

asio::awaitable<Noticed> BusyProgram(TrialCluster& cluster) {
  const Json share = co_await cluster.Ask("spin");
  const double percent = share.is_number() ? 100 * share.get<double>() : 100;
  co_return Noticed{percent < 50, Print("a busy program ran %.1f %% of the time", percent)};
}

asio::awaitable<Noticed> Restarts(TrialCluster& cluster) {
  const Json restarts = co_await cluster.Ask("restarts");
  const bool felt = restarts.is_number() && restarts > 0;
  co_return Noticed{
      felt, felt ? "the server lost a process and started it again" : "the server lost no process"};
}

asio::awaitable<Noticed> Version(TrialCluster& cluster) {
  const Json version = co_await cluster.Ask("version");
  co_return Noticed{version == 2, "version " + DumpJson(version) + " answers"};
}

asio::awaitable<Noticed> Connection(TrialCluster& cluster) {
  const Json works = co_await cluster.Ask("connection/n2");
  co_return Noticed{works == false, works == false ? "its connection broke" : "it got an answer"};
}

asio::awaitable<Noticed> DiskError(TrialCluster& cluster) {
  const Json disk = co_await cluster.Ask("disk");
  const std::string error = disk.is_object() ? disk["error"] : Json("");
  co_return Noticed{!error.empty(), error.empty() ? "a file was written" : "writing: " + error};
}

asio::awaitable<Noticed> DiskTime(TrialCluster& cluster) {
  const Json disk = co_await cluster.Ask("disk");
  const double ms = disk.is_object() ? disk["ms"].get<double>() : 0;
  co_return Noticed{ms >= 50, Print("opening, writing and syncing a file took %.0f ms", ms)};
}

asio::awaitable<Noticed> AtCall(TrialCluster& cluster) {
  const Json disk = co_await cluster.Ask("disk");
  co_return Noticed{disk.is_null(), disk.is_null() ? "it died while it saved a file" : "it lives"};
}

/// Programs cannot notice it. The disk's own evidence counts what it has not synced.
asio::awaitable<Noticed> Sync(TrialCluster& cluster) {
  const Json disk = co_await cluster.Ask("disk");
  co_return Noticed{disk.is_object(), "a sync returned, and nothing was synced"};
}

asio::awaitable<Noticed> WallClock(TrialCluster& cluster) {
  const auto now = [] {
    const auto time = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration<double, std::milli>(time).count();
  };
  const double before = now(), skew = 1000 * cluster.skew();
  const Json time = co_await cluster.Ask("time");
  const double seen =
      time.is_number() ? 1000 * time.get<double>() - (before + now()) / 2 - skew : 0;
  co_return Noticed{seen > 400 && seen < 600, Print("its programs see %+.1f ms", seen)};
}

constexpr const char* kFromN1 = R"({"groups":[["n1"],[]]})";  // Try adds the others
constexpr const char* kOnN1 = R"({"nodes":["n1"]})";

const FaultTrial kTrials[] = {
    {"partition", kFromN1, "n1 cut off",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets came back", "answers",
                   [](double answers) { return answers == 0; });
     }},
    {"delay", R"({"ms":10,"jitter-ms":0})", "10 ms each way",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/50/0", "%.1f ms round trip", "ms",
                   [](double ms) { return ms >= 20; });
     }},
    {"loss", R"({"percent":50})", "50 % each way",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets came back", "answers",
                   [](double answers) { return answers > 0 && answers < 60; });
     }},
    {"duplicate", R"({"percent":100})", "100 % each way",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "100 packets came back as %.0f", "answers",
                   [](double answers) { return answers > 200; });
     }},
    {"reorder", R"({"percent":50,"ms":10})", "50 % held back for 10 ms",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets were overtaken", "overtaken",
                   [](double overtaken) { return overtaken > 0; });
     }},
    {"corrupt", R"({"percent":50})", "50 % each way",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets came back with a right checksum",
                   "answers", [](double answers) { return answers > 0 && answers < 60; });
     }},
    {"rate", R"({"kbit":1000})", "1 Mbit/s",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/50/1000", "50 kB came back after %.2f s", "seconds",
                   [](double seconds) { return seconds > 0.35; });
     }},
    {"reset", R"({"links":["n1>n2"],"percent":100})", "what n1 sends to n2", Connection},
    {"flap", R"({"ms":20})", "up or down for at most 20 ms",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets came back", "answers",
                   [](double answers) { return answers > 0 && answers < 100; });
     }},
    {"hold", R"({"links":["n2>n1"]})", "what n2 sends to n1",
     [](TrialCluster& cluster) {
       return Ping(cluster, "ping/n2/100/0", "%.0f of 100 packets came back", "answers",
                   [](double answers) { return answers == 0; });
     }},
    {"pause", kOnN1, "n1", Silence},
    {"cpu", R"({"nodes":["n1"],"percent":20})", "n1 gets 20 %", BusyProgram},
    {"kill", kOnN1, "n1", Silence},
    {"oom-kill", kOnN1, "n1", Restarts},
    {"shutdown", kOnN1, "n1", Silence},
    {"replace", kOnN1, "n1", Silence},
    {"upgrade", kOnN1, "n1 from version 1 to 2", Version},
    {"power-loss", kOnN1, "n1", Silence},
    {"disk-full", kOnN1, "n1", DiskError},
    {"disk-errors", R"({"nodes":["n1"],"percent":100})", "n1, each operation", DiskError},
    {"disk-slow", R"({"nodes":["n1"],"ms":50})", "n1, 50 ms for each operation", DiskTime},
    {"disk-lies", kOnN1, "n1", Sync},
    {"damage", R"({"nodes":["n1"],"kind":"flip"})", "one bit of n1", Silence},
    {"clock", R"({"nodes":["n1"],"change":"jump","ms":500})", "n1 +500 ms", WallClock},
    {"crash-point", R"({"nodes":["n1"],"how":"kill","call":"sync"})", "n1, before a sync", AtCall},
    {"error-point", R"({"nodes":["n1"],"how":"eio","call":"sync"})", "n1, one sync", DiskError},
    {"stall-point", R"({"nodes":["n1"],"call":"sync","ms":100})", "n1, one sync", DiskTime},
};

const FaultTrial* TrialOf(const std::string& fault) {
  for (const FaultTrial& trial : kTrials) {
    if (trial.fault == fault) return &trial;
  }
  return nullptr;
}

/// Injects the fault, looks, and heals it. Throws with what went wrong.
asio::awaitable<std::string> Try(TrialCluster& cluster, const std::string& fault) {
  if (WorksOnController(*FindFault(fault))) co_return co_await TryOnController(cluster, fault);
  const auto require = [](const Completion& done, const char* step) {
    if (!done.error.empty()) throw std::runtime_error(std::string(step) + ": " + done.text);
  };
  const FaultTrial* trial = TrialOf(fault);
  Json parameters = trial != nullptr ? ParseJson(trial->parameters) : Json();
  for (int i = 2; i <= cluster.nodes() && parameters.contains("groups"); ++i) {
    parameters["groups"][1].push_back("n" + std::to_string(i));
  }
  if (!cluster.answers()) trial = nullptr;
  const Completion start = co_await cluster.Do("start-" + fault, parameters);
  require(start, "injecting");
  Noticed noticed{true, ""};
  if (trial != nullptr) {
    noticed = co_await trial->look(cluster);
  } else {
    co_await Sleep(milliseconds(cluster.answers() ? 1000 : 3000));
  }
  const auto begin = steady_clock::now();
  const Completion stop = co_await cluster.Do("stop-" + fault);
  require(stop, "healing");
  const Json& evidence = stop.value.at("evidence");
  std::string words = DescribeFault(fault, start.value) + " took effect";
  if (trial != nullptr) words = trial->asked + (": " + noticed.words);
  if (!noticed.felt) throw std::runtime_error("not felt: " + words);
  if (evidence.value("effective", Json()) != true || evidence.value("healed", Json()) != true) {
    throw std::runtime_error("its evidence says: " + DumpJson(evidence));
  }
  std::string wrong = co_await cluster.WhatIsWrong();
  while (!wrong.empty() && steady_clock::now() - begin < kRecovery) {
    co_await Sleep(milliseconds(5));
    wrong = co_await cluster.WhatIsWrong();
  }
  if (!wrong.empty()) throw std::runtime_error(words + "; not healed: " + wrong);
  co_return words + "; healed in " + Duration((steady_clock::now() - begin).count());
}

asio::awaitable<void> TryOn(TrialCluster& cluster, std::string fault, std::string* words) {
  *words = co_await Try(cluster, fault);
}

}  // namespace

void PrintFault(const char* state, const std::string& fault, const std::string& words) {
  constexpr size_t kWidth = 17;
  const std::string name = fault + std::string(kWidth - std::min(kWidth - 1, fault.size()), ' ');
  std::cout << "  " << state << "  " << name << words << std::endl;
}

int TryAll(asio::io_context& io, const std::vector<std::string>& faults,
           const std::function<std::unique_ptr<TrialCluster>()>& make) {
  int code = 0;
  std::unique_ptr<TrialCluster> cluster;
  for (const std::string& fault : faults) {
    if (!cluster) {
      cluster = make();
      RunUntilDone(io, cluster->Start());
    }
    try {
      std::string words;
      RunUntilDone(io, TryOn(*cluster, fault, &words));
      PrintFault("works  ", fault, words);
    } catch (const std::exception& error) {
      PrintFault("FAILED ", fault, error.what());
      cluster.reset();
      code = kFailed;
    }
  }
  return code;
}

std::vector<std::string> FaultsWithTrials() {
  std::vector<std::string> names;
  for (const FaultTrial& trial : kTrials) names.emplace_back(trial.fault);
  return names;
}

int TryFaults() {
  std::vector<const FaultInfo*> possible;
  for (const FaultInfo& fault : Faults()) {
    if (fault.needs == kNeedsPods) continue;    // No machine could offer it.
    if (fault.Has(kForcesElections)) continue;  // A storm needs the clients of a test.
    const std::string why = WhyImpossible(fault);
    if (why.empty()) possible.push_back(&fault);
    if (!why.empty()) PrintFault("MISSING", fault.name, why);
  }
  return EnterPrivateNamespaces([&possible] {
    try {
      // Nothing of it is left on the disk, however this process ends.
      Checked(mount("tmpfs", kScratch, "tmpfs", 0, nullptr), "mounting a tmpfs");
      asio::io_context io;
      const auto names = possible | std::views::transform(&FaultInfo::name);
      return TryAll(io, std::ranges::to<std::vector>(names), [&] {
        return std::make_unique<TrialCluster>(
            MakeLocalCluster(io, ClusterFor(possible, 3, kScratch)));
      });
    } catch (const std::exception& error) {
      std::cerr << "cleave: the trials need a cluster and perl (package perl): " << error.what()
                << "\n";
      return kFailed;
    }
  });
}

}  // namespace cleave
