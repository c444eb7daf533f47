// SPDX-License-Identifier: Apache-2.0
// The expected bytes are worked out from the rules of the PackStream and Bolt specifications.
#include "server/packstream/packstream.h"

#include <limits>

#include <gtest/gtest.h>

#include "base/value/fields.h"
#include "base/value/integer_id.h"

namespace braid::packstream {
namespace {

using columnar::make_fields;
using Tag = Value::Tag;

constexpr Dialect kLegacy{{4, 4}};
constexpr Dialect kPatched{{4, 4}, true};
constexpr Dialect kFive{{5, 0}};
constexpr Dialect kSix{{6, 0}};

/// From pairs of hexadecimal digits and 'text'.
std::string bytes(const std::string& notation) {
  std::string out;
  bool is_text = false;
  for (std::size_t at = 0; at < notation.size(); ++at) {
    if (notation[at] == '\'') {
      is_text = !is_text;
    } else if (is_text) {
      out += notation[at];
    } else if (notation[at] != ' ') {
      out += static_cast<char>(std::stoi(notation.substr(at++, 2), nullptr, 16));
    }
  }
  return out;
}

std::string packed(const Value& value, Dialect dialect = kFive) {
  std::string out;
  EXPECT_TRUE(write_record(out, {&value, 1}, dialect));
  std::string_view rest = out;
  std::string message;
  EXPECT_TRUE(join_chunks(rest, message));
  EXPECT_TRUE(message.starts_with(bytes("B1 71 91")));
  return message.substr(3);
}

Result<Value> unpacked(const std::string& value, Dialect dialect = kSix, const Hold& hold = {}) {
  BRAID_ASSIGN(const Message message, read_message(bytes("B1 10") + value, dialect, hold));
  return message.fields.at(0);
}

void expect_both_ways(const Value& value, const std::string& notation, Dialect dialect = kFive) {
  SCOPED_TRACE(notation.substr(0, 60));
  EXPECT_EQ(packed(value, dialect), bytes(notation));
  EXPECT_EQ(*unpacked(bytes(notation), dialect), value);
}

Value integer(std::int64_t number) { return number; }
Value zoned(const char* text) { return Value::tagged(Tag::kZonedDateTime, text); }
Value node(const char* id) {
  return Value::tagged(Tag::kNode, make_fields({{"@id", id}, {"@labels", Value::List()}}));
}
Value edge(const char* id, const char* from, const char* to) {
  return Value::tagged(Tag::kEdge,
                       make_fields({{"@id", id}, {"@type", "T"}, {"@src", from}, {"@dst", to}}));
}
std::string number_of(std::string_view id) { return packed(columnar::integer_id(id)); }

TEST(PackStream, ScalarsTakeTheirShortestForm) {
  const std::pair<std::int64_t, const char*> integers[] = {
      {-16, "F0"},
      {127, "7F"},
      {-17, "C8 EF"},
      {-128, "C8 80"},
      {128, "C9 0080"},
      {-129, "C9 FF7F"},
      {32768, "CA 00008000"},
      {-2147483648, "CA 80000000"},
      {2147483648, "CB 0000000080000000"},
      {std::numeric_limits<std::int64_t>::min(), "CB 8000000000000000"}};
  for (const auto& [number, notation] : integers) expect_both_ways(number, notation);
  expect_both_ways(Value::List{Value(), false, true, 1.0}, "94 C0 C2 C3 C1 3FF0000000000000");
  expect_both_ways(make_fields({{"é", Blob{"\xFF"}}}), "A1 82 C3A9 CC 01 FF");
}

TEST(PackStream, SizesTakeTheirShortestForm) {
  const std::pair<std::size_t, std::string> sizes[] = {
      {15, "8F"}, {16, "D0 10"}, {255, "D0 FF"}, {256, "D1 0100"}, {65536, "D2 00010000"}};
  for (const auto& [size, head] : sizes)
    expect_both_ways(std::string(size, 'x'), head + "'" + std::string(size, 'x') + "'");
  expect_both_ways(Value::List(16, integer(0)), "D4 10" + std::string(32, '0'));
}

TEST(PackStream, NarrowNumbersAreWidened) {
  EXPECT_EQ(packed(Value::Vector{0.1F}), bytes("91 C1 3FB99999A0000000"));
  EXPECT_EQ(packed(0xFFFFFFFFU), bytes("CB 00000000FFFFFFFF"));
}

TEST(PackStream, HugeUnsignedIntegerFailsAndLeavesTheOutput) {
  std::string out = "before";
  const Value::List row = {"first", std::uint64_t{1} << 63U};
  EXPECT_EQ(write_record(out, row, kFive).error().code(), ErrorCode::type_error);
  EXPECT_EQ(out, "before");
}

TEST(PackStream, TemporalValuesAndPointsAreStructures) {
  expect_both_ways(Date{-1}, "B1 44 FF");
  expect_both_ways(DateTime{-999}, "B3 49 FF CA 000F4240 00");
  expect_both_ways(Value::tagged(Tag::kLocalTime, "00:00:00.000000007"), "B1 74 07");
  expect_both_ways(Value::tagged(Tag::kTime, "00:00:01-00:01"), "B2 54 CA 3B9ACA00 C8 C4");
  expect_both_ways(Value::tagged(Tag::kLocalDateTime, "1969-12-31T23:59:58.000000001"),
                   "B2 64 FE 01");
  expect_both_ways(Value::tagged(Tag::kDuration, "P1Y2M3DT-0.999999999S"), "B4 45 0E 03 FF 01");
  expect_both_ways(Value::tagged(Tag::kPoint, "SRID=7203;POINT (1 2)"),
                   "B3 58 C9 1C23 C1 3FF0000000000000 C1 4000000000000000");
  expect_both_ways(Value::tagged(Tag::kPoint, "SRID=4979;POINT Z (1 2 -2)"),
                   "B4 59 C9 1373 C1 3FF0000000000000 C1 4000000000000000 C1 C000000000000000");
}

TEST(PackStream, OnlyUnpatchedVersion4CountsLocalSeconds) {
  const Value fixed = zoned("1970-01-01T01:00:05.000000009+01:00");
  const Value named = zoned("1970-01-01T01:00:05+01:00[Europe/Oslo]");
  for (const Dialect dialect : {kPatched, kFive, kSix}) {
    expect_both_ways(fixed, "B3 49 05 09 C9 0E10", dialect);
    expect_both_ways(named, "B3 69 05 00 8B 'Europe/Oslo'", dialect);
  }
  expect_both_ways(fixed, "B3 46 C9 0E15 09 C9 0E10", kLegacy);
  expect_both_ways(named, "B3 66 C9 0E15 00 8B 'Europe/Oslo'", kLegacy);
}

TEST(PackStream, RepeatedLocalTimeKeepsItsInstant) {
  const Value first = zoned("2024-10-27T02:30+02:00[Europe/Oslo]");
  const Value second = zoned("2024-10-27T02:30+01:00[Europe/Oslo]");
  expect_both_ways(first, "B3 69 CA 671D8988 00 8B 'Europe/Oslo'");
  expect_both_ways(second, "B3 69 CA 671D9798 00 8B 'Europe/Oslo'");
  expect_both_ways(first, "B3 66 CA 671DA5A8 00 8B 'Europe/Oslo'", kLegacy);
  EXPECT_EQ(packed(second, kLegacy), bytes("B3 46 CA 671DA5A8 00 C9 0E10"));
}

TEST(PackStream, VectorIsReadAsAList) {
  EXPECT_EQ(*unpacked(bytes("B2 56 CC01 C9 CC04 FFFE 0100")),
            Value(Value::List{integer(-2), integer(256)}));
  EXPECT_EQ(*unpacked(bytes("B2 56 CC01 C6 CC08 3DCCCCCD BF800000")),
            Value(Value::List{double{0.1F}, -1.0}));
  EXPECT_EQ(unpacked(bytes("B2 56 CC01 C8 CC00"), kFive).error().code(), ErrorCode::parse_error);
}

TEST(PackStream, ElementsHaveElementIdsFromVersion5) {
  const Value ann = Value::tagged(
      Tag::kNode,
      make_fields({{"@id", "a"}, {"@labels", Value::List{"P"}}, {"@@id", 1}, {"absent", Value()}}));
  const std::string body = number_of("a") + bytes("91 81'P' A1 83'@id' 01");
  EXPECT_EQ(packed(ann), bytes("B4 4E") + body + bytes("81'a'"));
  EXPECT_EQ(packed(ann, kPatched), bytes("B3 4E") + body);
  const std::string ids = number_of("e") + number_of("a") + number_of("b");
  EXPECT_EQ(packed(edge("e", "a", "b")),
            bytes("B8 52") + ids + bytes("81'T' A0 81'e' 81'a' 81'b'"));
  EXPECT_EQ(packed(edge("e", "a", "b"), kLegacy), bytes("B5 52") + ids + bytes("81'T' A0"));
}

TEST(PackStream, PathListsEachElementOnceAndSignsItsSteps) {
  const Value::List nodes = {node("a"), node("b"), node("b"), node("a")};
  const Value::List edges = {edge("e", "a", "b"), edge("f", "b", "b"), edge("e", "a", "b")};
  EXPECT_EQ(packed(Value::tagged(Tag::kPath, make_fields({{"nodes", nodes}, {"edges", edges}}))),
            bytes("B3 50 92 B4 4E") + number_of("a") + bytes("90 A0 81'a' B4 4E") + number_of("b") +
                bytes("90 A0 81'b' 92 B4 72") + number_of("e") + bytes("81'T' A0 81'e' B4 72") +
                number_of("f") + bytes("81'T' A0 81'f' 96 01 01 02 01 FF 00"));
}

TEST(PackStream, RepeatedKeyHasItsLastValue) {
  EXPECT_EQ(*unpacked(bytes("A4 81'b' 01 81'b' 02 81'a' 03 81'b' 04")),
            Value(make_fields({{"b", integer(4)}, {"a", integer(3)}})));
}

TEST(PackStream, MalformedBytesAreAParseErrorWithTheirPlace) {
  const std::pair<const char*, const char*> cases[] = {{"", "2"},
                                                       {"C4", "2"},
                                                       {"D3", "2"},
                                                       {"E0", "2"},
                                                       {"01 02", "3"},
                                                       {"83 61 C080", "4"},
                                                       {"A1 01 01", "3"},
                                                       {"A1 B17400 01", "3"},
                                                       {"D6 FFFFFFFF", "7"},
                                                       {"DA FFFFFFFF", "7"},
                                                       {"CE FFFFFFFF", "7"},
                                                       {"B0 44", "2"},
                                                       {"B1 44 80", "2"},
                                                       {"B3 46 00 00 00", "2"},
                                                       {"B2 56 CC01 C9 CC01 00", "2"}};
  for (const auto& [notation, place] : cases) {
    const Error error = unpacked(bytes(notation)).error();
    EXPECT_EQ(error.code(), ErrorCode::parse_error) << notation;
    EXPECT_EQ(*error.detail("byte"), place) << notation;
  }
}

TEST(PackStream, ValueThatBraidCannotHoldIsATypeError) {
  for (const char* notation :
       {"B4 4E 01 90 A0 80", "B1 44 CB 7FFFFFFFFFFFFFFF", "B1 74 FF", "B2 64 00 FF",
        "B3 49 00 00 CA 00010000", "B3 69 00 00 84'Mars'", "B3 69 00 00 80",
        "B3 69 CB 8000000000000000 00 83'UTC'", "B4 45 00 00 CB 7FFFFFFFFFFFFFFF CA 7FFFFFFF",
        "B3 58 CA 00011C23 C1 0000000000000000 C1 0000000000000000",
        "B3 58 C9 1373 C1 0000000000000000 C1 0000000000000000"}) {
    EXPECT_EQ(unpacked(bytes(notation)).error().code(), ErrorCode::type_error) << notation;
  }
}

TEST(PackStream, UuidIsATypeError) {
  EXPECT_EQ(unpacked('\xE0' + std::string(16, 'u'), {{6, 1}}).error().code(),
            ErrorCode::type_error);
}

TEST(PackStream, DepthIsLimited) {
  EXPECT_TRUE(unpacked(std::string(256, '\x91') + '\1'));
  EXPECT_EQ(unpacked(std::string(257, '\x91') + '\1').error().code(), ErrorCode::resource_limit);
}

TEST(PackStream, RefusedMemoryEndsTheReading) {
  const Hold refuse = [](std::uint64_t) -> Status { return Error(ErrorCode::busy, "no memory"); };
  for (const char* head : {"D5 FFFF", "D1 FFFF", "B2 56 CC01 C8 CD 1000"})
    EXPECT_EQ(unpacked(bytes(head) + std::string(0xFFFF, 'x'), kSix, refuse).error().code(),
              ErrorCode::busy);
}

TEST(PackStream, LongMessageIsSplitIntoChunks) {
  std::string text;
  for (int i = 0; i < 0x20000; ++i) text += static_cast<char>('a' + i % 23);
  const std::string body = bytes("B1 70 D2 00020000") + text;
  std::string out = "x";
  ASSERT_TRUE(write_message(out, Signature::kSuccess, Value::List{text}, kFive));
  EXPECT_TRUE(out == bytes("'x' FFFF") + body.substr(0, 0xFFFF) + bytes("FFFF") +
                         body.substr(0xFFFF, 0xFFFF) + bytes("0009") + body.substr(0x1FFFE) +
                         bytes("0000"));
}

TEST(PackStream, ChunksAreJoinedWhereverTheInputIsCut) {
  const std::string wire = bytes("0000 0001 'a' 0002 'bc' 0000");
  for (std::size_t cut = 0; cut < wire.size(); ++cut) {
    std::string message;
    std::string_view rest = std::string_view(wire).substr(0, cut);
    EXPECT_FALSE(join_chunks(rest, message));
    rest = std::string_view(wire).substr(cut - rest.size());
    EXPECT_TRUE(join_chunks(rest, message));
    EXPECT_EQ(message, "abc");
  }
}

}  // namespace
}  // namespace braid::packstream
