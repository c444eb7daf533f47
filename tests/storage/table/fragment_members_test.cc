// SPDX-License-Identifier: Apache-2.0
// The labels and single properties of schemaless rows, read from plain and packed fragments.
#include "storage/table/fragment_members.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>

#include "storage/table/label_counts.h"
#include "storage/table/schemaless_row.h"
#include "support/expect_good.h"
#include "support/nested_columns.h"
#include "support/schema_fixture.h"

namespace braid::table {
namespace {

using columnar::packed::MemberKind;
using test_support::kSampleNames;

/// The parameters say whether the rows are edges, and whether the fragment is packed.
class SchemalessFragment : public testing::TestWithParam<std::tuple<bool, bool>> {
 protected:
  static constexpr std::size_t kBatchRows = 50;
  static constexpr std::size_t kBatches = 3;

  void SetUp() override {
    const schema::Schema& schema = schema::schema_of("schemaless");
    const schema::RecordType* type = &schema.node_types()[0];
    if (is_edge_) type = &schema.edge_types().front();
    columnar::arrow::StringSink sink;
    const auto writer = FragmentWriter::begin(sink, *type, is_edge_,
                                              {.batch_rows = kBatchRows,
                                               .with_previous = true,
                                               .with_removed = true,
                                               .packed_rows_min = is_packed_ ? 1 : SIZE_MAX});
    for (std::size_t i = 0; i < kBatches * kBatchRows; ++i) {
      const Value properties = test_support::sample_properties(i);
      Value labels = test_support::sample_labels(i);
      if (is_edge_ && !labels.is_null()) labels = i % 60 < 45 ? "A" : "B";
      const std::string end = is_edge_ ? "n" : "";
      rows_.push_back({std::to_string(1000 + i), end, end, {labels, properties}});
      ASSERT_GOOD(
          (*writer)->append({rows_.back(), Position{1}, std::nullopt, properties.is_null()}));
    }
    ASSERT_GOOD((*writer)->finish());
    const auto file = columnar::arrow::Buffer::copy_of(sink.bytes());
    const auto opened =
        Fragment::open(file.bytes(), file.owner(), {std::shared_ptr<const void>(), type}, is_edge_);
    ASSERT_GOOD(opened);
    fragment_ = *opened;
    ASSERT_EQ(fragment_->batch_count(), kBatches);
    ASSERT_EQ(fragment_->is_shredded(), is_packed_);
  }

  static FragmentPlace place_of(std::size_t i) { return {i / kBatchRows, i % kBatchRows}; }
  /// Null if the row lacks it.
  Value member_of(std::size_t i, std::string_view name) const {
    const Value* const value = columnar::find_member(schemaless_properties(rows_[i]), name);
    return value == nullptr ? Value() : *value;
  }

  const bool is_edge_ = std::get<0>(GetParam());
  const bool is_packed_ = std::get<1>(GetParam());
  std::vector<RowImage> rows_;
  std::shared_ptr<const Fragment> fragment_;
};

TEST_P(SchemalessFragment, ReadByRowThenHasTheLabelsAndPropertiesThatWereWritten) {
  std::vector<columnar::NamedView> members;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    SCOPED_TRACE(i);
    std::vector<std::string_view> labels;
    ASSERT_GOOD(fragment_->labels(place_of(i), labels));
    EXPECT_TRUE(std::ranges::equal(labels, labels_or_type(rows_[i])));
    for (const std::string_view name : kSampleNames) {
      const auto member = fragment_->member(place_of(i), name);
      ASSERT_GOOD(member);
      EXPECT_TRUE(*columnar::decode_view(*member) == member_of(i, name)) << name;
    }
    ASSERT_GOOD(fragment_->members(place_of(i), members));
    Value::Object listed;
    for (const auto& [name, value] : members) {
      listed.names.emplace_back(name);
      listed.values.push_back(*columnar::decode_view(value));
    }
    EXPECT_TRUE(listed == schemaless_properties(rows_[i]));
    EXPECT_TRUE(fragment_->read(place_of(i))->row == rows_[i]);
  }
  EXPECT_GOOD(fragment_->check());
}

TEST_P(SchemalessFragment, ReadByLabelRunsThenEachRowIsInOneRunWithItsLabels) {
  std::size_t next = 0;
  for (std::size_t batch = 0; batch < kBatches; ++batch) {
    const auto visit = [&](std::size_t first, std::size_t end,
                           std::span<const std::string_view> labels) -> Status {
      EXPECT_EQ((batch * kBatchRows) + first, next);
      for (; next < (batch * kBatchRows) + end; ++next)
        EXPECT_TRUE(std::ranges::equal(labels, labels_or_type(rows_.at(next)))) << next;
      return Unit{};
    };
    ASSERT_GOOD(fragment_->for_each_label_run(batch, visit));
  }
  EXPECT_EQ(next, rows_.size());
}

TEST_P(SchemalessFragment, OnlyIfPackedThenItsFooterCountsTheLabels) {
  ASSERT_EQ(fragment_->label_counts() != nullptr, is_packed_);
  if (!is_packed_) return;
  std::map<std::string, LabelCount> expected;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    for (const std::string& label : labels_or_type(rows_[i])) {
      LabelCount& count = expected[label];
      if (count.rows++ == 0) count.first = i;
      count.end = i + 1;
    }
  }
  for (const char* const label : {"A", "B", "never"})
    EXPECT_EQ(fragment_->label_counts()->of(label), expected[label]) << label;
}

TEST_P(SchemalessFragment, ReadByOnePropertyThenTheFirstArrayWithARowHasItsValue) {
  ASSERT_FALSE(fragment_->member_if_due(0, "f", 0)->has_value());
  for (const std::string_view name : kSampleNames) {
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      SCOPED_TRACE(std::string(name) + " of row " + std::to_string(i));
      const FragmentPlace place = place_of(i);
      const auto arrays = fragment_->member_if_due(place.batch, name, kBatchRows);
      ASSERT_GOOD(arrays);
      ASSERT_TRUE(arrays->has_value());
      const auto array = std::ranges::find_if(
          **arrays, [&](const MemberArray& one) { return one.rows->contains(place.row); });
      if (array == (*arrays)->end()) {
        EXPECT_TRUE(member_of(i, name).is_null());
      } else if (array->values == nullptr) {
        EXPECT_EQ(array->kind, name == "l" ? MemberKind::kEncoded : MemberKind::kRest);
      } else {
        const auto view = test_support::member_view(array->kind, *array->values,
                                                    array->rows->position_of(place.row));
        EXPECT_TRUE(*columnar::decode_view(view) == member_of(i, name));
      }
    }
  }
}

TEST_P(SchemalessFragment, OnlyIfPackedThenAllMembersTogetherGiveTheProperties) {
  std::vector<std::map<std::string, Value>> found(rows_.size());
  for (std::size_t batch = 0; batch < kBatches; ++batch) {
    const auto arrays = fragment_->all_members(batch, MemberKind::kBool);
    ASSERT_GOOD(arrays);
    ASSERT_EQ(arrays->has_value(), is_packed_);
    if (!is_packed_) return;
    for (const MemberArray& array : **arrays) {
      array.rows->for_each([&](std::size_t row, std::size_t position) {
        const Value value =
            *columnar::decode_view(test_support::member_view(array.kind, *array.values, position));
        const Value::Object part = array.kind == MemberKind::kRest
                                       ? *value.as<Value::Object>()
                                       : Value::Object{{std::string(array.name)}, {value}};
        auto& members = found[(batch * kBatchRows) + row];
        for (std::size_t i = 0; i < part.names.size(); ++i)
          EXPECT_TRUE(members.emplace(part.names[i], part.values[i]).second) << part.names[i];
      });
    }
  }
  for (std::size_t i = 0; i < rows_.size(); ++i)
    EXPECT_TRUE(test_support::document_of(found[i]) == Value(schemaless_properties(rows_[i]))) << i;
}

INSTANTIATE_TEST_SUITE_P(Layouts, SchemalessFragment,
                         testing::Combine(testing::Bool(), testing::Bool()));

}  // namespace
}  // namespace braid::table
