// Tests pasted connection strings against real servers, and where their passwords go.
#include "harness/tests/secured_store_test.h"

namespace cleave {
namespace {

class LoginsEndToEnd : public SecuredStoreTest {
 protected:
  void ExpectLogin(const std::string& target, const std::string& text) const {
    ExpectEnd(Connect(target, text, "--ops 60"), 0);
  }
};

TEST_F(LoginsEndToEnd, PostgresTakesTheStringsOfOtherDrivers) {
  Serve("postgres");
  const std::string server = "localhost:" + port_ + "/scratch?";
  ExpectLogin("postgres", "host=localhost port=" + port_ + " dbname=scratch user=me " +
                              "password = s3cr3t/p@ss sslmode=verify-full sslrootcert=ca.pem");
  ExpectLogin("postgres", "jdbc:postgresql://" + server +
                              "user=me&password=s3cr3t/p@ss&ssl=true&sslrootcert=ca.pem&"
                              "reWriteBatchedInserts=true");
  ExpectLogin("postgres", "postgresql+psycopg2://me:s3cr3t%2Fp%40ss@" + server + "pgbouncer=true");
  ExpectNoTrace();
}

TEST_F(LoginsEndToEnd, MariadbTakesTheStringsOfOtherDrivers) {
  Serve("mariadb");
  const std::string server = "127.0.0.1:" + port_;
  const std::string jdbc = "jdbc:mysql://" + server + "/scratch?user=me&password=s3cr3t/p@ss&";
  ExpectLogin("mariadb", jdbc + "sslMode=REQUIRED&serverTimezone=UTC");
  ExpectLogin("mariadb", jdbc + "sslMode=VERIFY_CA&serverSslCert=ca.pem");
  ExpectEnd(Connect("mariadb", jdbc + "sslMode=VERIFY_CA&serverSslCert=other-ca.pem"), 255,
            "certificate");
  ExpectLogin("mariadb",
              "me:s3cr3t/p@ss@tcp(" + server + ")/scratch?charset=utf8mb4&parseTime=true");
  ExpectNoTrace();
}

TEST_F(LoginsEndToEnd, RedisTakesASocketAndALonePassword) {
  Serve("redis");
  const std::string socket = "@" + (directory_ / "socket").string() + "?db=2";
  ExpectLogin("redis", "unix://me:s3cr3t%2Fp%40ss" + socket);
  ExpectEnd(Connect("redis", "unix://me:s3cr3t" + socket, "--nemesis clients"), 254,
            "only over TCP");
  Shell("redis-cli -s socket -a root ACL SETUSER default '>s3cr3t-lone'");
  ExpectLogin("redis", "unix://s3cr3t-lone" + socket);
  ExpectNoTrace();
}

TEST_F(LoginsEndToEnd, NoProcessOfASuiteShowsThePassword) {
  Serve("redis");
  // In two parts, so that the shell of this test does not show it either.
  const std::string url = "unix://me:s3\"\"cr3t%2Fp%40ss@$PWD/socket";
  const std::string look =
      " & until grep -rqs '\"ok\"' store --include history.jsonl || ! kill -0 $!; do sleep 0.1; "
      "done;"
      "for p in /proc/[0-9]*; do [ $p/cwd -ef . ] && tr '\\0' ' ' <$p/cmdline; done >seen;"
      "kill $!; wait; rm -r store; cat seen";
  ExpectEnd(kProgram + (" test redis --yes --rate 20 --connect " + url) + look, 0,
            "--connect unix://me@/");
  ExpectEnd("echo '{\"tests\": [{\"name\": \"a\", \"args\": \"redis --rate 20 --connect '" + url +
                "'\"}]}' >suite.json; " + kProgram + " suite suite.json --yes" + look,
            0, "--suite-order.*--connect unix://me");
}

TEST_F(LoginsEndToEnd, APasswordAmongTheArgumentsOfAClientGetsAWarning) {
  Serve("redis");
  directory_.Write("client.sh", R"(while IFS=':,' read -r _ id _; do
      echo "{\"id\":$id,\"type\":\"ok\",\"value\":null}"; done)");
  const std::string begin = R"({"name": "mine", "offers": {"register": ["read", "write"]}, )";
  directory_.Write("shown.json", begin + R"("client": ["sh", "client.sh", "{url}"]})");
  directory_.Write("hidden.json",
                   begin + R"("client": ["sh", "client.sh"], "environment": {"URL": "{url}"}})");
  const std::string url = "any://me@127.0.0.1:" + port_;
  const auto output = [&](const char* variable, const char* file) {
    return Shell(variable + Connect(file, url, "--ops 10")).output;
  };
  const auto warns = testing::HasSubstr("\"client\" gets {url} as an argument, so `ps` shows");
  EXPECT_THAT(output("CLEAVE_PASSWORD=s3cr3t ", "shown.json"), warns);
  EXPECT_THAT(output("", "shown.json"), testing::Not(warns));
  EXPECT_THAT(output("CLEAVE_PASSWORD=s3cr3t ", "hidden.json"), testing::Not(warns));
}

/// A server without TLS. It sends its first words in two pieces, answers each request alike, and
/// keeps what it gets.
class PlainListener {
 public:
  PlainListener(std::string first, std::string answer)
      : first_(std::move(first)), answer_(std::move(answer)), thread_([this] { Serve(); }) {}
  std::string port() const { return std::to_string(acceptor_.local_endpoint().port()); }
  std::string End() {
    shutdown(acceptor_.native_handle(), SHUT_RDWR);
    thread_.join();
    return heard_;
  }

 private:
  void Serve() {
    for (int accepted; (accepted = accept(acceptor_.native_handle(), nullptr, nullptr)) >= 0;) {
      const ScopedFd client(accepted);
      const size_t half = first_.size() / 4;
      send(accepted, first_.data(), half, MSG_NOSIGNAL);
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
      send(accepted, first_.data() + half, first_.size() - half, MSG_NOSIGNAL);
      for (int round = 0; round < 2; ++round) {
        std::string bytes(4096, '\0');
        bytes.resize(std::max<ssize_t>(0, recv(accepted, bytes.data(), bytes.size(), 0)));
        heard_ += bytes;
        send(accepted, answer_.data(), answer_.size(), MSG_NOSIGNAL);
      }
    }
  }

  asio::io_context io_;
  asio::ip::tcp::acceptor acceptor_{io_, {asio::ip::address_v4::loopback(), 0}};
  std::string first_, answer_, heard_;
  std::thread thread_;
};

TEST_F(LoginsEndToEnd, NoLoginReachesAServerThatLacksTheTlsThatWasAskedFor) {
  using namespace std::string_literals;
  const auto packet = [](char number, const std::string& body) {
    return std::string{static_cast<char>(body.size()), 0, 0, number} + body;
  };
  const std::string greeting =
      packet(0, "\n8.0.0\0\1\0\0\0scramble\0\x09\x82\x2d\2\0\x08\0\x15"s + std::string(10, '\0') +
                    "twelve bytes\0mysql_native_password\0"s);
  const std::string clear = packet(2, "\xfemysql_clear_password\0"s);
  struct Row {
    std::string target, before, after, first, answer;
    bool tls = true;
  };
  const Row rows[] = {
      {"mariadb", "mysql", "?ssl-mode=PREFERRED", greeting, clear, false},
      {"mariadb", "mysql", "?ssl-mode=REQUIRED", greeting, clear},
      {"mariadb", "mysql", "?ssl-mode=VERIFY_CA&ssl-ca=/dev/null", greeting, clear},
      {"mariadb", "jdbc:mysql", "?useSSL=true&verifyServerCertificate=false", greeting, clear},
      {"postgres", "postgresql", "?sslmode=prefer&gssencmode=disable", "", "N", false},
      {"postgres", "postgresql", "?sslmode=require&gssencmode=disable", "", "N"},
      {"postgres", "jdbc:postgresql", "?ssl=true&gssEncMode=disable", "", "N"},
      {"redis", "redis", "", "", "-ERR no\r\n", false},
      {"redis", "rediss", "", "", "-ERR no\r\n"},
      {"redis", "redis", "?ssl=true", "", "-ERR no\r\n"},
      {"etcd", "https", "", "", "HTTP/1.1 400 Bad Request\r\n\r\n"}};
  for (const Row& row : rows) {
    PlainListener server(row.first, row.answer);
    const std::string url = row.before + "://nobody:s3cr3t@127.0.0.1:" + server.port() + row.after;
    ExpectEnd(Connect(row.target, url), 255, row.tls ? "TLS|SSL" : ".");
    // Every login begins with the user's name. The rows without TLS show that it would be heard.
    EXPECT_EQ(!server.End().contains("nobody"), row.tls) << url;
  }
}

}  // namespace
}  // namespace cleave
