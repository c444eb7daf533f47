// SPDX-License-Identifier: Apache-2.0
#include "base/util/misspelling.h"

#include <utility>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

using NamePair = std::pair<const char*, const char*>;

TEST(Misspelling, SlipsPluralsAndOtherCasesAreSimilar) {
  for (const auto& [written, meant] :
       {NamePair("emial", "email"), NamePair("Activ", "Active"), NamePair("KNOWS", "Knows"),
        NamePair("userId", "user_id"), NamePair("is_active", "active"), NamePair("tag", "tags"),
        NamePair("Companies", "Company"), NamePair("adres", "address"),
        NamePair("create_at", "created_at"), NamePair("address", "address1")})
    EXPECT_TRUE(may_misspell(written, meant)) << written;
}

TEST(Misspelling, OtherWordsAndNumbersAreNotSimilar) {
  for (const auto& [written, meant] :
       {NamePair("invalid_at", "valid_at"), NamePair("updated_at", "created_at"),
        NamePair("started_at", "start_at"), NamePair("address2", "address1"),
        NamePair("address2", "address"), NamePair("embedding_v2", "embedding"),
        NamePair("deleted", "related"), NamePair("min_price", "max_price"),
        NamePair("pos_x", "pos_y"), NamePair("__Entity__", "Entity"), NamePair("name", "name")})
    EXPECT_FALSE(may_misspell(written, meant)) << written;
}

}  // namespace
}  // namespace braid::base
