// Fills in the placeholders of a request. Invariant: a secret stays known as one in every encoding
// that it gets here.
#pragma once

#include <map>
#include <string>

#include "targets/described/placeholders.h"
#include "targets/described/requests/request_form.h"

namespace cleave {

class RequestFiller {
 public:
  enum Escape : uint8_t { kAsItIs, kForUrl, kForJson };

  /// `given` has the placeholders that keep their type, such as {value}. Both must outlive this.
  RequestFiller(const Placeholders& node, const Json& given) : node_(node), given_(given) {}

  std::string Text(const std::string& text, Escape escape = kAsItIs) const;
  std::string InBase64(const std::string& text) const;
  /// A text that is nothing but a placeholder takes the type of its value.
  Json Typed(const Json& json) const;

  // These throw the definite StoreError "malformed-request" if a value would end a line.
  std::map<std::string, std::string> Headers(const RequestForm& form) const;
  std::string Lines(const RequestForm& form) const;

  /// The operation's key as a text; "" if it has none.
  std::string Key() const;
  const Placeholders& node() const { return node_; }

 private:
  Json Value(const std::string& placeholder) const;
  /// Whether the text has a value that an earlier response has left out.
  bool LacksValue(const Json& text) const;

  const Placeholders& node_;
  const Json& given_;
};

}  // namespace cleave
