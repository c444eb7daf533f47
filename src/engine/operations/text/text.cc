// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/text.h"

#include <algorithm>

#include <utf8proc.h>

#include "base/util/quoting.h"
#include "base/util/utf8.h"

namespace braid::ops {

std::string printable(std::string_view text) { return base::printable(text); }  // (K2)

std::size_t display_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    const base::CodePoint point = base::decode_utf8(text);
    const int own = utf8proc_charwidth(static_cast<utf8proc_int32_t>(point.value));
    width += point.value < 0x80 ? 1 : static_cast<std::size_t>(own);
    text.remove_prefix(std::max<std::size_t>(point.size, 1));
  }
  return width;
}

}  // namespace braid::ops
