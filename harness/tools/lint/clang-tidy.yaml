# Checks that find defects and needless copies. Before clang-tidy 22 each one also walks the headers
# of Boost and of the standard library, so the list names only those that are worth their time.
WarningsAsErrors: '*'
Checks:
  - -*
  - bugprone-bool-pointer-implicit-conversion
  - bugprone-copy-constructor-init
  - bugprone-dangling-handle
  - bugprone-fold-init-type
  - bugprone-inaccurate-erase
  - bugprone-incorrect-roundings
  - bugprone-integer-division
  - bugprone-misplaced-widening-cast
  - bugprone-move-forwarding-reference
  - bugprone-posix-return
  - bugprone-sizeof-container
  - bugprone-string-constructor
  - bugprone-string-literal-with-embedded-nul
  - bugprone-suspicious-memset-usage
  - bugprone-swapped-arguments
  - bugprone-undefined-memory-manipulation
  - bugprone-unused-raii
  - bugprone-use-after-move
  - bugprone-virtual-near-miss
  - misc-redundant-expression
  - modernize-use-override
  - performance-for-range-copy
  - performance-implicit-conversion-in-loop
  - performance-inefficient-algorithm
  - performance-move-const-arg
  - performance-unnecessary-copy-initialization
  - readability-misleading-indentation
