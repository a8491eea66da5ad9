// Tests which watch of a crowd goes into the history.
#include "targets/etcd/mvcc_messages.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(EtcdCrowd, AWatchWhoseRequestTheGatewayMayHaveDamagedIsNotFollowed) {
  const auto messages_of = [](int crowd) {
    EtcdMvccMessages::Followed followed = {.unconfirmed = crowd};
    Json answer;
    for (const char* line : {R"({"result":{"watch_id":"1","created":true}})",
                             R"({"result":{"header":{"revision":"9"},"watch_id":"1"}})",
                             R"({"result":{"header":{"revision":"5"}}})"}) {
      EtcdMvccMessages("", false).AddMessage(line, &followed, &answer);
    }
    return DumpJson(answer["messages"]);
  };
  EXPECT_EQ(messages_of(1), R"([{"progress":9}])");
  EXPECT_EQ(messages_of(2), R"([{"progress":5}])");
}

}  // namespace
}  // namespace cleave
