// SPDX-License-Identifier: Apache-2.0
// Marked text reads the same with any marker, and text without one stays as it is.
#include "base/util/references.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace base = braid::base;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const std::string shown = base::plain(text, "#");
  if (text.find('#') == std::string::npos && shown != text) std::abort();
  if (text.find_first_of("#\xFF") != std::string::npos) return 0;
  std::string marked(base::mark_brackets(text.c_str(), nullptr), ' ');
  base::mark_brackets(text.c_str(), marked.data());
  if (base::plain(base::with_marker(marked, "#"), "#") != base::plain(marked)) std::abort();
  return 0;
}
