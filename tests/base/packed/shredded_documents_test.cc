// SPDX-License-Identifier: Apache-2.0
// Every way to read a column of shredded documents gives the documents that were written.
#include "base/columns/packed/shredded_documents.h"

#include <algorithm>
#include <limits>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "support/expect_good.h"
#include "support/nested_columns.h"

namespace braid::columnar::packed {
namespace {

using test_support::column_of;
using test_support::document_of;
using test_support::documents_type;
using Members = std::map<std::string, Value>;

constexpr std::uint64_t kValueKinds = 12;

Value random_value(std::mt19937_64& random, std::uint64_t kind) {
  using Limits = std::numeric_limits<double>;
  const auto pick = [&random](const std::vector<Value>& values) {
    return values[random() % values.size()];
  };
  const auto wide = static_cast<std::int64_t>(random());
  switch (kind) {
    case 0: return wide % 2 == 0;
    case 1: return pick({wide, wide % 100, std::int64_t{INT64_MIN}, std::int64_t{INT64_MAX}});
    case 2: return pick({static_cast<double>(wide), -0.0, Limits::quiet_NaN(), Limits::infinity()});
    case 3: return pick({Date{static_cast<std::int32_t>(wide)}, Date{INT32_MIN}, Date{-1}});
    case 4: return DateTime{wide % 4'000'000'000'000};
    case 5: return pick({"", "red", "gr\u00fcn"});
    case 6: return std::to_string(wide) + std::string(random() % 150, 'x');
    case 7: return pick({Blob{}, Blob{std::string("\0\xff", 2)}, std::uint64_t{UINT64_MAX}});
    case 8: return pick({Value::List{}, Value::List{Value(wide), Value(0.5), Value()}});
    case 9: return pick({document_of({}), document_of({{"a", wide}, {"b", document_of({})}})});
    case 10: return Value::tagged(Value::Tag::kDuration, "P1D");
    default: return {};
  }
}

/// A null value stands for a null row.
std::vector<Value> random_documents(unsigned seed, std::size_t count) {
  std::mt19937_64 random(seed);
  std::vector<Value> rows;
  while (rows.size() < count) {
    Members members;
    for (std::uint64_t kind = 0; kind < kValueKinds; ++kind) {
      if (random() % 12 <= (kind + seed) % 12)
        members["k" + std::to_string(kind)] = random_value(random, kind);
    }
    // The rare names sort before, between and behind the frequent ones.
    const std::string rare = std::string(1, "akz"[random() % 3]) + "2_";
    if (random() % 4 == 0)
      members[rare + std::to_string(rows.size())] = random_value(random, rows.size() % kValueKinds);
    members["mixed"] = random_value(random, random() % kValueKinds);
    if (random() % 3 == 0) members[""] = random_value(random, 1);
    if (random() % 20 == 0) members.clear();
    rows.push_back(seed % 2 == 1 && random() % 10 == 0 ? Value() : document_of(members));
  }
  return rows;
}

std::unique_ptr<const Column> opened(const Result<std::string>& bytes, std::size_t rows) {
  EXPECT_EQ(bytes->size() % arrow::kAlignment, 0U);
  return *Column::open(arrow::Buffer::copy_of(*bytes), arrow::TypeId::binary, rows);
}

std::unique_ptr<const Column> shredded(const std::vector<Value>& rows) {
  return opened(encode_documents(column_of(documents_type(), rows)), rows.size());
}

std::string encoding_of_view(const Result<DocumentView>& view) {
  const Result<Value> value = view ? decode_view(*view) : Result<Value>(view.error());
  return value ? encode_document(*value) : to_string(value.error());
}

const Value* member_of(const Value& row, std::string_view name) {
  const auto* const object = row.as<Value::Object>();
  return object == nullptr ? nullptr : find_member(*object, name);
}

void expect_members(const ShreddedDocuments& documents, std::size_t row, const Value& document) {
  const Value::Object& object = *document.as<Value::Object>();
  base::ByteWriter appended(std::string("before"));
  ASSERT_GOOD(documents.append(row, appended));
  ASSERT_EQ(appended.view(), "before" + encode_document(document));
  std::vector<NamedView> listed;
  ASSERT_GOOD(documents.list(row, listed));
  ASSERT_EQ(listed.size(), object.names.size());
  for (std::size_t i = 0; i < listed.size(); ++i) {
    const std::string expected = encode_document(object.values[i]);
    ASSERT_EQ(listed[i].first, object.names[i]);
    ASSERT_EQ(encoding_of_view(listed[i].second), expected) << object.names[i];
    ASSERT_EQ(encoding_of_view(documents.find(row, object.names[i])), expected) << object.names[i];
  }
  for (const std::string_view name : {"", "k1", "k6", "mixed", "never"}) {
    if (member_of(document, name) != nullptr) continue;
    ASSERT_EQ(documents.find(row, name)->kind, DocumentView::Kind::kNull) << name;
  }
}

void expect_array(const arrow::Array& array, const std::vector<Value>& rows) {
  ASSERT_EQ(array.length(), rows.size());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    ASSERT_EQ(array.is_null(row), rows[row].is_null()) << row;
    if (rows[row].is_null()) continue;
    ASSERT_EQ(array.bytes(row), encode_document(rows[row])) << row;
  }
}

void expect_rows(const Column& column, const std::vector<Value>& rows) {
  std::string scratch;
  for (std::size_t row = 0; row < rows.size() && !testing::Test::HasFailure(); ++row) {
    ASSERT_EQ(column.is_null(row), rows[row].is_null()) << row;
    if (rows[row].is_null()) continue;
    SCOPED_TRACE(row);
    const std::string expected = encode_document(rows[row]);
    ASSERT_GOOD(column.check(row));
    ASSERT_EQ(*column.text(row, scratch), expected);
    ASSERT_EQ(encode_document(*column.value(documents_type(), row)), expected);
    if (column.documents() != nullptr) expect_members(*column.documents(), row, rows[row]);
  }
  ASSERT_GOOD(column.check());
  const auto copy = column.copy();
  ASSERT_GOOD(copy);
  expect_array(**copy, rows);
  expect_array(**column.all(), rows);
}

TEST(DocumentShredding, OfRandomDocumentsThenEveryReadGivesTheInput) {
  unsigned seed = 0;
  for (const std::size_t count : {1U, 7U, 8U, 9U, 64U, 65U, 300U, 1100U}) {
    SCOPED_TRACE(count);
    const std::vector<Value> rows = random_documents(++seed, count);
    const auto column = shredded(rows);
    ASSERT_NE(column->documents(), nullptr);
    expect_rows(*column, rows);
  }
}

TEST(DocumentShredding, OfFrequentMembersThenEachNameAndKindHasAColumn) {
  using enum MemberKind;
  const std::vector<Value> rows = test_support::sample_rows(test_support::sample_properties);
  const auto column = shredded(rows);
  const ShreddedDocuments& documents = *column->documents();

  std::vector<std::pair<std::string_view, MemberKind>> found;
  for (const auto& member : documents.members()) found.emplace_back(member.name, member.kind);
  const decltype(found) expected = {{"b", kBool},    {"d", kDate},    {"f", kFloat},
                                    {"i", kInteger}, {"i", kString},  {"l", kEncoded},
                                    {"s", kString},  {"t", kDateTime}};
  EXPECT_EQ(found, expected);
  EXPECT_EQ(documents.named("i").size(), 2U);
  EXPECT_TRUE(documents.named("c").empty());
  ASSERT_NE(documents.rest(), nullptr);
  for (std::size_t row = 0; row < rows.size(); ++row)
    EXPECT_EQ(documents.rest()->rows->contains(row), member_of(rows[row], "c") != nullptr) << row;
  expect_rows(*column, rows);
}

TEST(DocumentShredding, OfOnlyNullsAndEmptyObjectsThenThereAreNoColumns) {
  for (const Value& even : {Value(), document_of({})}) {
    for (const Value& odd : {Value(), document_of({})}) {
      const std::vector<Value> rows = {even, odd, even, odd, even};
      const auto column = shredded(rows);
      ASSERT_NE(column->documents(), nullptr);
      EXPECT_TRUE(column->documents()->members().empty());
      EXPECT_EQ(column->documents()->rest(), nullptr);
      expect_rows(*column, rows);
    }
  }
}

TEST(DocumentShredding, OfMoreThan256FrequentNamesThenTheLeastFrequentAreInTheRest) {
  std::vector<Value> rows;
  for (std::int64_t row = 0; row < 10; ++row) {
    Members members;
    // The first 44 names are missing from one row.
    for (std::int64_t name = row == 4 ? 44 : 0; name < 300; ++name)
      members[std::to_string(name)] = name * row;
    rows.push_back(document_of(members));
  }
  const auto column = shredded(rows);

  for (int name = 0; name < 300; ++name)
    EXPECT_EQ(column->documents()->named(std::to_string(name)).empty(), name < 44) << name;
  expect_rows(*column, rows);
}

TEST(DocumentShredding, OfMoreThan32768NamesThenNoMemberIsLost) {
  std::vector<Value> rows;
  for (std::int64_t row = 0; row < 680; ++row) {
    Members members = {{"always", row}};
    for (std::int64_t i = 0; i < 50; ++i) members["n" + std::to_string((row * 50) + i)] = i;
    // These first occur when the writer has stopped collecting names.
    if (row >= 665) members["late"] = row;
    if (row >= 670) members["always"] = "another kind";
    rows.push_back(document_of(members));
  }
  const auto column = shredded(rows);

  EXPECT_FALSE(column->documents()->named("always").empty());
  expect_rows(*column, rows);
}

TEST(DocumentShredding, OfTheLargestBatchThenItsLastRowsAreFound) {
  std::vector<Value> rows(kColumnRowsMax);
  for (std::size_t i = 0; i < 300; ++i) {
    rows[i] = document_of({{"n", static_cast<std::int64_t>(i)}});
    rows[kColumnRowsMax - 1 - i] = document_of({{"n", -static_cast<std::int64_t>(i)}, {"r", true}});
  }
  const auto column = shredded(rows);

  EXPECT_EQ(column->documents()->named("n").size(), 1U);
  expect_rows(*column, rows);
}

TEST(DocumentShredding, WithADocumentThatIsNoObjectThenAllAreStoredWhole) {
  for (const Value& other : {Value(std::int64_t{1}), Value("text"), Value(Value::List{})}) {
    std::vector<Value> rows = random_documents(3, 40);
    rows.back() = other;
    const auto column = shredded(rows);
    EXPECT_EQ(column->documents(), nullptr);
    expect_rows(*column, rows);
  }
}

bool has_own_kind(const Value& value) {
  return value.is<bool>() || value.is<std::int64_t>() || value.is<double>() || value.is<Date>() ||
         value.is<DateTime>() || (value.is<std::string>() && value.tag() == Value::Tag::kNone);
}

TEST(OneMemberColumn, OfRandomDocumentsThenHasThatMemberOfEachRowAndNoOther) {
  std::vector<Value> rows = random_documents(5, 200);
  rows[3] = "no object";
  rows[4] = document_of({{"once", 1.5}});
  const arrow::ArrayPointer array = column_of(documents_type(), rows);
  for (const std::string_view name : {"mixed", "k1", "k6", "k8", "", "once", "never"}) {
    SCOPED_TRACE(name);
    const auto column = opened(encode_one_member(*array, name), rows.size());
    ASSERT_NE(column->documents(), nullptr);
    const ShreddedDocuments& documents = *column->documents();
    EXPECT_EQ(documents.members().size(), documents.named(name).size());
    EXPECT_EQ(documents.rest(), nullptr);
    for (std::size_t row = 0; row < rows.size(); ++row) {
      const Value* const value = member_of(rows[row], name);
      const auto has_row = [row](const auto& member) { return member.rows->contains(row); };
      ASSERT_EQ(std::ranges::count_if(documents.members(), has_row), value == nullptr ? 0 : 1);
      const Value expected = value != nullptr && has_own_kind(*value) ? *value : Value();
      ASSERT_EQ(encoding_of_view(documents.find(row, name)), encode_document(expected)) << row;
    }
  }
}

TEST(OneMemberColumn, OfATruncatedDocumentThenIsCorrupt) {
  const std::string document = encode_document(document_of({{"a", "text"}}));
  arrow::BytesBuilder documents(arrow::TypeId::binary);
  ASSERT_GOOD(documents.append(document.substr(0, document.size() - 1)));

  const auto bytes = encode_one_member(*documents.finish(), "a");

  ASSERT_FALSE(bytes.ok());
  EXPECT_EQ(bytes.error().code(), ErrorCode::corrupt);
}

}  // namespace
}  // namespace braid::columnar::packed
