// harness/package/package_test.sh tests the plugins, with a real tarball.
#include "targets/common/system/bundled_libraries.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(BundledLibraries, TheCertificatesOfOtherSystemsAreFound) {
  for (const char* name : {"etc/pki/tls/certs/ca-bundle.crt", "etc/ssl/ca-bundle.pem"}) {
    const TemporaryDirectory root;
    EXPECT_EQ(SystemAuthorities(root.path()), "");
    const std::filesystem::path file = root.path() / name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << "certificates";
    EXPECT_EQ(SystemAuthorities(root.path()), file);
  }
}

}  // namespace
}  // namespace cleave
