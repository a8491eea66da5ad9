// One process for each client. Invariants: an answer counts only for the operation with its number,
// only while that operation is open, and only once. Lines that were written before an operation was
// sent never answer it. A process that breaks the protocol is replaced.
#include "targets/common/user/client.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>

#include <csignal>
#include <map>
#include <optional>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/base/line_buffer.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/words.h"
#include "harness/run/clients/client_link.h"
#include "harness/run/faults/first_fault.h"
#include "targets/common/user/answer.h"

namespace cleave {
namespace {

using asio::posix::stream_descriptor;
using boost::system::error_code;
using std::chrono::steady_clock;

/// At most this many unread lines are skipped when an operation begins, and while it is open.
constexpr int kMostUnread = 1000;
/// A process that has said nothing for this long is no longer considered to be starting.
constexpr std::chrono::seconds kStartTime{30};
/// How long a process may take for its first answer, once it is known to have read a request.
constexpr std::chrono::seconds kFirstAnswerTime{10};
constexpr std::chrono::milliseconds kSlowStart{100};
constexpr size_t kReadSize = 64 << 10;

/// A process of the user's program, and the pipes to and from it.
class Conversation {
 public:
  Conversation(const asio::any_io_executor& executor, const UserClientOptions& options)
      : to_(executor), from_(executor) {
    const ScopedFd log(Checked(
        open(options.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), options.log));
    const ChildOptions child{options.argv, options.environment, options.directory, -1, -1,
                             log.get()};
    StartClientProgram([&] { process_.emplace(child); });
    to_.assign(process_->to.Release());
    from_.assign(process_->from.Release());
    from_.non_blocking(true);
  }

  /// Writes `text`. Returns the error, if any, and the number of bytes that were written.
  asio::awaitable<std::pair<error_code, size_t>> Write(const std::string& text) {
    auto [error, size] = co_await asio::async_write(to_, asio::buffer(text), kAwaitTuple);
    written_ += size;
    co_return std::pair(error, size);
  }
  /// Waits until the process has read all requests, or has ended. Returns false if cancelled.
  asio::awaitable<bool> Drained() {
    asio::steady_timer timer(to_.get_executor());
    pollfd closed = {to_.native_handle(), 0, 0};
    while (BytesInPipe() > 0 && poll(&closed, 1, 0) <= 0) {
      timer.expires_after(std::chrono::milliseconds(5));
      const auto [error] = co_await timer.async_wait(kAwaitTuple);
      if (error) co_return false;
    }
    co_return true;
  }
  /// Whether the process has begun to read its requests.
  bool Reads() { return BytesInPipe() < written_; }
  /// Whether the process has had enough time for its first answer. Call it at every timeout. A
  /// process that has not read its first request yet is still starting.
  bool HadTime() {
    const auto now = steady_clock::now();
    if (!reads_since_ && Reads()) reads_since_ = now;
    return now - began >= kStartTime || (reads_since_ && now - *reads_since_ >= kFirstAnswerTime);
  }
  /// Reads the next line, without its newline. The error is not_found when the line is too long,
  /// and eof when the process has closed its output.
  asio::awaitable<std::pair<error_code, std::string>> ReadLine() {
    std::pair<error_code, std::string> result;
    for (bool ended = false; !result.first;) {
      if (std::optional<std::string> line = WrittenLine(&ended)) {
        if (line->size() >= kMaxAnswerBytes) result.first = asio::error::not_found;
        result.second = std::move(*line);
        break;
      }
      if (ended || unread_.rest().size() >= kMaxAnswerBytes) {
        result.first = ended ? asio::error::eof : asio::error::not_found;
        break;
      }
      std::tie(result.first) = co_await from_.async_wait(stream_descriptor::wait_read, kAwaitTuple);
    }
    co_return result;
  }
  /// Returns the next line that was already written, or nullopt when there is no complete line.
  /// `ended` says whether the process has closed its output.
  std::optional<std::string> WrittenLine(bool* ended) {
    char buffer[kReadSize];
    error_code error;
    std::optional<std::string> line = unread_.Take();
    while (!line && !error && unread_.rest().size() < kMaxAnswerBytes) {
      unread_.Append({buffer, from_.read_some(asio::buffer(buffer), error)});
      line = unread_.Take();
    }
    *ended = error && error != asio::error::would_block;
    return line;
  }
  /// Kills the process and returns how it ended, such as "exited with 1".
  const std::string& End() { return process_->End(); }

  int64_t id = 0;         // of the last operation
  bool answered = false;  // it has answered, so it is no longer starting
  const steady_clock::time_point began = steady_clock::now();

 private:
  size_t BytesInPipe() {
    stream_descriptor::bytes_readable bytes;
    to_.io_control(bytes);
    return bytes.get();
  }

  std::optional<PipedProcess> process_;
  stream_descriptor to_, from_;
  LineBuffer unread_;
  size_t written_ = 0;
  std::optional<steady_clock::time_point> reads_since_;
};

}  // namespace

struct UserClients::State {
  ClientTally tally;
  std::map<std::string, std::vector<std::unique_ptr<Conversation>>> starting;  // see Spare
  std::function<void()> after_slow_start;  // empty once a program has started
};

namespace {

class UserClient : public Client {
 public:
  UserClient(UserClientOptions options, std::shared_ptr<UserClients::State> state)
      : options_(std::move(options)), state_(std::move(state)), tally_(&state_->tally) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const auto executor = co_await asio::this_coro::executor;
    if (!conversation_) Start(executor);
    RequireSilence(invocation);
    if (!conversation_) Start(executor);
    co_return co_await Ask(invocation);
  }

 private:
  /// The processes that wait for this node's next client. A node that has moved has other words.
  std::vector<std::unique_ptr<Conversation>>& Spare() {
    std::string key = options_.node + " " + Join(options_.argv, " ");
    for (const auto& variable : options_.environment) key += " " + variable.second;
    return state_->starting[key];
  }

  void Start(const asio::any_io_executor& executor) {
    auto& starting = Spare();
    if (!starting.empty()) {
      conversation_ = std::move(starting.back());
      starting.pop_back();
      return;
    }
    try {
      conversation_ = std::make_unique<Conversation>(executor, options_);
    } catch (const std::exception& error) {
      throw EnvironmentError("the client of " + options_.node + ": " + error.what());
    }
  }

  /// Reads all lines that were written since the last operation. None of them can answer the next
  /// one.
  void RequireSilence(const Invocation& invocation) {
    bool ended = false;
    int unread = 0;
    while (const std::optional<std::string> line = conversation_->WrittenLine(&ended)) {
      if (++unread > kMostUnread) return NoteNonsense("answers without end");
      const UserAnswer answer =
          ReadAnswer(*line, conversation_->id + 1, options_.interface, invocation);
      if (answer.kind == UserAnswer::Kind::kRepeated) {
        NoteIgnored();
        continue;
      }
      NoteNonsense(answer.why.empty() ? "an answer before its request: " + *line : answer.why);
      break;
    }
    if (ended) conversation_.reset();  // it ended between two operations, which is allowed
  }

  asio::awaitable<Completion> Ask(const Invocation& invocation) {
    // A process that starts slowly would find a backlog of old requests, and stay late.
    if (!conversation_->answered) {
      const bool drained = co_await conversation_->Drained();
      if (!drained) GiveUp(true);
    }
    const int64_t id = ++conversation_->id;
    const std::string request = RequestLine(id, invocation) + "\n";
    const auto [error, sent] = co_await conversation_->Write(request);
    if (error == asio::error::operation_aborted) GiveUp(false);
    if (error) ThrowEnded(sent > 0);
    if (state_->after_slow_start) co_await AwaitStart();
    for (int ignored = 0;;) {
      const auto [read_error, line] = co_await conversation_->ReadLine();
      if (read_error == asio::error::operation_aborted) GiveUp(true);
      if (read_error == asio::error::not_found) {
        ThrowNonsense("a line of more than " + std::to_string(kMaxAnswerBytes) + " bytes");
      }
      if (read_error) ThrowEnded(true);
      UserAnswer answer = ReadAnswer(line, id, options_.interface, invocation);
      if (answer.kind == UserAnswer::Kind::kNonsense) ThrowNonsense(answer.why);
      if (answer.kind == UserAnswer::Kind::kRepeated) {
        // A read that never has to wait is never cancelled by the deadline.
        if (++ignored > kMostUnread) ThrowNonsense("answers without end");
        NoteIgnored();
        continue;
      }
      if (std::string& node = answer.completion.node; !node.empty()) {
        const auto host = options_.hosts.find(node);
        if (host == options_.hosts.end()) {
          ThrowNonsense("\"host\" is no node's address or name: " + node);
        }
        node = host->second;
      }
      conversation_->answered = true;
      ++tally_->answered;
      tally_->overruled += answer.overruled ? 1 : 0;
      if (answer.reusable) Spare().push_back(std::move(conversation_));
      co_return std::move(answer.completion);
    }
  }

  asio::awaitable<void> AwaitStart() {
    const bool drained = co_await conversation_->Drained();
    if (!drained) GiveUp(true);
    if (!conversation_->Reads()) co_return;  // It has ended.
    const auto started = std::exchange(state_->after_slow_start, nullptr);
    if (started && steady_clock::now() - conversation_->began >= kSlowStart) started();
  }

  /// The deadline has passed. Kills the process, because it is busy with the old operation, but
  /// keeps one that may still be starting.
  [[noreturn]] void GiveUp(bool asked) {
    if (!conversation_->answered) {
      ++Blamed().silent;
      if (conversation_->Reads() && !FirstFault::HasBegun()) tally_->ignored_request = true;
      if (conversation_->HadTime()) tally_->ThrowIfSilent();
    }
    const auto age = steady_clock::now() - conversation_->began;
    if (asked && !conversation_->answered && age < kStartTime) {
      Spare().push_back(std::move(conversation_));
    }
    conversation_.reset();
    throw boost::system::system_error(asio::error::operation_aborted);
  }

  /// The tally, for a mistake of this client.
  ClientTally& Blamed() {
    tally_->command = Join(options_.argv, " ");
    tally_->log = options_.log;
    return *tally_;
  }

  /// Counts an answer to an earlier operation. Only a process that has not answered in time yet
  /// outlives an operation whose time is over, so any other process has answered twice.
  void NoteIgnored() { ++(conversation_->answered ? tally_->repeated : tally_->late); }

  void NoteNonsense(const std::string& why) {
    ++Blamed().nonsense;
    tally_->last_nonsense = options_.node + ": " + why;
    conversation_.reset();
    tally_->ThrowIfHopeless();
  }

  [[noreturn]] void ThrowNonsense(const std::string& why) {
    NoteNonsense(why);
    throw StoreError("nonsense", why);
  }

  /// The process has ended or closed its pipes. If it was sent no byte of the request, the
  /// operation did not happen.
  [[noreturn]] void ThrowEnded(bool asked) {
    const std::string ending = conversation_->End();
    ++Blamed().ended;
    tally_->ended_after_fault += FirstFault::HasBegun() ? 1 : 0;
    tally_->last_end = options_.node + ": it " + ending;
    conversation_.reset();
    tally_->ThrowIfHopeless();
    throw StoreError("client-ended",
                     "the client " + ending + "; its errors are in " + options_.log.string(),
                     !asked);
  }

  const UserClientOptions options_;
  const std::shared_ptr<UserClients::State> state_;
  ClientTally* const tally_;
  std::unique_ptr<Conversation> conversation_;
};

}  // namespace

UserClients::UserClients() : state_(std::make_shared<State>()) {
  static const auto ignored = std::signal(SIGPIPE, SIG_IGN);
  (void)ignored;
}

UserClients::~UserClients() { state_->starting.clear(); }

std::unique_ptr<Client> UserClients::Open(UserClientOptions options) {
  return std::make_unique<UserClient>(std::move(options), state_);
}

void UserClients::AfterSlowStart(std::function<void()> started) {
  state_->after_slow_start = std::move(started);
}

const ClientTally& UserClients::tally() const { return state_->tally; }

}  // namespace cleave
