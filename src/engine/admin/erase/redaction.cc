// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/redaction.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/value/fields.h"
#include "braid/review_types.h"
#include "braid/series_requests.h"
#include "storage/state/keys.h"
#include "storage/table/erased_rows.h"
#include "txn/commit/domain_entries.h"
#include "txn/commit/revision_change.h"
#include "txn/commit/transaction.h"

namespace braid::engine {
namespace {

constexpr std::string_view kMergeStateName = "merge";

// A conflict's id is a hash that does not tell its row, so all chosen values are erased.
bool is_chosen_value(const Value& value) {
  return !value.is_null() && value.as<std::string>() == nullptr && value.as<bool>() == nullptr;
}

bool is_chosen_value_entry(std::string_view key, std::string_view value) {
  if (!key.starts_with(state::domain_prefix(kMergeStateName)) || value.size() < 2) return false;
  base::ByteReader reader(value.substr(1));
  return std::ranges::any_of(columnar::read_fields(reader).values, is_chosen_value);
}

Result<std::string> redacted_effects(const Redaction& redaction, const std::string& body) {
  BRAID_ASSIGN(commit::DomainSection section, commit::decode_domain_section(body));
  if (section.domain == job::kDomain) {
    BRAID_TRY(redaction.jobs.redact(section));
    return commit::encode(section);
  }
  if (section.domain == review::kDomain) {
    BRAID_TRY(redaction.comments.redact(section));
    return commit::encode(section);
  }
  if (section.domain == series::kDomain) {
    redaction.series.redact(section);
    return commit::encode(section);
  }
  if (section.domain != kMergeStateName) return body;
  for (commit::DomainEffect& operation : section.operations) {
    if (!operation.effect) continue;
    for (Value& value : operation.effect->values) {
      if (is_chosen_value(value)) value = Value();
    }
  }
  return commit::encode(section);
}

/// `has_other_files`: the record's rows are in data files, and one of them was replaced.
Result<std::string> without_rows(const Redaction& redaction, const log::Record& record,
                                 const std::string& body, bool has_other_files) {
  BRAID_ASSIGN(const schema::Schema* const schema, schema_of_changes(redaction.root, record));
  BRAID_ASSIGN(const table::ChangeSet changes, table::decode_change_set(body, *schema));
  const table::ChangeSetLayout layout = table::layout_of(body);
  std::vector<table::RowPlace> erased;
  for (std::size_t t = 0; t < changes.tables.size(); ++t) {
    const table::TableChanges& changed = changes.tables[t];
    for (std::size_t r = 0; r < changed.rows.size(); ++r) {
      if (redaction.entity.has(changed.table, changed.rows[r].row.id))
        erased.push_back(layout.places[t][r]);
    }
  }
  // A schema change subtracts the hashes of dropped values without listing their rows.
  const bool drops_values =
      record.section(state::number_of(state::SectionTag::schema)) != nullptr &&
      std::ranges::any_of(changes.hash_parts, [&](const table::HashPart& part) {
        return redaction.entity.rows.contains(part.table);
      });
  if (erased.empty() && !has_other_files && !drops_values) return body;
  return table::erase_rows(body, erased, changes.hash_delta());
}

Result<std::string> redacted_body(const Redaction& redaction, const log::Section& section) {
  const ErasedEntity& entity = redaction.entity;
  switch (static_cast<state::SectionTag>(section.tag)) {
    case state::SectionTag::pins: {
      BRAID_ASSIGN(const auto pins, table::decode_pins(section.body));
      return table::encode_pins(redaction.files.replace(pins));
    }
    case state::SectionTag::moved_edges: {
      BRAID_ASSIGN(auto edges, commit::decode_moved_edges(section.body));
      std::erase_if(edges, [&](const commit::MovedEdge& edge) {
        return entity.has(edge.table, edge.id) ||
               entity.is_endpoint(edge.table, edge.direction, edge.node);
      });
      return edges.empty() ? std::string() : commit::encode(edges);
    }
    case state::SectionTag::joined: {
      BRAID_ASSIGN(auto rows, commit::decode_joined_rows(section.body));
      std::erase_if(rows, [&](const commit::JoinedRow& row) {
        return entity.has(row.table, row.id) || entity.has(row.table, row.earlier_id);
      });
      return rows.empty() ? std::string() : commit::encode(rows);
    }
    case state::SectionTag::marks: return redaction.marks.redacted(section.body);
    case state::SectionTag::domain: return redacted_effects(redaction, section.body);
    default: return section.body;
  }
}

// These name rows too, and the image stands for them. No bulk write is in progress.
bool is_only_for_replay(const log::Record& record, const log::Section& section) {
  return section.tag == state::number_of(state::SectionTag::folds) ||
         record.type == state::number_of(state::RecordType::marks) ||
         (record.type == state::number_of(state::RecordType::intent_confirmed) &&
          section.tag != state::number_of(state::SectionTag::intent));
}

bool replace_body(log::Section& section, std::string body, bool marks_same_body = false) {
  if (body == section.body && !marks_same_body) return false;
  section.body = std::move(body);
  section.salt = {};
  section.replaced = true;
  return true;
}

}  // namespace

Result<bool> Redaction::rewrite(log::Record& record) const {
  bool is_changed = false;
  bool has_other_files = false;
  log::Section* changes = nullptr;
  for (log::Section& section : record.sections) {
    if (section.erased || section.body.empty()) continue;
    // A returned value cannot be traced to its row, so all are erased.
    const bool is_returned = section.tag == state::number_of(state::SectionTag::returned);
    if (is_returned || is_only_for_replay(record, section)) {
      is_changed = is_changed || is_returned;
      replace_body(section, {});
      section.replaced = false;
      section.erased = section.reduced = true;
      continue;
    }
    if (section.tag == state::number_of(state::SectionTag::changes) && !section.reduced)
      changes = &section;
    BRAID_ASSIGN(std::string body, redacted_body(*this, section));
    if (!replace_body(section, std::move(body))) continue;
    is_changed = true;
    if (section.tag == state::number_of(state::SectionTag::pins)) has_other_files = true;
  }
  if (changes == nullptr) return is_changed;
  BRAID_ASSIGN(std::string body, without_rows(*this, record, changes->body, has_other_files));
  // The mark tells `verify` that rows are missing. The body stays the same if the commit wrote rows
  // to data files without changing their values, as a new unique constraint does.
  return replace_body(*changes, std::move(body), has_other_files) || is_changed;
}

Result<bool> Redaction::removes(std::string_view key, std::string_view value) const {
  switch (static_cast<state::KeyFamily>(key.front())) {
    case state::KeyFamily::row: {
      BRAID_ASSIGN(const auto entry, state::decode_row_key(key));
      return entity.has(entry.table, entry.id);
    }
    case state::KeyFamily::index: {
      BRAID_ASSIGN(const auto entry, state::decode_index_key(key));
      return entity.has(entry.table, entry.id);
    }
    case state::KeyFamily::unique: {
      BRAID_ASSIGN(const auto entry, state::decode_unique_key(key));
      return entity.has(entry.table, value);
    }
    case state::KeyFamily::out_adjacency:
    case state::KeyFamily::in_adjacency: {
      BRAID_ASSIGN(const auto entry, state::decode_adjacency_key(key));
      return entity.has(entry.edge_table, entry.edge) ||
             entity.is_endpoint(entry.edge_table, entry.direction, entry.endpoint);
    }
    case state::KeyFamily::mark: return marks.is_in_entry(key, value);
    case state::KeyFamily::domain_entry:
      return is_chosen_value_entry(key, value) ? Result<bool>(true) : series.has_entry(key);
    default: return false;
  }
}

Status Redaction::append_removals(std::vector<state::StateWrite>& writes) const {
  const auto remove = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const bool is_removed, removes(key, value));
    if (is_removed) writes.push_back({std::string(key), std::nullopt});
    return Unit{};
  };
  using Family = state::KeyFamily;
  for (const Family family :
       {Family::row, Family::index, Family::unique, Family::out_adjacency, Family::in_adjacency}) {
    for (const auto& [table, ids] : entity.rows)
      BRAID_TRY(visit_state(*root.state, table_key_prefix(family, table), remove));
  }
  if (series.count() > 0)
    BRAID_TRY(visit_state(*root.state, state::domain_prefix(series::kDomain), remove));
  BRAID_TRY(marks.append_removals(*root.state, writes));
  BRAID_TRY(jobs.append_writes(*root.state, writes));
  BRAID_TRY(comments.append_writes(*root.state, writes));
  // A tombstone, so that an earlier resolution of the conflict does not apply again.
  const auto withdraw = [&](std::string_view key, std::string_view value) -> Status {
    if (!is_chosen_value_entry(key, value)) return Unit{};
    BRAID_ASSIGN(const auto entry, state::decode_domain_entry_key(key));
    commit::DomainWrites(kMergeStateName, entry.position, writes).remove(entry.scope, entry.key);
    return Unit{};
  };
  return visit_state(*root.state, state::domain_prefix(kMergeStateName), withdraw);
}

}  // namespace braid::engine
