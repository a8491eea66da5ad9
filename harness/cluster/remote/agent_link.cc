// See agent_link.h.
#include "harness/cluster/remote/agent_link.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <csignal>
#include <iostream>
#include <thread>

#include "harness/base/format.h"
#include "harness/base/version.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/copied_agent.h"
#include "harness/cluster/remote/lost_agent.h"

namespace cleave {

/// Seconds. Nobody sends heartbeats during a login, the trials of mechanisms and the clean-up.
static constexpr int kSetupPatience = 30;
/// A command may close its output before it says why.
static constexpr std::chrono::milliseconds kLastWordsTime{100};
static constexpr std::chrono::seconds kSilentWait{15}, kWaitInHurry{3}, kLongestRequest{50};
static constexpr int64_t kGreetingId = 0, kCleanedId = -1;  // events that are awaited like answers

struct AgentLink::Pending {
  explicit Pending(asio::io_context& io) : done(io, asio::steady_timer::time_point::max()) {}
  void Finish(Json message) {
    answer = std::move(message);
    done.cancel();
  }

  asio::steady_timer done;
  Json answer;  // with "result", "error" or "down"
  bool settles = false;
};

struct AgentLink::Connection {
  Connection(asio::io_context& io, ChildOptions command)
      : errors(Checked(memfd_create("errors", MFD_CLOEXEC), "memfd_create")),
        ending(std::make_shared<asio::steady_timer>(io)) {
    command.error = errors.get();
    process = std::make_unique<PipedProcess>(command);
    channel = std::make_shared<Channel>(io, std::move(process->from), std::move(process->to));
  }
  ~Connection() {  // NOLINT(bugprone-exception-escape): only if no thread can be made
    channel->Close();
    // `sudo docker` cannot be killed. It ends with its input, and the clients must not wait for it.
    if (kill(process->pid(), 0) != 0) std::thread([ends = std::move(process)] {}).detach();
  }

  std::string LastWords() const {
    constexpr off_t kMost = 2000;
    std::string text(kMost, '\0');
    const off_t from = std::max<off_t>(0, lseek(errors.get(), 0, SEEK_END) - kMost);
    text.resize(std::max<ssize_t>(0, pread(errors.get(), text.data(), text.size(), from)));
    if (!greeted) text.insert(0, channel->skipped().substr(0, kMost));
    std::erase_if(text, [](unsigned char c) { return c < ' ' && c != '\n'; });
    text.erase(text.find_last_not_of("\n ") + 1);
    if (!text.contains("Host key verification failed")) return text;
    return Format("{} Cleave accepts only known host keys: log in once with ssh and check the key.",
                  text);
  }

  ScopedFd errors;
  std::shared_ptr<asio::steady_timer> ending;
  std::unique_ptr<PipedProcess> process;
  std::shared_ptr<Channel> channel;
  std::map<int64_t, std::shared_ptr<Pending>> pending;
  int64_t last_id = 0;
  std::string upload, ssh;
  bool greeted = false, open = false;
};

AgentLink::AgentLink(asio::io_context& io, Machine machine)
    : io_(io), machine_(std::move(machine)) {
  std::signal(SIGPIPE, [](int) {});  // Unlike SIG_IGN, children do not inherit a handler.
}

AgentLink::~AgentLink() = default;

bool AgentLink::connected() const { return connection_ && connection_->open; }

asio::awaitable<Json> AgentLink::Connect() {
  std::string failure = Format("{}: it has no shell", machine_.Title());
  try {
    const std::string upload = machine_.agent.empty() ? AgentProgram() : "";
    if (!lacks_shell_) co_return co_await Greet(AgentCommand(machine_), upload);
  } catch (const AgentLost& error) {
    if (machine_.container.empty() || !machine_.agent.empty() || has_shell_) throw;
    failure = error.what();
  }
  std::string path;
  try {
    path = co_await CopyAgent(machine_);
  } catch (const std::runtime_error& error) {
    throw AgentLost(Format("{}\n  {}", failure, error.what()));
  }
  if (path.empty())
    throw AgentLost(lacks_shell_ ? Format("{}: it has ended", machine_.Title()) : failure);
  std::vector<std::string> command = machine_.exec;
  command.push_back(path);
  command.emplace_back("serve-and-vanish");
  try {
    Json greeting = co_await Greet(command, "");
    lacks_shell_ = true;
    co_return greeting;
  } catch (const AgentLost& error) {
    throw AgentLost(error.what() + (Format("\n  the agent's file {} may be left there", path)));
  }
}

asio::awaitable<Json> AgentLink::Greet(std::vector<std::string> command, std::string upload) {
  connection_ = std::make_unique<Connection>(io_, UserCommand(std::move(command)));
  const std::shared_ptr<Channel> channel = connection_->channel;
  Listen();
  if (!upload.empty()) channel->SendBytes(UploadScript(machine_, upload.size()));
  connection_->upload = std::move(upload);
  Json greeting = co_await Await(Expect(kGreetingId));
  if (greeting["protocol"] != kAgentProtocol || greeting["version"] != CleaveVersion()) {
    throw std::runtime_error(Format("{}: its agent has version {}, and this is Cleave {}",
                                    machine_.Title(), greeting.value("version", "?"),
                                    CleaveVersion()));
  }
  channel->Beat();
  co_return greeting;
}

void AgentLink::Listen() {
  const auto ended = [this](const std::string& why) {
    connection_->ending->expires_after(kLastWordsTime);
    connection_->ending->async_wait(
        [this, why, alive = std::weak_ptr(connection_->ending)](boost::system::error_code) {
          if (!alive.expired()) Down(why);
        });
  };
  connection_->channel->SetPatience(kSetupPatience);
  connection_->channel->Listen([this](Json message) { Take(std::move(message)); }, ended);
}

asio::awaitable<void> AgentLink::Open(Json session) {
  session_ = std::move(session);
  opened_ = co_await Await(Request("open", session_));
  if (!connection_) throw AgentLost(Format("{}: the agent has ended", machine_.Title()));
  connection_->open = true;
  ExpectAbsence(absent_);
}

asio::awaitable<void> AgentLink::Reconnect() {
  if (connection_) connection_->open = false;
  Down("it is being replaced");
  const Json greeting = co_await Connect();
  Raise("greeted", greeting);
  co_await Open(session_);
  Raise("reconnected", opened_);
}

asio::awaitable<std::string> AgentLink::Close() {
  if (connected()) {
    connection_->open = false;
    connection_->channel->SetPatience(kSetupPatience);
    Send("close", nullptr);
    const std::shared_ptr<Pending> cleaned = Expect(kCleanedId);
    const Wait wait = {[cleaned] { return !cleaned->answer.is_null(); },
                       [] { return "its agent to heal and clean up"; }, kLongestRequest,
                       kWaitInHurry};
    try {
      co_await WaitFor(wait);
      co_await Await(cleaned);
    } catch (const std::runtime_error& error) {
      Down("it was closed");
      co_return error.what();
    }
  }
  Down("it was closed");
  if (opened_.is_null() || cleaned_) co_return "";
  co_return Format("{}: the agent is out of reach", machine_.Title());
}

std::shared_ptr<AgentLink::Pending> AgentLink::Expect(int64_t id) {
  return connection_->pending[id] = std::make_shared<Pending>(io_);
}

void AgentLink::Send(const std::string& method, Json arguments) {
  if (!connection_) return;
  // Before `open`, the reader is a shell or the supervisor.
  if (!connection_->open && method != "open" && method != "close") return;
  connection_->channel->Send(
      {{"id", ++connection_->last_id}, {"method", method}, {"arguments", std::move(arguments)}});
}

std::shared_ptr<AgentLink::Pending> AgentLink::Request(const std::string& method, Json arguments) {
  if (!connection_ || (!connection_->open && method != "open")) {
    throw AgentLost(lost_.empty() ? Format("{}: no agent runs{}", machine_.Title(), last_end_)
                                  : lost_);
  }
  Send(method, std::move(arguments));
  return Expect(connection_->last_id);
}

asio::awaitable<Json> AgentLink::Await(std::shared_ptr<Pending> pending) {
  Json& answer = pending->answer;
  while (answer.is_null()) co_await pending->done.async_wait(kAwaitTuple);
  if (answer.contains("down")) throw AgentLost(answer.value("down", ""));
  if (answer.contains("error")) throw std::runtime_error(ErrorOf(answer));
  co_return std::move(answer["result"]);
}

std::string AgentLink::ErrorOf(const Json& answer) const {
  std::string text = answer.at("error");
  if (text.starts_with(machine_.name + ": ")) text.erase(0, machine_.name.size() + 2);
  return Format("{}: {}", machine_.Title(), text);
}

asio::awaitable<Json> AgentLink::Call(std::string method, Json arguments) {
  const std::shared_ptr<Pending> pending = Request(method, std::move(arguments));
  co_return co_await Await(pending);
}

asio::awaitable<Json> AgentLink::CallAndWait(std::string method, Json arguments, std::string what) {
  const std::shared_ptr<Pending> pending = Request(method, std::move(arguments));
  const Wait wait = {[pending] { return !pending->answer.is_null(); }, [what] { return what; },
                     kLongestRequest};
  co_await WaitFor(wait);
  co_return co_await Await(pending);
}

asio::awaitable<void> AgentLink::WaitFor(Wait wait) {
  const auto begin = std::chrono::steady_clock::now();
  const std::string limit = Format("{} s", wait.limit.count());
  asio::steady_timer timer(io_);
  for (bool told = false; !wait.done();) {
    const auto waited = std::chrono::steady_clock::now() - begin;
    if (OutOfPatience() && waited > wait.least) {
      throw std::runtime_error(
          Format("{}: interrupted while waiting for {}", machine_.Title(), wait.what()));
    }
    if (waited > wait.limit) {
      throw std::runtime_error(
          Format("{}: waited {} for {}", machine_.Title(), limit, wait.what()));
    }
    if (waited > kSilentWait && !std::exchange(told, true)) {
      std::cerr << "cleave: note: " << machine_.Title() << ": waiting for " << wait.what()
                << " (at most " << limit << ")\n";
    }
    timer.expires_after(std::chrono::milliseconds(waited < std::chrono::seconds(1) ? 2 : 20));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

void AgentLink::Hurry() {
  patience_ends_ = std::min(patience_ends_, std::chrono::steady_clock::now() + kWaitInHurry);
}

asio::awaitable<void> AgentLink::Settle() {
  if (absent_) co_return;
  const std::shared_ptr<Pending> pending = Request("settle", nullptr);
  pending->settles = true;
  co_await Await(pending);
  if (!send_error_.empty()) throw std::runtime_error(std::exchange(send_error_, ""));
}

void AgentLink::ExpectAbsence(bool expected) {
  absent_ = expected;
  if (!connected()) return;
  connection_->channel->SetPatience(expected ? 0 : kControllerPatience);
  for (const auto& [id, pending] : connection_->pending) {
    if (expected && pending->settles) pending->Finish(Json::object());
  }
}

void AgentLink::Take(Json message) {
  const std::string event = message["event"].is_string() ? message.value("event", "") : "";
  if (event == "greeting") connection_->greeted = true;
  if (!connection_->greeted && event != "shell") return;  // A login script may print JSON, too.
  if (event == "shell") {
    has_shell_ = true;
    connection_->ssh = message["body"].value("ssh", "");
    return connection_->channel->SendBytes(std::exchange(connection_->upload, ""));
  }
  if (event == "greeting" || event == "cleaned") {
    cleaned_ = event == "cleaned";
    message["body"]["ssh"] = connection_->ssh;
    message = {{"id", cleaned_ ? kCleanedId : kGreetingId}, {"result", message["body"]}};
  }
  if (event == "state") state_ = message["body"];
  if (!message.contains("id")) return Raise(event, message["body"]);
  if (const auto waiting = connection_->pending.extract(message["id"].get<int64_t>())) {
    waiting.mapped()->Finish(std::move(message));
  } else if (message.contains("error") && send_error_.empty()) {
    send_error_ = ErrorOf(message);
  }
}

void AgentLink::OnEvent(const std::string& event, std::function<void(const Json&)> handler) {
  handlers_.emplace(event, std::move(handler));
}

void AgentLink::Raise(const std::string& event, const Json& body) {
  for (auto [each, end] = handlers_.equal_range(event); each != end; ++each) each->second(body);
}

void AgentLink::Lose(const std::string& why) {
  absent_ = restarts_ = false;
  lost_ = std::string(kLostAgent) +
          (why.starts_with(machine_.Title()) ? "" : machine_.Title() + ": ") + why;
  connected() ? Down(why) : Raise("down", lost_);
}

void AgentLink::Down(const std::string& why) {
  if (restarts_ && connected()) ExpectAbsence(true);
  const std::unique_ptr<Connection> ended = std::move(connection_);
  if (!ended) return;
  const std::string words = ended->LastWords();
  last_end_ = Format(": {}{}", why, words.empty() ? "" : ": " + words);
  std::string text = machine_.Title() + last_end_;
  if (ended->open && !absent_) text = lost_ = std::string(kLostAgent) + text;
  for (const auto& [id, pending] : ended->pending) {
    if (pending->answer.is_null()) pending->Finish({{"down", text}});
  }
  if (ended->open) Raise("down", text);
}

}  // namespace cleave
