// SPDX-License-Identifier: Apache-2.0
// Which index keys an update of a schemaless row keeps, and how a change set stores that.
#include "storage/table/kept_keys.h"

#include <map>
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "storage/state/keys.h"
#include "storage/table/index_definition.h"
#include "support/expect_good.h"
#include "support/nested_columns.h"
#include "support/schema_fixture.h"

namespace braid::table {
namespace {

using Members = std::map<std::string, Value>;

const schema::Schema& schemaless() { return schema::schema_of("schemaless"); }
const schema::RecordType& node_type() { return schemaless().node_types()[0]; }

RowImage node(const char* label, const Members& members) {
  return {"n", "", "", {Value::List{Value(label)}, test_support::document_of(members)}};
}

RowChange update(const RowImage& before, const RowImage& after) {
  RowChange change{ChangeKind::update, Position{7}, after};
  note_kept_keys(before, change);
  return change;
}

ChangeSet set_of(const RowChange& change) { return {{{node_type().id, {change}}}, {}}; }

/// An update that keeps the labels and `count - 1` properties.
ChangeSet keeping(std::int64_t count) {
  Members members;
  for (std::int64_t i = 1; i < count; ++i) members[std::to_string(i)] = i;
  const RowImage before = node("A", members);
  members["new"] = true;
  return set_of(update(before, node("A", members)));
}

/// A change set of one row without values, which ends with `tail`.
std::string stored(TableId table, std::uint8_t kind, std::uint64_t previous,
                   std::string_view tail) {
  base::ByteWriter row;
  row.u8(kind);
  row.varint(previous);
  row.bytes("n");
  row.varint(0);
  row.raw(tail);
  base::ByteWriter out;
  for (const std::uint64_t number : {std::uint64_t{1}, table.value, std::uint64_t{1}})
    out.varint(number);
  out.bytes(row.view());
  out.varint(0);
  return std::move(out).take();
}

bool is_corrupt(std::string_view bytes, const schema::Schema& schema = schemaless()) {
  const auto changes = decode_change_set(bytes, schema);
  return !changes && changes.error().code() == ErrorCode::corrupt;
}

TEST(KeptIndexKeys, OfRandomUpdatesThenAreTheUnchangedOnesAlsoAfterDecoding) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    Members before;
    Members after;
    std::vector<bool> is_kept;
    for (std::int64_t i = 0; i < seed % 30; ++i) {
      const std::string name = std::to_string(100 + i);
      enum : std::uint8_t { kSame, kChanged, kAdded, kRemoved, kFates };
      const auto fate = random() % kFates;
      if (fate != kAdded) before[name] = i;
      if (fate == kRemoved) continue;
      after[name] = fate == kChanged ? i + 1 : i;
      is_kept.push_back(fate == kSame);
    }
    const bool keeps_labels = random() % 2 == 0;
    const RowChange change = update(node("A", before), node(keeps_labels ? "A" : "B", after));
    const EncodedChangeSet encoded = encode(set_of(change), schemaless());
    const auto decoded = decode_change_set(encoded.bytes, schemaless());
    const auto alone = decode_row_at(encoded.bytes, encoded.places[0][0], node_type(), false);
    ASSERT_GOOD(decoded);
    ASSERT_GOOD(alone);
    EXPECT_EQ(encode(*decoded, schemaless()).bytes, encoded.bytes);

    is_kept.resize(is_kept.size() + 20);  // positions behind the last property
    for (const RowChange& read : {change, decoded->tables[0].rows[0], *alone}) {
      EXPECT_TRUE(read == change);
      EXPECT_EQ(keeps_label_keys(read), keeps_labels);
      for (std::size_t i = 0; i < is_kept.size(); ++i)
        EXPECT_EQ(keeps_property_key(read, i), keeps_labels && is_kept[i]) << i;
    }
  }
}

TEST(KeptIndexKeys, OfAnUpdateThenOnlyTheOtherKeysGetEntries) {
  const RowChange change = update(node("A", {{"age", 30.0}, {"name", "Ann"}}),
                                  node("A", {{"age", 31.0}, {"name", "Ann"}}));
  std::vector<state::StateWrite> writes;

  append_index_entries(indexes_of(node_type()).front(), node_type().id, change.row,
                       {BranchIncarnation{1}, Position{8}}, writes, &change);

  ASSERT_EQ(writes.size(), 1U);
  const auto entry = state::decode_index_key(writes[0].key);
  ASSERT_GOOD(entry);
  EXPECT_TRUE(entry->values.starts_with(property_key_prefix("age")));
}

TEST(KeptIndexKeys, WhenTheChangeReplacesAnotherVersionThenNoneIsKeptOrStored) {
  ChangeSet changes = keeping(3);
  ASSERT_TRUE(has_kept_keys(changes));

  changes.tables[0].rows[0].previous = Position{8};

  EXPECT_FALSE(has_kept_keys(changes));
  EXPECT_FALSE(keeps_label_keys(changes.tables[0].rows[0]));
  const EncodedChangeSet encoded = encode(changes, schemaless());
  EXPECT_EQ(static_cast<ChangeKind>(encoded.bytes[encoded.places[0][0].offset]),
            ChangeKind::update);
}

TEST(KeptIndexKeys, FewerThan16ThenAreForgotten) {
  for (const std::int64_t count : {1, 15, 16, 40}) {
    ChangeSet changes = keeping(count);
    forget_few_kept_keys(changes);
    EXPECT_EQ(has_kept_keys(changes), count >= 16) << count;
    forget_kept_keys(changes);
    EXPECT_FALSE(has_kept_keys(changes)) << count;
  }
}

TEST(KeptIndexKeys, WhenMalformedThenTheChangeSetIsCorrupt) {
  const TableId nodes = node_type().id;
  const schema::Schema& typed = schema::schema_of("node T { n: I64? }");
  ASSERT_GOOD(decode_change_set(stored(nodes, 4, 7, "\1\1"), schemaless()));
  ASSERT_GOOD(decode_change_set(stored(typed.node_types()[0].id, 2, 7, ""), typed));

  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 7, ""))) << "no bits";
  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 7, std::string(1, '\0')))) << "empty bits";
  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 7, "\1\2"))) << "changed labels";
  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 7, "\2\1"))) << "bits behind the row";
  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 7, "\1\1\1"))) << "a byte behind the bits";
  EXPECT_TRUE(is_corrupt(stored(nodes, 4, 0, "\1\1"))) << "an update of nothing";
  EXPECT_TRUE(is_corrupt(stored(nodes, 2, 7, "\1\1"))) << "bits in a plain update";
  EXPECT_TRUE(is_corrupt(stored(nodes, 5, 7, "\1\1"))) << "an unknown kind";
  EXPECT_TRUE(is_corrupt(stored(typed.node_types()[0].id, 4, 7, "\1\1"), typed)) << "a typed table";
}

TEST(KeptIndexKeys, WhenTruncatedThenTheChangeSetIsCorrupt) {
  const std::string bytes = encode(keeping(20), schemaless()).bytes;
  ASSERT_GOOD(decode_change_set(bytes, schemaless()));
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_TRUE(is_corrupt(bytes.substr(0, size))) << size;
}

}  // namespace
}  // namespace braid::table
