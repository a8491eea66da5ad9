// Asks a client's program. Invariants: an answer counts only for the operation with its number,
// only while that operation is open, and only once. Lines that were written before an operation was
// sent never answer it. A process that breaks the protocol is replaced.
#include "targets/described/client.h"

#include <signal.h>

#include <csignal>
#include <map>
#include <optional>
#include <vector>

#include "harness/base/words.h"
#include "harness/run/clients/client_link.h"
#include "harness/run/faults/first_fault.h"
#include "targets/described/answer.h"
#include "targets/described/shared_program.h"

namespace cleave {
namespace {

using std::chrono::steady_clock;

/// At most this many unread lines are skipped when an operation begins, and while it is open.
constexpr int kMostUnread = 1000;
constexpr std::chrono::milliseconds kSlowStart{100};

}  // namespace

struct UserClients::State {
  ClientTally tally;
  std::map<std::string, std::vector<std::unique_ptr<Conversation>>> starting;  // see Spare
  std::map<std::string, std::shared_ptr<SharedProgram>> shared;                // see Share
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
    if (options_.shared) key += " " + Join(*options_.shared, " ");
    return state_->starting[key];
  }

  /// Clients share a process if they would start the same one, and faults reach all or none.
  std::unique_ptr<Conversation> Share(const asio::any_io_executor& executor) {
    std::string key = Join(options_.argv, " ") + (CurrentClientLink() == nullptr ? "" : " relayed");
    for (const auto& variable : options_.environment) key += " " + variable.second;
    std::shared_ptr<SharedProgram>& program = state_->shared[key];
    if (!program || !program->Usable())
      program = std::make_shared<SharedProgram>(executor, options_);
    return program->Open(options_);
  }

  void Start(const asio::any_io_executor& executor) {
    auto& starting = Spare();
    if (!starting.empty()) {
      conversation_ = std::move(starting.back());
      starting.pop_back();
      return;
    }
    try {
      conversation_ =
          options_.shared ? Share(executor) : std::make_unique<ClientProcess>(executor, options_);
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
    if (asked && !conversation_->answered && age < kClientStartTime) {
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

UserClients::~UserClients() {
  state_->starting.clear();
  state_->shared.clear();
}

std::unique_ptr<Client> UserClients::Open(UserClientOptions options) {
  return std::make_unique<UserClient>(std::move(options), state_);
}

void UserClients::AfterSlowStart(std::function<void()> started) {
  state_->after_slow_start = std::move(started);
}

const ClientTally& UserClients::tally() const { return state_->tally; }

}  // namespace cleave
