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

#include "base/util/text_order.h"
#include "base/value/document.h"
#include "storage/index/row_shapes.h"
#include "storage/schema/schemaless.h"
#include "storage/table/sort_key.h"
#include "storage/table/text_index.h"

namespace braid::index {
namespace {

// The entries whose keys have one head. Sorting each group alone takes less memory and time.
class KeyGroup {
 public:
  void add(std::string_view tail, std::uint32_t ordinal) {
    // Two very long names of one row can be equal after truncation.
    if (!ordinals_.empty() && ordinals_.back() == ordinal) return;
    tails_.append(tail);
    offsets_.push_back(tails_.size());
    ordinals_.push_back(ordinal);
  }

  void write(const std::string& head, IndexFileWriter& writer) const {
    std::string key = head;
    const std::vector<std::size_t> order = sorted();
    for (std::size_t i = 0; i < order.size(); ++i) {
      constexpr std::size_t kAhead = 8;
      if (i + (2 * kAhead) < order.size()) {
        __builtin_prefetch(&offsets_[order[i + (2 * kAhead)]]);
        __builtin_prefetch(&ordinals_[order[i + kAhead]]);
        __builtin_prefetch(&tails_[offsets_[order[i + kAhead]]]);
      }
      const std::size_t at = order[i];
      key.replace(head.size(), std::string::npos, tail_at(at));
      writer.append(key, ordinals_[at]);
    }
  }

 private:
  std::string_view tail_at(std::size_t at) const {
    return {tails_.data() + offsets_[at], offsets_[at + 1] - offsets_[at]};
  }

  /// If there are few distinct tails, only those are sorted.
  std::vector<std::size_t> sorted() const {
    const std::size_t distinct_max = std::min<std::size_t>(ordinals_.size() / 8, 4'096);
    table::TextIndex index(distinct_max + 1);
    std::vector<std::vector<std::uint32_t>> equal;
    for (std::uint32_t at = 0; at < ordinals_.size(); ++at) {
      const std::uint32_t number = index.find_or_add(
          table::TextIndex::hash_of(tail_at(at)), static_cast<std::uint32_t>(equal.size()),
          [&](std::uint32_t other) { return tail_at(equal[other].front()) == tail_at(at); });
      if (number == distinct_max)
        return base::order_of_texts(ordinals_.size(), [this](std::size_t i) { return tail_at(i); });
      if (number == equal.size()) equal.emplace_back();
      equal[number].push_back(at);
    }
    std::ranges::sort(equal, {}, [this](const auto& entries) { return tail_at(entries.front()); });
    std::vector<std::size_t> order;
    order.reserve(ordinals_.size());
    for (const auto& entries : equal) order.insert(order.end(), entries.begin(), entries.end());
    return order;
  }

  std::string tails_;
  std::vector<std::size_t> offsets_ = {0};
  std::vector<std::uint32_t> ordinals_;
};

using KeyGroups = std::map<std::string, KeyGroup, std::less<>>;

// Adds the keys that table::for_each_key() gives a schemaless row, without decoding its document.
class SchemalessKeys {
 public:
  SchemalessKeys(const table::Fragment& rows, KeyGroups& groups) : rows_(rows), groups_(groups) {}

  Status add(table::FragmentPlace place, std::uint32_t ordinal) {
    BRAID_ASSIGN(const Value labels, rows_.value(place, schema::kLabelsProperty));
    const auto* const list = labels.as<Value::List>();
    std::size_t at = 0;
    for (const Value& label : list != nullptr ? std::span(*list) : std::span(&labels, 1)) {
      if (const auto* const name = label.as<std::string>())
        group_of(*name, at++, labels_, table::label_key).second.add({}, ordinal);
    }
    BRAID_ASSIGN(const std::string_view document,
                 rows_.bytes_at(place, schema::kPropertiesProperty, scratch_));
    if (document.empty()) return Unit{};
    at = 0;
    Status status = Unit{};
    BRAID_TRY(columnar::for_each_member(document, [&](std::string_view name,
                                                      std::string_view value) {
      if (Status made = make_key(value); !made) status = std::move(made);
      auto& [head, group] = group_of(name, at++, properties_, table::property_key_prefix);
      group.add(std::string_view(key_).substr(0, table::kIndexKeyBytesMax - head.size()), ordinal);
    }));
    return status;
  }

 private:
  /// The names of the previous row with their groups. The next row mostly has the same.
  using Names = std::vector<std::pair<std::string, KeyGroups::pointer>>;

  KeyGroups::reference group_of(std::string_view name, std::size_t at, Names& names,
                                std::string (&head_of)(std::string_view)) {
    if (at == names.size()) names.emplace_back();
    if (names[at].second == nullptr || names[at].first != name) {
      names[at] = {std::string(name),
                   &*groups_.try_emplace(head_of(name).substr(0, table::kIndexKeyBytesMax)).first};
    }
    return *names[at].second;
  }

  Status make_key(std::string_view encoded) {
    key_.clear();
    const columnar::DocumentView view = columnar::view_document(encoded);
    if (view.kind == columnar::DocumentView::Kind::kString) {
      table::append_text_key(key_, view.bytes.substr(0, table::kIndexKeyBytesMax));
    } else if (view.kind == columnar::DocumentView::Kind::kInteger) {
      table::append_sort_key(key_, view.integer);
    } else if (view.kind == columnar::DocumentView::Kind::kFloat) {
      table::append_sort_key(key_, Value(view.real), table::kIndexKeyBytesMax);
    } else {
      BRAID_ASSIGN(const Value value, columnar::decode_document(encoded));
      table::append_sort_key(key_, value, table::kIndexKeyBytesMax);
    }
    return Unit{};
  }

  const table::Fragment& rows_;
  KeyGroups& groups_;
  Names labels_;
  Names properties_;
  std::string scratch_;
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
  SchemalessKeys schemaless(target.rows, groups);
  std::vector<Value> values(target.type.properties.size());
  for (std::size_t batch = 0; batch < target.rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const std::size_t rows, target.rows.batch_rows(batch));
    for (std::size_t row = 0; row < rows; ++row, ++ordinal) {
      BRAID_ASSIGN(const bool is_removed, target.rows.is_removed({batch, row}));
      if (is_removed) continue;
      if (target.type.is_schemaless && !is_partial) {
        BRAID_TRY(schemaless.add({batch, row}, ordinal));
        continue;
      }
      for (const std::size_t property : target.definition.properties) {
        BRAID_ASSIGN(values[property], target.rows.value({batch, row}, property));
      }
      table::for_each_key(target.definition, values, table::kIndexKeyBytesMax, add);
    }
  }
  return groups;
}

}  // namespace

Result<IndexFile> build_index(const FragmentIndex& target, const KeyRange& range) {
  if (&target.definition == &shape_index()) return build_shape_index(target);
  BRAID_ASSIGN(KeyGroups groups, collect_keys(target, range));
  IndexFileWriter writer(target.identity());
  for (auto group = groups.begin(); group != groups.end(); group = groups.erase(group)) {
    group->second.write(group->first, writer);
    writer.end_group();
  }
  const auto bytes = std::make_shared<const std::string>(std::move(writer).finish());
  return IndexFile::open(*bytes, bytes, target.identity());
}

}  // namespace braid::index
