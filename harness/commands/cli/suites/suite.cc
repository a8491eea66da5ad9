// cleave suite: runs a file of tests, or merges the shards of such a night.
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/result/json_output.h"
#include "harness/commands/cli/suites/suite_run.h"

namespace cleave {
namespace {

void AddAgainst(CLI::App* command, SuiteArguments* a) {
  command
      ->add_option("--against", a->against,
                   "an earlier suite run: say what is new, fixed and still failing")
      ->type_name("DIR");
  command
      ->add_option("--history", a->history,
                   "keeps all nights: make a new folder there, compare with the last one, and "
                   "draw trend.html")
      ->type_name("DIR");
}

void AddSuiteMerge(CLI::App* suite, SuiteArguments* a) {
  CLI::App* command = suite->add_subcommand("merge", "Join the shards of a suite run");
  command->add_option("shards", a->shards, "the output directories of all shards")->required();
  command
      ->add_option("--output", a->output,
                   "for the whole suite run (default: store/suites/merged/<UTC time>)")
      ->type_name("DIR");
  AddAgainst(command, a);
  command->footer(
      "A shard that is missing, doubled, unfinished or of another suite run is an error. The\n"
      "page is written all the same, and the exit code is 255, or 1 if a run failed.\n\n"
      "Example:\n  cleave suite merge shards/* --history nights");
}

}  // namespace

void AddSuite(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "suite", "Run a file of tests with fresh seeds, and write one page about them");
  auto a = std::make_shared<SuiteArguments>();
  command->add_option("file", a->file, "the suite; also looked for among the files of the targets");
  command->add_option("-j,--jobs", a->jobs, "runs at once")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  command
      ->add_option("--budget", a->budget, "leave out the runs that do not fit into this time (6h)")
      ->type_name("TIME");
  command
      ->add_option("--output", a->output,
                   "for the results; an unfinished suite run there is resumed (default: "
                   "store/suites/NAME/<UTC time>)")
      ->type_name("DIR");
  AddAgainst(command, a.get());
  command->add_option("--shard", a->shard, "run only part K of N; K begins at 1")->type_name("K/N");
  command->add_option("--seed", a->seed,
                      "any text; decides the seeds of all runs (default: the time; for shards the "
                      "number of the CI run or Slurm array, or else the date)");
  command
      ->add_option("--only", a->only, "only tests with such a name, e.g. 'etcd*'; may be repeated")
      ->type_name("PATTERN")
      ->allow_extra_args(false);
  command->add_flag("--list", a->list, "check the suite and print its runs, but start none");
  command->add_flag("--yes,-y", a->yes, "do not ask before using running stores or other machines");
  command->add_flag("--quiet", a->quiet, "no progress line");
  AddJsonOption(command);
  command->require_subcommand(0, 1);
  AddSuiteMerge(command, a.get());
  command->footer(R"(A suite file (docs/reference/suites.md has all keys):
  {"seeds": 2, "tests": [
    {"name": "etcd", "args": "etcd", "matrix": {"workload": ["register", "append"]}},
    {"name": "canary", "args": "etcd --serializable", "expect": "stale-read"}]}

Writes index.html, junit.xml, summary.json and summary.md.
Exit: 0 as expected, 1 a failure without a ticket, 2 undecided or incomplete, 130 interrupted by
Ctrl-C, 254 bad usage, 255 the environment failed and no store did.

Examples:
  cleave suite nightly.json --jobs 4 --budget 6h --history nights
  cleave suite nightly.json --shard 1/2 --seed 42 --output shards/1
  cleave suite raft/bugs.json --only stale-read)");
  command->callback([action, a] {
    *action = [a] { return a->shards.empty() ? RunSuiteFile(*a) : MergeSuiteShards(*a); };
  });
}

}  // namespace cleave
