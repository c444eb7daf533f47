// SPDX-License-Identifier: Apache-2.0
// An output must spell the references in marked text: printing it as it is does not compile.
// expect: could not convert|no matching function|cannot convert|no known conversion
#include <string_view>

#include "base/util/references.h"

void print(std::string_view text);

void run(const braid::base::MarkedText& warning) {
#ifdef BRAID_MISTAKE
  print(warning);
#else
  print(braid::base::plain(warning));
#endif
}
