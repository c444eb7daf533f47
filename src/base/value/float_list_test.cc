// SPDX-License-Identifier: Apache-2.0
#include "base/value/float_list.h"

#include <cmath>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/value/document.h"
#include "base/value/value_codec.h"

namespace braid::columnar {
namespace {

Value::List repeated_float(double number, std::size_t count = kPackedFloatsMin) {
  Value::List out(count, Value(number));
  return out;
}

std::string repeated_bytes(std::string_view bytes, std::size_t count = kPackedFloatsMin) {
  std::string out;
  for (std::size_t i = 0; i < count; ++i) out += bytes;
  return out;
}

constexpr std::string_view kSingleOfOne("\x00\x00\x80\x3F", 4);
constexpr std::string_view kElementOfOne("\x09\x05\x00\x00\x00\x00\x00\x00\xF0\x3F", 10);

TEST(FloatList, PackedListIsAnOrdinaryListToItsReaders) {
  const Value plain = repeated_float(0.5);
  const Value packed = list_value(repeated_float(0.5));
  ASSERT_TRUE(floats_of(packed).has_value());
  EXPECT_TRUE(packed.is<Value::List>());
  EXPECT_FALSE(packed.is<std::uint64_t>());
  EXPECT_EQ(packed.as<std::uint64_t>(), nullptr);
  EXPECT_EQ(*packed.as<Value::List>(), repeated_float(0.5));
  EXPECT_EQ(packed, plain);
  EXPECT_TRUE(same_value(plain, packed));
  EXPECT_NE(packed, list_value(repeated_float(0.25)));
}

TEST(FloatList, CopiesOutliveTheOriginalAndCanTakeTheirOwnElement) {
  Value original = list_value(repeated_float(0.5));
  Value copy = original;
  original = std::int64_t{1};
  Value moved = std::move(copy);
  EXPECT_EQ(moved, Value(repeated_float(0.5)));
  moved = moved.as<Value::List>()->front();
  EXPECT_EQ(moved, Value(0.5));
  EXPECT_EQ(original, Value(std::int64_t{1}));
}

TEST(FloatList, NumbersAreSinglesOnlyIfThatIsExact) {
  EXPECT_EQ(encode_stored_document(list_value(repeated_float(1.0))),
            "\x0C" + repeated_bytes(kSingleOfOne));
  EXPECT_EQ(encode_stored_document(list_value(repeated_float(0.1))),
            "\x0D" + repeated_bytes("\x9A\x99\x99\x99\x99\x99\xB9\x3F"));
}

TEST(FloatList, ShortMixedAndInfiniteListsAreNotPacked) {
  EXPECT_FALSE(floats_of(list_value(repeated_float(1.0, kPackedFloatsMin - 1))));
  for (const Value& other : {Value(std::int64_t{1}), Value(), Value(std::nan("")),
                             Value(std::numeric_limits<double>::infinity())}) {
    Value::List elements = repeated_float(1.0);
    elements.push_back(other);
    const Value list = list_value(elements);
    EXPECT_FALSE(floats_of(list));
    EXPECT_TRUE(same_value(list, elements));
  }
}

TEST(FloatList, ZerosAreEqualButNotTheSameValue) {
  const Value positive = list_value(repeated_float(0.0));
  const Value negative = list_value(repeated_float(-0.0));
  EXPECT_EQ(positive, negative);
  EXPECT_FALSE(same_value(positive, negative));
}

TEST(FloatList, BothEncodingsAreOneDocumentAndEachIsWrittenAgainAsItWas) {
  const std::string plain = "\x0B\x01v\xA1\x01\x0A" + repeated_bytes(kElementOfOne);
  const std::string packed = "\x0B\x01v\x41\x0C" + repeated_bytes(kSingleOfOne);
  std::string scratch;
  EXPECT_EQ(plain_encoding(packed, scratch), plain);
  EXPECT_TRUE(same_document(plain, packed));
  EXPECT_FALSE(same_document(plain, "\x0B\x01w\x41\x0C" + repeated_bytes(kSingleOfOne)));
  for (const std::string& bytes : {plain, packed}) {
    EXPECT_EQ(encode_stored_document(*decode_stored_document(bytes)), bytes);
    EXPECT_EQ(encode_stored_document(*decode_document(bytes)), packed);
    EXPECT_EQ(encode_document(*decode_document(bytes)), plain);
  }
}

TEST(FloatList, ElementsOfAPackedListAreVisitedAsFloats) {
  std::vector<double> numbers;
  const auto note = [&](std::string_view element) {
    numbers.push_back(view_document(element).real);
  };
  ASSERT_TRUE(for_each_element("\x0C" + repeated_bytes(kSingleOfOne), note));
  EXPECT_EQ(numbers, std::vector<double>(kPackedFloatsMin, 1.0));
}

TEST(FloatList, MalformedPackedListIsCorrupt) {
  const std::string numbers = repeated_bytes(kSingleOfOne);
  const std::string infinity("\x00\x00\x80\x7F", 4);
  for (const std::string& bytes : {"\x0C" + numbers.substr(4), "\x0C" + numbers + "x",
                                   "\x0D" + numbers, "\x0C" + infinity + numbers}) {
    const Result<Value> decoded = decode_document(bytes);
    ASSERT_FALSE(decoded);
    EXPECT_EQ(decoded.error().code(), ErrorCode::corrupt);
  }
}

}  // namespace
}  // namespace braid::columnar
