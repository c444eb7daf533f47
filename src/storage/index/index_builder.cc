// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_builder.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/text_order.h"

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
    const auto tail_at = [this](std::size_t at) {
      return std::string_view(tails_).substr(offsets_[at], offsets_[at + 1] - offsets_[at]);
    };
    std::string key = head;
    for (const std::size_t at : base::order_of_texts(ordinals_.size(), tail_at)) {
      key.resize(head.size());
      writer.append(key.append(tail_at(at)), ordinals_[at]);
    }
  }

 private:
  std::string tails_;
  std::vector<std::size_t> offsets_ = {0};
  std::vector<std::uint32_t> ordinals_;
};

using KeyGroups = std::map<std::string, KeyGroup, std::less<>>;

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
  for (std::size_t batch = 0; batch < target.rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const std::size_t rows, target.rows.batch_rows(batch));
    for (std::size_t row = 0; row < rows; ++row, ++ordinal) {
      BRAID_ASSIGN(const bool is_removed, target.rows.is_removed({batch, row}));
      if (is_removed) continue;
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
  BRAID_ASSIGN(KeyGroups groups, collect_keys(target, range));
  IndexFileWriter writer(target.identity());
  for (auto group = groups.begin(); group != groups.end(); group = groups.erase(group))
    group->second.write(group->first, writer);
  const auto bytes = std::make_shared<const std::string>(std::move(writer).finish());
  return IndexFile::open(*bytes, bytes, target.identity());
}

}  // namespace braid::index
