// What protects the user of every command: from control characters, and from an end without words.
#pragma once

#include <exception>
#include <string>

namespace cleave {

/// From now on std::cout and std::cerr escape all control characters but newline and tab.
void GuardTerminal();

/// From now on, a lack of memory that nobody can catch (in a destructor, on another thread) ends
/// the program with a message and 255.
void GuardMemory();

/// what(), but a sentence with `subject` for std::bad_alloc.
std::string ErrorInWords(const std::exception& error, const std::string& subject = "");

}  // namespace cleave
