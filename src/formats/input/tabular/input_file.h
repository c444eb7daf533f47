// SPDX-License-Identifier: Apache-2.0
// The bytes of an input as a file, for readers that seek or that read it more than once.
// Layer: input.
// Threads: one at a time.
#pragma once

#include "base/env/file_handle.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// The input's file, or a temporary copy of its bytes if it has none.
Result<env::FileHandle> seekable_file(env::Env& env, const Input& input);

}  // namespace braid::tabular
