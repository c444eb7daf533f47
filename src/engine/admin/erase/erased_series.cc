// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_series.h"

#include <map>
#include <vector>

#include "base/value/fields.h"
#include "engine/core/label_keys.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "txn/domain/series/stored_series.h"
#include "txn/history/series_owner.h"

namespace braid::engine {
namespace {

/// An element id under which a node to erase may have series.
struct SeriesClaim {
  /// The places of the node's names.
  std::set<std::size_t> names;
  /// False for the id alone of a typed node, which only counts if it leads to that node.
  bool is_element_id = false;
  /// The names of the series that were found.
  std::set<std::string> series;
};
using SeriesClaims = std::map<std::string, SeriesClaim, std::less<>>;

SeriesClaims series_claims_of(const manifest::Root& root, std::span<const NamedRow> names) {
  std::map<TableId, std::set<std::string>> prefixes;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::NodeType& type : version->catalog->schema().node_types())
      prefixes[type.id].insert(type.is_schemaless ? "" : type.name + ':');
  }
  const bool was_schemaless = root.catalogs->schema_at(manifest::kFirstCatalog).is_schemaless();
  SeriesClaims claims;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const NamedRow& name = names[i];
    if (name.written.is_edge) continue;
    const auto add = [&](const std::string& node, bool is_element_id) {
      if (node.empty()) return;
      SeriesClaim& claim = claims[node];
      claim.names.insert(i);
      claim.is_element_id = claim.is_element_id || is_element_id;
    };
    for (const auto& [table, id] : name.candidates) {
      for (const std::string& prefix : prefixes[table]) add(prefix + id, true);
      if (was_schemaless) add(id, false);
    }
    if (!was_schemaless || name.has_label.value_or(false)) continue;
    // The node is gone, but an inferred ID space still tells its label.
    for (const std::string& id : LabelKeys(name.written.type, false).spaced_ids(name.written.id)) {
      if (id.starts_with('~')) add(id, true);
    }
  }
  return claims;
}

const std::string* node_of_series_effect(const commit::DomainEffect& operation) {
  return operation.effect ? columnar::find_field_as<std::string>(*operation.effect, "node")
                          : nullptr;
}

Status find_claimed_series(const history::Store& store, const manifest::Root& root,
                           SeriesClaims& claims) {
  const auto note = [&](std::string_view series, std::string_view node) {
    if (const auto claim = claims.find(node); claim != claims.end())
      claim->second.series.emplace(series);
  };
  const auto note_entry = [&](std::string_view key, std::string_view) -> Status {
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    note(entry.scope, series::node_of_entry(entry.key));
    return Unit{};
  };
  BRAID_TRY(visit_state(*root.state, state::domain_prefix(series::kDomain), note_entry));
  return store.log.read(store.log.first(), root.position, [&](const log::Record& record) -> Status {
    for (const log::Section& each : record.sections) {
      if (each.tag != state::number_of(state::SectionTag::domain) || each.body.empty()) continue;
      BRAID_ASSIGN(const commit::DomainSection section, commit::decode_domain_section(each.body));
      if (section.domain != series::kDomain) continue;
      for (const commit::DomainEffect& operation : section.operations) {
        if (const std::string* const node = node_of_series_effect(operation))
          note(operation.scope, *node);
      }
    }
    return Unit{};
  });
}

/// A series stays if it belongs to a remaining node on any branch. That node may have a type's
/// former name, or the id that another type had before a conversion.
Result<bool> is_claim_upheld(std::span<const table::Image> heads, const ErasedEntity& entity,
                             std::string_view node, const SeriesClaim& claim) {
  bool is_upheld = claim.is_element_id;
  for (const table::Image& head : heads) {
    BRAID_ASSIGN(const auto owner, history::series_owner(head, node));
    if (!owner) continue;
    BRAID_ASSIGN(const auto found, head.find(owner->table, owner->id));
    if (found && !entity.is_named(owner->table, owner->id)) return false;
    is_upheld = is_upheld || found.has_value();
  }
  return is_upheld;
}

}  // namespace

Result<ErasedSeries> ErasedSeries::find(const history::Store& store, const manifest::Root& root,
                                        const ErasedEntity& entity,
                                        std::span<const NamedRow> names) {
  ErasedSeries found;
  BRAID_ASSIGN(const commit::DomainHead head, commit::domain_head(root.view(), series::kDomain));
  if (head.position == Position{}) return found;
  SeriesClaims claims = series_claims_of(root, names);
  BRAID_TRY(find_claimed_series(store, root, claims));
  const auto current = store.roots.get();
  std::vector<table::Image> heads;
  for (const manifest::Branch* const branch : current->branches.list())
    heads.push_back(history::image_of(store, current, *branch));
  for (const auto& [node, claim] : claims) {
    if (claim.series.empty()) continue;
    BRAID_ASSIGN(const bool is_upheld, is_claim_upheld(heads, entity, node, claim));
    if (!is_upheld) continue;
    found.nodes_.insert(node);
    found.names_.insert(claim.names.begin(), claim.names.end());
    found.count_ += claim.series.size();
  }
  return found;
}

void ErasedSeries::redact(commit::DomainSection& section) const {
  for (commit::DomainEffect& operation : section.operations) {
    const std::string* const node = node_of_series_effect(operation);
    if (node != nullptr && nodes_.contains(*node)) operation.effect = Value::Object{};
  }
}

Result<bool> ErasedSeries::has_entry(std::string_view key) const {
  if (nodes_.empty() || !key.starts_with(state::domain_prefix(series::kDomain))) return false;
  BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
  return nodes_.contains(series::node_of_entry(entry.key));
}

}  // namespace braid::engine
