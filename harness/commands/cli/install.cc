// cleave install: the programs of a target; and the commands that only the launcher has.
#include "targets/install.h"

#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/plan/plan.h"

namespace cleave {

void AddInstall(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("install", "Install a target's programs, without starting services");
  auto name = std::make_shared<std::string>();
  command
      ->add_option(
          "target", *name,
          "a target, see `cleave list targets`; or a target file (JSON) for your own store")
      ->required();
  auto release = std::make_shared<std::string>();
  const CLI::Option* named =
      command->add_option("--release", *release, "fetch this version, and keep the installed one")
          ->type_name("VERSION");
  command->footer(
      "They come from Debian's packages, or with micromamba from conda-forge into\n"
      "~/.cache/cleave/programs. `cleave test --bin DIR` takes any other build.\n"
      "A named release is only unpacked, into ~/.cache/cleave/releases, and needs no root.\n"
      "`cleave test --release VERSION` runs it.\n"
      "A target file with \"maven\" gets its releases through your mvn and its settings.\n"
      "If a JSON file describes the target, its \"install\" command runs too, unless\n"
      "its \"check\" succeeds already. When the check still fails, its \"hint\" says what to do.\n"
      "With CLEAVE_NO_INSTALL=1 it only says what is missing.\n"
      "Exit: 0 installed, 254 bad usage, 255 something is missing.\n\n"
      "Examples:\n  cleave install etcd\n  cleave install etcd --release 3.4.16\n"
      "  cleave install mystore.json");
  command->callback([action, name, release, named] {
    *action = [name, release, named] {
      const auto target = RequireTarget(*name);
      return named->count() > 0 ? InstallRelease(*target, *release) : InstallTarget(*target);
    };
  });
}

void AddLauncherCommands(CLI::App& app, Action* action) {
  struct LauncherCommand {
    const char *name, *summary, *options;
  };
  for (const auto& [name, summary, options] :
       {LauncherCommand{
            "selftest", "Build and run the tests (in a source checkout)",
            "--slow runs only the slow tests, which are otherwise left out. --all runs both\n"
            "kinds, and goes on where it was stopped. --ci runs the slow tests of CI.\n"
            "-R REGEX runs only the tests whose names match, and builds only their programs.\n"
            "-E REGEX leaves out the tests whose names match.\n"
            "--sanitizers instead runs the unit tests under the address and undefined-behaviour\n"
            "sanitizers, and those of the runner under the thread sanitizer. With --core, as\n"
            "in CI, only four test programs are built, and g++ compiles the program.\n"
            "--strict, for CI, makes warnings and unexpected skips errors.\n"
            "--nightly runs everything: more random histories, all tiny ones, sanitizers,\n"
            "benchmarks, fuzz targets, the gallery's hunts and bare systems. It takes hours, and\n"
            "goes on where it was stopped. --share N runs only one of its twenty parts.\n"
            "Beside --core, --since COMMIT gives g++ only the sources that have changed.\n"
            "The tests' recorded times decide how many run at once, unless you give -j N.\n"
            "--record measures these times again, and needs root.\n"
            "These options go to ctest: --repeat MODE:N, --timeout SECONDS, --stop-on-failure.\n"
            "Exit: 0 passed, 1 a test failed, 254 bad usage, 255 something could not be built.\n\n"
            "Examples:\n  ./cleave selftest\n  ./cleave selftest -R cleave_history"},
        LauncherCommand{"package", "Make a .deb and a relocatable tarball (in a source checkout)",
                        "Writes both into build/packages, with the agent's image for "
                        "Kubernetes.\n\nExample:\n  ./cleave package"},
        LauncherCommand{"lint", "Run the linters on new files (in a source checkout)",
                        "Arguments: [PATH...], to lint only the new files there.\n"
                        "Exit: 0 no finding, 1 findings.\n\nExample:\n  ./cleave lint"},
        LauncherCommand{"bench", "Build and run the benchmarks (in a source checkout)",
                        "Takes the options of Google Benchmark.\n\n"
                        "Examples:\n  ./cleave bench\n"
                        "  ./cleave bench --benchmark_filter=Read"},
        LauncherCommand{
            "fuzz", "Build and run the fuzz targets (in a source checkout)",
            "Arguments: [SECONDS] [TARGET...]. Without them, every target runs for 60 seconds.\n"
            "Inputs that reach new code are kept in build/fuzz/corpus, and an input that finds an\n"
            "error in build/fuzz.\n"
            "Exit: 0 no error found, 1 an error found, 254 bad usage, 255 it could not be built."
            "\n\nExamples:\n  ./cleave fuzz\n  ./cleave fuzz 600 edn object"}}) {
    CLI::App* command = app.add_subcommand(name, summary);
    command->footer(options);
    command->callback([action, name = std::string(name)] {
      *action = [name]() -> int {
        throw UsageError("`" + name + "` builds from sources: run ./cleave " + name +
                         " in a checkout of the repository");
      };
    });
  }
}

}  // namespace cleave
