// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/comparison_checks.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "query/datum/kernel.h"
#include "query/runtime/context.h"

namespace braid::runtime {
namespace {

using algebra::ComparisonWatch;
using algebra::StoredOrigin;
using WatchDemand = ComparisonWatch::Demand;

// A sample has the first members of a list or map, down to this depth.
constexpr std::size_t kSampledMembers = 8;
constexpr int kSampledDepth = 3;

/// Values can match only within one family.
Type family_of(const Datum& value, bool assumes_utc) {
  if (value.is_number()) return Type::integer;
  return assumes_utc && value.is(Type::local_date_time) ? Type::date_time : value.type();
}

std::span<const Datum> sampled_elements(const Datum& list) {
  return list.elements().first(std::min(list.elements().size(), kSampledMembers));
}

std::span<const Datum::Map::value_type> sampled_entries(const Datum& map) {
  return std::span(map.entries()).first(std::min(map.entries().size(), kSampledMembers));
}

Datum sample_of(const Datum& value, int depth = kSampledDepth) {
  constexpr std::size_t kTextBytesMax = 64;
  if (value.has_text()) {
    const std::string_view text = value.text();
    return Datum::string(std::string(text.size() > kTextBytesMax ? "" : text), value.type());
  }
  if (depth == 0 && (value.is(Type::list) || value.is(Type::map))) return {};
  if (value.is(Type::list)) {
    Datum::List elements;
    for (const Datum& each : sampled_elements(value))
      elements.push_back(sample_of(each, depth - 1));
    return Datum::list(std::move(elements));
  }
  if (!value.is(Type::map)) return value;
  Datum::Map entries;
  for (const auto& [name, each] : sampled_entries(value))
    entries.emplace_back(name, sample_of(each, depth - 1));
  return Datum::map(std::move(entries));
}

bool begins_like_number(std::string_view text) {
  return !text.empty() && ((text[0] >= '0' && text[0] <= '9') || text[0] == '-');
}

/// Whether sample_of() the value would tell nothing more than this sample.
bool is_represented(const Datum& value, const Datum& sample, int depth = kSampledDepth) {
  if (depth == 0) return true;
  if (value.type() != sample.type()) return false;
  if (value.is(Type::string) && depth == kSampledDepth)
    return !begins_like_number(value.text()) || begins_like_number(sample.text()) ||
           sample_of(value).text().empty();
  if (value.is(Type::list)) {
    return std::ranges::equal(
        sampled_elements(value), sample.elements(),
        [depth](const Datum& a, const Datum& b) { return is_represented(a, b, depth - 1); });
  }
  return !value.is(Type::map) ||
         std::ranges::equal(
             sampled_entries(value), sample.entries(), [depth](const auto& a, const auto& b) {
               return a.first == b.first && is_represented(a.second, b.second, depth - 1);
             });
}

using Clash = std::optional<std::pair<Datum, Datum>>;

/// The values, or the members that their comparison pairs, whose types can never match.
Clash clash_of(const Datum& left, const Datum& right, const ComparisonWatch& watch) {
  if (left.is_null() || right.is_null()) return std::nullopt;
  if (watch.needs_texts && !(left.is(Type::string) && right.is(Type::string)))
    return std::pair(left.is(Type::string) ? right : left, Datum::view(""));
  if (family_of(left, watch.assumes_utc) != family_of(right, watch.assumes_utc))
    return std::pair(left, right);
  if (left.is(Type::list)) {
    for (std::size_t i = 0; i < std::min(left.elements().size(), right.elements().size()); ++i) {
      if (Clash clash = clash_of(left.elements()[i], right.elements()[i], watch)) return clash;
    }
  } else if (left.is(Type::map)) {
    for (const auto& [name, value] : left.entries()) {
      const Datum* const other = right.find(name);
      if (Clash clash = other == nullptr ? Clash() : clash_of(value, *other, watch)) return clash;
    }
  }
  return std::nullopt;
}

/// The clash for which a comparison with these samples is refused.
Clash refused_clash(std::span<const Datum> lefts, std::span<const Datum> rights,
                    const ComparisonWatch& watch, bool admits_other_types) {
  for (const Datum& left : lefts) {
    for (const Datum& right : rights) {
      Clash clash = clash_of(left, right, watch);
      if (clash && (!admits_other_types || algebra::is_misspelt(clash->first, clash->second)))
        return clash;
    }
  }
  return std::nullopt;
}

/// Whether the side has values of the statement, and the other those of stored rows.
bool is_given(const ComparisonWatch& watch, std::size_t side) {
  return watch.operands[side].origins.empty() && !watch.operands[1 - side].origins.empty();
}

/// Whether one value is the text of the other, as in `id IN [$x, toString($x)]`. A comparison with
/// a loaded time has both forms too.
bool is_other_form(const Datum& one, const Datum& other) {
  if (!algebra::is_misspelt(one, other)) return false;
  if (!one.is_number() && !other.is_number()) return true;
  const auto number = [](const Datum& value) {
    return value.is_number() ? std::optional(value.as_real())
                             : base::parse_number<double>(value.text());
  };
  return number(one) == number(other);
}

bool is_placeholder(const ComparisonWatch& watch, std::size_t side, const Datum& value) {
  return std::ranges::any_of(watch.operands[side].placeholders, [&](const Datum& each) {
    return std::is_eq(datum::order(each, value));
  });
}

/// Whether a test of the type keeps all of these values from the comparison.
bool are_guarded(std::span<const Datum> samples, const ComparisonWatch::Operand& operand) {
  return !samples.empty() && std::ranges::none_of(samples, [&](const Datum& each) {
    return (functions::type_set(each.type()) & operand.admitted) != 0;
  });
}

/// What an alternative must share with a comparison of these values, which can never match.
algebra::Alternative::Tie tie_for(std::span<const Datum> lefts, std::span<const Datum> rights,
                                  const ComparisonWatch& watch) {
  using enum algebra::Alternative::Tie;
  if (watch.alternative.all == nullptr || watch.admits_other_types) return given_value;
  if (watch.alternative.all->only_narrows) return nothing;
  for (const Datum& left : lefts) {
    for (const Datum& right : rights) {
      const Clash clash = clash_of(left, right, watch);
      if (clash &&
          (watch.needs_texts || clash->first.is(Type::list) || clash->second.is(Type::list) ||
           algebra::is_misspelt(clash->first, clash->second)))
        return given_value;
    }
  }
  return any_value;
}

}  // namespace

Status visit_stored(const ReadContext& context, const StoredOrigin& origin, index::Lookup by_value,
                    const std::function<bool(const Datum&)>& is_last) {
  constexpr std::size_t kRowsPerView = 1024;
  const Source& source = context.source;
  const schema::Schema& schema = source.image.schema();
  by_value.table = origin.is_edge ? schema.edge_types()[0].id : schema.node_types()[0].id;
  by_value.properties = {origin.property};
  std::vector<index::Lookup> lookups;
  if (!origin.labels.empty()) {
    by_value.label = origin.labels.front();
    lookups.push_back({by_value.table, true, {}, {Value(by_value.label)}});
  }
  lookups.push_back(std::move(by_value));
  std::vector<std::unique_ptr<index::Cursor>> cursors(lookups.size());
  std::optional<GraphView> graph;
  for (std::size_t turn = 0;; ++turn) {
    BRAID_TRY(context.budget.step(16));
    // A view holds the rows that it has read. This one has no read set and no changes.
    if (turn % kRowsPerView == 0) {
      graph.emplace(ReadContext{source, context.options, context.budget, context.f32_as});
    }
    const std::size_t at = turn % lookups.size();
    if (cursors[at] == nullptr) {
      BRAID_ASSIGN(cursors[at], index::open(source.image, lookups[at], source.indexes));
    }
    BRAID_ASSIGN(const auto match, cursors[at]->next());
    if (!match) return Unit{};
    BRAID_ASSIGN(const Element row,
                 graph->table(lookups[at].table).adopt(match->id, &match->pointer));
    bool has_labels = true;
    for (std::size_t i = 0; i < origin.labels.size() && has_labels; ++i) {
      BRAID_ASSIGN(has_labels, graph->has_label(row, origin.labels[i]));
    }
    if (!has_labels) continue;
    BRAID_ASSIGN(const Datum value, graph->property(row, origin.property));
    if (!value.is_null() && is_last(value)) return Unit{};
  }
}

ComparisonChecks::ComparisonChecks(Context& context, bool is_write)
    : context_(context), is_write_(is_write), memory_(context.budget) {}

ComparisonChecks::Site* ComparisonChecks::site_of(const Expression& operand) {
  constexpr std::uint64_t kSiteBytes = 1024;
  if (const auto known = by_watch_.find(operand.watch.get()); known != by_watch_.end())
    return known->second;
  if (has_memory_) has_memory_ = memory_.grow(kSiteBytes);
  if (!has_memory_) return nullptr;
  sites_.push_back(
      {operand.watch, context_.inner_depth > 0, !is_write_ || !operand.watch->compares_types});
  return by_watch_[operand.watch.get()] = &sites_.back();
}

void ComparisonChecks::add_samples(Site& site, std::size_t side, const Datum& value, bool is_list) {
  constexpr std::size_t kSamplesMax = 64;
  std::vector<Datum>& samples = site.sides[side].samples;
  for (const Datum& one :
       is_list&& value.is(Type::list) ? value.elements() : std::span(&value, 1)) {
    if (site.is_settled && (!is_given(*site.watch, side) || samples.size() > kSamplesMax)) return;
    if (is_placeholder(*site.watch, 1 - side, one)) {
      site.meets_placeholder = true;
      continue;
    }
    if (one.is_null() || (one.is(Type::list) && one.elements().empty()) ||
        std::ranges::any_of(samples, [&](const Datum& each) { return is_represented(one, each); }))
      continue;
    const Datum& added = samples.emplace_back(sample_of(one));
    const auto can_match = [&](const Datum& other) { return !clash_of(added, other, *site.watch); };
    site.is_settled = site.is_settled || samples.size() > kSamplesMax ||
                      std::ranges::any_of(site.sides[1 - side].samples, can_match);
  }
}

void ComparisonChecks::note(const Expression& operand, const Datum& value) {
  Site* const site = is_write_ && operand.watch->compares_types ? site_of(operand) : nullptr;
  if (site == nullptr || (site->is_settled && !is_given(*operand.watch, operand.watched_side)))
    return;
  Side& side = site->sides[operand.watched_side];
  side.is_evaluated = true;
  if (value.is_identical(side.last)) return;
  if (value.is(Type::list)) side.last = value;
  add_samples(*site, operand.watched_side, value,
              operand.watched_side == 1 && operand.watch->has_list);
}

Status ComparisonChecks::note(const Expression& operand, const Column& values) {
  const ComparisonWatch& watch = *operand.watch;
  const std::size_t at = operand.watched_side;
  const WatchDemand demand = watch.operands[at].demand;
  const bool is_checked = is_write_ ? demand >= WatchDemand::each : demand == WatchDemand::each;
  if (!is_checked && !watch.compares_types) return Unit{};
  Site* const site = site_of(operand);
  if (site == nullptr) return has_memory_;
  Side& side = site->sides[at];
  const bool may_be_created = watch.is_merge && at == 0 && !context_.graph.changes().empty();
  side.is_evaluated = side.is_evaluated || !may_be_created;
  const bool samples_all = is_write_ && watch.compares_types && is_given(watch, at);
  Datum scratch;
  for (std::size_t row = 0; row < values.size(); ++row) {
    if (site->is_settled && !samples_all && (!is_checked || side.has_passed)) break;
    const Datum& value = borrow(values, row, scratch);
    if (value.is_null() || value.is_identical(side.last) || is_placeholder(watch, at, value))
      continue;
    if (is_checked && !side.has_passed) {
      Status passed = watch.operands[at].check(value);
      if (!passed && demand != WatchDemand::some_written) return passed;
      if (!passed && !side.failure) side.failure = passed.error();
      side.has_passed = passed && demand == WatchDemand::some_written;
    }
    if (!may_be_created && (samples_all || !site->is_settled))
      add_samples(*site, at, value, at == 1 && watch.has_list);
    if (value.is(Type::list)) side.last = value;
    if (values.is_packed()) break;  // the others have the same type
  }
  return Unit{};
}

Result<bool> ComparisonChecks::add_first_stored(Site& site, std::size_t side) {
  bool is_found = false;
  for (const StoredOrigin& origin : site.watch->operands[side].origins) {
    if (site.is_settled) break;
    BRAID_TRY(visit_stored(context_.graph.context(), origin, {}, [&](const Datum& value) {
      if (value.is(Type::list) && value.elements().empty()) return false;
      add_samples(site, side, value, origin.depth == 1);
      return is_found = true;
    }));
  }
  return is_found;
}

Status ComparisonChecks::add_matching_stored(Site& site, std::size_t side) {
  // A bound excludes the values of other types, so two lookups find all those of one type.
  std::vector<index::Lookup> by_type;
  for (const Datum& sample : site.sides[1 - side].samples) {
    const Result<Value> bound = datum::to_value(sample, [](const Datum& element) -> Result<Value> {
      return datum::wrong_type("an index", "a property value", element);
    });
    if (!bound) continue;
    by_type.emplace_back().low = *bound;
    by_type.emplace_back().high = *bound;
  }
  const index::Lookup all{};
  for (const StoredOrigin& origin : site.watch->operands[side].origins) {
    const bool is_list = origin.depth == 1;
    for (const index::Lookup& lookup :
         is_list ? std::span(&all, 1) : std::span<const index::Lookup>(by_type)) {
      if (site.is_settled) return Unit{};
      BRAID_TRY(visit_stored(context_.graph.context(), origin, lookup, [&](const Datum& value) {
        add_samples(site, side, value, is_list);
        return site.is_settled;
      }));
    }
  }
  return Unit{};
}

Result<std::optional<Error>> ComparisonChecks::misspelt_member(const Site& site, std::size_t side) {
  const std::vector<Datum>& samples = site.sides[side].samples;
  const auto is_odd = [&](const Datum& each) {
    return clash_of(each, samples[0], *site.watch).has_value();
  };
  if (!is_given(*site.watch, side) || std::ranges::none_of(samples, is_odd))
    return std::optional<Error>();
  for (const Datum& sample : samples) {
    if (std::ranges::any_of(samples,
                            [&](const Datum& each) { return is_other_form(each, sample); }))
      continue;
    Site alone{site.watch};
    alone.sides[side].samples = {sample};
    BRAID_TRY(add_first_stored(alone, 1 - side));
    const std::vector<Datum>& stored = alone.sides[1 - side].samples;
    if (alone.is_settled || stored.empty() || !algebra::is_misspelt(stored[0], sample)) continue;
    const functions::TypeSet held = functions::type_set(stored[0].type());
    BRAID_TRY(add_matching_stored(alone, 1 - side));
    if (alone.is_settled) continue;
    return std::optional(algebra::never_matches(
        algebra::mismatch_of(held, functions::type_set(sample.type())), site.watch->span));
  }
  return std::optional<Error>();
}

Result<std::optional<Error>> ComparisonChecks::fault_of(Site& site) {
  const std::optional<Error> none;
  const ComparisonWatch& watch = *site.watch;
  auto& [left, right] = site.sides;
  for (const Side& side : site.sides) {
    if (side.failure && !side.has_passed) return side.failure;
  }
  for (const std::size_t at : {0U, 1U}) {
    BRAID_ASSIGN(std::optional<Error> misspelt, misspelt_member(site, at));
    if (misspelt) return misspelt;
  }
  // An operand that was always null makes the result null, whatever the types are. One that was
  // never evaluated may have been looked up in an index.
  for (const std::size_t at : {0U, 1U}) {
    const Side& side = site.sides[at];
    const bool may_be_looked_up = !side.is_evaluated && !watch.operands[at].origins.empty();
    if (site.is_settled || (side.samples.empty() && !may_be_looked_up)) return none;
  }
  for (const std::size_t at : {0U, 1U}) {
    if (watch.operands[at].origins.empty()) continue;
    BRAID_ASSIGN(const bool has_values, add_first_stored(site, at));
    if (site.is_settled || (!has_values && watch.operands[at].has_defaults)) return none;
  }
  const Clash clash = refused_clash(left.samples, right.samples, watch,
                                    watch.admits_other_types || site.meets_placeholder);
  if (!clash || are_guarded(left.samples, watch.operands[0]) ||
      are_guarded(right.samples, watch.operands[1]))
    return none;
  for (const std::size_t at : {0U, 1U}) BRAID_TRY(add_matching_stored(site, at));
  if (site.is_settled) return none;
  site.tie = tie_for(left.samples, right.samples, watch);
  auto types = std::pair(functions::type_set(clash->first.type()),
                         functions::type_set(clash->second.type()));
  if (watch.operands[0].origins.empty() && !watch.operands[1].origins.empty())
    std::swap(types.first, types.second);
  const std::string_view remedy = watch.needs_texts ? "convert it with toString()" : "";
  return std::optional(
      algebra::never_matches(algebra::mismatch_of(types.first, types.second, remedy), watch.span));
}

Status ComparisonChecks::finish() {
  BRAID_TRY(has_memory_);
  std::vector<std::pair<const Site*, Error>> faults;
  std::vector<algebra::Alternative> failed;
  for (Site& site : sites_) {
    BRAID_ASSIGN(std::optional<Error> fault, fault_of(site));
    if (!fault) continue;
    faults.emplace_back(&site, *std::move(fault));
    failed.push_back(site.watch->alternative);
  }
  for (const auto& [site, fault] : faults) {
    if (site->watch->alternative.is_made_up_for(failed, site->tie)) continue;
    if (!site->is_inner) return fault;
    const SourceSpan& span = site->watch->span;
    return base::without_span(
        base::rewritten(fault,
                        fmt::format("in an inner statement, at line {}, column {}: {}", span.line,
                                    span.column, fault.message()),
                        fault.details()));
  }
  return Unit{};
}

}  // namespace braid::runtime
