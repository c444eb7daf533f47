// SPDX-License-Identifier: Apache-2.0
#include "txn/write/claim_terms.h"

#include <array>
#include <string>

#include "base/util/hash.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"

namespace braid::write {
namespace {

/// Each unique constraint is a further kind, from kUnique on.
enum class TermKind : std::uint8_t { kRow, kTable, kLabel, kPattern, kOut, kIn, kUnique };

/// Makes the terms of one kind in one table.
class TermMaker {
 public:
  TermMaker(BranchIncarnation branch, TableId table, TermKind kind, std::uint32_t constraint = 0)
      : seed_(hash_numbers({branch.value, table.value,
                            static_cast<std::uint64_t>(kind) + std::uint64_t{constraint}})) {}

  table::Term operator()(std::string_view name) const { return base::xxh3_128(name, seed_).low; }
  table::Term operator()(std::uint64_t number) const { return hash_numbers({seed_, number, 0}); }

 private:
  static std::uint64_t hash_numbers(const std::array<std::uint64_t, 3>& numbers) {
    return base::xxh3_128({reinterpret_cast<const char*>(numbers.data()), sizeof numbers}).low;
  }

  std::uint64_t seed_;
};

table::Term term_of_table(BranchIncarnation branch, TableId table) {
  return TermMaker(branch, table, TermKind::kTable)("");
}

void add_row_terms(const table::TableChanges& changed, const schema::RecordType& type,
                   BranchIncarnation branch, ClaimTerms& out) {
  const TermMaker row_term(branch, changed.table, TermKind::kRow);
  const TermMaker source_term(branch, changed.table, TermKind::kOut);
  const TermMaker target_term(branch, changed.table, TermKind::kIn);
  const bool has_uniques = table::has_index_effects(type);
  out.shared.push_back(term_of_table(branch, changed.table));
  for (const table::RowChange& change : changed.rows) {
    const table::RowImage& row = change.row;
    out.exclusive.push_back(row_term(row.id));
    if (!row.src.empty()) {
      out.shared.push_back(source_term(row.src));
      out.shared.push_back(target_term(row.dst));
    }
    if (!has_uniques || change.kind == table::ChangeKind::remove) continue;
    for (const std::uint32_t unique : table::uniques_for(type, row)) {
      const TermMaker tuple_term(branch, changed.table, TermKind::kUnique, unique);
      if (const auto tuple = table::unique_tuple(type, type.uniques[unique], row))
        out.exclusive.push_back(tuple_term(*tuple));
    }
  }
}

}  // namespace

ClaimTerms terms_of_write(const table::BuiltChanges& built, const schema::Schema& schema,
                          BranchIncarnation branch) {
  ClaimTerms out;
  const TermMaker pattern_term(branch, {}, TermKind::kPattern);
  for (const table::Term pattern : built.merged_patterns)
    out.exclusive.push_back(pattern_term(pattern));
  for (const table::TableChanges& changed : built.changes.tables) {
    if (const schema::RecordType* const type = table::type_of(schema, changed.table))
      add_row_terms(changed, *type, branch, out);
  }
  for (const auto& [row, is_recreated] : built.notes.rows)
    out.exclusive.push_back(TermMaker(branch, row.table, TermKind::kRow)(row.id));
  if (built.terms.labels) {
    const TermMaker label_term(branch, {}, TermKind::kLabel);
    for (const table::Term label : *built.terms.labels) out.shared.push_back(label_term(label));
  }
  return out;
}

std::vector<table::Term> terms_of_keys(const table::Footprint& read, BranchIncarnation branch) {
  const std::string version(state::kVersionSuffixBytes, '\0');
  std::vector<table::Term> terms;
  for (const std::string& key : read.keys) {
    if (state::endpoint_prefix_of(key) == key) {
      const auto edge = state::decode_adjacency_key(state::with_id(key, "-") + version);
      if (!edge) continue;
      const auto end = edge->direction == state::Direction::kOut ? TermKind::kOut : TermKind::kIn;
      terms.push_back(TermMaker(branch, edge->edge_table, end)(edge->endpoint));
    } else if (const auto row = state::decode_row_key(key + version)) {
      terms.push_back(TermMaker(branch, row->table, TermKind::kRow)(row->id));
    } else if (const auto value = state::decode_unique_key(key + version)) {
      const TermMaker tuple_term(branch, value->table, TermKind::kUnique, value->constraint);
      terms.push_back(tuple_term(value->tuple));
    }
  }
  return terms;
}

std::vector<table::Term> terms_of_scans(const table::Footprint& read, BranchIncarnation branch) {
  std::vector<table::Term> terms;
  terms.reserve(read.tables.size());
  for (const TableId table : read.tables) terms.push_back(term_of_table(branch, table));
  const TermMaker label_term(branch, {}, TermKind::kLabel);
  for (const table::Predicate& each : read.predicates) {
    if (each.terms.empty()) terms.push_back(term_of_table(branch, each.table));
    for (const table::TermQuery& query : each.terms)
      terms.push_back(query.label ? label_term(*query.label) : term_of_table(branch, each.table));
  }
  return terms;
}

}  // namespace braid::write
