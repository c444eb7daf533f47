// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/empty_answer.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/compiled_query.h"
#include "engine/statements/pattern_probes.h"
#include "query/lang/cypher/compile.h"
#include "query/lang/cypher/scope.h"
#include "query/plan/analysis.h"
#include "query/plan/comparison_watch.h"
#include "query/runtime/execution.h"
#include "query/runtime/planning.h"

namespace braid::engine {
namespace {

constexpr std::int64_t kProbeMillisecondNs = 1'000'000;
constexpr std::int64_t kProbeTimeNsMax = 500 * kProbeMillisecondNs;
constexpr std::uint64_t kProbeBytesMax = std::uint64_t{256} << 20U;

/// Values can match only within one family.
struct TypeFamily {
  functions::TypeSet types;
  /// True of its values. The first three can use the index of the property.
  std::string_view test;
};
constexpr TypeFamily kTypeFamilies[] = {
    {cypher::kNumber, ">= -1.0 / 0.0"},
    {cypher::kString, ">= ''"},
    {cypher::kBoolean, "IN [false, true]"},
    {cypher::kDate, "IS :: DATE NOT NULL"},
    {cypher::kInstant & ~cypher::kDate, "IS :: LOCAL DATETIME NOT NULL | ZONED DATETIME NOT NULL"},
    {functions::type_set(datum::Type::local_time, datum::Type::time),
     "IS :: LOCAL TIME NOT NULL | ZONED TIME NOT NULL"},
    {functions::type_set(datum::Type::duration), "IS :: DURATION NOT NULL"},
    {cypher::kPoint, "IS :: POINT NOT NULL"},
    {cypher::kList, "IS :: LIST<ANY> NOT NULL"},
    {cypher::kMap, "IS :: MAP NOT NULL"}};

/// All types of the families that have one of these.
functions::TypeSet families_of(functions::TypeSet types) {
  functions::TypeSet all = 0;
  for (const TypeFamily& family : kTypeFamilies) {
    if ((family.types & types) != 0) all |= family.types;
  }
  return all;
}

std::string probed_property_text(const ProbedProperty& property) {
  const ProbedElement& owner = property.owner;
  const std::string unnamed = owner.is_edge ? "the edges" : "the nodes";
  return fmt::format("{} {} of {}", property.is_list ? "the elements of" : "the property",
                     base::in_backticks(property.name),
                     owner.names.empty() ? unnamed : owner.pattern());
}

/// The latest outcome of each probe on one graph.
class ProbeOutcomes {
 public:
  /// The warning, which may be empty. Nothing if the probe is to run.
  std::optional<std::string> find(const std::string& probe, const table::LineageStep& version,
                                  std::int64_t now_ns) BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    const auto found = outcomes_.find(probe);
    if (found == outcomes_.end()) return std::nullopt;
    const Outcome& last = found->second;
    if (last.warning && last.version.branch == version.branch &&
        last.version.up_to == version.up_to)
      return last.warning;
    if (last.paid_until_ns - now_ns > kBurstNs) return "";
    return std::nullopt;
  }

  /// `warning` is absent if the probe did not finish.
  void add(const std::string& probe, const table::LineageStep& version,
           std::optional<std::string> warning, std::int64_t began_ns, std::int64_t now_ns)
      BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    if (outcomes_.size() == kOutcomesMax && !outcomes_.contains(probe)) outcomes_.clear();
    Outcome& last = outcomes_.try_emplace(probe, Outcome{{}, {}, now_ns}).first->second;
    last = {version, std::move(warning),
            std::max(last.paid_until_ns, now_ns) + (kPauseFactor * (now_ns - began_ns))};
  }

 private:
  static constexpr std::size_t kOutcomesMax = 1024;
  /// A run is paid for by a pause this many times as long. Up to kBurstNs of it may be owed.
  static constexpr std::int64_t kPauseFactor = 20;
  static constexpr std::int64_t kBurstNs = 8 * kProbeTimeNsMax;

  struct Outcome {
    table::LineageStep version;
    std::optional<std::string> warning;
    std::int64_t paid_until_ns = 0;
  };
  env::Mutex mutex_;
  std::map<std::string, Outcome> outcomes_ BRAID_GUARDED_BY(mutex_);
};

class AnswerProber {
 public:
  AnswerProber(const SnapshotCore& snapshot, std::optional<Cancellation> cancellation)
      : snapshot_(snapshot),
        clock_(snapshot.core()->env().clock),
        cancellation_(std::move(cancellation)),
        deadline_ns_(clock_.steady_ns() + kProbeTimeNsMax) {}

  // These return a warning, or an empty string.

  std::string check(const ArrowProbe& arrow) const {
    if (!arrow.is_directed || arrow.source.names == arrow.target.names) return {};
    return cached(arrow.pattern(), [&] { return probe(arrow); });
  }

  std::string check(const ComparisonProbe& comparison) const {
    const std::string other = comparison.other ? probed_property_text(*comparison.other)
                                               : std::to_string(comparison.types);
    return cached(fmt::format("{} with {}", probed_property_text(comparison.property), other), [&] {
      return comparison.other ? probe(comparison.property, *comparison.other)
                              : probe(comparison.property, comparison.types);
    });
  }

 private:
  std::string cached(const std::string& key,
                     const std::function<Result<std::string>()>& run) const {
    constexpr std::size_t kKeyBytesMax = 4096;
    auto& outcomes = snapshot_.core()->slot<ProbeOutcomes>();
    const table::LineageStep version = snapshot_.image().lineage().front();
    const std::int64_t began_ns = clock_.steady_ns();
    if (auto known = outcomes.find(key, version, began_ns)) return *std::move(known);
    if (began_ns >= deadline_ns_ || key.size() > kKeyBytesMax) return {};
    const Result<std::string> found = guarded(run);
    outcomes.add(key, version, found ? std::optional(*found) : std::nullopt, began_ns,
                 clock_.steady_ns());
    return found ? *found : "";
  }

  Result<std::string> probe(const ArrowProbe& arrow) const {
    const std::string written = arrow.pattern();
    const std::string reversed = arrow.reversed().pattern();
    BRAID_ASSIGN(const functions::TypeSet forward, first_type("MATCH " + written + " RETURN 1"));
    if (forward != 0) return std::string();
    BRAID_ASSIGN(const functions::TypeSet backward, first_type("MATCH " + reversed + " RETURN 1"));
    if (backward == 0) return std::string();
    return fmt::format("the graph has no edge {}, but it has {}; reverse the arrow", written,
                       reversed);
  }

  Result<std::string> probe(const ProbedProperty& property, functions::TypeSet given) const {
    const functions::TypeSet wanted = families_of(given);
    if ((given & ~wanted) != 0) return std::string();
    BRAID_ASSIGN(const functions::TypeSet held, type_where(property, "IS NOT NULL"));
    if (families_of(held) == 0 || (held & wanted) != 0) return std::string();
    BRAID_ASSIGN(const bool can_match, holds_any(property, wanted));
    if (can_match) return std::string();
    return fmt::format("{}: {}", probed_property_text(property), algebra::mismatch_of(held, given));
  }

  Result<std::string> probe(const ProbedProperty& left, const ProbedProperty& right) const {
    BRAID_ASSIGN(const functions::TypeSet of_left, type_where(left, "IS NOT NULL"));
    BRAID_ASSIGN(const functions::TypeSet of_right, type_where(right, "IS NOT NULL"));
    const functions::TypeSet family = families_of(of_left);
    if (family == 0 || families_of(of_right) == 0 || (family & of_right) != 0) return std::string();
    BRAID_ASSIGN(const bool can_match, holds_any(right, family));
    if (can_match) return std::string();
    const auto* const only = std::ranges::find(kTypeFamilies, family, &TypeFamily::types);
    BRAID_ASSIGN(const functions::TypeSet of_others,
                 type_where(left, fmt::format("IS NOT NULL AND NOT coalesce({} {}, false)",
                                              value_of(left), only->test)));
    if (of_others != 0) return std::string();
    return fmt::format("{} and {}: {}", probed_property_text(left), probed_property_text(right),
                       algebra::mismatch_of(of_left, of_right));
  }

  Result<bool> holds_any(const ProbedProperty& property, functions::TypeSet types) const {
    for (const TypeFamily& family : kTypeFamilies) {
      if ((family.types & types) == 0) continue;
      BRAID_ASSIGN(const functions::TypeSet found, type_where(property, family.test));
      if (found != 0) return true;
    }
    return false;
  }

  static std::string value_of(const ProbedProperty& property) {
    return property.is_list ? "element" : "x." + base::in_backticks(property.name);
  }

  /// The type of one value that passes the test, or 0.
  Result<functions::TypeSet> type_where(const ProbedProperty& property,
                                        std::string_view test) const {
    std::string source = property.owner.pattern("x");
    if (property.is_list)
      source += " UNWIND x." + base::in_backticks(property.name) + " AS element WITH element";
    return first_type(
        fmt::format("MATCH {0} WHERE {1} {2} RETURN {1}", source, value_of(property), test));
  }

  /// The type of the first value that the query returns, or 0.
  Result<functions::TypeSet> first_type(const std::string& query) const {
    const runtime::Source source = snapshot_.source();
    BRAID_ASSIGN(const algebra::Statement statement,
                 cypher::compile(query + " LIMIT 1", source.image.schema()));
    runtime::Request request{clock_, {}, snapshot_.core()->options().query};
    BRAID_ASSIGN(request.limits, remaining_limits());
    BRAID_ASSIGN(const algebra::Statement plan,
                 runtime::make_plan(statement, source, request.options,
                                    datum::Budget(clock_, request.limits)));
    BRAID_ASSIGN(request.limits, remaining_limits());
    runtime::Execution execution(plan, source, std::move(request));
    BRAID_ASSIGN(const runtime::Rows rows, execution.collect());
    if (rows.empty()) return functions::TypeSet{0};
    BRAID_ASSIGN(const datum::Datum value, datum::from_value(rows.front().front()));
    return functions::type_set(value.type());
  }

  Result<datum::Budget::Limits> remaining_limits() const {
    const std::int64_t left_ms = (deadline_ns_ - clock_.steady_ns()) / kProbeMillisecondNs;
    if (left_ms <= 0) return Error(ErrorCode::deadline_exceeded, "the probes are out of time");
    return callers_limits(snapshot_.caller(),
                          {kProbeBytesMax, static_cast<std::uint64_t>(left_ms), cancellation_});
  }

  const SnapshotCore& snapshot_;
  const env::Clock& clock_;
  std::optional<Cancellation> cancellation_;
  std::int64_t deadline_ns_;
};

/// A download is not bounded by the time limit.
bool has_remote_rows(const runtime::Source& source) {
  const schema::Schema& schema = source.image.schema();
  return runtime::has_remote_fragments(source, schema.node_types()[0].id) ||
         runtime::has_remote_fragments(source, schema.edge_types()[0].id);
}

}  // namespace

bool is_empty_answer(const algebra::Statement& statement, std::span<const Value::List> rows) {
  using Kind = algebra::Expression::Kind;
  const auto is_nothing = [](const Value& cell) {
    const auto* const list = cell.as<Value::List>();
    return cell.is_null() || cell == Value(std::int64_t{0}) || cell == Value(false) ||
           (list != nullptr && list->empty());
  };
  if (rows.size() != 1) return rows.empty();
  if (std::ranges::none_of(rows.front(), is_nothing)) return false;
  bool summarises = false;
  const auto in_operator = [&](const algebra::Operator& op) {
    const auto* const groups = algebra::as<algebra::Aggregate>(op);
    summarises = summarises || (groups != nullptr && !groups->calls.empty());
  };
  const auto in_expression = [&](const algebra::Expression& value) {
    summarises = summarises || value.kind == Kind::count || value.kind == Kind::exists ||
                 value.kind == Kind::collect;
  };
  algebra::visit_all(statement.relation, {in_operator, in_expression});
  return summarises;
}

std::vector<Warning> explain_empty_answer(const SnapshotCore& snapshot,
                                          const algebra::Statement& statement,
                                          std::span<const datum::Datum> parameters,
                                          const std::optional<Cancellation>& cancellation) {
  std::vector<Warning> texts;
  const table::Image& image = snapshot.image();
  if (!image.schema().is_schemaless() || image.is_restricted()) return texts;
  const PatternProbes probes = pattern_probes(statement, parameters);
  if ((probes.arrows.empty() && probes.comparisons.empty()) || has_remote_rows(snapshot.source()))
    return texts;
  const auto add = [&](base::NoteCode code, const std::string& problem) {
    if (problem.empty()) return false;
    Warning text = base::note(code, problem);
    if (std::ranges::count(texts, text) == 0) texts.push_back(std::move(text));
    return true;
  };
  const AnswerProber prober(snapshot, cancellation);
  for (const ComparisonProbe& comparison : probes.comparisons)
    add("other_type", prober.check(comparison));
  for (const std::vector<ArrowProbe>& needed : probes.arrows) {
    for (const ArrowProbe& arrow : needed) {
      if (add("reversed_arrow", prober.check(arrow))) break;
    }
  }
  return texts;
}

std::vector<Warning> explain_unmatched(const SnapshotCore& snapshot, const CompiledQuery& compiled,
                                       const Parameters& parameters) {
  if (!snapshot.image().schema().is_schemaless() || !snapshot.check(Action::kRead)) return {};
  const auto bound = compiled.bind(parameters);
  std::span<const datum::Datum> values;
  if (bound) values = *bound;
  return explain_empty_answer(snapshot, compiled.statement(), values);
}

void add_empty_answer_warnings(const SnapshotCore& snapshot, const CompiledQuery& compiled,
                               const Parameters& parameters, QueryResult& result) {
  const algebra::Statement& statement = compiled.statement();
  if (statement.mode != algebra::Statement::Mode::run || compiled.calls_command() ||
      !is_empty_answer(statement, result.rows))
    return;
  for (Warning& text : explain_unmatched(snapshot, compiled, parameters))
    result.warnings.push_back(std::move(text));
}

}  // namespace braid::engine
