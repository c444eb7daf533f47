// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/schema_successor.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/convert.h"
#include "storage/schema/evolution.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/parser.h"
#include "txn/migration/outdated_vectors.h"

namespace braid::merge {
namespace {

Result<bool> has_rows(const table::Image& image, TableId table) {
  return image.scan_until(table, [](const table::StoredRow&) { return base::Visit::kStop; });
}

Error cannot_change(std::string message, const schema::RecordType& type, std::string remedy,
                    const SourceSpan& span) {
  return Error(ErrorCode::unsupported, std::move(message))
      .with("code", "OG-MF-106")
      .with("type", type.name)
      .with("remedy", std::move(remedy))
      .at(span);
}

/// The positions in `after` of the properties that cannot read their stored values.
std::vector<std::size_t> retyped_properties(const schema::RecordType& before,
                                            const schema::RecordType& after) {
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < after.properties.size(); ++i) {
    const schema::Property* const was = before.property(after.properties[i].id);
    if (was != nullptr && !columnar::is_readable_as(was->type, after.properties[i].type))
      positions.push_back(i);
  }
  return positions;
}

/// `unsupported` unless each retyped property is widened, or is null in all rows.
Status check_retyped(const history::Store& store, const table::Image& image,
                     const schema::RecordType& before, const schema::RecordType& after,
                     std::vector<std::size_t> retyped) {
  std::erase_if(retyped, [&](std::size_t i) {
    const schema::Property& property = after.properties[i];
    return columnar::is_widening(before.property(property.id)->type, property.type);
  });
  if (retyped.empty()) return Unit{};
  return image.uncached().scan(before.id, [&](const table::StoredRow& stored) -> Status {
    for (const std::size_t i : retyped) {
      const schema::Property& property = after.properties[i];
      const std::size_t was = *before.property_index(property.id);
      if (stored.row.values[was].is_null()) continue;
      return cannot_change(
                 fmt::format("{}.{} cannot change from {} to {} while it has values", after.name,
                             property.name, to_string(before.properties[was].type),
                             to_string(property.type)),
                 after,
                 "add a property of the new type, copy the values with SET, then drop this one and "
                 "rename the new one with @rename_from(\"NAME\")",
                 property.span)
          .with("field", property.name)
          .with("id", stored.row.id);
    }
    return store.step_row();
  });
}

/// `after` continues the ids of `before`. Replaces those of `ids` that cannot continue.
Status renumber(const history::Store& store, const table::Image& image,
                const schema::RecordType& before, const schema::RecordType& after,
                const schema::Schema& later, schema::StableIds::OfType& ids,
                std::uint64_t& next_id) {
  const std::vector<std::size_t> retyped = retyped_properties(before, after);
  const bool keeps_key = schema::keeps_ids(before, after, later);
  if (keeps_key && retyped.empty()) return Unit{};
  BRAID_ASSIGN(const bool is_in_use, has_rows(image, before.id));
  if (!is_in_use) ids.id = TableId{next_id++};
  if (is_in_use && !keeps_key) {
    return cannot_change(
        fmt::format("the key of {} cannot change while it has rows, because their ids would change",
                    after.name),
        after,
        "add a type with the new key, copy the rows with export and load, then drop this type",
        after.span);
  }
  BRAID_TRY(check_retyped(store, image, before, after, retyped));
  const auto needs_id = [&](std::size_t i) {
    return !is_in_use || std::ranges::binary_search(retyped, i);
  };
  // The members of a key are ordered by their ids, so all after a retyped one get new ids too.
  bool is_key_moved = false;
  for (const schema::Member& member : after.key) {
    if (!keeps_key || member.kind != schema::Member::Kind::property) continue;
    is_key_moved = is_key_moved || needs_id(member.property);
    if (is_key_moved) ids.properties[member.property] = PropertyId{next_id++};
  }
  for (std::size_t i = 0; i < ids.properties.size(); ++i) {
    if (needs_id(i) && !(keeps_key && after.is_key_member(i)))
      ids.properties[i] = PropertyId{next_id++};
  }
  return Unit{};
}

/// Merges and diffs find a property that got a new id by its name, so that must be unambiguous.
Status check_counterparts(const schema::RecordType& before, const schema::RecordType& after) {
  const schema::Pairing pairing = schema::pair_properties(before, after);
  for (std::size_t i = 0; i < pairing.size(); ++i) {
    const schema::Property& property = after.properties[i];
    const schema::Property* const was = schema::previous_property(before, property);
    if (was == nullptr || after.property(was->id) != nullptr ||
        !columnar::is_widening(was->type, property.type) ||
        pairing[i] == before.property_index(was->id))
      continue;
    return cannot_change(fmt::format("{}.{} cannot be renamed and widened in one step, because "
                                     "another property has one of its names",
                                     after.name, property.name),
                         after, "apply the new names first, then the new types", property.span)
        .with("field", property.name);
  }
  return Unit{};
}

}  // namespace

bool is_conversion_to(const history::CommitView& target, std::string_view text) {
  if (!target.image.schema().is_schemaless()) return false;
  const Result<schema::Document> document = schema::parse(text);
  return document && !document->is_schemaless;
}

Result<std::shared_ptr<const schema::Catalog>> next_catalog(const history::Store& store,
                                                            const history::CommitView& target,
                                                            std::string_view text) {
  const std::shared_ptr<const schema::Catalog>& current = target.version().catalog;
  // No type continues a schemaless table, whatever its name.
  const schema::Catalog* const previous = is_conversion_to(target, text) ? nullptr : current.get();
  BRAID_ASSIGN(const schema::Catalog given,
               schema::make_catalog(text, {previous, target.root->catalogs->next_id()}));
  BRAID_ASSIGN(const schema::Catalog catalog,
               given.with_named(schema::with_inherited_plan(current->schema(), given.schema()),
                                given.next_id()));
  if (catalog.text() == current->text()) return current;
  if (!current->schema().is_schemaless() && catalog.schema().is_schemaless()) {
    return Error(ErrorCode::unsupported, "a typed graph cannot become schemaless")
        .with("remedy", "create a new graph with init, and load the rows into it");
  }
  schema::StableIds ids = catalog.ids();
  std::size_t index = 0;
  for (const schema::TypeRef type : schema::types_of(catalog.schema())) {
    schema::StableIds::OfType& of_type =
        index < ids.nodes.size() ? ids.nodes[index] : ids.edges[index - ids.nodes.size()];
    ++index;
    const schema::RecordType* const before = table::type_of(current->schema(), type->id);
    if (before == nullptr) continue;
    BRAID_TRY(renumber(store, target.image, *before, *type.record, catalog.schema(), of_type,
                       ids.next_id));
  }
  BRAID_ASSIGN(schema::Schema schema, schema::resolve(catalog.schema().document()));
  BRAID_ASSIGN(schema::Catalog made, schema::Catalog::make(std::move(schema), ids));
  for (const schema::TypeRef type : schema::types_of(made.schema())) {
    if (const schema::RecordType* const before = table::type_of(current->schema(), type->id))
      BRAID_TRY(check_counterparts(*before, *type.record));
  }
  BRAID_ASSIGN(auto next,
               with_inherited_models(target.version(),
                                     std::make_shared<const schema::Catalog>(std::move(made))));
  return next->text() == current->text() ? current : next;
}

}  // namespace braid::merge
