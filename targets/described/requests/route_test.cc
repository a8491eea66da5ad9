// Tests where the requests of a target file go on a running store.
#include "targets/described/requests/route.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/connected_file.h"
#include "targets/described/connected_url.h"

namespace cleave {
namespace {

class RoutesTest : public testing::Test {
 protected:
  UserDescription File(const std::string& url, const std::string& more = "{}") {
    Json json = ParseJson(more);
    json["name"] = "web";
    json["client"]["register"] = {{"read", url + "/{key}"}, {"write", url + "/{key}/{value}"}};
    return ReadUserDescription(directory_.Write("web.json", DumpJson(json)));
  }

  /// What the plan says of each request beyond the URL.
  static std::string Planned(const UserDescription& file, const std::string& url) {
    TargetOptions options;
    options.urls = {url};
    std::string words;
    for (const PlannedRequest& request : PlanRequests(file, options)) {
      if (request.origin.empty()) continue;
      words += request.probe->field + (request.refusal.empty() ? " to " : " not to ") +
               request.origin + ";";
    }
    return words;
  }

  TemporaryDirectory directory_;
};

TEST_F(RoutesTest, ClientsFollowTheWholeUrl) {
  const std::string declared = R"({"ports": {"port": 7000}})";
  const std::vector<std::array<std::string, 4>> rows = {
      {"http://{ip}:7000", "{}", "http://db:7100", "http://db:7100"},
      {"http://{ip}:7000", declared, "http://db:7100", "http://db:7100"},
      {"http://{ip}:{p}", R"({"settings": {"p": "7000"}})", "http://db:7100", "http://db:7100"},
      {"http://{host}", "{}", "https://db", "https://db:443"},
      {"http://{ip}:{port}", "{}", "http://db", "http://db:80"},
      {"http://{ip}:{port}", declared, "https://db", "https://db:443"},
      {"http://{ip}:{port}", declared, "db", "http://db:7000"},
      {"https://{ip}:{port}", declared, "db:1", "https://db:1"},
      {"http://{ip}:{port}", "{}", "http://[::1]:1/a%20b/", "http://[::1]:1/a%20b"},
      {"http://{ip}:{port}/v1", "{}", "http://db:1/v1", "http://db:1"},
      {"http://{ip}:{port}/v10", "{}", "http://db:1/v1", "http://db:1/v1"}};
  for (const auto& [written, more, given, expected] : rows) {
    const UserDescription file = File(written, more);
    StoreUrl url = ParseStoreUrls(given).front();
    Placeholders node = ValuesOfUrl(file, {}, 0, &url);
    node["ip"] = "192.0.2.1";
    node["p"] = "7000";
    for (const TableFunction& function : file.table) {
      const Route route = RouteOf(function.probe.requests()[0], RequestFiller(node, Json()));
      EXPECT_EQ(route.Origin(Transport::kHttp) + route.base, expected) << written << " " << given;
    }
  }
}

TEST_F(RoutesTest, ThePlanNamesEveryOtherAddress) {
  const std::string clients = "http://{ip}:7000";
  EXPECT_EQ(Planned(File(clients, R"({"ready": "http://{ip}:7000/"})"), "http://db:1"), "");
  EXPECT_EQ(Planned(File(clients, R"({"ready": "http://{ip}:9000/"})"), "https://db:1"),
            "ready to http://db:9000;");
  EXPECT_EQ(Planned(File(clients, R"({"settings": {"sso": "auth"}, "setup": "https://{sso}/in"})"),
                    "http://db:1"),
            "setup to https://auth:443;");
  EXPECT_THAT(Planned(File(clients), "http://db"), testing::HasSubstr("write to http://db:7000;"));
}

TEST_F(RoutesTest, NoSecretTravelsUnencryptedBesideAnEncryptedUrl) {
  for (const char* more :
       {R"({"setup": "http://{ip}:9000/", "http": {"headers": {"X-Token": "abc"}}})",
        R"({"setup": "http://me:pw@{ip}:9000/"})", R"({"setup": "http://{ip}:9000/?p={password}"})",
        R"({"setup": {"url": "http://{ip}:9000/", "body": {"password": "hunter-22"}}})",
        R"({"setup": {"url": "http://{ip}:9000/", "values": {"t": "$"}},
            "from_setup": {"t": "secret"}})"}) {
    const UserDescription file = File("http://{ip}:{port}", more);
    EXPECT_EQ(Planned(file, "https://db"), "setup not to http://db:9000;") << more;
    EXPECT_EQ(Planned(file, "http://db"), "setup to http://db:9000;") << more;
  }
}

TEST_F(RoutesTest, OnlyWhatARequestSendsItselfCountsAsItsPrefix) {
  const std::string clients = "http://{ip}:{port}";
  const std::string label = R"({"http": {"headers": {"User-Agent": "{prefix}"}}, "cleanup": )";
  EXPECT_FALSE(ClientGetsPrefix(File(clients, label + R"("http://{ip}/{prefix}"})"), "register"));
  EXPECT_TRUE(CheckSparesUserData(File(clients, label + R"("http://{ip}/{prefix}"})"), "register"));
  for (const char* cleanup :
       {R"("http://{ip}/all"})", R"(["http://{ip}/{prefix}", "http://{ip}/all"]})",
        R"({"url": "http://{ip}/all", "expect": {"$": "{prefix}"}}})"}) {
    EXPECT_THAT(CheckSparesUserData(File(clients, label + cleanup), "register").error_or(""),
                testing::HasSubstr("\"cleanup\" does not get {prefix}"));
  }
}

TEST(RequestFillers, ASecretStaysHiddenInEveryEncoding) {
  AddSecret("t0p+s\"ecret??");
  const Placeholders node = {{"login", "me:t0p+s\"ecret??"}};
  for (const auto escape :
       {RequestFiller::kAsItIs, RequestFiller::kForUrl, RequestFiller::kForJson}) {
    for (const char* text : {"{login}", "{login__base64}"}) {
      const std::string sent = RequestFiller(node, Json()).Text(text, escape);
      EXPECT_THAT(Redact(sent), testing::EndsWith(kRedacted));
      EXPECT_THAT(Redact(DumpJson(sent)), testing::EndsWith("***\""));
    }
  }
}

}  // namespace
}  // namespace cleave
