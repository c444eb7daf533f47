// SPDX-License-Identifier: Apache-2.0
// apoc.create.*.
#include <set>

#include "query/apoc/routine.h"
#include "query/runtime/stages/type_keeper.h"

namespace braid::apoc {
namespace {

using algebra::ValueOrigin;
using runtime::GraphWriter;
using runtime::TypeKeeper;

ValueOrigin origin_of(const Routine& call, std::size_t argument) {
  return argument < call.origins.size() ? call.origins[argument] : ValueOrigin();
}

Status assign_all(Routine& call, Element element, const Datum& properties,
                  const ValueOrigin& origin) {
  if (properties.is_null()) return Unit{};
  if (!properties.is(Type::map))
    return wrong_type("the procedure", "a Map of properties", properties);
  for (const auto& [text, value] : properties.entries()) {
    GraphWriter::PropertyName name{text};
    BRAID_TRY(
        TypeKeeper::of(call.context()).set_property(member_of(origin, text), element, name, value));
  }
  return Unit{};
}

Status create_nodes(Routine& call, std::span<const Datum> maps) {
  BRAID_ASSIGN(const Names labels, names_in(call[0]));
  for (std::size_t i = 0; i < maps.size(); ++i) {
    GraphWriter::NewRows kind{labels};
    BRAID_ASSIGN(const Element node, call.writer().create_node(kind));
    BRAID_TRY(assign_all(call, node, maps[i], element_of(origin_of(call, 1), i)));
    BRAID_TRY(call.emit({node_value(node)}));
  }
  return Unit{};
}

Status create_relationship(Routine& call) {
  BRAID_ASSIGN(const Names type, names_in(call[1]));
  if (call[0].is_null() || call[3].is_null() || type.empty())
    return invalid_argument(
        "an end or the type of the new relationship is null; filter such rows out first");
  GraphWriter::NewRows kind{type};
  BRAID_ASSIGN(const Element edge, call.writer().create_edge(kind, call[0].bits(), call[3].bits()));
  BRAID_TRY(assign_all(call, edge, call[2], origin_of(call, 2)));
  return call.emit({edge_value(edge)});
}

enum class LabelEdit : std::uint8_t { add, remove, replace };

template <LabelEdit Edit>
Status edit_labels(Routine& call) {
  if (call[1].is_null()) return invalid_argument("the labels are null; pass a list");
  BRAID_ASSIGN(const Names labels, names_in(call[1]));
  BRAID_ASSIGN(const auto nodes, call.elements_in(call[0], Type::node));
  for (const Element node : nodes) {
    BRAID_TRY(call.budget.step(labels.size()));
    BRAID_TRY(TypeKeeper::of(call.context()).set_labels(node, labels, Edit != LabelEdit::remove));
    if (Edit == LabelEdit::replace) {
      const std::set<std::string_view> kept(labels.begin(), labels.end());
      BRAID_ASSIGN(Names others, call.labels(node));
      std::erase_if(others, [&kept](const std::string& label) { return kept.contains(label); });
      BRAID_TRY(call.writer().set_labels(node, others, false));
    }
    BRAID_TRY(call.emit({node_value(node)}));
  }
  return Unit{};
}

/// Without `values`, it removes the properties.
Status edit_properties(Routine& call, Type type, std::optional<std::span<const Datum>> values) {
  BRAID_ASSIGN(const Names keys, names_in(call[1]));
  if (values && values->size() != keys.size())
    return invalid_argument("give as many values as keys");
  BRAID_ASSIGN(const auto elements, call.elements_in(call[0], type));
  for (const Element element : elements) {
    BRAID_TRY(call.budget.step(keys.size()));
    for (std::size_t i = 0; i < keys.size(); ++i) {
      GraphWriter::PropertyName name{keys[i]};
      const bool is_single = !values || values->data() == &call[2];
      const ValueOrigin origin = is_single ? origin_of(call, 2) : element_of(origin_of(call, 2), i);
      BRAID_TRY(TypeKeeper::of(call.context())
                    .set_property(origin, element, name, values ? (*values)[i] : Datum()));
    }
    BRAID_TRY(call.emit({Datum::packed(type, element)}));
  }
  return Unit{};
}

}  // namespace

Procedures create_procedures() {
  using Field = algebra::ProcedureSignature::Field;
  const Field labels{"labels", Type::list};
  const Field keys{"keys", Type::list};
  const Field props{"props", Type::map};
  const Field node{"node", Type::node};
  const Field rel{"rel", Type::edge};
  Procedures out = {
      define({"apoc.create.node", {labels, props}, 2, {node}},
             [](Routine& call) { return create_nodes(call, {&call[1], 1}); }),
      define({"apoc.create.nodes", {labels, {"props", Type::list}}, 2, {node}},
             [](Routine& call) { return create_nodes(call, items_of(call[1])); }),
      define({"apoc.create.relationship",
              {{"from", Type::node}, {"relType", Type::string}, props, {"to", Type::node}},
              4,
              {rel}},
             create_relationship),
      define({"apoc.create.addLabels", {{"nodes"}, labels}, 2, {node}},
             edit_labels<LabelEdit::add>),
      define({"apoc.create.removeLabels", {{"nodes"}, labels}, 2, {node}},
             edit_labels<LabelEdit::remove>),
      define({"apoc.create.setLabels", {{"nodes"}, labels}, 2, {node}},
             edit_labels<LabelEdit::replace>)};
  for (const Field& result : {node, rel}) {
    const Type type = result.type;
    const std::string stem = type == Type::node ? "Propert" : "RelPropert";
    const Field targets{result.name + "s"};
    out.push_back(define(
        {"apoc.create.set" + stem + "y", {targets, {"key", Type::string}, {"value"}}, 3, {result}},
        [type](Routine& call) { return edit_properties(call, type, std::span(&call[2], 1)); }));
    out.push_back(define(
        {"apoc.create.set" + stem + "ies", {targets, keys, {"values", Type::list}}, 3, {result}},
        [type](Routine& call) { return edit_properties(call, type, items_of(call[2])); }));
    out.push_back(
        define({"apoc.create.remove" + stem + "ies", {targets, keys}, 2, {result}},
               [type](Routine& call) { return edit_properties(call, type, std::nullopt); }));
  }
  return out;
}

}  // namespace braid::apoc
