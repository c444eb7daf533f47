// SPDX-License-Identifier: Apache-2.0
// A doubt cannot be put beside a result.
// expect: a_doubt_cannot_accompany_a_result
#include "base/util/warnings.h"

braid::Warning run() {
#ifdef BRAID_MISTAKE
  return braid::base::note("extra_labels", "there is no such column");
#else
  return braid::base::note("title_rows", "a title was skipped");
#endif
}
