// SPDX-License-Identifier: Apache-2.0
// What the simulated clients want of a graph, and what a graph of plain maps makes of it. Accounts
// keep their sum; seats keep their places, 0 to n - 1, and stand in one ring of `Next` edges; items
// and their links come and go.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "support/sim_time.h"

namespace braid::sim {

inline constexpr const char* kSchema = R"(node Account {
  slug: String @key
  balance: I64
}

node Item {
  slug: String @key
  count: I64
}

node Seat {
  slug: String @key
  place: I64
}

edge Link: Item -> Item {
  @key(@src, @dst)
}

edge Next: Seat -> Seat {
  @key(@src, @dst)
}
)";

inline constexpr std::int64_t kAccounts = 4;
inline constexpr std::int64_t kBalance = 100;
inline constexpr std::int64_t kSeats = 5;

struct World {
  using Numbers = std::map<std::string, std::int64_t>;
  using Pairs = std::set<std::pair<std::string, std::string>>;
  Numbers accounts;
  Numbers items;
  Numbers seats;
  Pairs links;
  Pairs next;

  /// As an export writes it.
  std::string text() const;
  /// Of one that clients see; "" or what is wrong.
  std::string wrong_sum() const;
  std::string wrong_ring() const;
};

/// What a change does, as its receipt tells it.
struct Effect {
  /// It must be refused with this, and does nothing.
  std::optional<ErrorCode> refusal;
  std::uint64_t nodes_inserted = 0;
  std::uint64_t nodes_updated = 0;
  std::uint64_t nodes_deleted = 0;
  std::uint64_t edges_inserted = 0;
  std::uint64_t edges_deleted = 0;

  bool is_nothing() const { return *this == Effect{}; }
  friend bool operator==(const Effect&, const Effect&) = default;
};
Effect effect_of(const Receipt& receipt);

struct Change {
  enum class Kind : std::uint8_t {
    found,        ///< the first load: accounts, seats and their ring
    put,          ///< upserts item `a`
    add,          ///< `m` to the count of item `a`
    remove,       ///< item `a`
    remove_some,  ///< items with a count below `m`
    link,         ///< item `a` to item `b`
    transfer,     ///< `m` from account `a` to account `b`, as the graph has them
    settle,       ///< the balances `m` and `n` of `a` and `b`, as the client worked them out
    shift,        ///< every seat by `m` places
    swap,         ///< the seats at places `m` and `n`
    ring,         ///< another ring, through the seats in the order `names`
    append,       ///< new items `names`, each linked to the one before
    merge,        ///< the same, of items that may be there
  };
  Kind kind = Kind::found;
  std::string a;
  std::string b;
  std::int64_t m = 0;
  std::int64_t n = 0;
  std::vector<std::string> names;

  /// Any of them but `found` and `settle`; `fresh` begins names that nobody else uses.
  static Change draw(env::Xoshiro256& chance, const std::string& fresh);

  /// Of a load; a mutation has none.
  std::optional<LoadMode> mode() const;
  /// The mutation, or the rows of the load.
  std::string text() const;
  Effect apply(World& world) const;
};

}  // namespace braid::sim
