// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <utility>

#include "braid/input.h"
#include "braid/load_types.h"

namespace braid {

LoadSource LoadSource::with(InputOptions input) const {
  LoadSource source = *this;
  source.options = std::make_shared<const InputOptions>(std::move(input));
  return source;
}

}  // namespace braid
