// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/input_file.h"

#include "base/env/spool.h"

namespace braid::tabular {

Result<env::FileHandle> seekable_file(env::Env& env, const Input& input) {
  if (!input.path.empty()) {
    const auto info = env.files.stat(input.path);
    if (info && !info->is_special) return env::FileHandle::open(env.files.system_path(input.path));
  }
  // A few compressed bytes could fill the disk.
  return env::Spool::copy_to_file(input.bytes, std::make_shared<env::SpaceCharge>());
}

}  // namespace braid::tabular
