// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/ordered_set.h"

#include <algorithm>
#include <iterator>

#include "base/util/coding.h"

namespace braid::domain {
namespace {

// Each change writes a whole page to the log, so pages are small.
constexpr std::size_t kPageKeysMax = 32;
constexpr std::size_t kTreeDepthMax = 20;
constexpr std::uint64_t kRootPage = 0;

template <class T>
auto iterator_at(std::vector<T>& elements, std::size_t index) {
  return elements.begin() + static_cast<std::ptrdiff_t>(index);
}

template <class T>
std::vector<T> take_tail(std::vector<T>& elements, std::size_t index) {
  std::vector<T> tail(std::make_move_iterator(iterator_at(elements, index)),
                      std::make_move_iterator(elements.end()));
  elements.resize(index);
  return tail;
}

}  // namespace

void put_ordered(std::string& key, std::uint64_t number) {
  int size = 0;
  while (size < 8 && (number >> (8 * size)) != 0) ++size;
  key.push_back(static_cast<char>(size));
  while (size-- > 0) key.push_back(static_cast<char>(number >> (8 * size)));
}

std::uint64_t take_ordered(std::string_view& key) {
  if (key.empty()) return 0;
  const std::string_view digits = key.substr(1, static_cast<std::uint8_t>(key.front()));
  key.remove_prefix(1 + digits.size());
  std::uint64_t number = 0;
  for (const char digit : digits) number = number << 8 | static_cast<std::uint8_t>(digit);
  return number;
}

std::string OrderedSet::entry_key(std::uint64_t number) const {
  return name_ + '#' + std::to_string(number);
}

Result<OrderedSet::Page*> OrderedSet::load(std::uint64_t number) {
  if (const auto found = pages_.find(number); found != pages_.end()) return &found->second;
  BRAID_ASSIGN(const auto stored, entries_.get(entry_key(number)));
  if (!stored && number == kRootPage) return &pages_[number];
  base::ByteReader reader(stored ? std::string_view(*stored) : std::string_view());
  Page page;
  const bool is_inner = reader.u8() != 0;
  page.last_number = reader.varint();
  page.keys.reserve(kPageKeysMax + 1);
  std::string key;
  while (reader.remaining() > 0 && page.keys.size() < kPageKeysMax) {
    const std::uint64_t shared = reader.varint();
    if (shared > key.size()) reader.fail();
    key.resize(std::min(shared, key.size()));
    page.keys.push_back(key.append(reader.bytes()));
    if (is_inner) page.children.push_back(reader.varint());
  }
  if (page.keys.empty()) reader.fail();
  BRAID_TRY(reader.finish("an index page of a domain"));
  return &pages_.emplace(number, std::move(page)).first->second;
}

void OrderedSet::flush() {
  for (auto& [number, page] : pages_) {
    if (!std::exchange(page.is_changed, false)) continue;
    if (page.keys.empty()) {
      entries_.remove(entry_key(number));
      continue;
    }
    base::ByteWriter writer;
    writer.u8(page.children.empty() ? 0 : 1);
    writer.varint(page.last_number);
    std::string_view previous;
    for (std::size_t i = 0; i < page.keys.size(); ++i) {
      const std::string_view key = page.keys[i];
      const auto shared =
          static_cast<std::size_t>(std::ranges::mismatch(key, previous).in1 - key.begin());
      writer.varint(shared);
      writer.bytes(key.substr(shared));
      if (!page.children.empty()) writer.varint(page.children[i]);
      previous = key;
    }
    entries_.put(entry_key(number), std::move(writer).take());
  }
}

Status OrderedSet::descend(std::uint64_t number, std::string_view key, std::vector<Step>& path) {
  while (path.size() < kTreeDepthMax) {
    BRAID_ASSIGN(Page* const page, load(number));
    const auto begin = page->keys.begin();
    const bool is_leaf = page->children.empty();
    const auto place = is_leaf ? std::lower_bound(begin, page->keys.end(), key)
                               : std::upper_bound(begin + 1, page->keys.end(), key) - 1;
    path.push_back({page, static_cast<std::size_t>(place - begin)});
    if (is_leaf) return Unit{};
    number = page->children[path.back().index];
  }
  return Error(ErrorCode::corrupt, "the index pages of a domain form a cycle");
}

std::uint64_t OrderedSet::split(Page& page, std::size_t index) {
  Page& root = pages_[kRootPage];
  root.is_changed = true;
  do {
    ++root.last_number;
  } while (pages_.contains(root.last_number));  // only a damaged root names a page in use
  Page& added = pages_[root.last_number];
  added.is_changed = true;
  added.keys = take_tail(page.keys, index);
  if (!page.children.empty()) added.children = take_tail(page.children, index);
  return root.last_number;
}

Status OrderedSet::insert(std::string_view key) {
  std::vector<Step> path;
  BRAID_TRY(descend(kRootPage, key, path));
  Step step = path.back();
  if (step.index < step.page->keys.size() && step.page->keys[step.index] == key) return Unit{};
  step.page->keys.emplace(iterator_at(step.page->keys, step.index), key);
  step.page->is_changed = true;
  while (step.page->keys.size() > kPageKeysMax) {
    // Queues grow at the end, where an even split would leave every page half empty.
    const std::size_t kept = step.index == kPageKeysMax ? kPageKeysMax - 4 : kPageKeysMax / 2;
    const std::uint64_t right = split(*step.page, kept);
    path.pop_back();
    if (path.empty()) {
      const std::uint64_t left = split(*step.page, 0);
      step.page->keys.emplace_back();
      step.page->children.push_back(left);
      path.push_back({step.page, 0});
    }
    step = {path.back().page, path.back().index + 1};
    step.page->keys.insert(iterator_at(step.page->keys, step.index), pages_[right].keys.front());
    step.page->children.insert(iterator_at(step.page->children, step.index), right);
    step.page->is_changed = true;
  }
  return Unit{};
}

Status OrderedSet::erase(std::string_view key) {
  std::vector<Step> path;
  BRAID_TRY(descend(kRootPage, key, path));
  const Step leaf = path.back();
  if (leaf.index == leaf.page->keys.size() || leaf.page->keys[leaf.index] != key) return Unit{};
  Page& root = *path.front().page;
  for (; !path.empty(); path.pop_back()) {
    const auto [page, index] = path.back();
    page->keys.erase(iterator_at(page->keys, index));
    if (!page->children.empty()) page->children.erase(iterator_at(page->children, index));
    page->is_changed = true;
    if (!page->keys.empty()) break;
  }
  while (root.children.size() == 1 && root.children.front() != kRootPage) {
    BRAID_ASSIGN(Page* const child, load(root.children.front()));
    root.keys = std::exchange(child->keys, {});
    root.children = std::exchange(child->children, {});
    root.is_changed = child->is_changed = true;
  }
  return Unit{};
}

Status OrderedSet::scan(std::string_view from, const Visitor& visit) {
  std::vector<Step> path;
  BRAID_TRY(descend(kRootPage, from, path));
  for (;;) {
    const Step leaf = path.back();
    for (std::size_t i = leaf.index; i < leaf.page->keys.size(); ++i) {
      if (!visit(leaf.page->keys[i])) return Unit{};
    }
    do {
      path.pop_back();
      if (path.empty()) return Unit{};
    } while (++path.back().index == path.back().page->children.size());
    BRAID_TRY(descend(path.back().page->children[path.back().index], {}, path));
  }
}

Result<std::optional<std::string>> OrderedSet::first(std::string_view from) {
  std::optional<std::string> found;
  BRAID_TRY(scan(from, [&](std::string_view key) {
    found = key;
    return false;
  }));
  return found;
}

}  // namespace braid::domain
