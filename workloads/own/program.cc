// See program.h.
#include "workloads/own/program.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>

#include "harness/base/format.h"
#include "harness/history/value.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kTimeToLoad{60};
/// The modules notice a hang themselves, and need a moment to find its line.
constexpr std::chrono::seconds kTimeToExplain{5};
constexpr size_t kLongestWorkloadAnswer = 64 << 20;

/// A program that has ended must give an error, and must not end Cleave.
void SurviveClosedPipes() {
  const auto before = std::signal(SIGPIPE, [](int) {});
  if (before != SIG_DFL) std::signal(SIGPIPE, before);
}

}  // namespace

WorkloadProgram::WorkloadProgram(const WorkloadFile& file) : path_(file.path) {
  SurviveClosedPipes();
  ChildOptions child = file.CommandFor("workload");
  child.error = STDERR_FILENO;
  try {
    process_.emplace(child);
  } catch (const std::system_error& error) {
    Fail(Format("{}. Does its first line name a program that exists?", error.what()));
  }
  Checked(fcntl(process_->to.get(), F_SETFL, O_NONBLOCK), "fcntl");
  description_ = Ask("describe", ",\"version\":1", kTimeToLoad);
}

Json WorkloadProgram::Ask(const char* what, const std::string& fields,
                          std::chrono::milliseconds time) {
  RequireIntact();
  asked_ = what;
  Exchange("{\"id\":" + std::to_string(++id_) + ",\"do\":\"" + what + "\"" + fields +
               ",\"timeout_ms\":" + std::to_string(std::max<int64_t>(time.count(), 1)) + "}\n",
           time);
  Json answer = TryParseJson(line_);
  if (!answer.is_object()) {
    Reject("a JSON object on one line. Everything else belongs on standard error");
  }
  if (const auto error = answer.find("error"); error != answer.end()) {
    error_ = error->is_string() ? error->get<std::string>() : DumpJson(*error);
    if (!error_.starts_with('/')) Fail(error_);
    if (answer.value("missing", Json()) == true) throw MissingLibrary(error_);
    throw WorkloadError(error_);
  }
  const auto id = answer.find("id");
  if (id == answer.end() || *id != id_) Reject(Format("one with \"id\":{}", id_));
  return answer;
}

void WorkloadProgram::Exchange(const std::string& request, std::chrono::milliseconds time) {
  using std::chrono::steady_clock;
  const auto deadline = steady_clock::now() + time + kTimeToExplain;
  const int to = process_->to.get(), from = process_->from.get();
  size_t sent = 0;
  std::optional<std::string> line = unread_.Take();
  while (!line) {
    if (sent < request.size()) {
      const ssize_t count = write(to, request.data() + sent, request.size() - sent);
      if (count > 0) sent += static_cast<size_t>(count);
      if (count < 0 && errno == EPIPE) sent = request.size();  // It may have said why it left.
    }
    pollfd waiting[] = {{from, POLLIN, 0}, {to, POLLOUT, 0}};
    const int ready = poll(waiting, sent < request.size() ? 2 : 1, 100);
    if (ready > 0 && waiting[0].revents != 0) {
      char buffer[1 << 14];
      const ssize_t count = read(from, buffer, sizeof buffer);
      if (count == 0) FailAsEnded();
      if (count > 0) unread_.Append({buffer, static_cast<size_t>(count)});
      line = unread_.Take();
      if (unread_.rest().size() > kLongestWorkloadAnswer) Fail("it writes a line without end");
    } else if (ready == 0 && !process_->Running()) {
      FailAsEnded();  // A child of it keeps the pipe open.
    }
    if (!line && steady_clock::now() > deadline) {
      Fail(
          Format("it has not answered \"{}\" within {} s. Does it hang, or does it not flush its "
                 "output after each line?",
                 asked_, time.count() / 1000));
    }
  }
  line_ = std::move(*line);
}

void WorkloadProgram::FailAsEnded() {
  for (int i = 0; i < 100 && process_->Running(); ++i) poll(nullptr, 0, 10);
  Fail(Format("it {} before it had answered \"{}\"", process_->End(), asked_));
}

void WorkloadProgram::Reject(const std::string& expected) {
  Fail(
      Format("its answer to \"{}\" was {}\n"
             "  It must be {}: see workloads/own/protocol.md.",
             asked_, Shortened(line_), expected));
}

void WorkloadProgram::Fail(const std::string& words) {
  error_ = Format("{}: {}", path_, words);
  throw WorkloadError(error_);
}

void WorkloadProgram::RequireIntact() const {
  if (!error_.empty()) throw WorkloadError(error_);
}

}  // namespace cleave
