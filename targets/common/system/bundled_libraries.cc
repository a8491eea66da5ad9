// See bundled_libraries.h.
#include "targets/common/system/bundled_libraries.h"

#include <openssl/x509.h>
#include <unistd.h>

#include <cstdlib>

namespace cleave {

std::filesystem::path BundledLoginPlugins() {
  if (std::getenv("MARIADB_PLUGIN_DIR") != nullptr) return {};
  std::error_code absent;
  const auto prefix = std::filesystem::read_symlink("/proc/self/exe", absent).parent_path() / "..";
  return std::filesystem::canonical(prefix / "lib/cleave-mariadb", absent);
}

std::filesystem::path SystemAuthorities(const std::filesystem::path& root) {
  for (const char* file : {"etc/ssl/certs/ca-certificates.crt",                 // Debian, Arch
                           "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
                           "etc/pki/tls/certs/ca-bundle.crt",                   // Amazon Linux
                           "etc/ssl/ca-bundle.pem",                             // SUSE
                           "etc/ssl/cert.pem"}) {
    if (access((root / file).c_str(), R_OK) == 0) return root / file;
  }
  return {};
}

void FindAuthoritiesForOpenssl() {
  for (const char* variable : {X509_get_default_cert_file_env(), X509_get_default_cert_dir_env()}) {
    if (std::getenv(variable) != nullptr) return;
  }
  for (const char* path : {X509_get_default_cert_file(), X509_get_default_cert_dir()}) {
    if (access(path, R_OK) == 0) return;
  }
  const std::filesystem::path file = SystemAuthorities();
  if (!file.empty()) setenv(X509_get_default_cert_file_env(), file.c_str(), 0);
}

}  // namespace cleave
