// SPDX-License-Identifier: Apache-2.0
// Any bytes as a projection file, as a block of postings and as a transitive closure: refused, or
// decoded consistently. The last two get past the checksums.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/index/closure.h"
#include "txn/projection/postings.h"
#include "txn/projection/snapshot_file.h"

namespace braid {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void check_postings(std::string_view bytes) {
  const auto postings = projection::read_postings(bytes, {});
  if (!postings) return require(postings.error().code() == ErrorCode::corrupt);
  require(projection::encode_postings(*postings) == bytes);
  if (postings->empty()) return;
  const projection::Posting last = postings->back();
  const auto found = projection::read_postings(bytes, {last.key, last.key});
  require(found.ok() && !found->empty() && found->back() == last);
}

void check_closure(std::string_view bytes) {
  const auto opened = index::Closure::open(bytes, nullptr);
  if (!opened) return require(opened.error().code() == ErrorCode::corrupt);
  const index::Closure& closure = **opened;
  std::size_t work = 0;
  for (std::uint32_t from = 0; from < std::min(closure.size(), 32U); ++from) {
    require(closure.find(closure.node(from)) == from);
    require(closure.reachable(from, state::Direction::kIn, work).size() <= closure.size());
    for (const std::uint32_t to : closure.reachable(from, state::Direction::kOut, work))
      require(closure.reaches(from, to, work));
  }
}

void check(std::string_view bytes) {
  const projection::FileFormat format{"audit", 1};
  if (const auto file = projection::decode_snapshot(format, bytes)) {
    require(projection::encode_snapshot(format, *file) == bytes);
    check_postings(file->body);
  }
  std::string block;
  projection::append_checked(block, bytes);
  check_postings(block);
  check_closure(bytes);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid
