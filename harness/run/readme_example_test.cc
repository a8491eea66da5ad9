// The example of README.md, between the two marks, and the test that it is still the README's.
#include <fstream>

// README: begin
#include "harness/run/generator.h"
#include "harness/run/runner.h"

namespace cleave {

// The "store": a counter on which adds pile up.
struct Counter {
  int64_t total = 0;
};

// A client: one connection, one operation at a time. It returns what the store says. It may throw
// what goes wrong: the runner records that as info, or as fail if the operation only reads.
class CounterClient : public Client {
 public:
  explicit CounterClient(Counter& store) : store_(store) {}
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    if (invocation.f == "read") co_return Succeeded(store_.total);
    if (invocation.f != "add") co_return Refused("unsupported");  // it certainly did not happen
    store_.total += invocation.value.get<int64_t>();
    co_return Succeeded(nullptr);
  }

 private:
  Counter& store_;
};

// A generator: a hundred adds of 1 to 5 on all client threads, and then, when all of them have
// completed, one read. Chance comes from the seed, so the adds are the same each time.
GeneratorPtr CounterOperations(uint64_t seed) {
  GeneratorPtr adds = gen::Fn(seed, [](int64_t, Random& random) {
    Op op;
    op.f = "add";
    op.value = random.Between(1, 5);
    return op;
  });
  Op read;
  read.f = "read";
  return gen::Clients(gen::Then(gen::Limit(100, adds), gen::Once(read)));
}

// The runner: everything that happens is in the journal when this returns.
void CountToTheEnd(Counter& store, const std::filesystem::path& history) {
  asio::io_context io;
  Journal journal(history);
  RunnerConfig config;
  config.concurrency = 4;
  config.journal = &journal;
  config.open = [&](int32_t, int32_t) { return std::make_unique<CounterClient>(store); };
  Runner runner(io.get_executor(), config);
  GeneratorPtr operations = CounterOperations(1);
  asio::co_spawn(io, runner.Run(operations), asio::detached);
  io.run();
}

}  // namespace cleave
// README: end

#include <gtest/gtest.h>

#include "harness/base/readme_text_test.h"
#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(ReadmeExample, IsWhatTheReadmeShows) {
  // The marks are put together here, so that this line is not one of them.
  const std::string mark = std::string("// README") + ": ";
  const std::string source = TextBeside(__FILE__, "readme_example_test.cc");
  ExpectReadmeShows(__FILE__, Between(source, mark + "begin\n", mark + "end"));
}

TEST(ReadmeExample, CountsToTheEnd) {
  const TemporaryDirectory directory;
  Counter store;
  CountToTheEnd(store, directory / "history.jsonl");
  std::string last;
  std::ifstream in(directory / "history.jsonl");
  int lines = 0;
  for (std::string line; std::getline(in, line); ++lines) last = line;
  EXPECT_EQ(lines, 202);
  EXPECT_EQ(ParseJson(last)["value"], store.total);
}

}  // namespace
}  // namespace cleave
