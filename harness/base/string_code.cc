// The members of std::string, which harness/cmake/pch_core.h tells other files not to compile. The
// standard library's own optimised copy lacks those of C++23, so its headers do not use it.
#include <string>

template class std::basic_string<char>;
