// Defines the options of `cleave test` with their help, and turns them into TestOptions and back.
#include "harness/cli/test_arguments.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/suggest.h"
#include "harness/cli/target_arguments.h"
#include "harness/cli/target_help.h"
#include "harness/controller/connect_plan.h"
#include "harness/controller/mechanisms.h"
#include "harness/controller/plan.h"
#include "harness/controller/play_sequences.h"
#include "harness/controller/remote_plan.h"
#include "harness/history/requested_fault.h"
#include "harness/run/store_url.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences.h"
#include "targets/registry.h"

namespace cleave {
namespace {

std::vector<std::string> SplitCommas(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, ',');) {
    if (!part.empty()) parts.push_back(part);
  }
  return parts;
}

int NodesOf(const TestArguments& arguments, const TargetInfo& target) {
  if (arguments.nodes) return *arguments.nodes;
  const std::string& urls = arguments.options.connect;
  const size_t servers = urls.empty() ? 0 : ParseStoreUrls(urls).size();
  // With --cluster, one URL serves all machines.
  if (servers > (arguments.options.cluster.empty() ? 0U : 1U)) return static_cast<int>(servers);
  const int only = OnlyNodes(target, arguments.flags);
  if (!arguments.options.cluster.empty()) {
    const ClusterFile& file = ClusterFileAt(arguments.options.cluster);
    if (only == 0 || file.running()) return static_cast<int>(file.machines.size());
  }
  return only > 0 ? only : arguments.options.nodes;
}

std::vector<std::string> UsualFaults(int nodes) {
  std::vector<std::string> faults = {"partition", "kill", "pause"};
  if (nodes == 1) faults.erase(faults.begin());  // one node has no links to cut
  return faults;
}

/// The faults that --nemesis names. Adds a warning for each fault of a package that this machine
/// cannot inject.
std::vector<std::string> FaultsOf(const std::string& nemesis, TestOptions* options) {
  std::vector<std::string> words = SplitCommas(nemesis);
  for (std::string& word : words) {
    if (word == "all" && OnlyConnects(*options)) word = "clients";
  }
  std::copy_if(words.begin(), words.end(), std::back_inserter(options->packages), IsPackage);
  std::vector<std::string> faults =
      ExpandPackages(words, options->nodes, [options](const FaultInfo& fault) {
        if (!options->cluster.empty()) return true;  // ConnectCluster asks the machines.
        if (OnlyConnects(*options)) return WorksOnController(fault);
        const std::string why = WhyImpossible(fault);
        if (!why.empty()) {
          options->warnings.push_back("the fault " + fault.name +
                                      " is left out, because this machine lacks " + why);
        }
        return why.empty();
      });
  if (!faults.empty() || words.empty()) return faults;
  if (OnlyConnects(*options)) {
    throw UsageError("--nemesis " + nemesis + " is impossible with --connect, because it needs " +
                     "the store's machines (--cluster); --nemesis clients is possible");
  }
  throw UsageError("none of the faults of --nemesis " + nemesis + " is possible here" +
                   (options->warnings.empty() ? " on --nodes " + std::to_string(options->nodes)
                                              : ":\n" + Join(options->warnings, "\n")));
}

/// The default faults come in the usual sequences, unless an option gives them another rhythm, or
/// the run is too short to wait for the store.
void AddSequences(const TestArguments& arguments, const TargetInfo& target, TestOptions* options) {
  const bool usual = options->schedule.empty() && !arguments.nemesis && !options->nemesis.empty();
  const bool rhythm = !arguments.nemesis_interval.empty() || ParseDuration(arguments.calm) > 0 ||
                      options->nemesis_overlap != TestOptions{}.nemesis_overlap ||
                      !options->during.empty();
  if (arguments.sequences) {
    if (*arguments.sequences != "none") options->sequences = SplitCommas(*arguments.sequences);
    if (!options->sequences.empty() && !arguments.nemesis) {
      options->nemesis = FaultsOfSequences(target, *options);
    }
  } else if (usual && !rhythm &&
             (options->time_limit == 0 || options->time_limit >= 10 * kSecond)) {
    options->sequences = {kUsualSequences};
  }
  if (usual) LeaveOutAvoided(target, options);
  // The reads of spare clients would not count for --ops.
  options->keep_asking =
      arguments.keep_asking.value_or(!options->sequences.empty() && options->ops == 0);
}

/// Turns "damage:flip" into "damage:flip-beyond-quorum".
void GoBeyondQuorum(std::vector<std::string>* faults) {
  bool damage = false;
  for (std::string& word : *faults) {
    const RequestedFault requested(word);
    if (requested.fault != "damage") continue;
    damage = true;
    if (word.ends_with("beyond-quorum")) continue;
    word += requested.shape ? "-beyond-quorum" : ":beyond-quorum";
  }
  if (!damage) throw UsageError("--beyond-quorum needs --nemesis damage");
}

void AddRunGroup(CLI::App* command, TestArguments* a) {
  TestOptions& o = a->options;
  command->option_defaults()->group("Run");
  command->add_option("--time-limit", a->time_limit, "length of the main phase (30s, 5m)")
      ->capture_default_str();
  command->add_option("--ops", o.ops, "end the main phase after this many operations; 0: no limit")
      ->capture_default_str();
  command->add_option("--nodes", a->nodes,
                      "nodes of the cluster (default: " + std::to_string(o.nodes) +
                          ", or the only number that the target runs on)");
  command->add_option("--seed", o.seed, "decides every random choice of the run")
      ->capture_default_str();
  command->add_option("--store", o.store, "directory for the runs")->capture_default_str();
  command->add_flag("--capture", o.capture,
                    "write every packet of a node into nodes/NODE/packets.pcap, for Wireshark");
  command
      ->add_option("--connect", o.connect,
                   "test a store that is running, in a schema or under a key prefix of the run's "
                   "own; commas separate its nodes; no faults unless --nemesis names some")
      ->check([](const std::string& url) { return url.empty() ? "the URL is empty" : ""; })
      ->type_name("URL");
  command
      ->add_option(
          "--cluster", o.cluster,
          "run on the ssh hosts or containers that this file names; --nodes takes the first ones")
      ->type_name("FILE");
  command->add_flag("--yes,-y", o.yes, "do not ask before using a running store or other machines");
  command->add_flag("--quiet", o.quiet, "no progress line");
}

void AddWorkloadGroup(CLI::App* command, TestArguments* a) {
  TestOptions& o = a->options;
  command->option_defaults()->group("Workload");
  command->add_option("--workload", a->workload,
                      "what the clients do: see `cleave list workloads` (default: register, or "
                      "the first that the target offers)");
  command->add_option("--concurrency", o.concurrency, "concurrent clients")->capture_default_str();
  command->add_option("--rate", o.rate, "operations per second over all clients; 0: no limit")
      ->capture_default_str();
  command->add_option("--op-timeout", a->op_timeout, "how long a client waits for an answer")
      ->capture_default_str();
  command->add_flag_function(
      "--keep-asking,!--no-keep-asking", [a](int64_t count) { a->keep_asking = count > 0; },
      "one client of a node that is cut off or paused keeps reading (the default with sequences)");
  command
      ->add_option("--key-count", o.key_count,
                   "independent keys at once; 0: the workload's default")
      ->capture_default_str();
  command
      ->add_option("--ops-per-key", o.ops_per_key,
                   "operations before a key retires; 0: the workload's default")
      ->capture_default_str();
  command
      ->add_option("--max-txn-length", o.max_txn_length,
                   "the most micro-operations in a transaction")
      ->capture_default_str();
  command
      ->add_option("--key-skew", o.key_skew,
                   "Zipf exponent for the keys of transactions; 0: uniform")
      ->capture_default_str();
}

void AddFaultGroup(CLI::App* command, TestArguments* a) {
  TestOptions& o = a->options;
  command->option_defaults()->group("Faults");
  command->add_option(
      "--nemesis", a->nemesis,
      "faults, each with an optional shape: partition:halves,kill,pause; packages of faults: " +
          Join(Packages()) +
          "; or none (default: partition,kill,pause; on a single node kill,pause; for a migration "
          "none)");
  command->add_option(
      "--sequences", a->sequences,
      "the order of the faults: names from `cleave list sequences`, usual, all, or "
      "none for a random order (default: usual, if no other option chooses faults)");
  command
      ->add_option("--rounds", o.rounds,
                   "end the main phase when each sequence was played so often")
      ->check(CLI::Range(0, 1'000'000));
  command->add_option("--nemesis-interval", a->nemesis_interval,
                      "mean time between a fault's start and stop (default: 5s, less in short "
                      "runs; for a migration 3s)");
  command
      ->add_option(
          "--nemesis-overlap", o.nemesis_overlap,
          "how far different faults overlap: none: one fault at a time; minority: as long as a "
          "majority of the nodes is left (fewer than 5 nodes: one at a time); any: without a limit")
      ->check(CLI::IsMember({"none", "minority", "any"}))
      ->capture_default_str();
  command
      ->add_option(
          "--calm", a->calm,
          "after each fault had its turn, let all of them end, and start none for so long; "
          "0: never")
      ->capture_default_str();
  command->add_flag("--beyond-quorum", a->beyond_quorum,
                    "the fault damage may strike every node, not only a minority of them");
  command->add_option("--schedule", o.schedule,
                      "replay the faults of this schedule.json instead of --nemesis; a relative "
                      "path is also looked for among the files of the target");
  command
      ->add_option("--during", o.during,
                   "faults start only during this step of a migration: see `cleave list targets`")
      ->type_name("STEP");
  command
      ->add_option("--upgrade", a->upgrade,
                   "the options with which the fault upgrade starts nodes again, e.g. "
                   "\"--bin /opt/etcd-3.5/bin\" or \"--set quorum=2\"")
      ->type_name("OPTIONS");
  command->add_option("--fault-inject", o.fault_inject, "shell line that starts the fault command");
  command->add_option("--fault-heal", o.fault_heal, "shell line that ends it");
  command->add_option("--fault-prove", o.fault_prove, "shell line that succeeds only meanwhile");
  command->add_option("--fault-timeout", a->fault_timeout, "time for each of these")
      ->capture_default_str();
}

void AddVerdictGroup(CLI::App* command, TestArguments* a) {
  TestOptions& o = a->options;
  command->option_defaults()->group("Verdict");
  command
      ->add_option("--consistency", o.consistency,
                   "what the store promises: linearizable, sequential, causal, snapshot-isolation, "
                   "read-committed, …; a run is invalid if the store breaks this promise (default: "
                   "see `cleave list targets`)")
      ->type_name("LEVEL");
  command
      ->add_option("--recovery-time", a->recovery_time,
                   "how long the nodes may take until all of them serve again after the last "
                   "fault, or the run is invalid; on a slow machine at least ten times as long as "
                   "they took to start; 0: do not wait, and do not judge")
      ->capture_default_str();
  command->add_flag("--online,!--no-online", o.online,
                    "judge during the run (the default if the checker can: see `cleave list "
                    "checkers`)");
  command->add_flag("--keep-going", o.keep_going, "do not stop at the first violation");
}

}  // namespace

void AddTestOptions(CLI::App* command, TestArguments* a) {
  const std::string usual_group = command->option_defaults()->get_group();
  AddRunGroup(command, a);
  AddWorkloadGroup(command, a);
  AddFaultGroup(command, a);
  AddVerdictGroup(command, a);
  command->option_defaults()->group("Target");
  command->add_option("--bug", a->options.bug,
                      "switch on a seeded bug of the target: see `cleave list targets`");
  AddTargetOptions(command, a);
  command->option_defaults()->group(usual_group);
  NarrowHelpToTarget(command);
}

TestOptions ToTestOptions(const TestArguments& arguments) {
  TestOptions options = arguments.options;
  const auto target = RequireTarget(options.target);
  options.workload = arguments.workload.value_or(target->workload);
  options.nodes = NodesOf(arguments, *target);
  if (!options.schedule.empty()) {
    options.nemesis.clear();
  } else if (!arguments.nemesis) {
    if (target->faults && !OnlyConnects(options)) options.nemesis = UsualFaults(options.nodes);
  } else if (*arguments.nemesis != "none") {
    options.nemesis = FaultsOf(*arguments.nemesis, &options);
  }
  if (arguments.beyond_quorum) GoBeyondQuorum(&options.nemesis);
  options.time_limit = ParseDuration(arguments.time_limit);
  AddSequences(arguments, *target, &options);
  options.nemesis_interval =
      !arguments.nemesis_interval.empty() ? ParseDuration(arguments.nemesis_interval)
      : target->nemesis_interval > 0      ? target->nemesis_interval
                                          : NemesisInterval(options.time_limit, options.nemesis);
  options.calm = ParseDuration(arguments.calm);
  if (options.calm > 0 && !options.schedule.empty()) {
    throw UsageError("--calm is for --nemesis: a schedule says itself when its faults end");
  }
  options.fault_timeout = ParseDuration(arguments.fault_timeout);
  options.op_timeout = ParseDuration(arguments.op_timeout);
  options.recovery_time = ParseDuration(arguments.recovery_time);
  if (options.op_timeout == 0) throw UsageError("--op-timeout must be more than 0");
  if (!options.nemesis.empty() && options.nemesis_interval == 0) {
    throw UsageError("--nemesis-interval must be more than 0");
  }
  options.target_flags = TargetFlagsOf(arguments);
  options.upgrade_flags = UpgradeFlagsOf(arguments);
  return options;
}

}  // namespace cleave
