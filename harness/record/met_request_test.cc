// What is shown of the requests of real clients, and that no login is.
#include "harness/record/met_request.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

using namespace std::string_literals;

TEST(ReadableRequest, ShowsAStatementACommandOrARequestInOneLine) {
  const std::pair<std::string, std::string> cases[] = {
      {"Q\0\0\0\x12SELECT\n  1, 2\0"s, "SELECT 1, 2"},
      {"C\0\0\0\x08Ss1\0P\0\0\0\x13s2\0SELECT $1\0\0\0B\0\0\0\x0c"s, "SELECT $1"},
      {"\x09\0\0\0\x03SELECT 1"s, "SELECT 1"},
      {"\x0b\0\0\0\x03\0\x01SELECT 1"s, "SELECT 1"},
      {"*2\r\n$4\r\nINCR\r\n$1\r\nx\r\n*1\r\n$4\r\nEXEC\r\n", "INCR x; EXEC"},
      {"PUT /kv/x HTTP/1.1\r\nHost: n1\r\n\r\n{\"value\":1}", "PUT /kv/x {\"value\":1}"},
      {"incr visits 1\r\n", "incr visits 1"}};
  for (const auto& [bytes, text] : cases) EXPECT_EQ(ReadableRequest(bytes), text);
}

TEST(ReadableRequest, ShowsNoPasswordThatCleaveWasNeverTold) {
  for (const std::string& bytes :
       {"p\0\0\0\x0chunter2\0"s, "\x08\0\0\x03hunter2\0"s, "\0ann\0hunter2"s,
        "\x30\x14\x02\x01\x01\x60\x0f\x02\x01\x03\x04\x01u\x80\x07hunter2"s,
        "*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n"s, "AUTH hunter2\r\n"s,
        "CONNECT {\"jwt\":\"hunter2\"}\r\n"s, "GET /x?sig=hunter2 HTTP/1.1\r\n\r\n"s,
        "Authorization: Basic hunter2\r\n"s, "1 AUTHENTICATE PLAIN hunter2\r\n"s,
        "*4\r\n$3\r\nACL\r\n$7\r\nSETUSER\r\n$1\r\nu\r\n$8\r\n>hunter2\r\n"s,
        "Q\0\0\0\x30"
        "ALTER ROLE u PASSWORD 'hunter2'\0"s,
        "\x30\0\0\0\x03"
        "CREATE USER u IDENTIFIED BY 'hunter2'"s,
        "GET /x HTTP/1.1\r\nX-Mine: hunter2\r\n\r\n"s, "GET /x?token=hunter2 HTTP/1.1\r\n\r\n"s,
        "POST /users HTTP/1.1\r\n\r\n{\"password\": \"hunter2\"}"s,
        "CONNECT {\"pass\":\"hunter2\"}\r\n"s}) {
    for (size_t size = 0; size <= bytes.size(); ++size)
      EXPECT_THAT(ReadableRequest(bytes.substr(0, size)), Not(testing::HasSubstr("hunt"))) << size;
  }
}

TEST(ReadableRequest, HidesAKnownSecretAnywhere) {
  AddSecret("two  words");
  EXPECT_EQ(ReadableRequest("SET x two  words\r\n"), "SET x ***");
}

TEST(ReadableRequest, IsOneShortLineWhateverTheBytesAre) {
  const std::string beginnings[] = {"Q\0"s, "P\0"s, "C\0"s, "\1\0\0\0\3"s, "*1\r\n$", "A HTTP/1."};
  const std::string alphabet = "\0\r\n\x1b`$*19a \xc3\xa4"s;
  Random random(1);
  for (int round = 0; round < 5000; ++round) {
    std::string bytes = beginnings[round % std::size(beginnings)];
    for (auto more = random.Below(400); more > 0; --more)
      bytes += alphabet[random.Below(alphabet.size())];
    const std::string text = ReadableRequest(bytes);
    ASSERT_LE(text.size(), 210u);
    ASSERT_EQ(text.find_first_of("\0\r\n\x1b`"s), text.npos) << text;
  }
}

}  // namespace
}  // namespace cleave
