// cleave verify: replays the witness of a valid verdict. Its code is independent of the engines
// that wrote the witness.
#include <fstream>
#include <iostream>

#include "checkers/register/register_ops.h"
#include "checkers/witness.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/check/reading_options.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/history/reading/history_editor.h"
#include "harness/verdict/judge.h"

namespace cleave {
namespace {

struct VerifyArguments {
  std::string history, witness;
  std::string initial = "null";
  uint32_t permits = 1;
  std::string format = "auto";
  RecordNames records;
  bool independent = false;
  Reading reading;
};

/// Prints what the orders prove. Under snapshot isolation an order contains each transaction twice:
/// its begin and its commit.
void PrintVerified(const std::vector<Witness>& witnesses) {
  size_t operations = 0, objects = 0;
  for (const Witness& witness : witnesses) {
    if (!witness.level.empty()) {
      const bool snapshot = witness.level.ends_with("snapshot-isolation");
      std::cout << "verified: " << witness.order.size() / (snapshot ? 2 : 1)
                << (snapshot ? " transactions begin and commit" : " transactions")
                << " in an order that shows " << witness.level << "\n";
      continue;
    }
    ++objects;
    operations += witness.order.size();
  }
  if (objects == 0 && !witnesses.empty()) return;
  std::cout << "verified: " << operations << " operations of " << objects
            << (objects == 1 ? " object" : " objects")
            << ", each in an order in which every answer is right\n";
}

int VerifyWitness(const VerifyArguments& arguments) {
  const HistoryFormat format = RequireFormat(arguments.format);
  RequireSpeedFor({arguments.history});
  ReaderGuesses guesses;
  History history = ReadAnyHistory(
      arguments.history, {format, arguments.independent, {}, arguments.records, &guesses});
  ApplyReading(arguments.reading, &history);
  const std::string& initial = guesses.initial.empty() ? arguments.initial : guesses.initial;
  // A counter or a string builds on its initial value, even if no operation shows that value.
  if (FindJsonText(history.values(), initial) == kNoValue) {
    HistoryEditor(&history).AddValue(ParseJson(initial));
  }
  std::ifstream file(arguments.witness);
  if (!file) throw UsageError("cannot read " + arguments.witness);
  const std::vector<Witness> witnesses = ReadWitnesses(file, history);
  const auto refused =
      Verify(history, witnesses, {FindJsonText(history.values(), initial), arguments.permits});
  if (refused) {
    std::cout << "refused: " << *refused << "\n";
    return 1;
  }
  PrintVerified(witnesses);
  return 0;
}

}  // namespace

void AddVerify(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("verify", "Replay the order of operations that proves a valid verdict");
  auto arguments = std::make_shared<VerifyArguments>();
  command->add_option("history", arguments->history, "a run directory or a history file")
      ->required();
  command->add_option("witness", arguments->witness, "the file from check --witness")->required();
  command
      ->add_option("--initial", arguments->initial,
                   "the initial value of registers and counters, as JSON")
      ->capture_default_str();
  command->add_option("--permits", arguments->permits, "semaphore: how many permits it has")
      ->capture_default_str();
  command->add_option("--format", arguments->format, "the format of the history, as for check")
      ->capture_default_str();
  command->add_flag("--independent", arguments->independent, "every value is [key value]");
  AddReadingOptions(command, &arguments->reading);
  AddRecordOptions(command, &arguments->records);
  command->footer(
      "The verifier is short and shares no code with the engines. For transactions it says which\n"
      "isolation level the order proves. Exit: 0 verified, 1 refused.\n\n"
      "Example:\n"
      "  cleave check --model fifo-queue --witness order.jsonl history.edn\n"
      "  cleave verify history.edn order.jsonl");
  command->callback(
      [action, arguments] { *action = [arguments] { return VerifyWitness(*arguments); }; });
}

}  // namespace cleave
