// Tests the access on the declarations of all shipped stores, and the manual's table of them.
#include "targets/common/access/store_access.h"

#include <gmock/gmock.h>

#include <random>

#include "harness/base/readme_text_test.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/common/access/run_access.h"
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
    for (int round = 0; round < 60; ++round) {
      StoreUrl url = ParseStoreUrls(file.connect.schemes[0] + "://db")[0];
      Placeholders expected;
      for (const std::string& name : AccessFieldNames()) {
        if (random() % 4 != 0 || (name == "key" && !url.parameters.contains("cert"))) continue;
        url.parameters[name] = expected[Uppercase(name)] =
            name == "tls" ? "1" : directory.Write(name + " &%@", "");
        if (name.ends_with("cert")) expected["TLS"] = "1";
      }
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
