// Tries every mix of a URL's parts on each kind of client.
#include "targets/described/access/unused_parts.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "targets/described/description.h"

namespace cleave {
namespace {

TEST(UnusedParts, AUrlIsRefusedExactlyIfItAsksForWhatNoClientGets) {
  constexpr unsigned kTls = 1, kLogin = 2, kPath = 4, kPrefix = 8, kMode = 16, kOther = 32;
  constexpr unsigned kAll = 63;
  const std::string program = R"("offers": {"register": ["read"]}, "client": ["c", "{ip}"])";
  const std::pair<std::string, unsigned> files[] = {
      {program, 0},
      {program + R"(, "cleanup": ["c", "{url}", "{prefix}"])", 0},
      {program + R"(, "environment": {"U": "{url}"}, "settings": {"url": "x"})", 0},
      {program + R"(, "environment": {"U": "{user}", "P": "{password}"})", kLogin},
      {program + R"(, "environment": {"U": "{url}"})", kAll},
      {R"("client": {"register": {"read": "http://{ip}/{key}",
                                  "write": "http://{ip}/{key}/{value}"}})",
       kTls | kLogin | kPath}};
  const TemporaryDirectory directory;
  for (const auto& [keys, honoured] : files) {
    const auto file =
        ReadUserDescription(directory.Write("a.json", R"({"name": "a", )" + keys + "}"));
    for (unsigned asked = 0; asked <= kAll; ++asked) {
      const auto part = [&](unsigned bit, const char* text) {
        return std::string((asked & bit) != 0 ? text : "");
      };
      const std::string url = "http" + part(kTls, "s") + "://" + part(kLogin, "me:word@") + "db" +
                              part(kPath, "/place") + "?" + part(kOther, "tsl=true") +
                              part(kPrefix, "&prefix=a") + part(kMode, "&sslmode=verify-full");
      const UnusedParts parts = PartsThatNothingGets(file, ParseStoreUrls(url)[0], false);
      EXPECT_EQ(parts.refused.empty(), (asked & ~honoured) == 0) << keys << "\n" << url;
    }
  }
}

}  // namespace
}  // namespace cleave
