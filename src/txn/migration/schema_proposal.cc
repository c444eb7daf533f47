// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/schema_proposal.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/random.h"
#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/printer.h"
#include "storage/schema/schema.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/spill_map.h"
#include "txn/migration/converted_value.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

using columnar::ScalarKind;

/// In the order of preference.
const std::vector<columnar::PropertyType>& proposable_types() {
  static const auto kTypes = [] {
    using enum ScalarKind;
    std::vector<columnar::PropertyType> types;
    for (const columnar::Shape shape : {columnar::Shape::scalar, columnar::Shape::list}) {
      for (const ScalarKind kind : {string, i64, u64, f64, boolean, date, date_time})
        types.push_back({.kind = kind, .shape = shape, .enum_values = {}});
    }
    for (const ScalarKind kind : {blob, json}) types.push_back({.kind = kind, .enum_values = {}});
    return types;
  }();
  return kTypes;
}

/// How many of a property's values each of proposable_types() holds.
class PropertySurvey {
 public:
  void add(const Value& value) {
    ++values_;
    for (std::size_t i = 0; i < scores_.size(); ++i) {
      const auto converted = convert_value(value, proposable_types()[i]);
      if (!converted) continue;
      ++scores_[i].held;
      if (converted->is_exact) ++scores_[i].exact;
      if (!converted->is_exact && proposable_types()[i].kind == ScalarKind::date_time)
        scores_[i].has_instants = true;
    }
  }
  /// Decides among the types that hold the values equally well.
  void prefer(ScalarKind kind, bool is_list) {
    for (std::size_t i = 0; i < scores_.size(); ++i) {
      const columnar::PropertyType& type = proposable_types()[i];
      scores_[i].is_preferred =
          type.kind == kind && (type.shape == columnar::Shape::list) == is_list;
    }
  }

  std::uint64_t values() const { return values_; }
  const columnar::PropertyType& type() const { return proposable_types()[best()]; }
  std::uint64_t misfits() const { return values_ - scores_[best()].held; }
  std::uint64_t changed() const { return scores_[best()].held - scores_[best()].exact; }

 private:
  struct Score {
    std::uint64_t held = 0;
    /// A declaration needs this type.
    bool is_preferred = false;
    std::uint64_t exact = 0;
    bool has_instants = false;
    friend auto operator<=>(const Score&, const Score&) = default;
  };
  std::size_t best() const {
    return static_cast<std::size_t>(std::ranges::max_element(scores_) - scores_.begin());
  }

  std::uint64_t values_ = 0;
  std::vector<Score> scores_ = std::vector<Score>(proposable_types().size());
};

/// The rows with one set of labels, or with one edge type.
struct TypeSurvey {
  /// Empty if no type can hold them.
  std::string name;
  std::uint64_t rows = 0;
  /// Of nodes: counts from 1 in the order of their first rows.
  std::size_t number = 0;
  std::map<std::string, PropertySurvey> properties;
  /// The size of each vector that an index computes.
  std::map<std::string, std::uint32_t> computed;
  std::set<std::pair<const TypeSurvey*, const TypeSurvey*>> endpoints;
};

/// Asks the resolver, which knows the reserved names.
bool is_property_word(const std::string& name, bool is_edge) {
  return base::is_identifier(name) &&
         schema::make_catalog((is_edge ? "node N {} edge E: N -> N {" : "node N {") + name +
                              ": Bool}")
             .ok();
}

void prefer_declared_type(const schema::NamedDeclaration& declaration, PropertySurvey& property) {
  if (declaration.kind == schema::NamedDeclaration::Kind::vector)
    property.prefer(ScalarKind::f64, true);
  if (declaration.types.empty() || property.values() > 0) return;
  using enum schema::ValueType::Kind;
  constexpr std::array kKinds = {
      std::pair(boolean, ScalarKind::boolean), std::pair(string, ScalarKind::string),
      std::pair(integer, ScalarKind::i64),     std::pair(floating, ScalarKind::f64),
      std::pair(date, ScalarKind::date),       std::pair(zoned_date_time, ScalarKind::date_time)};
  for (const auto& [declared, stored] : kKinds) {
    if (declared == declaration.types.front().kind)
      property.prefer(stored, declaration.types.front().is_list);
  }
}

bool lacks_property_type(const schema::ValueType& type) {
  using enum schema::ValueType::Kind;
  constexpr schema::ValueType::Kind kKinds[] = {local_time, zoned_time, local_date_time, duration,
                                                point};
  return std::ranges::count(kKinds, type.kind) > 0;
}

class SchemaProposer {
  using Labels = std::vector<std::string>;
  using Surveys = std::map<Labels, TypeSurvey>;

 public:
  SchemaProposer(const history::Store& store, const table::Image& image)
      : store_(store), image_(image.uncached()), memory_(store) {}

  Result<std::string> run() {
    BRAID_TRY(survey_rows());
    const schema::NamedList& named = image_.schema().document().named;
    for (const schema::NamedDeclaration& declaration : named) BRAID_TRY(make_room_for(declaration));
    name_node_types();
    BRAID_TRY(declare_nodes());
    BRAID_TRY(declare_edges());
    schema::NamedList kept;
    for (const schema::NamedDeclaration& declaration : named) {
      BRAID_TRY(store_.poll());
      document_.named = {declaration};
      if (std::ranges::any_of(declaration.types, lacks_property_type)) {
        note(fmt::format("Omitted: {} names a type that no typed property has",
                         schema::heading_of(declaration)));
      } else if (const auto resolved = schema::resolve(document_)) {
        kept.push_back(declaration);
      } else {
        note("Omitted: " + resolved.error().message());
      }
    }
    document_.named = std::move(kept);
    return notes_ + (notes_.empty() ? "" : "\n") + schema::print(document_);
  }

 private:
  /// Names come from the data, and a line end in one would end the comment.
  void note(const std::string& text) { notes_ += "// " + base::printable(text) + '\n'; }

  Result<PropertySurvey*> property_of(TypeSurvey& type, const std::string& name) {
    constexpr std::size_t kPropertyBytes = 2048;
    const auto [property, is_new] = type.properties.try_emplace(name);
    if (is_new) BRAID_TRY(memory_.grow(kPropertyBytes + 3 * name.size()));
    return &property->second;
  }

  Result<TypeSurvey*> survey(Surveys& types, const table::RowImage& row) {
    BRAID_TRY(store_.step_row());
    TypeSurvey& type = types[table::labels_or_type(row)];
    if (++type.rows == 1)
      BRAID_TRY(memory_.grow(4 * (sizeof(type) + base::memory_of(row.values.front()))));
    const Value::Object& properties = table::schemaless_properties(row);
    for (std::size_t i = 0; i < properties.names.size(); ++i) {
      BRAID_ASSIGN(PropertySurvey* const property, property_of(type, properties.names[i]));
      property->add(properties.values[i]);
    }
    return &type;
  }

  Status survey_rows() {
    table::SpillMap numbers(store_.env.random.u64(), write::working_bytes(store_) / 2);
    history::Charge number_memory(store_);
    std::vector<const TypeSurvey*> by_number{nullptr};
    const auto add_node = [&](const table::StoredRow& node) -> Status {
      BRAID_ASSIGN(TypeSurvey* const type, survey(nodes_, node.row));
      if (type->number == 0) {
        type->number = by_number.size();
        by_number.push_back(type);
      }
      BRAID_TRY(numbers.set({{}, node.row.id}, type->number));
      return write::grow_to(number_memory, numbers.memory_bytes());
    };
    BRAID_TRY(image_.scan(image_.schema().node_types().front().id, add_node));
    return image_.scan(
        image_.schema().edge_types().front().id, [&](const table::StoredRow& edge) -> Status {
          BRAID_ASSIGN(TypeSurvey* const type, survey(edges_, edge.row));
          BRAID_ASSIGN(const std::uint64_t from, numbers.get({{}, edge.row.src}));
          BRAID_ASSIGN(const std::uint64_t to, numbers.get({{}, edge.row.dst}));
          const bool is_new = type->endpoints.emplace(by_number[from], by_number[to]).second;
          return memory_.grow(is_new ? 2 * sizeof(schema::Endpoints) : 0);
        });
  }

  /// Adds the labels and properties of a declaration that no row has yet.
  Status make_room_for(const schema::NamedDeclaration& declaration) {
    Surveys& types = declaration.is_edge ? edges_ : nodes_;
    for (const std::string& label : declaration.labels) {
      BRAID_TRY(store_.poll());
      const auto has_label = [&](const Surveys::value_type& entry) {
        return std::ranges::binary_search(entry.first, label);
      };
      if (!declaration.is_edge && std::ranges::none_of(types, has_label))
        types.try_emplace({label});
      for (Surveys::value_type& entry : types) {
        if (!has_label(entry)) continue;
        for (const std::string& name : declaration.properties) {
          BRAID_ASSIGN(PropertySurvey* const property, property_of(entry.second, name));
          prefer_declared_type(declaration, *property);
        }
        if (!declaration.computes_vectors()) continue;
        entry.second.computed.emplace(declaration.properties.front(), declaration.dimensions);
        BRAID_ASSIGN(PropertySurvey* const text,
                     property_of(entry.second, declaration.embed_source));
        text->prefer(ScalarKind::string, false);
      }
    }
    return Unit{};
  }

  /// Each set of labels takes its rarest free label. Small sets have fewer choices and go first.
  void name_node_types() {
    std::map<std::string, std::size_t> uses;
    std::multimap<std::size_t, Surveys::value_type*> by_size;
    for (Surveys::value_type& entry : nodes_) {
      for (const std::string& label : entry.first) ++uses[label];
      if (std::ranges::all_of(entry.first, base::is_identifier))
        by_size.emplace(entry.first.size(), &entry);
    }
    for (const auto& [size, entry] : by_size) {
      const auto rarest = std::ranges::min_element(
          entry->first, {}, [&](const std::string& label) { return uses[label]; });
      if (size == 0 || uses[*rarest] == SIZE_MAX) continue;
      entry->second.name = *rarest;
      uses[*rarest] = SIZE_MAX;
    }
  }

  Result<std::vector<schema::PropertyDeclaration>> properties_of(const TypeSurvey& type,
                                                                 bool is_edge) {
    std::vector<schema::PropertyDeclaration> out;
    for (const auto& [name, property] : type.properties) {
      BRAID_TRY(store_.step_row());
      if (!is_property_word(name, is_edge)) {
        note(fmt::format("Omitted: {}.{} is not a valid name; copy its values to another property",
                         type.name, name));
        continue;
      }
      schema::PropertyDeclaration& declared = out.emplace_back();
      declared.name.text = name;
      declared.type.kind = property.type().kind;
      declared.type.shape = property.type().shape;
      declared.type.nullable = property.values() < type.rows || type.rows == 0;
      if (const auto vector = type.computed.find(name); vector != type.computed.end()) {
        declared.type.kind = ScalarKind::f32;
        declared.type.shape = columnar::Shape::vector;
        declared.type.vector_size = vector->second;
        declared.type.nullable = true;
      }
      if (property.misfits() + property.changed() == 0) continue;
      note(fmt::format(
          "{}.{}: of {} values, {} would lose their type or precision, and {} do not fit",
          type.name, name, property.values(), property.changed(), property.misfits()));
    }
    return out;
  }

  Status declare_nodes() {
    std::set<std::string> interfaces;
    for (const auto& [labels, type] : nodes_) {
      if (type.name.empty()) {
        note(fmt::format(
            "Omitted: the nodes ({}) need valid labels, and one that names no other type",
            fmt::join(labels, ":")));
        continue;
      }
      schema::NodeDeclaration node;
      node.name.text = type.name;
      for (const std::string& label : labels) {
        if (label == type.name) continue;
        node.interfaces.push_back({label, {}});
        if (interfaces.insert(label).second)
          document_.declarations.emplace_back(schema::InterfaceDeclaration{{label, {}}, {}});
      }
      BRAID_ASSIGN(node.properties, properties_of(type, false));
      document_.declarations.emplace_back(std::move(node));
    }
    return Unit{};
  }

  Status declare_edges() {
    std::set<std::string> folded;
    for (auto& [labels, type] : edges_) {
      type.name = labels.front();
      std::set<std::pair<std::string, std::string>> pairs;
      for (const auto& [from, to] : type.endpoints) {
        if (from != nullptr && to != nullptr && !from->name.empty() && !to->name.empty())
          pairs.emplace(from->name, to->name);
      }
      if (pairs.empty() || pairs.size() > schema::kEdgePairsMax) {
        note(fmt::format("Omitted: the edges {} join {} pairs of node types", type.name,
                         pairs.size()));
      } else if (!base::is_identifier(type.name) ||
                 !folded.insert(base::lower_case(type.name)).second) {
        note(fmt::format(
            "Omitted: the edges {} need a valid name that differs from others in more than case",
            type.name));
      } else {
        schema::EdgeDeclaration edge;
        edge.name.text = type.name;
        for (const auto& [from, to] : pairs) edge.endpoints.push_back({{from, {}}, {to, {}}});
        BRAID_ASSIGN(edge.properties, properties_of(type, true));
        document_.declarations.emplace_back(std::move(edge));
      }
    }
    return Unit{};
  }

  const history::Store& store_;
  const table::Image image_;
  history::Charge memory_;
  Surveys nodes_;
  Surveys edges_;
  schema::Document document_;
  std::string notes_;
};

}  // namespace

Result<std::string> propose_schema(const history::Store& store, const table::Image& image) {
  if (image.schema().is_schemaless()) return SchemaProposer(store, image).run();
  return schema::print(image.schema().document());
}

}  // namespace braid::merge
