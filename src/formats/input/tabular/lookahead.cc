// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/lookahead.h"

#include <algorithm>
#include <memory>

namespace braid::tabular {

Status Lookahead::fill(std::size_t size) {
  constexpr std::size_t kBufferBytesMin = 512;
  if (ended_ || text().size() >= size) return Unit{};
  buffer_.erase(0, std::exchange(begin_, 0));
  std::size_t used = buffer_.size();
  buffer_.resize(std::max(size, kBufferBytesMin));
  while (used < size && !ended_) {
    const Result<std::size_t> got = source_(buffer_.data() + used, buffer_.size() - used);
    if (!got) {
      buffer_.resize(used);
      return got.error();
    }
    used += *got;
    ended_ = *got == 0;
  }
  buffer_.resize(used);
  return Unit{};
}

std::string Lookahead::take(std::size_t size) {
  std::string taken = std::exchange(buffer_, std::string(text().substr(size)));
  taken.resize(begin_ + size);
  taken.erase(0, std::exchange(begin_, 0));
  return taken;
}

Result<std::size_t> Lookahead::read(char* out, std::size_t size) {
  if (text().empty() && !ended_) {
    BRAID_ASSIGN(const std::size_t got, source_(out, size));
    ended_ = got == 0;
    return got;
  }
  const std::size_t copied = text().copy(out, size);
  drop(copied);
  return copied;
}

load::ByteSource Lookahead::into_source() && {
  return [self = std::make_shared<Lookahead>(std::move(*this))](char* out, std::size_t size) {
    return self->read(out, size);
  };
}

}  // namespace braid::tabular
