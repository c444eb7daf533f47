// SPDX-License-Identifier: Apache-2.0
// A hash index over densely numbered items. An item has at most one hash, which may change. The
// caller compares the keys.
// Layer: runtime. Threads: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace braid::runtime {

class HashChains {
 public:
  using Item = std::uint32_t;
  /// An upper estimate of the memory for one item.
  static constexpr std::uint64_t kItemBytes = 64;

  void set(Item item, std::uint64_t hash) {
    if (item >= links_.size()) links_.resize(std::size_t{item} + 1);
    erase(item);
    if (2 * (used_ + 1) > chains_.size()) rehash();
    const std::uint32_t tag = tag_of(hash);
    Chain& chain = chains_[place_of(tag)];
    if (std::exchange(chain.tag, tag) == 0) ++used_;
    links_[item] = {tag, kNone, chain.newest};
    if (chain.newest != kNone) links_[chain.newest].newer = item;
    chain.newest = item;
    ++chain.size;
  }

  void erase(Item item) {
    if (item >= links_.size() || links_[item].tag == 0) return;
    const Link link = std::exchange(links_[item], {});
    Chain& chain = chains_[place_of(link.tag)];
    (link.newer == kNone ? chain.newest : links_[link.newer].older) = link.older;
    if (link.older != kNone) links_[link.older].newer = link.newer;
    --chain.size;
  }

  // These two may include items of another hash.
  std::size_t count(std::uint64_t hash) const { return chain_of(hash).size; }
  /// Calls `visit(item)`, newest first.
  template <class Visit>
  void for_each(std::uint64_t hash, const Visit& visit) const {
    for (Item item = chain_of(hash).newest; item != kNone; item = links_[item].older) visit(item);
  }

 private:
  static constexpr Item kNone = UINT32_MAX;
  // A tag of 0 marks an unused entry.
  struct Chain {
    std::uint32_t tag = 0;
    Item newest = kNone;
    std::uint32_t size = 0;
  };
  struct Link {
    std::uint32_t tag = 0;
    Item newer = kNone;
    Item older = kNone;
  };

  static std::uint32_t tag_of(std::uint64_t hash) {
    hash = (hash ^ (hash >> 32U)) * 0x9E3779B97F4A7C15U;
    return std::max(static_cast<std::uint32_t>(hash >> 32U), 1U);
  }
  std::size_t place_of(std::uint32_t tag) const {
    std::size_t at = (std::uint64_t{tag} * chains_.size()) >> 32U;
    while (chains_[at].tag != 0 && chains_[at].tag != tag) {
      if (++at == chains_.size()) at = 0;
    }
    return at;
  }
  Chain chain_of(std::uint64_t hash) const {
    return chains_.empty() ? Chain() : chains_[place_of(tag_of(hash))];
  }
  /// Drops the empty chains.
  void rehash() {
    std::erase_if(chains_, [](const Chain& chain) { return chain.size == 0; });
    used_ = chains_.size();
    for (const Chain& chain : std::exchange(chains_, std::vector<Chain>(4 * used_ + 8)))
      chains_[place_of(chain.tag)] = chain;
  }

  std::vector<Chain> chains_;
  std::vector<Link> links_;
  std::size_t used_ = 0;
};

}  // namespace braid::runtime
