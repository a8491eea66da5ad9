// See program.h.
#include "workloads/own/program.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>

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
  {
    int in[2], out[2];
    Checked(pipe2(in, O_CLOEXEC), "pipe");
    const ScopedFd its_input(in[0]);
    to_ = ScopedFd(in[1]);
    Checked(pipe2(out, O_CLOEXEC), "pipe");
    const ScopedFd its_output(out[1]);
    from_ = ScopedFd(out[0]);
    Checked(fcntl(to_.get(), F_SETFL, O_NONBLOCK), "fcntl");
    ChildOptions child = file.CommandFor("workload");
    child.in = its_input.get();
    child.out = its_output.get();
    child.error = STDERR_FILENO;
    try {
      process_.emplace(child);
    } catch (const std::system_error& error) {
      Fail(std::string(error.what()) + ". Does its first line name a program that exists?");
    }
  }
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
  if (id == answer.end() || *id != id_) Reject("one with \"id\":" + std::to_string(id_));
  return answer;
}

void WorkloadProgram::Exchange(const std::string& request, std::chrono::milliseconds time) {
  using std::chrono::steady_clock;
  const auto deadline = steady_clock::now() + time + kTimeToExplain;
  size_t sent = 0, end = unread_.find('\n');
  while (end == std::string::npos) {
    if (sent < request.size()) {
      const ssize_t count = write(to_.get(), request.data() + sent, request.size() - sent);
      if (count > 0) sent += static_cast<size_t>(count);
      if (count < 0 && errno == EPIPE) sent = request.size();  // It may have said why it left.
    }
    pollfd waiting[] = {{from_.get(), POLLIN, 0}, {to_.get(), POLLOUT, 0}};
    const int ready = poll(waiting, sent < request.size() ? 2 : 1, 100);
    if (ready > 0 && waiting[0].revents != 0) {
      char buffer[1 << 14];
      const ssize_t count = read(from_.get(), buffer, sizeof buffer);
      if (count == 0) FailAsEnded();
      const size_t known = unread_.size();
      if (count > 0) unread_.append(buffer, static_cast<size_t>(count));
      end = unread_.find('\n', known);
      if (unread_.size() > kLongestWorkloadAnswer) Fail("it writes a line without end");
    } else if (ready == 0 && !process_->Running()) {
      FailAsEnded();  // A child of it keeps the pipe open.
    }
    if (end == std::string::npos && steady_clock::now() > deadline) {
      Fail("it has not answered \"" + std::string(asked_) + "\" within " +
           std::to_string(time.count() / 1000) +
           " s. Does it hang, or does it not flush its output after each line?");
    }
  }
  line_.assign(unread_, 0, end);
  unread_.erase(0, end + 1);
}

void WorkloadProgram::FailAsEnded() {
  for (int i = 0; i < 100 && process_->Running(); ++i) poll(nullptr, 0, 10);
  Fail("it " + process_->End() + " before it had answered \"" + asked_ + "\"");
}

void WorkloadProgram::Reject(const std::string& expected) {
  Fail("its answer to \"" + std::string(asked_) + "\" was " + Shortened(line_) + "\n  It must be " +
       expected + ": see docs/workload-protocol.md.");
}

void WorkloadProgram::Fail(const std::string& words) {
  error_ = path_ + ": " + words;
  throw WorkloadError(error_);
}

void WorkloadProgram::RequireIntact() const {
  if (!error_.empty()) throw WorkloadError(error_);
}

}  // namespace cleave
