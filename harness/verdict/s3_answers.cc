// See s3_answers.h.
#include "harness/verdict/s3_answers.h"

#include <algorithm>
#include <cstdlib>

#include "checkers/shapes/forms.h"

namespace cleave {

S3Answers::S3Answers(const History& history, const TestOptions& options)
    : history_(history), uploads_(UploadsOfS3Run(options)) {
  for (const Operation& op : history.operations()) {
    if (Error(op) == "no-uploads" && (declined_ == nullptr || op.ret < declined_->ret))
      declined_ = &op;
  }
}

std::string_view S3Answers::PartOfError(const Operation& op, size_t part) const {
  const ValueTable& values = history_.values();
  const ValueId error = history_.errors()[&op - history_.operations().data()];
  if (error == kNoValue) return "";
  if (!values.IsList(error)) return part == 0 ? WordOf(values, error) : "";
  return part < values.Elements(error).size() ? WordOf(values, values.Elements(error)[part]) : "";
}

bool S3Answers::InParts(const Operation& op) const {
  if (op.function != kWrite && op.function != kCas && op.function != kAdd) return false;
  if (uploads_ != S3Uploads::kSome) return uploads_ == S3Uploads::kAll;
  if (op.key == kNoKey || (declined_ != nullptr && declined_->ret < op.call)) return false;
  // The same rule as in cleave_s3/uploads.py: by the number at the end of the object's name.
  const std::string name = op.function == kAdd
                               ? history_.values().ToShortText(op.input)
                               : std::string(WordOf(history_.values(), history_.keys()[op.key]));
  const std::string digits = name.substr(name.find_last_not_of("0123456789") + 1);
  return std::strtoull(digits.c_str(), nullptr, 10) % kNamesPerUpload == kNamesPerUpload - 1;
}

}  // namespace cleave
