// Tests --connect with real servers that need TLS and a password, and that have a user's data.
#include "harness/tests/secured_store_test.h"

namespace cleave {
namespace {

struct SecuredStore {
  const char *target, *scheme;
  const char* tail;         // of the URL, up to the name of the CA's file
  const char* usual_login;  // shell that gives the password in the store's own way
};

constexpr SecuredStore kSecuredPostgres = {
    "postgres", "postgresql", "/scratch?sslmode=verify-full&sslrootcert=",
    "echo '*:*:*:me:s3cr3t/p@ss' >.pgpass; chmod 600 .pgpass; "};
constexpr SecuredStore kSecuredMariadb = {
    "mariadb", "mysql", "/scratch?ssl-ca=", "printf '[client]\\npassword=s3cr3t/p@ss' >.my.cnf; "};
constexpr SecuredStore kSecuredEtcd = {
    "etcd", "https", "?cert=client.pem&key=client.key&cacert=", "ETCDCTL_USER=me:s3cr3t/p@ss "};
constexpr SecuredStore kSecuredRedis = {
    "redis", "rediss", "/2?cert=client.pem&key=client.key&cacert=", "REDISCLI_AUTH=s3cr3t/p@ss "};

class ConnectEndToEnd : public SecuredStoreTest {
 protected:
  static constexpr const char* kLogin = "me:s3cr3t%2Fp%40ss@";

  void Serve(const SecuredStore& store) {
    secured_ = store;
    SecuredStoreTest::Serve(store.target);
  }
  std::string Url(const std::string& host = "localhost", const std::string& login = kLogin,
                  const std::string& ca = "ca.pem") const {
    return secured_.scheme + ("://" + login) + host + ":" + port_ + secured_.tail + ca;
  }
  std::string Line(const std::string& url, const std::string& options = "--ops 100") const {
    return Connect(secured_.target, url, options);
  }

  void ExpectValidRuns() const {
    const bool ipv6 = Shell("grep -qs '^0*1 ' /proc/net/if_inet6").exit_code == 0;
    ExpectEnd(Line(Url(ipv6 ? "[::1]" : "127.0.0.1")), 0);
    ExpectEnd(secured_.usual_login + Line(Url("localhost", "me@")), 0);
    const std::string longer = Line(Url(), "--ops 100 --rate 100");
    ExpectEnd(longer + " & " + longer + " && wait $!", 0);
    // One for each kind of client. Locks are held for seconds, so they wait for the night.
    std::vector<std::string> workloads = {"set", "append", "bank", "queue", "log", "rows-ddl"};
    if (EnvironmentVariable("CLEAVE_NIGHTLY") == "1") {
      workloads.insert(workloads.end(),
                       {"wr", "g2", "counter", "long-fork", "lock", "lock-fenced", "rows"});
    }
    for (const std::string& workload : workloads) {
      const ProgramResult run = Shell(Line(Url(), "--ops 100 --rate 200 --workload " + workload));
      if (run.output.contains("cannot run workload")) continue;
      EXPECT_EQ(run.exit_code, 0) << workload << "\n" << run.output;
    }
  }

  void ExpectNamedMistakes() const {
    ExpectEnd(Line(Url("localhost", "me:s3cr3t-not@")), 255, "cannot connect[^\n]*password");
    ExpectEnd(Line(Url("localhost", kLogin, "other-ca.pem")), 255, "certificate");
    ExpectEnd(Line(Url("localhost", kLogin, "missing.pem")), 255, "certificate[^\n]*missing.pem");
    ExpectEnd(Line(Url("127.0.0.2")), 255, "certificate");
    ExpectEnd(Line(Url("127.0.0.3")), 255, "refused");
    ExpectEnd(Line(Url("no..host")), 255, "cannot resolve the host name no..host");
  }

  void ExpectValidWithLostAnswers() const {
    directory_.Write("lost.json", R"({"nodes": 1, "faults": [
        {"at": 0, "f": "start-answer-lost", "value": {"percent": 10}}]})");
    ExpectEnd(Line(Url(), "--ops 250 --workload set --schedule lost.json"), 0, "fault took effect");
  }

  void ExpectAll(const SecuredStore& store) {
    Serve(store);
    ExpectValidRuns();
    ExpectValidWithLostAnswers();
    ExpectNamedMistakes();
    ExpectNoTrace();
  }

  /// Starts a long run in the background, and waits until it has written.
  std::string WhileItWrites(const std::string& options = "") const {
    return "rm -rf store; " + Line(Url(), "--time-limit 5m --rate 100 " + options) +
           " & while kill -0 $! && ! grep -qs '\"ok\".*write' store/latest/history.jsonl; do "
           "sleep 0.1; done; ";
  }

 private:
  SecuredStore secured_ = {};
};

TEST_F(ConnectEndToEnd, PostgresIsValidAndUntouchedAndShowsItsWriteSkew) {
  ExpectAll(kSecuredPostgres);
  ExpectEnd(Line(Url(),
                 "--workload append --isolation repeatable-read --consistency serializable "
                 "--time-limit 1m"),
            1, "G2-item");
  ExpectNoTrace();
}

TEST_F(ConnectEndToEnd, MariadbIsValidAndUntouched) { ExpectAll(kSecuredMariadb); }
TEST_F(ConnectEndToEnd, EtcdIsValidAndUntouched) { ExpectAll(kSecuredEtcd); }
TEST_F(ConnectEndToEnd, RedisIsValidAndUntouched) { ExpectAll(kSecuredRedis); }

TEST_F(ConnectEndToEnd, AStatementThatWaitsForALockTimesOutUnderTls) {
  Serve(kSecuredMariadb);
  directory_.Write("await.sh", R"(until grep -qs "\"type\":\"$1\"" store/latest/history.jsonl; do
    sleep 0.1; done)");
  const std::string run = kProgram + (" test mariadb --connect '" + Url()) +
                          "' --yes --op-timeout 2s --rate 20 --time-limit 100s";
  ExpectEnd(run + R"( & timeout 60 sh await.sh ok || touch failed
    { echo 'FLUSH TABLES WITH READ LOCK;'; timeout 30 sh await.sh info || touch failed; } |
      mariadb --no-defaults --skip-ssl -S "$PWD/socket" -u root
    kill $!; wait $!; test ! -e failed)",
            0);
  ExpectNoTrace();
}

TEST_F(ConnectEndToEnd, ARunThatIsStoppedOrKilledRemovesItsKeys) {
  Serve(kSecuredRedis);
  // The output ends only when the last process has ended.
  for (const int signal : {SIGTERM, SIGKILL}) {
    ExpectEnd(WhileItWrites() + "kill -" + std::to_string(signal) + " $!; wait $!", 128 + signal);
    ExpectNoTrace();
  }
}

TEST_F(ConnectEndToEnd, AStoreThatVanishesIsNotBlamedAndWhatIsLeftIsNamed) {
  Serve(kSecuredRedis);
  ExpectEnd(WhileItWrites("--ops 250 --recovery-time 1s") + "kill -9 " +
                std::to_string(server_->pid()) + "; wait $!",
            2, "please remove the keys that begin with cleave_");
}

TEST_F(ConnectEndToEnd, ASuiteAsksOnceAndHidesThePassword) {
  Serve(kSecuredRedis);
  directory_.Write("suite.json", R"({"seeds": 2, "tests": [{"name": "staging",
      "args": "redis --ops 100", "matrix": {"connect": [")" +
                                     Url() + R"("]}}]})");
  const std::string suite = kProgram + std::string(" suite suite.json --jobs 2");
  ExpectEnd(suite, 254, "rediss://me@localhost.*--yes");
  ExpectEnd(suite + " --yes", 0, "one job");
  ExpectNoTrace();
}

TEST_F(ConnectEndToEnd, ADescribedStoreNeedsNoStartAndItsKeysGetAPrefix) {
  Serve(kSecuredRedis);
  directory_.Write("cli.sh", R"(exec redis-cli -e -h "$HOST" -p "$PORT" --user "$LOGIN" -n 2 \
      --tls --cacert ca.pem --cert client.pem --key client.key "$@")");
  directory_.Write("client.sh", R"sh(
      while IFS=':,"' read -r _ _ _ id _ _ _ _ f _ _ _ _ _ key _ _ _ _ value _; do
      if [ "$f" = read ]; then value=$(sh cli.sh GET "register/$key")
      else sh cli.sh SET "register/$key" "$value" >&2; fi
      echo "{\"id\":$id,\"type\":\"ok\",\"value\":${value:-null}}"; done)sh");
  directory_.Write("mine.json", R"({"name": "mine",
      "offers": {"register": ["read", "write"], "set": ["add", "read"]},
      "environment": {"HOST": "{host}", "PORT": "{port}", "LOGIN": "{user}",
                      "REDISCLI_AUTH": "{password}"},
      "client": ["sh", "client.sh"],
      "cleanup": ["sh", "-c", "sh cli.sh --scan --pattern '*/{prefix}*' | xargs sh cli.sh DEL"]})");
  const std::string login = "redis://me:s3cr3t%2Fp%40ss@";
  ExpectEnd(Connect("mine.json", login + "127.0.0.1:" + port_, "--ops 40"), 0);
  ExpectEnd(Connect("mine.json", login + "127.0.0.3:" + port_), 255, "refused");
  ExpectEnd(Connect("mine.json", Url()), 254, "cannot honour the scheme rediss");
  ExpectEnd(Connect("mine.json", Url(), "--workload set"), 254, "could touch your data");
  ExpectEnd(kProgram + std::string(" test mine.json"), 254, "\"start\" is missing");
  ExpectNoTrace();
}

TEST_F(ConnectEndToEnd, WhatIsImpossibleOrNotAgreedToIsRefusedBeforeAnythingStarts) {
  const std::string connect = " --connect 127.0.0.1:" + FreePort();
  const std::pair<std::string, const char*> rows[] = {
      {"etcd" + connect, "10 clients to 127.0.0.1.*no faults.*no terminal"},
      {"etcd --nemesis command:one,client-cut --fault-inject a --fault-prove b --fault-heal c" +
           connect,
       "fault: a.*prove it with: b.*heal it with: c.*connections: client-cut.*no terminal"},
      {"etcd --nemesis kill" + connect, "kill is impossible with --connect"},
      {"etcd --nemesis disk" + connect, "disk is impossible with --connect"},
      {"etcd --capture" + connect, "--capture is impossible"},
      {"etcd --nodes 3" + connect, "one server for each node"},
      {"postgres --topology standby" + connect, "--topology configures a server"},
      {"example-store --set quorum=2" + connect, "--set quorum configures a server"},
      {"raft" + connect, "only tests servers that Cleave starts"},
      {"postgres --connect redis://:s3cr3t@no..host", "begins with postgresql://"},
      {"etcd --connect ''", "empty"},
      {"redis", "needs --connect"}};
  for (const auto& [arguments, words] : rows)
    ExpectEnd(kProgram + (" test " + arguments), 254, words);
  EXPECT_FALSE(std::filesystem::exists(directory_ / "store"));
}

}  // namespace
}  // namespace cleave
