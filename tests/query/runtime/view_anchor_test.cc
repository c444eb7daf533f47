// SPDX-License-Identifier: Apache-2.0
// The view cache keeps anchors for readers that many commits have overtaken.
#include <cstdint>
#include <memory>

#include <gtest/gtest.h>

#include "query/runtime/view_cache.h"

namespace braid::exec {
namespace {

TEST(ViewAnchors, ForAReaderUpTo256CommitsBehindThenAViewFewerThan256BeforeItIsKept) {
  ViewCache cache(std::size_t{1} << 30U);
  const int base = 0;
  for (std::uint64_t latest = 1; latest <= 1100; ++latest) {
    const table::LineageStep head{BranchIncarnation{1}, Position{latest}};
    cache.add({}, {&head, 1}, {std::make_shared<std::uint64_t>(latest), {}, head.up_to, &base}, {});
    ASSERT_LE(cache.versions({}).size(), 10U);
    // Readers are rare, so that it is not their use that keeps a version.
    if (latest < 300 || latest % 37 != 0) continue;
    for (const std::uint64_t behind : {20U, 100U, 200U, 256U}) {
      SCOPED_TRACE(testing::Message() << behind << " behind " << latest);
      const table::LineageStep reader{BranchIncarnation{1}, Position{latest - behind}};
      const ViewCache::Ancestor found = cache.find({}, {}, {&reader, 1});
      ASSERT_NE(found.view, nullptr);
      EXPECT_EQ(*static_cast<const std::uint64_t*>(found.view.get()), found.shared.value);
      EXPECT_LE(found.shared.value, reader.up_to.value);
      EXPECT_LT(reader.up_to.value - found.shared.value, 256U);
    }
  }
}

}  // namespace
}  // namespace braid::exec
