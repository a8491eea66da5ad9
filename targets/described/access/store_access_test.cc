// Tests the access on the declarations of all shipped stores, and the manual's table of them.
#include "targets/described/access/store_access.h"

#include <gmock/gmock.h>

#include <random>

#include "harness/base/environment.h"
#include "harness/base/readme_text_test.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/described/access/run_access.h"
#include "targets/registry.h"

namespace cleave {
namespace {

std::map<std::string, UserDescription> DeclaringFiles() {
  std::map<std::string, UserDescription> files;
  for (const TargetInfo& target : Targets()) {
    if (target.file.stem() != target.name || !target.connect.make) continue;
    UserDescription file = ReadUserDescription(target.file);
    if (file.connect.declared()) files[target.name] = std::move(file);
  }
  return files;
}

StoreAccess AccessOfUrls(const std::string& store, const std::string& urls) {
  TargetOptions options;
  for (const StoreUrl& url : ParseStoreUrls(urls)) options.urls.push_back(url.Text());
  return RunAccess(ReadUserDescription(FindTarget(store)->file), options).value();
}

TEST(StoreAccess, EachPartOfARandomUrlArrivesOrTheUrlIsRefused) {
  const TemporaryDirectory directory;
  std::mt19937 random(1);
  for (const auto& [store, file] : DeclaringFiles()) {
    int accepted = 0;
    for (int round = 0; round < 100; ++round) {
      StoreUrl url = ParseStoreUrls(file.connect.schemes[0] + "://db")[0];
      Placeholders expected;
      for (const std::string& name : AccessFieldNames()) {
        if (random() % 4 != 0 || (name == "key" && !url.parameters.contains("cert"))) continue;
        url.parameters[name] = expected[Uppercase(name)] =
            name == "tls" ? "1" : directory.Write(name + " &%@", "");
        if (name.ends_with("cert") || name == "server_name") expected["TLS"] = "1";
      }
      if (expected.contains("USER")) url.parameters["password"] = expected["PASSWORD"] = "a b";
      if (random() % 4 == 0) url.path = expected["PLACE"] = "/a b";
      UnusedParts unused;
      const StoreAccess access = ReadAccess(file.connect, ParseStoreUrls(url.Text())[0], &unused);
      if (!unused.refused.empty()) continue;
      ++accepted;
      EXPECT_THAT(access.Variables(), testing::IsSupersetOf(expected)) << url.Text();
    }
    EXPECT_GT(accepted, 5) << store;
  }
}

TEST(StoreAccess, TheStoresOwnSpellingsAreRead) {
  EXPECT_TRUE(AccessOfUrls("kafka", "SASL_SSL://a:1,SASL_SSL://b:2").tls);
  EXPECT_EQ(AccessOfUrls("rabbitmq", "amqp://a/%2F").place, "/");
  EXPECT_EQ(AccessOfUrls("nats", "nats://made-up-token@a").token, "made-up-token");
  EXPECT_EQ(ParseStoreUrls("nats://made-up-token@a")[0].Text(), "nats://made-up-token@a");
  EXPECT_EQ(PublicStoreUrls("nats://made-up-token@a"), "nats://a");
  EXPECT_EQ(AccessOfUrls("mongodb", "mongodb://a/?REPLICASET=rs").options.at("replicaSet"), "rs");
}

TEST(StoreAccess, AUrlThatIsUnclearIsRefused) {
  for (const char* urls :
       {"amqps://a?ssl=false", "amqp://a?sslmode=prefer", "amqp://a?cacert=", "amqp://a,amqps://b",
        "amqp://a/one,amqp://b/two", "amqp://me@a?user=you", "amqp://a?cacert=/no/such/file"}) {
    EXPECT_THROW(AccessOfUrls("rabbitmq", urls), UsageError) << urls;
  }
}

TEST(StoreAccess, AMisspeltOrEmptyParameterIsNamed) {
  std::mt19937 random(1);
  for (const auto& [store, file] : DeclaringFiles()) {
    std::vector<std::string> names = AccessFieldNames();
    std::ranges::remove_copy_if(file.connect.options, std::back_inserter(names), IsAmbient);
    for (const std::string& name : names) {
      std::string typo = name;
      typo.erase(random() % typo.size(), 1);
      for (const auto& [given, value] : {std::pair(typo, "true"), std::pair(name, "")}) {
        TargetOptions options;
        options.urls = {file.connect.schemes[0] + "://db?" + given + "=" + value};
        const auto read = [&options, &own = file] { std::ignore = RunAccess(own, options); };
        EXPECT_THAT(read, testing::ThrowsMessage<UsageError>(testing::HasSubstr(given)))
            << store << " " << options.urls[0];
      }
    }
  }
}

/// Sets variables, and an empty home, while it reads the access.
class AmbientAccess : public testing::Test {
 protected:
  /// "user:password token tls", or the refusal.
  std::string Login(const std::string& store, const std::string& url, Placeholders variables) {
    variables.merge(Placeholders{{"HOME", home_}, {"XDG_CONFIG_HOME", ""}});
    Placeholders before;
    for (const auto& [name, value] : variables) {
      before[name] = EnvironmentVariable(name.c_str());
      setenv(name.c_str(), value.c_str(), 1);
    }
    std::string said;
    try {
      const StoreAccess access = AccessOfUrls(store, url);
      said = access.user + ":" + access.password + " " + access.token + (access.tls ? " tls" : "");
    } catch (const UsageError& error) {
      said = error.what();
    }
    for (const auto& [name, value] : before) {
      std::ignore = value.empty() ? unsetenv(name.c_str()) : setenv(name.c_str(), value.c_str(), 1);
    }
    return said;
  }

  const TemporaryDirectory directory_;
  const std::string ca_ = directory_.Write("ca.pem", "");
  const std::string home_ = std::filesystem::path(ca_).parent_path();
};

TEST_F(AmbientAccess, TheLoginIsThatOfTheToolNats) {
  const Placeholders both = {{"NATS_USER", "u"}, {"NATS_PASSWORD", "p"}};
  EXPECT_EQ(Login("nats", "nats://a", both), "u:p ");
  EXPECT_EQ(Login("nats", "nats://a?token=t", both), ": t");
  EXPECT_EQ(Login("nats", "nats://a", {{"NATS_USER", "t"}}), ": t");
  EXPECT_EQ(Login("nats", "nats://a", {{"NATS_USER", "u"}, {"CLEAVE_PASSWORD", "p"}}), "u:p ");
  EXPECT_THAT(Login("nats", "nats://word@a", both), testing::HasSubstr("another login"));
  directory_.Write(".config/nats/context.txt", "team");
  EXPECT_THAT(Login("nats", "nats://a", both), testing::HasSubstr("context.txt"));
  EXPECT_THAT(Login("nats", "tls://a", {}), testing::HasSubstr("context.txt"));
  EXPECT_EQ(Login("nats", "tls://a", both), "u:p  tls");
}

TEST_F(AmbientAccess, AnAuthorityAsksForTlsUnlessTheUrlSaysNo) {
  EXPECT_EQ(Login("nats", "nats://a", {{"NATS_CA", ca_}}), ":  tls");
  EXPECT_EQ(Login("nats", "nats://a?tls=false", {{"NATS_CA", ca_}}), ": ");
  EXPECT_EQ(Login("vault", "a:1", {{"VAULT_CACERT", ca_}, {"VAULT_TOKEN", "t"}}), ": t tls");
  EXPECT_EQ(Login("vault", "http://a", {{"VAULT_CACERT", ca_}, {"VAULT_TOKEN", "t"}}), ": t");
}

TEST_F(AmbientAccess, AFileOfATokenMustHaveOneLine) {
  for (const char* text : {"", "\n", "one\ntwo\n"}) {
    directory_.Write(".vault-token", text);
    EXPECT_THAT(Login("vault", "https://a", {}), testing::HasSubstr("exactly one line"));
  }
}

TEST_F(AmbientAccess, EachVariableThatCannotBeHonouredIsNamed) {
  EXPECT_THAT(Login("consul", "http://a", {{"CONSUL_NAMESPACE", "team"}}),
              testing::HasSubstr("$CONSUL_NAMESPACE"));
  for (const auto& [store, file] : DeclaringFiles()) {
    std::vector<std::string> sources = file.connect.options;
    for (const auto& [field, own] : file.connect.takes) {
      sources.insert(sources.end(), own.begin(), own.end());
    }
    for (const std::string& source : sources) {
      if (!source.starts_with("!$") || source.contains('/')) continue;
      EXPECT_THAT(Login(store, file.connect.tls_schemes.at(0) + "://a", {{source.substr(2), "x"}}),
                  testing::HasSubstr(source.substr(1)));
    }
  }
}

TEST(StoreAccess, TheManualsTableIsThatOfTheDeclarations) {
  const auto code = [](const std::vector<std::string>& words) {
    return words.empty() ? "" : "`" + Join(words, "`, `") + "`";
  };
  std::string table;
  for (const auto& [store, file] : DeclaringFiles()) {
    const ConnectKey& key = file.connect;
    std::vector<std::string> fields;
    for (const std::string& name : AccessFieldNames()) {
      if (!key.takes.contains(name)) continue;
      const std::string sources = code(key.takes.at(name));
      fields.push_back(code({name}) + (sources.empty() ? "" : " (" + sources + ")"));
    }
    if (!key.options.empty()) fields.push_back(code(key.options));
    for (const auto& [name, sources] : key.files) {
      if (!sources.empty()) fields.push_back("the " + name + " (" + code(sources) + ")");
    }
    table += "| " +
             Join({code({store}), code(key.schemes), code(key.tls_schemes), key.path, Join(fields),
                   key.creates},
                  " | ") +
             " |\n";
  }
  const std::string page = TextBeside(__FILE__, "../../../docs/reference/connections.md");
  EXPECT_NE(page.find("|---|\n" + table + "\n"), std::string::npos) << "It must be:\n" << table;
}

}  // namespace
}  // namespace cleave
