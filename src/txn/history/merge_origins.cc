// SPDX-License-Identifier: Apache-2.0
#include "txn/history/merge_origins.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <iterator>
#include <span>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/domain_entries.h"

namespace braid::history {
namespace {

constexpr std::string_view kOriginsDomain = "merge";
constexpr std::string_view kOriginsScope = "origins";
constexpr std::uint32_t kHashBits = 64;
constexpr std::uint64_t kIncompleteFlag = 1;
constexpr std::uint64_t kNoActorFlag = 2;

/// Bit 0 is the most significant one of `property`, and bit 127 the least one of `row`.
bool has_bit(const OriginKey& key, std::uint32_t bit) {
  const std::uint64_t hash = bit < kHashBits ? key.property : key.row;
  return ((hash >> (kHashBits - 1 - bit % kHashBits)) & 1U) != 0;
}

std::uint32_t first_different_bit(const OriginKey& one, const OriginKey& other) {
  if (one.property != other.property)
    return static_cast<std::uint32_t>(std::countl_zero(one.property ^ other.property));
  return kHashBits + static_cast<std::uint32_t>(std::countl_zero(one.row ^ other.row));
}

/// Takes a decimal number and the space after it.
std::optional<std::uint64_t> take_origin_number(std::string_view& text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const auto digits = static_cast<std::size_t>(end - text.data());
  if (error != std::errc() || !text.substr(digits).starts_with(' ')) return std::nullopt;
  text.remove_prefix(digits + 1);
  return number;
}

Error damaged_origins() {
  return Error(ErrorCode::corrupt, "the stored origins of a merge cannot be read");
}

}  // namespace

MergeOrigins MergeOrigins::build(std::vector<Entry> entries) {
  MergeOrigins built;
  std::ranges::sort(entries, {}, &Entry::key);
  std::map<Origin, std::uint32_t> indexes;
  struct Subtree {
    std::span<const Entry> entries;
    std::optional<std::size_t> set_child_of;
  };
  std::vector<Subtree> left;
  if (!entries.empty()) left.push_back({entries, std::nullopt});
  while (!left.empty()) {
    const auto [part, parent] = left.back();
    left.pop_back();
    if (parent) built.nodes_[*parent].set_child = static_cast<std::uint32_t>(built.nodes_.size());
    const Entry& first = part.front();
    const auto is_same = [&](const Entry& other) { return other.origin == first.origin; };
    if (first.key == part.back().key || std::ranges::all_of(part, is_same)) {
      const auto [index, is_new] =
          indexes.try_emplace(first.origin, static_cast<std::uint32_t>(indexes.size()));
      if (is_new) built.origins_.push_back(first.origin);
      built.nodes_.push_back({index->second});
      continue;
    }
    const std::uint32_t bit = first_different_bit(first.key, part.back().key);
    const auto middle = std::ranges::partition_point(
        part, [&](const Entry& one) { return !has_bit(one.key, bit); });
    left.push_back({{middle, part.end()}, built.nodes_.size()});
    left.push_back({{part.begin(), middle}, std::nullopt});
    built.nodes_.push_back({bit});
  }
  return built;
}

std::string MergeOrigins::text() const {
  std::string text;
  if (empty()) return text;
  const auto out = std::back_inserter(text);
  fmt::format_to(out, "{} ", origins_.size());
  for (const Origin& origin : origins_) {
    fmt::format_to(
        out, "{} {} {} ", origin.commit.value, origin.merge.value,
        (origin.is_complete ? 0 : kIncompleteFlag) | (origin.has_actor ? 0 : kNoActorFlag));
  }
  for (const Node& node : nodes_)
    fmt::format_to(out, "{} ", node.value + (node.set_child == 0 ? 0 : origins_.size()));
  return text;
}

Result<MergeOrigins> MergeOrigins::parse(std::string_view text) {
  MergeOrigins read;
  if (text.empty()) return read;
  const std::uint64_t count = take_origin_number(text).value_or(0);
  while (read.origins_.size() < count) {
    const auto commit = take_origin_number(text);
    const auto merge = take_origin_number(text);
    const auto flags = take_origin_number(text);
    if (!commit || !merge || !flags || *commit == 0 || *flags > (kIncompleteFlag | kNoActorFlag))
      return damaged_origins();
    read.origins_.push_back({Position{*commit}, Position{*merge}, (*flags & kIncompleteFlag) == 0,
                             (*flags & kNoActorFlag) == 0});
  }
  std::vector<std::size_t> lacking_child;
  for (;;) {
    const auto number = take_origin_number(text);
    if (!number || *number >= count + std::uint64_t{2} * kHashBits) return damaged_origins();
    const bool is_leaf = *number < count;
    if (!is_leaf) lacking_child.push_back(read.nodes_.size());
    read.nodes_.push_back({static_cast<std::uint32_t>(is_leaf ? *number : *number - count)});
    if (!is_leaf) continue;
    if (lacking_child.empty()) break;
    read.nodes_[lacking_child.back()].set_child = static_cast<std::uint32_t>(read.nodes_.size());
    lacking_child.pop_back();
  }
  if (!text.empty()) return damaged_origins();
  return read;
}

Result<std::shared_ptr<const MergeOrigins>> MergeOrigins::parse_shared(std::string_view text) {
  if (text.empty()) return std::shared_ptr<const MergeOrigins>();
  BRAID_ASSIGN(MergeOrigins read, parse(text));
  return std::make_shared<const MergeOrigins>(std::move(read));
}

std::uint64_t MergeOrigins::memory_bytes() const {
  return origins_.capacity() * sizeof(Origin) + nodes_.capacity() * sizeof(Node);
}

const Origin& MergeOrigins::find(const OriginKey& key) const {
  std::size_t at = 0;
  while (nodes_[at].set_child != 0)
    at = has_bit(key, nodes_[at].value) ? nodes_[at].set_child : at + 1;
  return origins_[nodes_[at].value];
}

Result<std::optional<std::string>> stored_origins(const manifest::Root& root, Position commit) {
  const commit::DomainView view(root.view(), kOriginsDomain, root.position);
  BRAID_ASSIGN(const auto entry, view.get(kOriginsScope, std::to_string(commit.value)));
  if (!entry) return entry;
  base::ByteReader reader(*entry);
  const Value::Object fields = columnar::read_fields(reader);
  const auto* const text = columnar::find_field_as<std::string>(fields, "");
  if (text == nullptr) return damaged_origins();
  return std::optional(*text);
}

Result<bool> has_stored_origins(const manifest::Root& root) {
  const commit::DomainView view(root.view(), kOriginsDomain, root.position);
  bool is_found = false;
  BRAID_TRY(view.scan(kOriginsScope, {}, [&](std::string_view, std::string_view) -> Result<bool> {
    is_found = true;
    return false;
  }));
  return is_found;
}

// The values are texts, because erasure removes all others from this domain.
DomainRequest store_origins(const OriginTexts& texts) {
  DomainRequest request{std::string(kOriginsDomain), "set", std::string(kOriginsScope), {}};
  for (const auto& [commit, text] : texts) {
    columnar::append_field(request.arguments, std::to_string(commit.value), text);
  }
  return request;
}

}  // namespace braid::history
