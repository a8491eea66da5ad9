// Translates a regular expression from ECMAScript's spelling into RE2's.
#pragma once

#include <string>
#include <string_view>

namespace cleave {

struct Re2Spelling {
  enum Fit {
    kExact,
    kWider,  // it leaves lookaheads and backreferences out, and so matches more lines
    kNone,   // the pattern has a part that cannot be translated
  };
  std::string text = {};  // for RE2 in Latin-1, where a character is a byte
  Fit fit = kExact;
};

/// Mistakes, such as a missing bracket, stay in the text for RE2 to name. O(length).
Re2Spelling SpellForRe2(std::string_view pattern);

}  // namespace cleave
