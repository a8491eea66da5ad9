// Connection strings that are no URLs:
//   host=db1 dbname=shop password='a b'    libpq
//   pgsql:host=db1;dbname=shop             PHP's PDO
//   me:secret@tcp(db1:3306)/shop?tls=true  Go's MySQL driver
#pragma once

#include <string>

namespace cleave {

/// The URLs that such a string stands for. Any other text is returned as it is. Throws like
/// ParseStoreUrls.
std::string PastedAsUrls(const std::string& text);

/// Reads libpq's value that begins at `*at`, with its quotes and escapes, and moves `*at` past it.
/// If a quote is not closed, `*at` ends beyond the text's size.
std::string ReadLibpqValue(const std::string& text, size_t* at);

/// The password of a string for Go's MySQL driver; "" for any other text.
std::string PasswordOfGoDsn(const std::string& text);

}  // namespace cleave
