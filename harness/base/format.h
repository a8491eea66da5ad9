// std::format for messages. The compiler checks each call, but only format.cc compiles the code
// that writes the text, which would cost every batch of files some seconds.
#pragma once

#include <format>
#include <string>
#include <string_view>

namespace cleave {

std::string FormatArguments(std::string_view format, std::format_args arguments);

template <typename... Arguments>
std::string Format(std::format_string<const Arguments&...> format, const Arguments&... arguments) {
  return FormatArguments(format.get(), std::make_format_args(arguments...));
}

}  // namespace cleave
