// Moves the protocol's inputs and outputs between memory, disk and network.
#include "targets/embedded/server/server.h"

#include <unistd.h>

#include <cstdio>
#include <ctime>

#include "targets/embedded/server/operation.h"

namespace cleave::embedded {
namespace {

int64_t NowMs() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

/// The longest sleep in milliseconds. Clients' deadlines are checked at least this often.
constexpr int64_t kMaxSleepMs = 50;

constexpr int64_t kStateEveryMs = 500;

/// The part of a status by which people compare nodes: " role=leader term=2 commit=17".
std::string StateWords(const Value& status) {
  std::string words;
  for (const char* name : {"role", "term", "view", "last_index", "commit", "snapshot_index", "keys",
                           "prepared", "decisions"}) {
    if (!status.contains(name)) continue;
    const Value& value = status.at(name);
    words += std::string(" ") + name + "=" +
             (value.is_string() ? value.get<std::string>() : value.dump());
  }
  return words;
}

}  // namespace

Server::Server(asio::io_context& io, const ServerOptions& options)
    : io_(io),
      options_(options),
      storage_(options.data, options.node.bug),
      timer_(io),
      peers_(io, options, [this](Message message) { Deliver(std::move(message)); }),
      http_(io, options.client,
            [this](const std::string& method, const std::string& target, const std::string& body,
                   HttpServer::Done done) { Handle(method, target, body, std::move(done)); }) {
  const std::vector<std::string> records = storage_.Load();
  try {
    protocol_ = options.protocol->make(options.node, records, NowMs());
  } catch (const std::exception& error) {
    throw StorageError("corrupt: " + (options.data / "log").string() + ": " + error.what());
  }
  if (!storage_.mended().empty()) Say("WARNING " + storage_.mended());
  Say("started as a node of " + options.protocol->name + " with " + std::to_string(records.size()) +
      " records, clients at port " + std::to_string(http_.port()));
  Say("recovered from its disk:" + StateWords(protocol_->Status()));
  state_due_ = NowMs() + kStateEveryMs;
  Pump();
}

Server::~Server() { disk_.join(); }

void Server::Handle(const std::string& method, const std::string& target, const std::string& body,
                    HttpServer::Done done) {
  auto parsed = ParseRequest(method, target, body);
  if (method == "GET" && target == "/v1/dump") {
    done(protocol_->Dump());
  } else if (auto* answer = std::get_if<Answer>(&parsed)) {
    done(std::move(*answer));
  } else if (std::holds_alternative<StatusRequest>(parsed)) {
    Value status = protocol_->Status();
    status["node"] = options_.node.names[options_.node.self];
    status["bug"] = options_.node.bug == kNoBug ? Value() : Value(options_.node.bug);
    status["log_bytes"] = storage_.log_bytes();
    done({200, status.dump()});
  } else {
    const uint64_t request = next_request_++;
    clients_[request] = std::move(done);
    protocol_->Submit(request, std::get<Operation>(parsed), NowMs());
    PumpSoon();
  }
}

void Server::Deliver(Message message) {
  protocol_->Receive(std::move(message), NowMs());
  PumpSoon();
}

void Server::PumpSoon() {
  if (pump_posted_) return;
  pump_posted_ = true;
  asio::post(io_, [this] { Pump(); });
}

void Server::Pump() {
  pump_posted_ = false;
  if (NowMs() >= protocol_->Deadline()) protocol_->Tick(NowMs());
  // Send before writing, so that the disks of all nodes work at the same time.
  Send(protocol_->TakeMessages());
  WriteNext();
  Send(protocol_->TakeMessages());
  for (Response& response : protocol_->TakeResponses()) {
    const auto client = clients_.find(response.request);
    HttpServer::Done done = std::move(client->second);
    clients_.erase(client);
    done(std::move(response.answer));
  }
  for (const std::string& note : protocol_->TakeNotes()) Say(note);
  if (NowMs() >= state_due_) {
    state_due_ = NowMs() + kStateEveryMs;
    const std::string state = StateWords(protocol_->Status());
    if (state != std::exchange(said_state_, state)) Say("state:" + state);
  }
  Arm();
}

void Server::Send(const std::vector<Message>& messages) {
  for (const Message& message : messages) peers_.Send(message);
}

void Server::WriteNext() {
  while (!writing_) {
    auto write = protocol_->TakeWrite();
    if (!write) return;
    if (write->Empty()) {
      Send(write->messages);
      protocol_->Written(write->sequence);
      continue;
    }
    writing_ = true;
    asio::post(disk_, [this, write = std::make_shared<Write>(std::move(*write))] {
      try {
        storage_.Write(*write);
      } catch (const std::exception& error) {
        // The disk's content is unknown now. Going on could break a promise.
        std::fprintf(stderr, "cleave-node: %s\n", error.what());
        _exit(255);
      }
      asio::post(io_, [this, write] {
        writing_ = false;
        Send(write->messages);
        protocol_->Written(write->sequence);
        Pump();
      });
    });
  }
}

void Server::Arm() {
  const int64_t now = NowMs();
  const int64_t due = std::clamp(protocol_->Deadline(), now + 1, now + kMaxSleepMs);
  if (armed_ != 0 && armed_ <= due) return;
  armed_ = due;
  timer_.expires_at(asio::steady_timer::time_point(std::chrono::milliseconds(due)));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    armed_ = 0;
    protocol_->Tick(NowMs());
    Pump();
  });
}

void Server::Say(const std::string& text) const {
  const auto now = std::chrono::system_clock::now();
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch());
  std::tm utc;
  gmtime_r(&seconds, &utc);
  char time[32];
  std::strftime(time, sizeof(time), "%H:%M:%S", &utc);
  std::printf("%s.%06d %s %s\n", time, static_cast<int>(us.count() % 1'000'000),
              options_.node.names[options_.node.self].c_str(), text.c_str());
  std::fflush(stdout);
}

}  // namespace cleave::embedded
