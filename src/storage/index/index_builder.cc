// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_builder.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/document.h"
#include "storage/index/key_group.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_members.h"
#include "storage/table/sort_key.h"

namespace braid::index {
namespace {

using columnar::DocumentView;
using KeyGroups = std::map<std::string, KeyGroup, std::less<>>;

void write_groups(KeyGroups groups, IndexFileWriter& writer) {
  for (auto group = groups.begin(); group != groups.end(); group = groups.erase(group)) {
    std::move(group->second).write(group->first, writer);
    writer.end_group();
  }
}

// Collects the keys that table::for_each_key() gives schemaless rows, without decoding them.
class SchemalessKeys {
 public:
  explicit SchemalessKeys(const table::Fragment& rows) : rows_(rows) {}

  Status write(IndexFileWriter& writer) && {
    for (std::size_t batch = 0; batch < rows_.batch_count(); ++batch) {
      BRAID_ASSIGN(const std::size_t count, rows_.batch_rows(batch));
      BRAID_TRY(
          rows_.for_each_label_run(batch, std::bind_front(&SchemalessKeys::add_labels, this)));
      BRAID_TRY(add_properties(batch, count));
      first_ += static_cast<std::uint32_t>(count);
    }
    write_groups(std::move(properties_), writer);
    for (const auto& [key, runs] : labels_) {  // they sort behind all properties
      writer.append(key, runs.front().first);
      for (const auto& [first, end] : runs) {
        for (std::uint32_t row = std::max(first, runs.front().first + 1); row < end; ++row)
          writer.repeat_key(row);
      }
      writer.end_group();
    }
    return Unit{};
  }

 private:
  Status add_labels(std::size_t first, std::size_t end, std::span<const std::string_view> labels) {
    const std::pair run(first_ + static_cast<std::uint32_t>(first),
                        first_ + static_cast<std::uint32_t>(end));
    for (const std::string_view label : labels) {
      auto& runs = labels_[table::label_key(label).substr(0, table::kIndexKeyBytesMax)];
      // Two very long labels of one row can be equal after truncation.
      if (runs.empty() || runs.back().second < run.first) runs.push_back(run);
      runs.back().second = run.second;
    }
    return Unit{};
  }

  Status add_properties(std::size_t batch, std::size_t count) {
    BRAID_ASSIGN(const auto columns, rows_.all_members(batch, columnar::packed::MemberKind::kBool));
    if (columns) {
      for (const table::MemberArray& column : *columns) BRAID_TRY(add_column(column));
      return Unit{};
    }
    std::string scratch;
    for (std::size_t row = 0; row < count; ++row) {
      BRAID_ASSIGN(const std::string_view document,
                   rows_.bytes_at({batch, row}, schema::kPropertiesProperty, scratch,
                                  table::Reading::kReferences));
      if (!document.empty()) BRAID_TRY(add_document(document, row));
    }
    return Unit{};
  }

  Status add_column(const table::MemberArray& column) {
    using columnar::packed::MemberKind;
    Status status = Unit{};
    const auto add_each = [&](const auto& add) {
      column.rows->for_each([&](std::size_t row, std::size_t position) {
        if (status) status = add(row, position);
      });
      return status;
    };
    const columnar::arrow::Array& values = *column.values;
    if (column.kind == MemberKind::kRest)
      return add_each([&](auto row, auto at) { return add_document(values.bytes(at), row); });
    KeyGroups::reference group = group_of(column.name);
    if (column.kind < MemberKind::kString) {
      const std::span<const std::int64_t> bits = values.values<std::int64_t>();
      return add_each([&](auto row, auto at) {
        return add_value(group, columnar::packed::view_of_bits(column.kind, bits[at]), row);
      });
    }
    return add_each([&](auto row, auto at) {
      const DocumentView text{.kind = DocumentView::Kind::kString, .bytes = values.bytes(at)};
      return add_value(
          group, column.kind == MemberKind::kString ? text : columnar::view_document(text.bytes),
          row);
    });
  }

  Status add_document(std::string_view document, std::size_t row) {
    std::size_t at = 0;
    Status status = Unit{};
    BRAID_TRY(columnar::for_each_member(document, [&](std::string_view name, auto value) {
      if (at == recent_.size()) recent_.emplace_back();
      if (recent_[at].second == nullptr || recent_[at].first != name)
        recent_[at] = {std::string(name), &group_of(name)};
      if (status) status = add_value(*recent_[at].second, columnar::view_document(value), row);
      ++at;
    }));
    return status;
  }

  KeyGroups::reference group_of(std::string_view name) {
    return *properties_
                .try_emplace(table::property_key_prefix(name).substr(0, table::kIndexKeyBytesMax))
                .first;
  }

  Status add_value(KeyGroups::reference group, const DocumentView& value, std::size_t row) {
    constexpr std::size_t kIntegerKeyBytesMax = 16;
    const std::size_t room = table::kIndexKeyBytesMax - group.first.size();
    const std::uint32_t ordinal = first_ + static_cast<std::uint32_t>(row);
    if (value.kind == DocumentView::Kind::kInteger && room >= kIntegerKeyBytesMax) {
      group.second.add_integer(value.integer, ordinal);
      return Unit{};
    }
    key_.clear();
    if (value.kind == DocumentView::Kind::kString) {
      table::append_text_key(key_, value.bytes.substr(0, table::kIndexKeyBytesMax));
    } else {  // also a reference, which has the start of the key
      BRAID_ASSIGN(const Value decoded, columnar::decode_view(value));
      table::append_sort_key(key_, decoded, table::kIndexKeyBytesMax);
    }
    group.second.add(std::string_view(key_).substr(0, room), ordinal);
    return Unit{};
  }

  const table::Fragment& rows_;
  /// The ordinal of the first row of the batch.
  std::uint32_t first_ = 0;
  KeyGroups properties_;
  /// The names of the previous document with their groups. The next one mostly has the same.
  std::vector<std::pair<std::string, KeyGroups::pointer>> recent_;
  /// By key, ascending ranges of rows.
  std::map<std::string, std::vector<std::pair<std::uint32_t, std::uint32_t>>> labels_;
  std::string key_;
};

Result<KeyGroups> collect_keys(const FragmentIndex& target, const KeyRange& range) {
  KeyGroups groups;
  std::uint32_t ordinal = 0;
  std::string key;
  const bool is_partial = range != KeyRange();
  const table::KeyVisitor add = [&](std::string_view head, std::string_view tail) {
    if (is_partial && !range.contains(key.assign(head).append(tail))) return;
    auto group = groups.find(head);
    if (group == groups.end()) group = groups.try_emplace(std::string(head)).first;
    group->second.add(tail, ordinal);
  };
  std::vector<Value> values(target.type.properties.size());
  const auto reading =
      target.type.is_schemaless ? table::Reading::kReferences : table::Reading::kValues;
  for (std::size_t batch = 0; batch < target.rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const std::size_t rows, target.rows.batch_rows(batch));
    for (std::size_t row = 0; row < rows; ++row, ++ordinal) {
      BRAID_ASSIGN(const bool is_removed, target.rows.is_removed({batch, row}));
      if (is_removed) continue;
      for (const std::size_t property : target.definition.properties) {
        BRAID_ASSIGN(values[property], target.rows.value({batch, row}, property, reading));
      }
      table::for_each_key(target.definition, values, table::kIndexKeyBytesMax, add);
    }
  }
  return groups;
}

}  // namespace

Result<IndexFile> build_index(const FragmentIndex& target, const KeyRange& range) {
  IndexFileWriter writer(target.identity(), target.form());
  if (target.type.is_schemaless && range == KeyRange()) {
    BRAID_TRY(SchemalessKeys(target.rows).write(writer));
  } else {
    BRAID_ASSIGN(KeyGroups groups, collect_keys(target, range));
    write_groups(std::move(groups), writer);
  }
  const auto bytes = std::make_shared<const std::string>(std::move(writer).finish());
  return IndexFile::open(*bytes, bytes, target.identity());
}

}  // namespace braid::index
