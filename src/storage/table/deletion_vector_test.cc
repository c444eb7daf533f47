// SPDX-License-Identifier: Apache-2.0
#include "storage/table/deletion_vector.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::table {
namespace {

using Ordinals = std::vector<std::uint32_t>;

std::string sealed(std::string_view body) {
  base::ByteWriter writer;
  writer.raw("BRAIDDV1");
  writer.u32(base::crc32c(body));
  writer.raw(body);
  return std::move(writer).take();
}

TEST(DeletionVector, HasWhatItWasMadeOfAndReadsBack) {
  Ordinals many;
  for (std::uint32_t i = 0; i < 200'000; i += 1 + i % 3) many.push_back(i);
  for (const Ordinals& ordinals : {Ordinals{0}, Ordinals{7, 8, 9, 70'000}, many}) {
    const auto vector = DeletionVector::of(ordinals);
    EXPECT_EQ(vector->count(), ordinals.size());
    EXPECT_EQ(vector->ordinals(), ordinals);
    EXPECT_TRUE(vector->contains(ordinals.back()));
    EXPECT_FALSE(vector->contains(ordinals.back() + 1));
    const auto read = DeletionVector::decode(vector->encode(), ordinals.back() + 1);
    ASSERT_TRUE(read.ok()) << to_string(read.error());
    EXPECT_EQ((*read)->ordinals(), ordinals);
  }
}

// docs/formats/deletes.md
TEST(DeletionVector, BytesAreThoseOfTheFormatPage) {
  // cookie 12346 without runs, one container of key 0 with two values 3 and 5, at offset 16.
  const std::string body(
      "\x3A\x30\x00\x00\x01\x00\x00\x00\x00\x00\x01\x00\x10\x00\x00\x00"
      "\x03\x00\x05\x00",
      20);
  EXPECT_EQ(DeletionVector::of(Ordinals{3, 5})->encode(), sealed(body));
}

TEST(DeletionVector, AnythingElseIsCorrupt) {
  const std::string bytes = DeletionVector::of(Ordinals{3, 5, 9})->encode();
  EXPECT_TRUE(DeletionVector::decode(bytes, 10).ok());
  EXPECT_EQ(DeletionVector::decode(bytes, 9).error().code(), ErrorCode::corrupt);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(DeletionVector::decode(bytes.substr(0, size), 10).ok()) << size;
  }
  EXPECT_FALSE(DeletionVector::decode(bytes + '\0', 10).ok());
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string spoilt = bytes;
    spoilt[bit / 8] = static_cast<char>(spoilt[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(DeletionVector::decode(spoilt, 10).ok()) << bit;
  }
}

// Containers of all three kinds, with and without offsets: of bytes that say another count, other
// runs or an empty container, nothing is believed or read beyond.
TEST(DeletionVector, SpoiltContainersUnderARightChecksumAreCorrupt) {
  Ordinals ordinals{1, 5};                                                       // array
  for (std::uint32_t i = 0; i < 20'000; i += 3) ordinals.push_back(70'000 + i);  // bits
  for (std::uint32_t i = 0; i < 5'000; ++i) ordinals.push_back(200'000 + i);     // run
  for (std::uint32_t last : {0U, 400'000U}) {  // three containers have no offsets, four do
    if (last != 0) ordinals.push_back(last);
    const std::string body = DeletionVector::of(ordinals)->encode().substr(12);
    ASSERT_TRUE(DeletionVector::decode(sealed(body), 500'000).ok());
    for (std::size_t bit = 0; bit < 8 * std::min<std::size_t>(body.size(), 64); ++bit) {
      std::string spoilt = body;
      spoilt[bit / 8] = static_cast<char>(spoilt[bit / 8] ^ (1 << (bit % 8)));
      const auto read = DeletionVector::decode(sealed(spoilt), 500'000);
      if (!read.ok()) continue;
      EXPECT_EQ((*read)->encode(), sealed(spoilt)) << bit;  // another vector
    }
  }
}

// Under a checksum that is right: what the library would believe.
TEST(DeletionVector, BitmapThatIsNotInOrderIsCorrupt) {
  const std::string head("\x3A\x30\x00\x00\x01\x00\x00\x00\x00\x00\x01\x00\x10\x00\x00\x00", 16);
  for (const std::string& values :
       {std::string("\x05\x00\x03\x00", 4), std::string("\x05\x00\x05\x00", 4)}) {
    EXPECT_FALSE(DeletionVector::decode(sealed(head + values), 10).ok());
  }
  EXPECT_FALSE(
      DeletionVector::decode(sealed(std::string("\x3A\x30\x00\x00\x00\x00\x00\x00", 8)), 10).ok());
}

}  // namespace
}  // namespace braid::table
