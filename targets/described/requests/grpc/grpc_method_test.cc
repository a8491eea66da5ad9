// Tests how the messages of gRPC are written and read, and fuzzes their framing.
#include "targets/described/requests/grpc/grpc_method.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "targets/described/description.h"
#include "targets/described/requests/meaning.h"

namespace cleave {
namespace {

class GrpcMethodsTest : public testing::Test {
 protected:
  GrpcMethodsTest() {
    create_directories(directory_ / "api");
    directory_.Write("api/item.proto", R"(syntax = "proto3"; package kv;
        import "google/protobuf/duration.proto";
        message Item { string key = 1; bytes raw_value = 2; int64 number = 3; bool found = 4;
                       repeated Item parts = 5; google.protobuf.Duration ttl = 6; })");
    directory_.Write("api/kv.proto", R"(syntax = "proto3"; package kv; import "api/item.proto";
        service Store { rpc Echo(Item) returns (Item); rpc Scan(Item) returns (stream Item);
                        rpc Watch(stream Item) returns (stream Item); })");
  }

  RequestForm Read(const std::string& keys, const std::string& method = "Echo") {
    const std::string file = R"({"name": "kv", "grpc": {"proto": ["api/kv.proto"]}, "client":
        {"register": {"write": "http://{ip}/{key}/{value}",
                      "read": {"url": "grpc://{ip}:1/kv.Store/)" +
                             method + "\", " + keys + "}}}}";
    return ReadUserDescription(directory_.Write("kv.json", file)).table[0].probe.requests()[0];
  }

  /// What the request means as its own response.
  RequestAnswer Echo(const std::string& keys, const Json& key) {
    const RequestForm form = Read(keys);
    const Json given = {{"key", key}};
    const RequestFiller filler(node_, given);
    const std::string body = form.grpc->Decode(form.grpc->Encode(form, filler), false);
    return Interpret(form, filler, {.sense = Response::kSuccess, .body = body});
  }

  const Placeholders node_;
  TemporaryDirectory directory_;
};

TEST_F(GrpcMethodsTest, AValueKeepsItsMeaningInEveryTypeOfField) {
  for (const char* keys :
       {R"("body": {"key": "{key}", "ttl": "1s"}, "value": "$.key")",
        R"("body": {"raw_value": "{key}"}, "value": "$.raw_value")",
        R"("body": {"rawValue": "{key:base64}"}, "value": "$.rawValue")",
        R"("body": {"parts": [{"number": "{key}"}]}, "value": "$.parts[0].number")"}) {
    EXPECT_EQ(Echo(keys, 9007199254740993).taken["value"], 9007199254740993) << keys;
  }
  EXPECT_EQ(Echo(R"("body": {"number": "{key}"}, "value": "$.number")", "k7").taken["value"], 7);
  EXPECT_THROW(Echo(R"("body": {"number": "{key}"})", "cleave_1_k7"), EnvironmentError);
}

TEST_F(GrpcMethodsTest, AFieldThatProto3LeavesOutHasItsZeroOrTheDefault) {
  const std::string body = R"("body": {"key": "{key}"}, )";
  EXPECT_EQ(
      Echo(body + R"("answers": [{"where": {"$.found": false}, "means": "absent"}])", 1).means,
      "absent");
  EXPECT_EQ(Echo(body + R"("expect": {"$.number": 0, "$.found": null})", 1).means, "ok");
  EXPECT_EQ(Echo(body + R"("value": {"path": "$.raw_value", "default": 5})", 1).taken["value"], 5);
}

TEST_F(GrpcMethodsTest, TheMessagesOfAStreamAreMergedUnlessAPathPicksThem) {
  const auto value_of = [this](const std::string& value, const std::vector<int>& keys) {
    const RequestForm form =
        Read(R"("body": {"raw_value": "{key}", "parts": [{"key": "{key}"}]}, "value": )" + value,
             "Scan");
    std::string data;
    for (const int key : keys)
      data += form.grpc->Encode(form, RequestFiller(node_, Json{{"key", key}}));
    const Json given = {{"key", 0}};
    const std::string body = form.grpc->Decode(data, form.lists_messages);
    return Interpret(form, RequestFiller(node_, given), {.sense = Response::kSuccess, .body = body})
        .taken["value"];
  };
  EXPECT_EQ(value_of(R"("$.parts[0].key")", {4, 5}), 4);
  EXPECT_EQ(value_of(R"("$.parts[*].key")", {4, 5}), Json({4, 5}));
  EXPECT_EQ(value_of(R"("$[1].raw_value")", {4, 5, 6}), 5);
  EXPECT_EQ(value_of(R"("$[*].raw_value")", {4, 5, 6}), Json({4, 5, 6}));
  EXPECT_EQ(value_of(R"("$[*].raw_value")", {}), Json::array());
}

TEST_F(GrpcMethodsTest, MistakesAreRefusedWithTheNearestName) {
  const std::vector<std::array<std::string, 3>> rows = {
      {R"("body": {})", "Ecko", "did you mean 'kv.Store/Echo'?"},
      {R"("body": {})", "Watch", "kv.Store/Watch takes a stream of requests"},
      {R"("value": "$[0].key", "expect": {"$.found": true})", "Scan", "begin with $[0]"},
      {R"("body": {"parts": [{"kye": "{key}"}]})", "Echo", "did you mean 'key'?"},
      {R"("body": {"found": "perhaps"})", "Echo", "does not fit kv.Item"},
      {R"("value": "$.numbr")", "Echo", "did you mean 'number'?"},
      {R"("value": "$.parts.key")", "Echo", "parts is a list"},
      {R"("answers": [{"status": "NOTFUND", "means": "absent"}])", "Echo", "'NOT_FOUND'?"}};
  for (const auto& row : rows) {
    EXPECT_THAT([&] { Read(row[0], row[1]); },
                testing::ThrowsMessage<UsageError>(testing::HasSubstr(row[2])));
  }
}

TEST_F(GrpcMethodsTest, AnImportMayBeMissingIfItGivesOnlyOptions) {
  const std::string body = R"("body": {"key": "{key}"}, "value": "$.key")";
  const auto define = [&](const std::string& head, const std::string& field) {
    directory_.Write("api/item.proto", head + R"(; package kv; import "gone.proto";
        option (gone.fast) = true; message Item { string key = 1 [(gone.name) = "K"]; )" +
                                           field + "}");
  };
  define(R"(syntax = "proto3")", "");
  EXPECT_EQ(Echo(body, 5).taken["value"], 5);
  define(R"(syntax = "proto3")", "gone.Part part = 2;");
  EXPECT_THAT([&] { Read(body); },
              testing::ThrowsMessage<UsageError>(testing::HasSubstr("gone.proto")));
  define(R"(edition = "2023")", "");
  EXPECT_THAT([&] { Read(body); },
              testing::ThrowsMessage<UsageError>(testing::HasSubstr("editions")));
}

TEST_F(GrpcMethodsTest, AFactMayHaveTheNameOfTheProtoFile) {
  FactSource source;
  source.ask.forms =
      std::make_shared<std::vector<RequestForm>>(1, Read(R"("body": {"key": "{key}"})"));
  source.declared = {"raw_value"};
  ProbeAnswer answer;
  answer.kind = ProbeAnswer::kYes;
  answer.output = R"({"rawValue": "12"})";
  EXPECT_EQ(source.ValuesOfAnswer(answer)["raw_value"], 12);
}

TEST_F(GrpcMethodsTest, ACompressedResponseIsReadIfItIsWhole) {
  using std::string_literals::operator""s;
  const RequestForm form = Read(R"("body": {"key": "{key}"})");
  const std::string deflated = "\x78\x9c\xe3\x62\xca\x36\x04\x00\x01\x39\x00\xa9"s;
  const auto frame = [](const std::string& bytes) {
    return "\1\0\0\0"s + static_cast<char>(bytes.size()) + bytes;
  };
  EXPECT_EQ(ParseJson(form.grpc->Decode(frame(deflated), false))["key"], "k1");
  EXPECT_THROW(form.grpc->Decode(frame(deflated.substr(0, 3)), false), StoreError);
}

TEST_F(GrpcMethodsTest, DamagedDataIsRefusedOrIsJson) {
  const RequestForm form =
      Read(R"("body": {"key": "{key}", "ttl": "2s", "parts": [{"number": 9}]})");
  const std::string whole = form.grpc->Encode(form, RequestFiller(node_, Json{{"key", "k1"}}));
  for (size_t size = 0; size < whole.size(); ++size) {
    EXPECT_THROW(form.grpc->Decode(whole.substr(0, size), false), StoreError) << size;
  }
  EXPECT_THROW(form.grpc->Decode(whole + whole, false), StoreError);
  EXPECT_THROW(form.grpc->Decode(std::string("\0\0\0\0\2\10\1", 7), false),
               StoreError);  // a key as a number
  Random random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string data = whole;
    for (int i = 0; i <= round % 3; ++i)
      data[random.Next() % data.size()] = static_cast<char>(random.Next());
    try {
      ASSERT_TRUE(TryParseJson(form.grpc->Decode(data, false)).is_object());
      ASSERT_EQ(data.substr(0, 5), whole.substr(0, 5));
    } catch (const StoreError& error) {
      ASSERT_FALSE(error.definite);
    }
  }
}

}  // namespace
}  // namespace cleave
