// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/vector_models.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "storage/schema/load_declaration.h"

namespace braid::schema {
namespace {

/// Of the property's `@embed`, if it has one. An empty model removes the record.
void set_record(PropertyDeclaration& property, const std::string& model) {
  for (Annotation& annotation : property.annotations) {
    if (annotation.name.text != "embed") continue;
    std::erase_if(annotation.named_arguments,
                  [](const NamedArgument& named) { return named.name.text == "recorded"; });
    if (!model.empty()) annotation.named_arguments.push_back({{"recorded", {}}, model, {}});
  }
}

/// The annotation may be that of an interface, and then concerns all types that implement it.
void record_in_annotation(const NodeType& type, const Embed& embed, const std::string& model,
                          Document& document) {
  const auto record = [&](auto& declaration) {
    for (PropertyDeclaration& property : declaration.properties) {
      if (property.name.text == type.properties[embed.property].name) set_record(property, model);
    }
  };
  for (std::size_t i = 0; i < document.declarations.size(); ++i) {
    const auto* const node = std::get_if<NodeDeclaration>(&document.declarations[i]);
    const auto* const shared = std::get_if<InterfaceDeclaration>(&document.declarations[i]);
    if ((node != nullptr && node->name.text == type.name) ||
        (shared != nullptr && std::ranges::count(type.interfaces, shared->name.text) > 0))
      std::visit(record, document.declarations.edit(i));
  }
}

bool has_same_nodes(const NamedDeclaration& one, const NamedDeclaration& other) {
  return std::ranges::find_first_of(one.labels, other.labels) != one.labels.end();
}

/// Indexes that hold some of the same vectors have one model.
void record_in_indexes(const NamedDeclaration& index, const std::string& model, NamedList& named) {
  for (std::size_t i = 0; i < named.size(); ++i) {
    if (named[i].computes_vectors() && named[i].properties == index.properties &&
        has_same_nodes(named[i], index))
      named.edit(i).recorded_model = model;
  }
}

}  // namespace

Result<std::shared_ptr<const Catalog>> with_models(std::shared_ptr<const Catalog> catalog,
                                                   const ModelChoice& choose) {
  Document document = catalog->schema().document();
  bool is_changed = false;
  for (const NodeType& type : catalog->schema().node_types()) {
    for (const Embed& embed : type.embeds) {
      if (!embed.declared_model().empty()) continue;
      const std::string model = choose(type, embed);
      if (model == embed.model) continue;
      is_changed = true;
      if (embed.index != nullptr) {
        record_in_indexes(*embed.index, model, document.named);
      } else {
        record_in_annotation(type, embed, model, document);
      }
    }
  }
  if (!is_changed) return catalog;
  BRAID_ASSIGN(Schema schema, resolve(std::move(document)));
  BRAID_ASSIGN(Catalog made, Catalog::make(std::move(schema), catalog->ids()));
  return std::make_shared<const Catalog>(std::move(made));
}

NamedDeclaration without_record(NamedDeclaration declaration) {
  declaration.recorded_model.clear();
  return declaration;
}

Document without_records(Document document) {
  const auto clear = [](auto& declaration) {
    for (PropertyDeclaration& property : declaration.properties) set_record(property, {});
  };
  for (std::size_t i = 0; i < document.declarations.size(); ++i)
    std::visit(clear, document.declarations.edit(i));
  for (std::size_t i = 0; i < document.named.size(); ++i) {
    if (!document.named[i].recorded_model.empty()) document.named.edit(i).recorded_model.clear();
  }
  return document;
}

bool differ_only_in_records(const Schema& one, const Schema& other) {
  if (differ_only_in_plans(one, other)) return true;
  const auto is_of_plan = [](const SchemaChange& change) {
    return change.before.starts_with("load ") || change.after.starts_with("load ");
  };
  // The changes show a type that was dropped and added again, and the texts show the interfaces.
  return std::ranges::all_of(list_changes(one, other), is_of_plan) &&
         without_records(one.document()).declarations ==
             without_records(other.document()).declarations;
}

std::vector<const Embed*> all_embeds(const NodeType& type) {
  std::vector<const Embed*> all;
  all.reserve(type.embeds.size());
  for (const Embed& embed : type.embeds) all.push_back(&embed);
  return all;
}

const Embed* embed_of_same_vector(std::span<const Embed* const> earlier, const Pairing& columns,
                                  const Embed& later) {
  const auto found = std::ranges::find_if(earlier, [&](const Embed* one) {
    return columns[later.property] == one->property && one->vector_field == later.vector_field &&
           (later.vector_field.empty() || has_same_nodes(*one->index, *later.index));
  });
  return found == earlier.end() ? nullptr : *found;
}

bool computes_alike(const Embed& earlier, const Pairing& columns, const Embed& later) {
  return columns[later.source] == earlier.source && earlier.text_field == later.text_field &&
         earlier.dimensions == later.dimensions &&
         (earlier.model == later.model || earlier.model.empty() || later.model.empty());
}

bool ends_computation(const Schema& earlier, const Schema& later) {
  for (const NodeType& type : earlier.node_types()) {
    const NodeType* const next = type.embeds.empty() ? nullptr : later.node_type(type.id);
    if (next == nullptr) continue;
    const Pairing columns = pair_properties(*next, type);
    for (const Embed& embed : type.embeds) {
      const Embed* const kept = embed_of_same_vector(all_embeds(*next), columns, embed);
      if (kept == nullptr || !computes_alike(*kept, columns, embed)) return true;
    }
  }
  return false;
}

}  // namespace braid::schema
