// Models of single registers, of several registers together, and of strings that grow.
#include <algorithm>

#include "checkers/object/model.h"
#include "checkers/register/delete_answer.h"
#include "checkers/register/register_accesses.h"

namespace cleave {
namespace {

/// The state is one word: the value.
class RegisterModel : public Model {
 public:
  explicit RegisterModel(const ModelContext& context)
      : values_(context.history->values()), initial_(context.initial) {}

  ModelState Initial() const override { return {initial_}; }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    if (op.function == kWrite || op.function == kPut) {
      next->push_back({op.input});
    } else if (op.function == kDelete) {
      if (DeleteFoundKey(values_, op.output) != (state[0] == kNull)) next->push_back({kNull});
    } else if (op.function == kCas) {
      const auto pair = values_.Elements(op.input);
      if (op.mismatch) {
        if (state[0] != pair[0]) next->push_back(state);
      } else if (state[0] == pair[0]) {
        next->push_back({pair[1]});
      }
    } else if (op.output == kNoValue || op.output == state[0]) {
      next->push_back(state);
    }
  }

  std::string Describe(const ModelState& state) const override {
    return state[0] == kNoValue ? "the initial value" : values_.ToShortText(state[0]);
  }

 private:
  const ValueTable& values_;
  const ValueId initial_;
};

/// The state is the version, which counts the updates, and the value. Operations have [version,
/// value], with the version that they read or make; null leaves it open. The value of a cas is
/// [old, new], or [new] if it compares only the version.
class VersionedRegisterModel : public Model {
 public:
  explicit VersionedRegisterModel(const ModelContext& context)
      : values_(context.history->values()), initial_(context.initial) {}

  ModelState Initial() const override { return {0, initial_}; }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    if (op.function == kRead) {
      if (op.output == kNoValue || Shows(state, op.output)) next->push_back(state);
      return;
    }
    ValueId value = Part(op.input, 1);
    bool possible = MayBe(Part(op.input, 0), state[0] + 1);
    if (op.function == kCas) {
      const bool compares = values_.IsList(value) && values_.Elements(value).size() == 2;
      possible = possible && (!compares || Part(value, 0) == state[1]);
      value = Part(value, compares ? 1 : 0);
    }
    if (op.mismatch) {
      if (!possible) next->push_back(state);
    } else if (possible && MayBe(Part(op.output, 0), state[0] + 1)) {
      next->push_back({state[0] + 1, value});
    }
  }

  std::string Describe(const ModelState& state) const override {
    return (state[1] == kNoValue ? "the initial value" : values_.ToShortText(state[1])) +
           " in version " + std::to_string(state[0]);
  }

 private:
  ValueId Part(ValueId list, size_t i) const {
    const bool there = values_.IsList(list) && i < values_.Elements(list).size();
    return there ? values_.Elements(list)[i] : kNull;
  }
  bool MayBe(ValueId told, uint32_t version) const {
    return told == kNull || (values_.IsInt(told) && values_.AsInt(told) == version);
  }
  /// A read without a version and without a value found no key.
  bool Shows(const ModelState& state, ValueId answer) const {
    return MayBe(Part(answer, 0), state[0]) && Part(answer, 1) == state[1];
  }

  const ValueTable& values_;
  const ValueId initial_;
};

/// The state is pairs of key and value, in order of keys. An absent key has the initial value.
class MultiRegisterModel : public Model {
 public:
  explicit MultiRegisterModel(const ModelContext& context)
      : values_(context.history->values()), initial_(context.initial), accesses_(values_) {}

  ModelState Initial() const override { return {}; }

  bool Observes(const ModelOp& op) const override { return op.function == kRead; }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    ModelState after = state;
    bool possible = true;
    accesses_.ForEach(op, [&](bool writes, ValueId key, ValueId value) {
      if (writes) Put(&after, key, value);
      possible = possible && Get(after, key) == value;
    });
    if (possible) next->push_back(std::move(after));
  }

  std::string Describe(const ModelState& state) const override {
    std::string text;
    for (size_t i = 0; i < state.size(); i += 2) {
      text += (i == 0 ? "" : ", ") + values_.ToShortText(state[i]) + "=" +
              values_.ToShortText(state[i + 1]);
    }
    return "{" + text + "}";
  }

 private:
  ValueId Get(const ModelState& state, ValueId key) const {
    for (size_t i = 0; i < state.size(); i += 2) {
      if (state[i] == key) return state[i + 1];
    }
    return initial_;
  }
  void Put(ModelState* state, ValueId key, ValueId value) const {
    size_t i = 0;
    while (i < state->size() && (*state)[i] < key) i += 2;
    if (i == state->size() || (*state)[i] != key) {
      state->insert(state->begin() + static_cast<ptrdiff_t>(i), {key, value});
    }
    (*state)[i + 1] = value;
  }

  const ValueTable& values_;
  const ValueId initial_;
  const RegisterAccesses accesses_;
};

/// The state is the pieces that the string consists of.
class StringModel : public Model {
 public:
  explicit StringModel(const ModelContext& context)
      : values_(context.history->values()), initial_(context.initial) {}

  ModelState Initial() const override {
    return initial_ != kNoValue && Piece(initial_) ? ModelState{initial_} : ModelState{};
  }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    if (op.function == kPut) {
      next->push_back(Piece(op.input) ? ModelState{op.input} : ModelState{});
    } else if (op.function == kDelete) {
      next->emplace_back();
    } else if (op.function == kAppend) {
      next->push_back(state);
      if (Piece(op.input)) next->back().push_back(op.input);
    } else if (op.output == kNoValue || Is(state, op.output)) {
      next->push_back(state);
    }
  }

  std::string Describe(const ModelState& state) const override {
    std::string text;
    for (const uint32_t piece : state) text += values_.AsText(piece);
    return "\"" + Shortened(text) + "\"";
  }

 private:
  bool Piece(ValueId value) const {
    return values_.kind(value) == ValueKind::kString && !values_.AsText(value).empty();
  }
  bool Is(const ModelState& state, ValueId value) const {
    std::string_view rest =
        values_.kind(value) == ValueKind::kString ? values_.AsText(value) : std::string_view();
    for (const uint32_t piece : state) {
      const std::string_view text = values_.AsText(piece);
      if (!rest.starts_with(text)) return false;
      rest.remove_prefix(text.size());
    }
    return rest.empty();
  }

  const ValueTable& values_;
  const ValueId initial_;
};

}  // namespace

std::vector<ModelInfo> RegisterModels() {
  return {
      {"cas-register",
       "one value: read, write, cas, delete",
       "the register holds",
       MakeModel<RegisterModel>,
       {"read", "write", "cas", "get", "put", "delete"}},
      {"versioned-register",
       "one value and the number of its updates, as [version value]",
       "the register holds",
       MakeModel<VersionedRegisterModel>,
       {"read", "write", "cas"}},
      {"multi-register",
       "many registers, read and written in one operation",
       "the registers hold",
       MakeModel<MultiRegisterModel>,
       {"txn", "read", "write"}},
      {"kv-append",
       "a string: get, put, append",
       "the string is",
       MakeModel<StringModel>,
       {"get", "put", "append", "delete"}},
  };
}

}  // namespace cleave
