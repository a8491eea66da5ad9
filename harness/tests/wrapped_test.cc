// Help and listings fit 100 columns, and lose no word by it.
#include "reports/screen/wrapped.h"

#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

TEST(Wrapped, ARowGoesOnBelowItsLastColumn) {
  const std::string word(80, 'w');
  EXPECT_EQ(Wrapped("  --rate N    " + word + " so many more\nshort\n"),
            "  --rate N    " + word + " so\n              many more\nshort\n");
  EXPECT_EQ(Wrapped(word + " " + word, 2), word + "\n  " + word + "\n");
}

TEST(Wrapped, CountsCharactersAndBreaksALongWordOnlyBetweenChoices) {
  const std::string full = "✓✓" + std::string(96, 'w') + " ✓", word(120, 'w'), half(60, 'h');
  EXPECT_EQ(Wrapped(full), full + "\n");
  EXPECT_EQ(Wrapped(word), word + "\n");
  EXPECT_EQ(Wrapped(half + "|" + half), half + "|\n" + half + "\n");
}

TEST(Wrapped, EveryListingAndHelpFitsATerminal) {
  const ProgramResult result = RunShell("c=" + std::string(kProgram) + R"sh(; {
      for what in targets workloads matrix faults sequences checkers; do $c list $what; done
      $c --help; $c test postgres --help; $c test raft --help
      $c --help-markdown | sed -n 's/^## cleave //p' | while read -r words; do
        $c $words --help
      done; } | LC_ALL=C.UTF-8 grep -E '.{101}|^Usage: cleave gallery run' | cut -c 1-25)sh");
  EXPECT_EQ(result.output, "Usage: cleave gallery run\n");
}

TEST(Wrapped, AVerdictFitsTheScreenOfItsTerminal) {
  const TemporaryDirectory directory;
  const std::string history = "process,call,return,f,value\n0,1,2,write,1\n0,3,4,write,2\n";
  const std::string file = directory.Write("h.csv", history + "1,5,6,read,1\n");
  const ProgramResult result = RunShell("script -qec 'stty cols 44; " + std::string(kProgram) +
                                        " check " + file + "' /dev/null </dev/null");
  EXPECT_NE(result.output.find("stale-read: A read returned 1, after a\r\n    write of 2"),
            std::string::npos)
      << result.output;
}

}  // namespace
}  // namespace cleave
