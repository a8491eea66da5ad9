// StoreSocket moves the bytes and hiredis only parses them, because older versions have no TLS.
// Invariant: bytes that arrive after the last awaited answer close the connection and are not taken
// for an answer.
#include "targets/redis/connection.h"

#include <hiredis/hiredis.h>

#include <array>
#include <utility>

#include "targets/common/store_socket.h"

namespace cleave {
namespace {

/// hiredis limits the nesting only before version 1, and CopyReply recurses.
bool NestsTooDeeply(const redisReply& reply, int levels = 8) {
  if (reply.type != REDIS_REPLY_ARRAY) return false;
  for (size_t i = 0; i < reply.elements; ++i) {
    if (levels == 0 || NestsTooDeeply(*reply.element[i], levels - 1)) return true;
  }
  return false;
}

RedisReply CopyReply(const redisReply& from) {
  RedisReply reply;
  switch (from.type) {
    case REDIS_REPLY_INTEGER:
      reply.kind = RedisReply::Kind::kInteger;
      reply.integer = from.integer;
      break;
    case REDIS_REPLY_STATUS:
    case REDIS_REPLY_STRING:
    case REDIS_REPLY_ERROR:
      reply.kind =
          from.type == REDIS_REPLY_ERROR ? RedisReply::Kind::kError : RedisReply::Kind::kText;
      reply.text.assign(from.str, from.len);
      break;
    case REDIS_REPLY_ARRAY:
      reply.kind = RedisReply::Kind::kArray;
      reply.elements.reserve(from.elements);
      for (size_t i = 0; i < from.elements; ++i) {
        reply.elements.push_back(CopyReply(*from.element[i]));
      }
      break;
    default: break;
  }
  return reply;
}

std::string EncodeCommands(const std::vector<RedisCommand>& commands) {
  std::string bytes;
  for (const RedisCommand& command : commands) {
    bytes.append("*").append(std::to_string(command.size())).append("\r\n");
    for (const std::string& word : command) {
      bytes.append("$").append(std::to_string(word.size())).append("\r\n");
      bytes.append(word).append("\r\n");
    }
  }
  return bytes;
}

}  // namespace

struct RedisConnection::State {
  explicit State(const asio::any_io_executor& executor) : socket(executor) {}

  asio::awaitable<RedisReply> NextReply() {
    for (;;) {
      void* parsed = nullptr;
      if (redisReaderGetReply(reader.get(), &parsed) != REDIS_OK) {
        throw StoreError("nonsense", reader->errstr);
      }
      if (parsed != nullptr) {
        const std::unique_ptr<void, void (*)(void*)> owner(parsed, freeReplyObject);
        const auto& reply = *static_cast<const redisReply*>(parsed);
        if (NestsTooDeeply(reply)) throw StoreError("nonsense", "arrays are nested too deeply");
        co_return CopyReply(reply);
      }
      const size_t size = co_await socket.Read(bytes);
      if (size == 0) throw StoreError("connection-closed", "Server closed the connection");
      redisReaderFeed(reader.get(), bytes.data(), size);
    }
  }

  StoreSocket socket;
  std::unique_ptr<redisReader, void (*)(redisReader*)> reader{redisReaderCreate(), redisReaderFree};
  std::array<char, 16 << 10> bytes;
};

RedisConnection::RedisConnection(std::string address, uint16_t port, TlsContext tls)
    : address_(std::move(address)), port_(port), tls_(std::move(tls)) {}

RedisConnection::~RedisConnection() = default;

asio::awaitable<void> RedisConnection::Open(std::chrono::milliseconds timeout) {
  state_.reset();
  auto state = std::make_unique<State>(co_await asio::this_coro::executor);
  co_await state->socket.Connect(address_, port_, tls_, timeout);
  state_ = std::move(state);
}

bool RedisConnection::Idle() const { return state_ && state_->socket.Idle(); }

asio::awaitable<std::vector<RedisReply>> RedisConnection::Call(
    std::vector<RedisCommand> commands, std::optional<std::chrono::milliseconds> timeout) {
  // Given back after success: a late answer must not be taken for the answer to another call.
  std::unique_ptr<State> state = std::move(state_);
  if (!state) throw StoreError("connection-closed", "the connection is not open", true);
  std::optional<StoreSocket::Deadline> deadline;
  if (timeout) deadline.emplace(state->socket, *timeout);
  std::vector<RedisReply> replies(commands.size());
  try {
    co_await state->socket.Write(EncodeCommands(commands));
    for (RedisReply& reply : replies) reply = co_await state->NextReply();
  } catch (...) {
    if (deadline && deadline->Passed()) throw StoreError("timeout", "no answer in time");
    throw;
  }
  if (state->reader->len == state->reader->pos) state_ = std::move(state);
  co_return replies;
}

}  // namespace cleave
