// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/world.h"

#include <algorithm>
#include <iterator>
#include <string_view>

#include <fmt/format.h>

namespace braid::sim {
namespace {

using Kind = Change::Kind;

/// Universes write many rows, and formatting takes its time.
void add(std::string& out, const auto&... parts) { (out.append(parts), ...); }
void add_node(std::string& out, std::string_view type, std::string_view property,
              const std::string& slug, std::int64_t value) {
  const fmt::format_int number(value);
  add(out, R"({"type":")", type, R"(","data":{"slug":")", slug, R"(",")", property,
      "\":", std::string_view(number.data(), number.size()), "}}\n");
}
void add_edge(std::string& out, std::string_view type, const std::string& from,
              const std::string& to) {
  add(out, R"({"edge":")", type, R"(","from":")", from, R"(","to":")", to, "\"}\n");
}

World::Pairs ring_of(const std::vector<std::string>& names) {
  World::Pairs ring;
  for (std::size_t i = 0; i < names.size(); ++i) {
    ring.emplace(names[i], names[(i + 1) % names.size()]);
  }
  return ring;
}

std::vector<std::string> seat_names() {
  std::vector<std::string> names;
  for (std::int64_t i = 0; i < kSeats; ++i) names.push_back(fmt::format("s{}", i));
  return names;
}

World make_founded() {
  World world;
  for (std::int64_t i = 0; i < kAccounts; ++i) world.accounts[fmt::format("a{}", i)] = kBalance;
  for (std::int64_t i = 0; i < kSeats; ++i) world.seats[fmt::format("s{}", i)] = i;
  world.next = ring_of(seat_names());
  return world;
}

const World& founded() {
  static const World kFounded = make_founded();
  return kFounded;
}

template <class Map>
void compare(const Map& before, const Map& after, std::uint64_t& inserted, std::uint64_t& updated,
             std::uint64_t& deleted) {
  for (const auto& [slug, value] : after) {
    const auto old = before.find(slug);
    if (old == before.end()) {
      ++inserted;
    } else if (old->second != value) {
      ++updated;
    }
  }
  for (const auto& [slug, value] : before) deleted += after.contains(slug) ? 0 : 1;
}

std::uint64_t missing(const World::Pairs& some, const World::Pairs& others) {
  return static_cast<std::uint64_t>(std::count_if(
      some.begin(), some.end(), [&](const auto& pair) { return !others.contains(pair); }));
}

Effect difference(const World& before, const World& after) {
  Effect effect;
  for (const auto table : {&World::accounts, &World::items, &World::seats}) {
    if (before.*table == after.*table) continue;
    compare(before.*table, after.*table, effect.nodes_inserted, effect.nodes_updated,
            effect.nodes_deleted);
  }
  for (const auto table : {&World::links, &World::next}) {
    if (before.*table == after.*table) continue;
    effect.edges_inserted += missing(after.*table, before.*table);
    effect.edges_deleted += missing(before.*table, after.*table);
  }
  return effect;
}

void drop_loose_links(World& world) {
  std::erase_if(world.links, [&](const auto& link) {
    return !world.items.contains(link.first) || !world.items.contains(link.second);
  });
}

/// Of `after`, which begins as what there is; the code of a refusal.
std::optional<ErrorCode> change_items(const Change& change, World& after) {
  World::Numbers& items = after.items;
  switch (change.kind) {
    case Kind::put: items[change.a] = change.m; break;
    case Kind::add:
      if (items.contains(change.a)) items[change.a] += change.m;
      break;
    case Kind::remove: items.erase(change.a); break;
    case Kind::remove_some:
      std::erase_if(items, [&](const auto& item) { return item.second < change.m; });
      break;
    case Kind::link:
      if (!items.contains(change.a) || !items.contains(change.b)) {
        return ErrorCode::constraint_violation;
      }
      after.links.emplace(change.a, change.b);
      break;
    default:
      for (std::size_t i = 0; i < change.names.size(); ++i) {
        const std::string& name = change.names[i];
        if (change.kind == Kind::append && items.contains(name)) return ErrorCode::key_conflict;
        items[name] = change.m;
        if (i > 0) after.links.emplace(change.names[i - 1], name);
      }
  }
  drop_loose_links(after);
  return std::nullopt;
}

void move_seats(const Change& change, World::Numbers& seats) {
  for (auto& [slug, place] : seats) {
    if (change.kind == Kind::shift) {
      place = (place + change.m) % kSeats;
    } else if (place == change.m || place == change.n) {
      place = change.m + change.n - place;
    }
  }
}

}  // namespace

std::string World::text() const {
  std::string out;
  out.reserve(64 * (accounts.size() + items.size() + seats.size() + links.size() + next.size()));
  for (const auto& [slug, value] : accounts) add_node(out, "Account", "balance", slug, value);
  for (const auto& [slug, value] : items) add_node(out, "Item", "count", slug, value);
  for (const auto& [slug, value] : seats) add_node(out, "Seat", "place", slug, value);
  for (const auto& [from, to] : links) add_edge(out, "Link", from, to);
  for (const auto& [from, to] : next) add_edge(out, "Next", from, to);
  return out;
}

std::string World::wrong_sum() const {
  std::int64_t sum = 0;
  for (const auto& [slug, balance] : accounts) sum += balance;
  if (sum == kAccounts * kBalance) return "";
  return fmt::format("the accounts have {} together", sum);
}

std::string World::wrong_ring() const {
  std::set<std::int64_t> places;
  for (const auto& [slug, place] : seats) places.insert(place);
  if (seats.size() != kSeats || places.size() != kSeats || *places.begin() != 0 ||
      *places.rbegin() != kSeats - 1) {
    return "two seats have one place";
  }
  std::map<std::string, std::string> ways(next.begin(), next.end());
  std::string at = seats.begin()->first;
  std::set<std::string> seen;
  while (seen.insert(at).second && ways.contains(at)) at = ways[at];
  const bool is_ring = next.size() == kSeats && seen.size() == kSeats && at == seats.begin()->first;
  return is_ring ? "" : "the seats stand in no ring";
}

Effect effect_of(const Receipt& receipt) {
  return {.refusal = {},
          .nodes_inserted = receipt.nodes_inserted,
          .nodes_updated = receipt.nodes_updated,
          .nodes_deleted = receipt.nodes_deleted,
          .edges_inserted = receipt.edges_inserted,
          .edges_deleted = receipt.edges_deleted};
}

Change Change::draw(env::Xoshiro256& chance, const std::string& fresh) {
  const auto number = [&](std::int64_t bound) {
    return static_cast<std::int64_t>(chance.below(static_cast<std::uint64_t>(bound)));
  };
  const auto name = [&] { return fmt::format("i{}", number(4)); };
  Change change;
  change.kind = static_cast<Kind>(1 + number(12));
  if (change.kind == Kind::settle) change.kind = Kind::transfer;
  change.a = name();
  change.b = name();
  change.m = number(20);
  if (change.kind == Kind::remove_some) change.m = number(8);
  if (change.kind == Kind::transfer) {
    const std::int64_t from = number(kAccounts);
    change.a = fmt::format("a{}", from);
    change.b = fmt::format("a{}", (from + 1 + number(kAccounts - 1)) % kAccounts);
  }
  if (change.kind == Kind::shift || change.kind == Kind::swap) {
    change.m = number(kSeats);
    change.n = number(kSeats);
  }
  if (change.kind == Kind::ring) {
    change.names = seat_names();
    for (std::size_t i = change.names.size(); i > 1; --i) {
      std::swap(change.names[i - 1], change.names[chance.below(i)]);
    }
  }
  if (change.kind == Kind::append || change.kind == Kind::merge) {
    const std::int64_t count = 1 + number(chance.one_in(4) ? 12 : 4);
    const std::int64_t first = number(4);
    const bool is_fresh = change.kind == Kind::append && !chance.one_in(3);
    for (std::int64_t i = 0; i < count; ++i) {
      change.names.push_back(fmt::format("{}{}", is_fresh ? fresh : "i", first + i));
    }
  }
  return change;
}

std::optional<LoadMode> Change::mode() const {
  switch (kind) {
    case Kind::found:
    case Kind::append: return LoadMode::kAppend;
    case Kind::merge: return LoadMode::kMerge;
    case Kind::ring: return LoadMode::kOverwrite;
    default: return std::nullopt;
  }
}

std::string Change::text() const {
  const auto mutation = [](const std::string& statements) {
    return "query q() { " + statements + " }";
  };
  const auto sets = [](const std::string& slug, const std::string& balance) {
    return fmt::format("update Account set {{ balance: {} }} where slug = \"{}\" ", balance, slug);
  };
  std::string rows;
  switch (kind) {
    case Kind::found: return founded().text();
    case Kind::put: return mutation(fmt::format("insert Item {{ slug: \"{}\", count: {} }}", a, m));
    case Kind::add:
      return mutation(
          fmt::format("update Item set {{ count: count + {} }} where slug = \"{}\"", m, a));
    case Kind::remove: return mutation(fmt::format("delete Item where slug = \"{}\"", a));
    case Kind::remove_some: return mutation(fmt::format("delete Item where count < {}", m));
    case Kind::link:
      return mutation(fmt::format("insert Link {{ from: \"{}\", to: \"{}\" }}", a, b));
    case Kind::transfer:
      return mutation(sets(a, fmt::format("balance - {}", m)) +
                      sets(b, fmt::format("balance + {}", m)));
    case Kind::settle: return mutation(sets(a, fmt::to_string(m)) + sets(b, fmt::to_string(n)));
    case Kind::shift:
      return mutation(fmt::format("update Seat set {{ place: (place + {}) % {} }} where place >= 0",
                                  m, kSeats));
    case Kind::swap:
      return mutation(fmt::format(
          "update Seat set {{ place: {} - place }} where place = {} or place = {}", m + n, m, n));
    case Kind::ring:
      for (const auto& [from, to] : ring_of(names)) add_edge(rows, "Next", from, to);
      return rows;
    case Kind::append:
    case Kind::merge:
      for (const std::string& name : names) add_node(rows, "Item", "count", name, m);
      for (std::size_t i = 1; i < names.size(); ++i) add_edge(rows, "Link", names[i - 1], names[i]);
      return rows;
  }
  return rows;
}

Effect Change::apply(World& world) const {
  World after = world;
  std::optional<ErrorCode> refusal;
  switch (kind) {
    case Kind::found: after = founded(); break;
    case Kind::transfer:
      after.accounts[a] -= m;
      after.accounts[b] += m;
      break;
    case Kind::settle:
      after.accounts[a] = m;
      after.accounts[b] = n;
      break;
    case Kind::shift:
    case Kind::swap: move_seats(*this, after.seats); break;
    case Kind::ring: after.next = ring_of(names); break;
    default: refusal = change_items(*this, after);
  }
  if (refusal) return {.refusal = refusal};
  const Effect effect = difference(world, after);
  world = std::move(after);
  return effect;
}

}  // namespace braid::sim
