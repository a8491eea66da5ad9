// See agent.h.
#include "harness/cluster/remote/agent/agent.h"

#include <fcntl.h>

#include "harness/base/format.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/run/spawn.h"

namespace cleave {

Agent::Agent(asio::io_context& io, Json session, std::filesystem::path folder)
    : io_(io),
      session_(std::move(session)),
      folder_(std::move(folder)),
      journal_(folder_),
      channel_(std::make_shared<Channel>(io, ScopedFd(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3)),
                                         ScopedFd(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3)))) {
  Add("settle", [this](const Json&) {
    Json state = Json::object();
    for (const auto& [name, read] : states_) state[name] = read();
    Push("state", std::move(state));
    return Json();
  });
  Add("close", [this](const Json&) {
    io_.stop();
    return Json();
  });
}

Agent::~Agent() = default;

void Agent::Push(const std::string& event, Json body) {
  // What the clean-up does to the server is not the store's doing.
  if (!io_.stopped()) channel_->Send({{"event", event}, {"body", std::move(body)}});
}

size_t Agent::backlog() const { return channel_->backlog(); }

asio::awaitable<void> Agent::Answer(Json request) {
  Json answer = {{"id", request["id"]}};
  try {
    const std::string name = request.at("method");
    Json result;
    if (methods_.contains(name)) {
      result = methods_[name](request["arguments"]);
    } else if (waiting_.contains(name)) {
      result = co_await waiting_[name](std::move(request["arguments"]));
    } else {
      throw std::runtime_error(Format("the agent has no method {}", name));
    }
    answer["result"] = std::move(result);
  } catch (const std::exception& error) {
    answer["error"] = error.what();
  }
  channel_->Send(answer);
}

void Agent::Serve(Json opened) {
  opened["result"]["lacks"].update(lacks_);
  channel_->Send(opened);
  channel_->Beat();
  channel_->SetPatience(kAgentPatience);
  channel_->Listen(
      [this](Json request) { Spawn(io_.get_executor(), "a request", Answer(std::move(request))); },
      [this](const std::string&) { io_.stop(); });
  io_.run();
}

}  // namespace cleave
