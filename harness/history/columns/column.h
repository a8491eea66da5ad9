// A growing array for millions of plain elements. std::vector grows by copying into fresh memory,
// and the page faults of that memory cost more than reading a history does. A big Column moves its
// pages instead. It also asks for huge pages, which keep random accesses cheap.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <new>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace cleave {

/// Allocates the memory of a Column: grows the block `old` from `old_bytes` to `bytes` and keeps
/// its content. At first, `old` is nullptr and `old_bytes` is 0. If it throws std::bad_alloc, `old`
/// is untouched.
void* GrowColumn(void* old, size_t old_bytes, size_t bytes);
/// `bytes` is the size to which the block was grown last.
void FreeColumn(void* block, size_t bytes);

/// Behaves like std::vector. Appending is amortised O(1). The spare capacity of a big column is not
/// resident.
template <class T>
class Column {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  Column() = default;
  explicit Column(size_t size, T value = T()) { resize(size, value); }
  Column(const Column& other) { append({other.data_, other.size_}); }
  Column(Column&& other) noexcept { swap(other); }
  Column& operator=(Column other) noexcept {
    swap(other);
    return *this;
  }
  ~Column() { FreeColumn(data_, capacity_ * sizeof(T)); }

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T* data() { return data_; }
  const T* data() const { return data_; }
  T& operator[](size_t i) { return data_[i]; }
  const T& operator[](size_t i) const { return data_[i]; }
  T* begin() { return data_; }
  T* end() { return data_ + size_; }
  const T* begin() const { return data_; }
  const T* end() const { return data_ + size_; }

  void reserve(size_t capacity) {
    if (capacity <= capacity_) return;
    data_ = static_cast<T*>(GrowColumn(data_, capacity_ * sizeof(T), capacity * sizeof(T)));
    capacity_ = capacity;
  }
  [[gnu::always_inline]] void push_back(T value) {
    Room(1);
    data_[size_++] = value;
  }
  /// `elements` must not lie in this column.
  void append(std::span<const T> elements) {
    if (elements.empty()) return;
    Room(elements.size());
    std::memcpy(static_cast<void*>(data_ + size_), elements.data(), elements.size_bytes());
    size_ += elements.size();
  }
  /// Appends `more` elements, which the caller must set.
  std::span<T> extend(size_t more) {
    Room(more);
    return {data_ + std::exchange(size_, size_ + more), more};
  }
  /// `size` is at most size().
  void truncate(size_t size) { size_ = size; }
  void resize(size_t size, T value = T()) {
    reserve(size);
    for (size_t i = size_; i < size; ++i) data_[i] = value;
    size_ = size;
  }
  void swap(Column& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    std::swap(capacity_, other.capacity_);
  }

 private:
  void Room(size_t more) {
    if (size_ + more > capacity_) [[unlikely]]
      Grow(more);
  }
  [[gnu::noinline]] void Grow(size_t more) {
    const size_t doubled = 2 * capacity_ + 64 / sizeof(T) + 1;
    reserve(doubled > size_ + more ? doubled : size_ + more);
  }

  T* data_ = nullptr;
  size_t size_ = 0, capacity_ = 0;
};

/// An allocator that gives a std::vector the memory of a Column, so that a big vector has huge
/// pages. Otherwise the first touch of its pages costs more than the one pass that many checkers
/// make over it.
template <class T>
struct HugePages {
  using value_type = T;
  HugePages() = default;
  template <class U>
  HugePages(const HugePages<U>& /*other*/) {}
  T* allocate(size_t count) {
    if (count > SIZE_MAX / sizeof(T)) throw std::bad_array_new_length();
    return static_cast<T*>(GrowColumn(nullptr, 0, count * sizeof(T)));
  }
  void deallocate(T* block, size_t count) { FreeColumn(block, count * sizeof(T)); }
  bool operator==(const HugePages& /*other*/) const { return true; }
};

template <class T>
using BigVector = std::vector<T, HugePages<T>>;

}  // namespace cleave
