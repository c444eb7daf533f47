// SPDX-License-Identifier: Apache-2.0
// A map whose copies share what they have in common: a copy costs nothing, the first change after
// it the path that leads there, and later ones only what of their paths is still shared. A hash
// trie (P. Bagwell, "Ideal hash trees", 2001) with whole arrays in its nodes, changed in place
// where it is nobody else's (R. Hickey's transients).
//
// Threads: as the standard containers; copies may be used from different threads at once.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

namespace braid::base {

/// `Hash` gives 64 bits that are as good as random, of keys and of whatever else is compared with
/// them by `==`. Fewer `kBits` for each level make lookups slower, and kept versions smaller.
template <class Key, class Value, class Hash, unsigned kBits = 5>
class PersistentMap {
 public:
  PersistentMap() = default;
  PersistentMap(const PersistentMap& other) : root_(other.root_), size_(other.size_) {
    // Mostly it is false, and many threads copy.
    if (other.owns_root_.load(std::memory_order_relaxed)) {
      other.owns_root_.store(false, std::memory_order_relaxed);
    }
  }
  PersistentMap(PersistentMap&& other) noexcept
      : root_(std::move(other.root_)), size_(std::exchange(other.size_, 0)) {}
  PersistentMap& operator=(PersistentMap other) noexcept {
    root_ = std::move(other.root_);
    size_ = other.size_;
    owns_root_.store(false, std::memory_order_relaxed);
    return *this;
  }
  ~PersistentMap() = default;

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  /// nullptr if there is none. Valid as long as this map, or a copy of it, is not changed.
  template <class Like>
  const Value* find(const Like& key) const {
    const Node* at = root_.get();
    for (std::uint64_t rest = Hash()(key); at != nullptr && !at->is_leaf; rest >>= kBits) {
      at = static_cast<const Inner*>(at)->children[rest % kWays].get();
    }
    auto* leaf = static_cast<const Leaf*>(at);
    while (leaf != nullptr && !(leaf->key == key)) leaf = leaf->next.get();
    return leaf == nullptr ? nullptr : &leaf->value;
  }

  /// Adds the value, or replaces that of its key.
  void put(Key key, Value value) {
    const std::uint64_t hash = Hash()(key);
    const bool is_new = find(key) == nullptr;
    Link& place = place_of(hash);
    LeafLink others = is_new ? as_leaf(place) : without(as_leaf(place), key);
    place = std::make_shared<Leaf>(hash, std::move(key), std::move(value), std::move(others));
    size_ += is_new ? 1 : 0;
  }

  /// Nothing if there is none.
  void erase(const Key& key) {
    if (find(key) == nullptr) return;
    owns_root_.store(false, std::memory_order_relaxed);
    root_ = erased(root_, Hash()(key), key);
    --size_;
  }

  /// In no order: `visit(key, value)`.
  template <class Visitor>
  void for_each(const Visitor& visit) const {
    for_each(root_.get(), visit);
  }

 private:
  static constexpr std::size_t kWays = std::size_t{1} << kBits;

  struct Node {
    bool is_leaf;
  };
  struct Leaf;
  using Link = std::shared_ptr<Node>;
  using LeafLink = std::shared_ptr<Leaf>;
  /// Never changed.
  struct Leaf : Node {
    Leaf(std::uint64_t of, Key its_key, Value its_value, LeafLink others)
        : Node{true},
          hash(of),
          key(std::move(its_key)),
          value(std::move(its_value)),
          next(std::move(others)) {}
    std::uint64_t hash;
    Key key;
    Value value;
    /// Other keys of the same hash.
    LeafLink next;
  };
  struct Inner : Node {
    Inner() : Node{false} {}
    Inner(const Inner& other) : Node{false}, children(other.children) {}
    /// A bit for each child that was made for this node: if no other map has this one, none has
    /// that, and it is changed in place.
    std::uint32_t owned = 0;
    std::array<Link, kWays> children;
  };

  static LeafLink as_leaf(const Link& link) { return std::static_pointer_cast<Leaf>(link); }

  /// The link, this map's alone, that has the leaves of this hash or nothing.
  Link& place_of(std::uint64_t hash) {
    Link* place = &root_;
    Inner* parent = nullptr;
    std::uint32_t bit = 0;  // of `place` in its parent
    for (unsigned shift = 0; *place != nullptr && !has_hash(**place, hash); shift += kBits) {
      const bool is_owned = parent == nullptr ? owns_root_.load(std::memory_order_relaxed)
                                              : (parent->owned & bit) != 0;
      if ((*place)->is_leaf || !is_owned) *place = own_inner(*place, shift);
      if (parent == nullptr) {
        owns_root_.store(true, std::memory_order_relaxed);
      } else {
        parent->owned |= bit;
      }
      const std::size_t index = (hash >> shift) % kWays;
      parent = static_cast<Inner*>(place->get());
      bit = std::uint32_t{1} << index;
      place = &parent->children[index];
    }
    return *place;
  }

  static bool has_hash(const Node& node, std::uint64_t hash) {
    return node.is_leaf && static_cast<const Leaf&>(node).hash == hash;
  }

  /// A copy of an inner node, or one above a leaf.
  static Link own_inner(const Link& at, unsigned shift) {
    if (!at->is_leaf) return std::make_shared<Inner>(static_cast<const Inner&>(*at));
    auto inner = std::make_shared<Inner>();
    inner->children[(static_cast<const Leaf&>(*at).hash >> shift) % kWays] = at;
    return inner;
  }

  /// Requires: one of the leaves has the key.
  static LeafLink without(const LeafLink& leaf, const Key& key) {
    if (leaf->key == key) return leaf->next;
    return std::make_shared<Leaf>(leaf->hash, leaf->key, leaf->value, without(leaf->next, key));
  }

  /// A leaf that is left alone moves up. `rest`: of the key's hash. Requires: the key is there.
  static Link erased(const Link& at, std::uint64_t rest, const Key& key) {
    if (at->is_leaf) return without(as_leaf(at), key);
    auto copy = std::make_shared<Inner>(static_cast<const Inner&>(*at));
    auto& children = copy->children;
    children[rest % kWays] = erased(children[rest % kWays], rest >> kBits, key);
    const auto is_there = [](const Link& child) { return child != nullptr; };
    const auto first = std::ranges::find_if(children, is_there);
    if (first == children.end()) return nullptr;
    const bool moves_up = (*first)->is_leaf && std::ranges::count_if(children, is_there) == 1;
    return moves_up ? *first : copy;
  }

  template <class Visitor>
  static void for_each(const Node* at, const Visitor& visit) {
    if (at == nullptr) return;
    if (at->is_leaf) {
      const auto& leaf = static_cast<const Leaf&>(*at);
      visit(leaf.key, leaf.value);
      return for_each(leaf.next.get(), visit);
    }
    for (const Link& child : static_cast<const Inner*>(at)->children) for_each(child.get(), visit);
  }

  Link root_;
  std::size_t size_ = 0;
  /// No other map has the root. Who copies this one ends that.
  mutable std::atomic<bool> owns_root_{false};
};

}  // namespace braid::base
