// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/planning.h"

#include "query/plan/analysis.h"
#include "query/plan/optimizer/optimizer.h"
#include "query/runtime/graph/row_finder.h"
#include "query/runtime/schemaless/label_sample.h"
#include "storage/index/index_store.h"
#include "storage/table/statistics.h"

namespace braid::runtime {
namespace {

// Smaller tables are planned as if they had this many rows, so that a plan survives their growth.
constexpr double kPlannedRowsMin = 256;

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
  SnapshotStatistics(const Source& source, const Options& options, const datum::Budget& budget,
                     bool reads_files = true)
      : source_(source),
        views_(source, [&budget] { return budget.poll(); }),
        has_counts_(reads_files && !source.image.is_restricted()),
        is_detailed_(options.switches.use_statistics && has_counts_) {}

  std::vector<PlannedSize> sizes() const {
    std::vector<PlannedSize> out;
    for (const auto& [table, estimated] : rows_)
      out.push_back({table, flushed_rows(source_.image, table), estimated});
    return out;
  }

  double rows(TableId table) override {
    double& known = rows_[table];
    if (known == 0) known = std::max(kPlannedRowsMin, estimated_rows(source_, table));
    return known;
  }
  std::optional<optimizer::Distribution> values(TableId table,
                                                const std::string& property) override {
    const auto [known, is_new] = values_.try_emplace({table, property});
    const schema::RecordType* type = source_.image.schema().node_type(table);
    if (type == nullptr) type = source_.image.schema().edge_type(table);
    if (const auto position = type->property_index(property);
        is_new && position && !type->is_schemaless) {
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
    const double all = rows(table);  // the plan depends on it
    if (!has_counts()) return all / 8;
    double& known = labelled_[{table, label}];
    if (known == 0) known = 32 + count_labelled(table, label);
    return known;
  }
  std::optional<optimizer::Distribution> values_labelled(TableId table, const std::string& label,
                                                         const std::string& property) override {
    const auto [known, is_new] = labelled_values_.try_emplace({table, label, property});
    if (is_new) known->second = sampled_distribution(table, label, property);
    return known->second;
  }
  const optimizer::EdgeSample& edges_labelled(TableId table, const std::string& type) override {
    return sample_of(table, type).edges;
  }
  bool has_counts() override { return has_counts_; }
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

  // The index gives only a rough estimate of many unflushed rows.
  double count_labelled(TableId table, const std::string& label) const {
    const auto all = source_.views.known_row_count(source_.image, table);
    if (all && static_cast<double>(*all) > 2 * flushed_rows(source_.image, table)) {
      const auto key = exec::DerivedViews::labelled_rows(table, {{label}});
      if (const auto found = views_.get<index::LabelledRows>(key))
        return static_cast<double>((*found)->count());
    }
    return estimate({table, true, {}, {Value(label)}});
  }

  const exec::LabelSample& sample_of(TableId table, const std::string& label) {
    static const exec::LabelSample kEmpty;
    const auto [known, is_new] = samples_.try_emplace({table, label});
    if (is_new && is_detailed_ && flushed_rows(source_.image, table) > 0) {
      const auto key = exec::DerivedViews::label_sample(table, label);
      if (const auto sample = views_.get<exec::LabelSample>(key)) known->second = *sample;
    }
    return known->second != nullptr ? *known->second : kEmpty;
  }

  std::optional<optimizer::Distribution> sampled_distribution(TableId table,
                                                              const std::string& label,
                                                              const std::string& name) {
    constexpr std::size_t kProbesMax = 3;
    const exec::LabelSample& sample = sample_of(table, label);
    const auto found = sample.properties.find(name);
    if (found == sample.properties.end()) return std::nullopt;
    const auto& [scalars, hashes] = found->second;
    const double present = static_cast<double>(hashes.size()) / static_cast<double>(sample.size);
    optimizer::Distribution out{1 - present, rows_labelled(table, label) * present};
    for (const Datum& value : scalars)
      out.histogram.emplace_back(value, 1 / static_cast<double>(hashes.size()));
    if (const double rate = exec::collision_rate(hashes, 0); rate > 0) {
      out.distinct = std::min(out.distinct, 1 / rate);
      return out;
    }
    // The index tells unique values from rare ones. It also counts the rows of other labels, so a
    // few matches are taken for one.
    constexpr double kSharedKeyRowsMax = 4;
    double repeats =
        scalars.empty() ? 1 : out.distinct / static_cast<double>(hashes.size() * hashes.size());
    for (std::size_t i = 0; i < kProbesMax && repeats > kSharedKeyRowsMax; ++i) {
      if (const auto value = datum::to_value(scalars[i * scalars.size() / kProbesMax], {}))
        repeats = std::min(repeats, estimate({table, false, {name}, {*value}}));
    }
    if (repeats > kSharedKeyRowsMax) out.distinct /= repeats;
    return out;
  }

  Fragments described_fragments(TableId table) const {
    Fragments out;
    const auto all = source_.image.fragments(table);
    if (!all || !is_detailed_) return out;
    if (auto opened = source_.image.open_all(*all)) out = *std::move(opened);
    std::erase_if(out, [](const auto& fragment) { return fragment->statistics() == nullptr; });
    return out;
  }

  const Source& source_;
  const exec::DerivedViews views_;
  const bool has_counts_;
  const bool is_detailed_;
  std::map<std::pair<TableId, std::string>, std::shared_ptr<const exec::LabelSample>> samples_;
  std::map<std::tuple<TableId, std::string, std::string>, std::optional<optimizer::Distribution>>
      labelled_values_;
  std::map<std::pair<TableId, std::string>, std::optional<optimizer::Distribution>> values_;
  std::map<std::pair<TableId, bool>, std::optional<optimizer::Degrees>> degrees_;
  std::map<TableId, double> rows_;
  std::map<std::pair<TableId, std::string>, double> labelled_;
};

// A table that is mostly unflushed looks small until its rows are numbered, and so attracts scans.
// The scan would number them anyway. An error is left for the statement to report.
void number_scanned_tables(const algebra::Relation& relation, const Source& source,
                           const datum::Budget& budget) {
  constexpr double kFlushedRowsMax = 65'536;
  const auto number = [&](const algebra::Operator& op) {
    if (!algebra::is<algebra::Scan>(op)) return;
    for (const TableId table : algebra::tables_of(op)) {
      if (flushed_rows(source.image, table) > kFlushedRowsMax) continue;
      static_cast<void>(source.views.rows(source.image, table, [&] { return budget.poll(); }).ok());
    }
  };
  algebra::visit_all(relation, {.on_operator = number});
}

// Whether the plan follows a few edges from one lookup, and no other node could be its start.
bool has_one_start(const algebra::Relation& relation) {
  using Kind = algebra::Expression::Kind;
  constexpr std::size_t kHopsMax = 3;
  const algebra::IndexLookup* start = nullptr;
  std::size_t hops = 0;
  bool has_choice = false;
  const auto on_operator = [&](const algebra::Operator& op) {
    if (const auto* const lookup = algebra::as<algebra::IndexLookup>(op)) {
      has_choice |= std::exchange(start, lookup) != nullptr ||
                    lookup->by > algebra::IndexLookup::By::properties ||
                    lookup->properties.size() > 1 || (lookup->equal.empty() && !lookup->one_of);
    } else if (const auto* const expand = algebra::as<algebra::Expand>(op)) {
      has_choice |= expand->is_closing || ++hops > kHopsMax;
    } else {
      has_choice |= algebra::is<algebra::Scan, algebra::Join, algebra::DynamicMatch>(op);
    }
  };
  algebra::visit_all(relation, {.on_operator = on_operator});
  if (start == nullptr || has_choice) return false;
  const auto on_expression = [&](const algebra::Expression& test) {
    if (test.kind != Kind::in_list &&
        (test.kind != Kind::compare || test.comparison != datum::Comparison::equal))
      return;
    for (const algebra::Slot slot : algebra::slots_of(test)) has_choice |= slot != start->slot;
  };
  algebra::visit_all(relation, {.on_expression = on_expression});
  return !has_choice;
}

// The statistics of a schemaless graph are samples of its rows, which may have to be downloaded.
bool has_remote_statistics(const Source& source) {
  const schema::Schema& schema = source.image.schema();
  return schema.is_schemaless() && !source.image.is_restricted() &&
         has_remote_fragments(source, schema.node_types()[0].id);
}

}  // namespace

Result<algebra::Statement> make_plan(const algebra::Statement& statement, const Source& source,
                                     const Options& options, const datum::Budget& budget,
                                     std::vector<PlannedSize>* sizes) {
  constexpr int kAttemptsMax = 3;
  std::vector<PlannedSize> assumed;
  Result<algebra::Statement> plan = algebra::Statement();
  if (has_remote_statistics(source)) {
    SnapshotStatistics unread(source, options, budget, false);
    plan = optimizer::optimize(statement, source.image.schema(), unread, options.switches, budget);
    if (sizes != nullptr) *sizes = unread.sizes();
    if (!plan || has_one_start(plan->relation)) return plan;
  }
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    SnapshotStatistics statistics(source, options, budget);
    plan =
        optimizer::optimize(statement, source.image.schema(), statistics, options.switches, budget);
    assumed = statistics.sizes();
    if (!plan || source.image.is_restricted()) break;
    number_scanned_tables(plan->relation, source, budget);
    if (!have_sizes_changed(assumed, source)) break;
  }
  if (sizes != nullptr) *sizes = std::move(assumed);
  return plan;
}

bool have_sizes_changed(const std::vector<PlannedSize>& sizes, const Source& source) {
  const auto differ = [](double a, double b, double factor) {
    return std::max(a, b) > factor * std::min(a, b);
  };
  return std::ranges::any_of(sizes, [&](const PlannedSize& size) {
    // New fragments also bring histograms, so a smaller change of them counts.
    return differ(size.flushed, flushed_rows(source.image, size.table), 1.25) ||
           differ(size.estimated, std::max(kPlannedRowsMin, estimated_rows(source, size.table)), 2);
  });
}

double estimated_rows(const Source& source, TableId table) {
  const table::Image& image = source.image;
  // Callers with different row rules share a plan, so it must not depend on what one of them sees.
  if (image.is_restricted()) return flushed_rows(image, table);
  if (const auto rows = source.views.known_row_count(image, table))
    return static_cast<double>(*rows);
  double rows = flushed_rows(image, table);
  if (const schema::EdgeType* const edge = image.schema().edge_type(table)) {
    // Nodes that are not flushed usually have edges that are not flushed either.
    for (const TableId nodes :
         {image.schema().from_type(*edge).id, image.schema().to_type(*edge).id})
      rows = std::max(rows, estimated_rows(source, nodes) - flushed_rows(image, nodes));
  }
  return rows;
}

double flushed_rows(const table::Image& image, TableId table) {
  const auto fragments = image.fragments(table);
  if (!fragments) return 0;
  std::uint64_t rows = 0;
  for (const table::PinnedFragment& pinned : *fragments)
    rows += pinned.pin->summary.rows - (pinned.deletes == nullptr ? 0 : pinned.deletes->rows);
  return static_cast<double>(rows);
}

bool has_remote_fragments(const Source& source, TableId table) {
  constexpr std::uint64_t kQuickDownloadBytes = std::uint64_t{1} << 20U;
  if (!source.indexes.is_remote()) return false;
  const auto fragments = source.image.fragments(table);
  return fragments && std::ranges::any_of(*fragments, [](const table::PinnedFragment& pinned) {
           return pinned.pin->size_bytes > kQuickDownloadBytes;
         });
}

}  // namespace braid::runtime
