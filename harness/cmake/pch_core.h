// Precompiled for files without Asio: the standard library's usual parts and JSON.
#pragma once

#include <string>

// This must precede the first use. See harness/base/string_code.cc.
extern template class std::basic_string<char>;

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/base/json.h"
#include "harness/cmake/pch_templates.h"
