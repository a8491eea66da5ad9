// See foreign_options.h.
#include "harness/commands/cli/check/foreign_options.h"

#include <iostream>

namespace cleave {
namespace {

struct ForeignOption {
  const char* names;  // the last one is the long one
  const char* why;    // it has no effect
};

constexpr ForeignOption kForeignOptions[] = {
    {"-s,--cycle-search-timeout", "--timeout limits the search of a whole history"},
    {"-p,--plot-format", "reports (--report) draw anomalies as SVG"},
    {"-t,--plot-timeout", "reports draw every anomaly that they explain"},
    {"-b,--max-plot-bytes", "reports draw every anomaly that they explain"},
    {"--max-transfer", "a transfer may have any amount"},
    {"--algorithm", "Cleave chooses the search itself"},
};

}  // namespace

void AddForeignOptions(CLI::App* command) {
  for (const ForeignOption& option : kForeignOptions) {
    const std::string names = option.names, name = names.substr(names.find("--"));
    const auto note = [name, why = option.why](const std::string&) {
      std::cerr << "cleave: note: " << name << " has no effect: " << why << "\n";
    };
    command->add_option_function<std::string>(names, note, option.why)
        ->group("Options of elle-cli and Knossos without effect");
  }
}

}  // namespace cleave
