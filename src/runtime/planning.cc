// SPDX-License-Identifier: Apache-2.0
#include "runtime/planning.h"

#include <fmt/format.h>

#include "algebra/printer.h"
#include "optimizer/optimizer.h"
#include "runtime/graph/row_finder.h"

namespace braid::runtime {
namespace {

/// Errors count as no rows here; the statement meets them again when it reads.
class SnapshotStatistics final : public optimizer::Statistics {
 public:
  explicit SnapshotStatistics(const Source& source) : source_(source) {}

  // A plan is reused until the next flush, so the constants allow for rows that are yet to come.
  double rows(TableId table) override {
    double& known = rows_[table];
    if (known == 0) known = 256 + flushed_rows(source_.image, table);
    return known;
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

  const Source& source_;
  std::map<TableId, double> rows_;
  std::map<std::pair<TableId, std::string>, double> labelled_;
};

}  // namespace

Result<algebra::Statement> make_plan(algebra::Statement statement, const Source& source,
                                     const Options& options, const datum::Budget& budget) {
  SnapshotStatistics statistics(source);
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
