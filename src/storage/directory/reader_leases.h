// SPDX-License-Identifier: Apache-2.0
// Tells the writer which versions read-only handles of other processes may still read, so that
// cleanup keeps them without waiting. Threads: any.
#pragma once

#include <optional>

#include "braid/ids.h"
#include "braid/result.h"

namespace braid::backend {

class ReaderLeases {
 public:
  virtual ~ReaderLeases() = default;

  /// This handle holds no root older than `oldest`, until the next call, release() or its
  /// destruction. Position 0 keeps everything, and is held while a handle opens. Raising the
  /// position is cheap.
  virtual Status hold(Position oldest) = 0;
  virtual void release() = 0;
  /// The oldest position that another handle holds.
  virtual Result<std::optional<Position>> oldest() = 0;
};

}  // namespace braid::backend
