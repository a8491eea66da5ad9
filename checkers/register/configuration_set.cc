// See configuration_set.h.
#include "checkers/register/configuration_set.h"

#include <algorithm>
#include <bit>

namespace cleave {

void ConfigurationSet::Clear(size_t stride, size_t most_of_a_value) {
  stride_ = stride;
  most_of_a_value_ = most_of_a_value;
  next_.clear();
  for (const uint32_t value : touched_) head_[value] = kNone;
  touched_.clear();
  live_ = 0;
}

void ConfigurationSet::Insert(const uint64_t* row) {
  const size_t stride = stride_;
  uint32_t& head = head_[row[0]];
  if (head == kNone) touched_.push_back(static_cast<uint32_t>(row[0]));
  size_t others = 0;
  for (uint32_t* at = &head; *at != kNone;) {
    const uint32_t member = *at;
    const uint64_t* const old = Row(member);
    uint64_t only_new = 0, only_old = 0;
    for (size_t w = 1; w < stride; ++w) {
      only_new |= row[w] & ~old[w];
      only_old |= old[w] & ~row[w];
    }
    if (only_new == 0) return;
    if (only_old == 0) {
      *at = next_[member];
      next_[member] = kDropped;
      --live_;
    } else {
      at = &next_[member];
      ++others;
    }
  }
  if (others >= most_of_a_value_) return MergeWithNearest(row);
  if (words_.size() < (rows() + 1) * stride) words_.resize(2 * (rows() + 1) * stride);
  uint64_t* const fresh = Row(rows());
  for (size_t w = 0; w < stride; ++w) fresh[w] = row[w];
  next_.push_back(head);
  head = static_cast<uint32_t>(next_.size() - 1);
  ++live_;
}

/// The merged row dominates the member that went into it, so there is room for it.
void ConfigurationSet::MergeWithNearest(const uint64_t* row) {
  const uint64_t* nearest = row;
  int least = INT32_MAX;
  for (uint32_t member = head_[row[0]]; member != kNone; member = next_[member]) {
    int distance = 0;
    for (size_t w = 1; w < stride_; ++w) distance += std::popcount(row[w] ^ Row(member)[w]);
    if (distance < least) nearest = Row(member);
    least = std::min(least, distance);
  }
  merged_.resize(stride_);
  for (size_t w = 0; w < stride_; ++w) merged_[w] = row[w] | nearest[w];
  Insert(merged_.data());
}

void ConfigurationSet::Widen() {
  std::vector<uint64_t> wider(rows() * (stride_ + 1), ~uint64_t{0});
  for (size_t i = 0; i < rows(); ++i) {
    std::copy_n(Row(i), stride_, wider.data() + i * (stride_ + 1));
  }
  words_ = std::move(wider);
  ++stride_;
}

}  // namespace cleave
