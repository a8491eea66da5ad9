// What a response means according to the target file, however it has travelled.
#pragma once

#include <string>

#include "targets/described/requests/channel.h"

namespace cleave {

struct RequestAnswer {
  Response response;
  Json body;          // see ParseBody
  std::string means;  // see AnswerRule; "": the file does not say
  std::string why;    // "got status 503"
  /// If it is ok or absent: the values of RequestForm::taken and RequestForm::values that it has.
  /// An error has them too, as far as their paths lead somewhere.
  Json taken = Json::object(), values = Json::object();
  std::string lacks;        // it is ok, but lacks this: "\"value\" ($.item.v)"
  bool by_default = false;  // a "default" stands in for a value
  bool by_guess = false;    // only a guess of `cleave init` keeps it from being ok
  bool web_page = false;
  bool secret = false;  // see RequestForm::hides_values

  bool ok() const { return means == "ok" && lacks.empty(); }
  /// The object that a failed command has printed as its errors, and nothing else; or else null.
  Json FieldsOfError() const;
  /// The beginning of the response in one line, without secrets.
  std::string Quote() const;
};

RequestAnswer Interpret(const RequestForm& form, const RequestFiller& filler, Response response);

/// An entry of "answers" that applies to this response and its like, but to few others. `key` is
/// left out of it. The caller adds "means".
Json RuleFor(const RequestAnswer& answer, const std::string& key);

/// Whether a number under this name says how a request has ended, and is no data.
bool IsNameOfCode(const std::string& name);

/// A 403 also comes from replicas that only read. So it counts only while no login has worked.
bool RefusesLogin(const RequestAnswer& answer, bool untried_secret);

/// Whether a response looks as if it said that a key is absent, by its status or its words.
bool LooksAbsent(const RequestAnswer& answer);

}  // namespace cleave
