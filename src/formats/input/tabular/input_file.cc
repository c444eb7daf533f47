// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/input_file.h"

#include <string>

#include "base/env/upload_space.h"

namespace braid::tabular {

Result<env::FileHandle> seekable_file(env::Env& env, const Input& input) {
  if (!input.path.empty()) {
    const auto info = env.files.stat(input.path);
    if (info && !info->is_special) return env::FileHandle::open(env.files.system_path(input.path));
  }
  BRAID_ASSIGN(env::FileHandle file, env::FileHandle::temporary());
  std::string buffer(std::size_t{256} << 10U, '\0');
  env::UploadSpace space;  // a few compressed bytes could fill the disk
  for (std::uint64_t offset = 0;;) {
    BRAID_ASSIGN(const std::size_t size, input.bytes(buffer.data(), buffer.size()));
    if (size == 0) return file;
    BRAID_TRY(space.grow(size));
    BRAID_TRY(file.write_at(offset, {buffer.data(), size}));
    offset += size;
  }
}

}  // namespace braid::tabular
