// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/element_creator.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/runtime/graph/derived_ids.h"

namespace braid::runtime {

ElementCreator::ElementCreator(Context& context, const algebra::Create::Element& element,
                               bool rejects_nulls)
    : context_(context),
      element_(element),
      rejects_nulls_(rejects_nulls),
      derived_ids_(rejects_nulls ? context.graph.changes().derived_ids.get() : nullptr),
      kind_{element.labels},
      types_(TypeKeeper::of(context)) {
  if (!element.properties || element.properties->kind != Expression::Kind::map) return;
  const std::vector<std::string>& names = element.properties->names;
  names_.reserve(names.size());
  for (std::size_t i = 0; i < names.size(); ++i)
    names_.emplace_back(GraphWriter::PropertyName{names[i]}, i);
  // Of equal names the last one counts.
  std::sort(names_.begin(), names_.end(), [](const auto& left, const auto& right) {
    return std::pair(left.first.text, right.second) < std::pair(right.first.text, left.second);
  });
  const auto is_same = [](const auto& left, const auto& right) {
    return left.first.text == right.first.text;
  };
  names_.erase(std::unique(names_.begin(), names_.end(), is_same), names_.end());
}

Status ElementCreator::evaluate(const Batch& rows) {
  if (element_.dynamic_labels) {
    BRAID_ASSIGN(dynamic_labels_, context_.evaluator.evaluate(*element_.dynamic_labels, rows));
  }
  if (!element_.properties) return Unit{};
  const Expression& map = *element_.properties;
  const auto parts = names_.empty() ? std::span(&map, 1) : std::span(map.operands);
  BRAID_ASSIGN(values_, located(context_.evaluator.evaluate(parts, rows), map.span));
  return Unit{};
}

Result<Element> ElementCreator::write(std::size_t row, Element source, Element target) {
  if (element_.is_edge && (source == kNoElement || target == kNoElement)) {
    return datum::fault("SemanticError", "InvalidArgumentValue",
                        "an end of the new relationship is null; filter such rows out first");
  }
  std::vector<std::string> labels;
  if (dynamic_labels_ != nullptr) {
    labels = element_.labels;
    const Datum more = (*dynamic_labels_)[row];
    BRAID_TRY(context_.budget.step(more.total_bytes() / sizeof(Datum)));
    for (const Datum& label : more.elements()) labels.emplace_back(label.text());
  }
  GraphWriter::NewRows of_row{labels};
  BRAID_ASSIGN(const Element created, add_row(labels.empty() ? kind_ : of_row, source, target));
  if (rejects_nulls_)
    context_.writer->add_to_pattern(created, labels.empty() ? element_.labels : labels);
  if (derived_ids_ != nullptr) derived_ids_->add_row(created, element_.is_undirected);
  for (auto& [name, column] : names_) BRAID_TRY(assign(created, name, (*values_[column])[row]));
  if (!names_.empty() || values_.empty()) return created;
  const Datum map = (*values_.front())[row];
  if (!map.is(Type::map)) return datum::wrong_type("a pattern", "a Map of properties", map);
  Datum::Map entries;
  const bool may_be_element = map.find("@id") != nullptr;
  if (may_be_element) types_.remove_element_members(element_.origin, entries = map.entries());
  for (const auto& [text, value] : may_be_element ? entries : map.entries()) {
    GraphWriter::PropertyName name{text};
    BRAID_TRY(assign(created, name, value));
  }
  return created;
}

Result<Element> ElementCreator::add_row(GraphWriter::NewRows& kind, Element source,
                                        Element target) {
  GraphWriter& writer = *context_.writer;
  writer.set_span(element_.span);
  return element_.is_edge ? writer.create_edge(kind, source, target, element_.is_undirected)
                          : writer.create_node(kind);
}

Status ElementCreator::assign(Element created, GraphWriter::PropertyName& name, Datum value) {
  if (types_.applies_to(element_.origin)) {
    const TypeKeeper::Origin origin = member_of(element_.origin, name.text);
    BRAID_ASSIGN(value, rejects_nulls_ ? types_.keep_in_pattern(origin, created, name.text, value)
                                       : types_.keep(origin, created, name.text, value));
  }
  if (rejects_nulls_ && !datum::compare(datum::Comparison::equal, value, value).value_or(false)) {
    return datum::fault("SemanticError", "MergeReadOwnWrites",
                        fmt::format("MERGE can never match the property {}, which is null or "
                                    "NaN; assign it with SET instead",
                                    name.text));
  }
  if (rejects_nulls_) context_.writer->add_to_pattern(name.text, value);
  if (!value.is_null()) ++context_.writer->counts().properties_set;
  BRAID_TRY(context_.writer->write_property(created, name, std::move(value)));
  if (derived_ids_ != nullptr) derived_ids_->add_property(name.text);
  return Unit{};
}

bool ElementCreator::may_have_successor() {
  if (element_.is_edge || element_.dynamic_labels || !element_.properties ||
      !context_.source.successor_of)
    return false;
  const Expression& map = *element_.properties;
  const bool is_constant = map.kind == Expression::Kind::literal && map.value.is(Type::map);
  const auto is_given = [&](const std::string& name) {
    if (is_constant) return map.value.find(name) != nullptr;
    return std::ranges::any_of(names_, [&](const auto& each) { return each.first.text == name; });
  };
  for (const schema::NodeType& type : context_.graph.schema().node_types()) {
    for (table::DeclaredKey& key : table::declared_keys({&type})) {
      const bool has_label = std::ranges::count(element_.labels, key.label) +
                                 std::ranges::count(element_.labels, type.name) >
                             0;
      if (has_label && std::ranges::all_of(key.properties, is_given))
        keys_.emplace_back(type.id, std::move(key));
    }
  }
  return !keys_.empty();
}

Datum::Map ElementCreator::given_values(std::size_t row) const {
  Datum::Map given = names_.empty() ? element_.properties->value.entries() : Datum::Map();
  for (const auto& [name, column] : names_) given.emplace_back(name.text, (*values_[column])[row]);
  for (auto& [name, value] : given)
    value = types_.in_column(member_of(element_.origin, name), element_.labels, name, value);
  return given;
}

Result<bool> ElementCreator::fits(Element node, const Datum::Map& given,
                                  const table::DeclaredKey& key) {
  if (node == kNoElement || context_.graph.changes().is_deleted(node)) return false;
  for (const std::string& label : element_.labels) {
    BRAID_ASSIGN(const bool has_it, context_.graph.has_label(node, label));
    if (!has_it) return false;
  }
  for (const auto& [name, value] : given) {
    if (std::ranges::count(key.properties, name) > 0) continue;
    BRAID_ASSIGN(const Datum own, context_.graph.property(node, name));
    if (!datum::compare(datum::Comparison::equal, own, value).value_or(false)) return false;
  }
  return true;
}

Result<Element> ElementCreator::successor(std::size_t row) {
  const Datum::Map given = given_values(row);
  const auto value_of = [&](const std::string& name) -> const Datum& {
    return std::ranges::find_if(given, [&](const auto& each) { return each.first == name; })
        ->second;
  };
  for (const auto& [nodes, key] : keys_) {
    std::vector<Value> values;
    for (const std::string& name : key.properties) {
      BRAID_ASSIGN(values.emplace_back(), context_.graph.to_value(value_of(name)));
    }
    BRAID_ASSIGN(const auto id,
                 context_.source.successor_of(
                     nodes, table::alias_hash(context_.request.hash_salt, key, values)));
    if (!id) continue;
    BRAID_ASSIGN(const Element node, context_.graph.table(nodes).find(*id));
    BRAID_ASSIGN(const bool is_match, fits(node, given, key));
    if (!is_match) continue;
    for (const std::string& name : key.properties)
      BRAID_TRY(context_.writer->add_alias(node, name, value_of(name)));
    return node;
  }
  return kNoElement;
}

void ElementCreator::end_pattern() {
  if (rejects_nulls_) context_.writer->end_pattern();
  if (derived_ids_ != nullptr) derived_ids_->end_pattern();
}

}  // namespace braid::runtime
