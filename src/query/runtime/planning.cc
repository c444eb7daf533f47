// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/planning.h"

#include <fmt/format.h>

#include "query/plan/optimizer/optimizer.h"
#include "query/plan/printer.h"
#include "query/runtime/graph/row_finder.h"
#include "storage/table/statistics.h"

namespace braid::runtime {
namespace {

using Fragments = std::vector<std::shared_ptr<const table::Fragment>>;

std::optional<optimizer::Distribution> merged_distribution(const Fragments& fragments,
                                                           std::size_t property) {
  optimizer::Distribution out;
  table::DistinctSketch sketch;
  double rows = 0;
  double values = 0;
  for (const auto& fragment : fragments) {
    const auto& one = fragment->statistics()->properties[property];
    if (!one) continue;
    const auto present = static_cast<double>(fragment->rows() - one->nulls);
    rows += static_cast<double>(fragment->rows());
    values += present;
    sketch.merge(one->sketch);
    for (const Value& value : one->sample) {
      if (auto entry = datum::from_value(value))
        out.histogram.emplace_back(*std::move(entry),
                                   present / static_cast<double>(one->sample.size()));
    }
  }
  if (values == 0) return std::nullopt;
  for (auto& entry : out.histogram) entry.second /= values;
  out.null_fraction = 1 - values / rows;
  out.distinct = std::clamp(sketch.estimate(), 1.0, values);
  return out;
}

std::optional<optimizer::Degrees> merged_degrees(const Fragments& fragments, bool at_source) {
  table::DistinctSketch sketch;
  optimizer::Degrees sum;
  for (const auto& fragment : fragments) {
    const table::DegreeStatistics& one =
        at_source ? fragment->statistics()->out : fragment->statistics()->in;
    sketch.merge(one.sketch);
    sum.nodes += static_cast<double>(one.nodes);
    sum.sum_of_squares += static_cast<double>(one.degree_squares);
  }
  if (sum.nodes == 0) return std::nullopt;
  if (fragments.size() == 1) return sum;
  // A node whose edges are spread over k fragments has k times the sum of their squares.
  const double nodes = std::clamp(sketch.estimate(), 1.0, sum.nodes);
  return optimizer::Degrees{nodes, sum.sum_of_squares * sum.nodes / nodes};
}

/// Errors count as no rows here; the statement meets them again when it reads.
class SnapshotStatistics final : public optimizer::Statistics {
 public:
  // Statistics describe hidden rows too, and a plan could reveal their values.
  SnapshotStatistics(const Source& source, const Options& options)
      : source_(source),
        is_detailed_(options.switches.use_statistics && !source.image.is_restricted()) {}

  // A plan is reused until the next flush, so the constants allow for rows that are yet to come.
  double rows(TableId table) override {
    double& known = rows_[table];
    if (known == 0) known = std::max(256.0, flushed_rows(source_.image, table));
    return known;
  }
  std::optional<optimizer::Distribution> values(TableId table,
                                                const std::string& property) override {
    const auto [known, is_new] = values_.try_emplace({table, property});
    const schema::RecordType* type = source_.image.schema().node_type(table);
    if (type == nullptr) type = source_.image.schema().edge_type(table);
    if (const auto position = type->property_index(property); is_new && position) {
      known->second = merged_distribution(described_fragments(table), *position);
    }
    return known->second;
  }
  std::optional<optimizer::Degrees> degrees(TableId table, bool at_source) override {
    const auto [known, is_new] = degrees_.try_emplace({table, at_source});
    if (is_new) known->second = merged_degrees(described_fragments(table), at_source);
    return known->second;
  }
  double rows_labelled(TableId table, const std::string& label) override {
    double& known = labelled_[{table, label}];
    if (known == 0) known = 32 + estimate({table, true, {}, {Value(label)}});
    return known;
  }
  double rows_found(const algebra::IndexLookup& lookup) override {
    Probe probe;
    for (const algebra::Expression& member : lookup.equal) probe.equal.push_back(member.value);
    if (lookup.low) probe.low = lookup.low->value;
    if (lookup.high) probe.high = lookup.high->value;
    if (lookup.prefix) probe.prefix = lookup.prefix->value;
    const std::optional<index::Lookup> request = to_lookup(lookup, probe);
    return std::max(request ? estimate(*request) : 0, 1.0);
  }
  std::vector<std::vector<std::string>> indexes(const schema::RecordType& type) override {
    std::vector<std::vector<std::string>> out;
    for (const std::vector<std::size_t>& tuple : index::indexed_tuples(type)) {
      out.emplace_back();
      for (const std::size_t position : tuple) out.back().push_back(type.properties[position].name);
    }
    return out;
  }

 private:
  double estimate(const index::Lookup& lookup) const {
    const auto found = index::estimate(source_.image, lookup, source_.indexes);
    return found ? static_cast<double>(*found) : 0;
  }

  Fragments described_fragments(TableId table) const {
    Fragments out;
    const auto all = source_.image.fragments(table);
    if (!all || !is_detailed_) return out;
    for (const table::PinnedFragment& pinned : *all) {
      const auto fragment = source_.image.open(pinned);
      if (fragment && (*fragment)->statistics() != nullptr) out.push_back(*fragment);
    }
    return out;
  }

  const Source& source_;
  const bool is_detailed_;
  std::map<std::pair<TableId, std::string>, std::optional<optimizer::Distribution>> values_;
  std::map<std::pair<TableId, bool>, std::optional<optimizer::Degrees>> degrees_;
  std::map<TableId, double> rows_;
  std::map<std::pair<TableId, std::string>, double> labelled_;
};

}  // namespace

Result<algebra::Statement> make_plan(algebra::Statement statement, const Source& source,
                                     const Options& options, const datum::Budget& budget) {
  SnapshotStatistics statistics(source, options);
  return optimizer::optimize(std::move(statement), source.image.schema(), statistics,
                             options.switches, budget);
}

std::vector<std::string> explain(const algebra::Statement& plan, const schema::Schema& schema) {
  return algebra::print(plan, schema, [](const algebra::Operator& op) {
    return fmt::format("(about {:.3g} rows)", op.estimated_rows);
  });
}

double flushed_rows(const table::Image& image, TableId table) {
  const auto fragments = image.fragments(table);
  if (!fragments) return 0;
  std::uint64_t rows = 0;
  for (const table::PinnedFragment& pinned : *fragments) rows += pinned.pin->summary.rows;
  return static_cast<double>(rows);
}

}  // namespace braid::runtime
