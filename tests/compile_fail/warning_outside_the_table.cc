// SPDX-License-Identifier: Apache-2.0
// A warning needs a code of the table.
// expect: the_table_of_warnings_lacks_this_code
#include "base/util/warnings.h"

braid::Warning run() {
#ifdef BRAID_MISTAKE
  return braid::base::note("unknwon_label", "no node has the label");
#else
  return braid::base::note("unknown_label", "no node has the label");
#endif
}
