// Renders the frame of a page: content security policy, style, script, header and footer.
#include "reports/frame.h"

#include "harness/base/base64.h"
#include "reports/html.h"
#include "reports_assets.inc"  // the style, the scripts, their digests: assets/, embedded at build

namespace cleave {
namespace {

/// Converts a digest from hexadecimal, as CMake computes it, to the base64 form of the policy.
std::string PolicyHash(std::string_view hex) {
  std::string bytes;
  for (size_t i = 0; i + 1 < hex.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16));
  }
  return "'sha256-" + Base64Encode(bytes) + "'";
}

/// The content security policy. The page loads nothing, and only its own script and style run,
/// whatever text the page contains.
std::string Policy() {
  return "default-src 'none'; script-src " + PolicyHash(kFrameScriptSha256) + " " +
         PolicyHash(kScriptSha256) + "; style-src " + PolicyHash(kCssSha256) +
         "; img-src data:; base-uri 'none'; form-action 'none'";
}

}  // namespace

std::string LinkToSuite(const std::filesystem::path& run) {
  constexpr int kDeepest = 4;  // where a suite's run lies until it has ended
  std::error_code error;
  std::filesystem::path folder = run.empty() ? run : std::filesystem::weakly_canonical(run, error);
  std::string up;
  for (int level = 0; level < kDeepest && folder.has_relative_path(); ++level) {
    folder = folder.parent_path();
    up += "../";
    if (exists(folder / "night.json", error))
      return "<a href=\"" + up + "index.html\">‹ All runs</a>";
  }
  return "";
}

std::string RenderFrame(const Frame& frame) {
  std::string page =
      "<!DOCTYPE html><html lang=\"en\"><head><meta charset=\"utf-8\">"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"" +
      Policy() +
      "\"><meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"
      "<meta name=\"color-scheme\" content=\"light dark\"><link rel=\"icon\" href=\"data:,\">"
      "<title>" +
      Escape(frame.title) + " – Cleave</title><style>" + kCss +
      "</style></head><body><a class=\"skip\" href=\"#main\">Skip to the evidence</a>"
      "<header class=\"top\"><span class=\"brand\">Cleave</span><nav aria-label=\"Sections\">" +
      frame.navigation +
      "</nav><button type=\"button\" class=\"button\" id=\"theme\" hidden aria-label=\"Switch "
      "between light and dark\">◐</button></header><main id=\"main\">" +
      frame.body + "</main><footer>" + frame.footer + "</footer><script>" + kFrameScript +
      "</script>";
  if (!frame.data.empty()) page += frame.data + "<script>" + kScript + "</script>";
  return page + "</body></html>\n";
}

}  // namespace cleave
