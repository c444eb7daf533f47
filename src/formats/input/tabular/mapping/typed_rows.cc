// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/typed_rows.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/columns/packed/text_page.h"
#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/endpoints.h"
#include "formats/input/tabular/mapping/frame_columns.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/units.h"
#include "formats/input/tabular/mapping/version_numbers.h"
#include "storage/schema/default_value.h"

namespace braid::tabular {
namespace {

class TypedRows {
 public:
  TypedRows(const schema::Schema& schema, const TypedTable& table, ImportIds& ids,
            const Columns& columns, load::Warnings& warnings)
      : schema_(schema),
        table_(table),
        header_(table.header),
        ids_(ids),
        columns_(columns),
        warnings_(warnings),
        units_(table.units),
        versions_(columns.size()) {}

  Status run(Chunk& chunk, const MappedRows& out) {
    for (bool is_first = true;; is_first = false) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) return check_guesses();
      if (header_.skips(row_)) continue;
      const Fault fault = row_.fault ? row_.fault : convert();
      if (fault && is_fatal_) return *fault;
      if (is_first && !fault && take_columns(chunk, out)) return Unit{};
      if (fault && out.bad_node) report_bad_node(out);
      if (!(fault ? out.bad(row_, *fault) : out.good(row_, out_))) return Unit{};
    }
  }

 private:
  using Fault = std::optional<Error>;

  /// How the rows of one type are read.
  struct Target {
    ColumnBinding binding;
    std::optional<EndpointReader> endpoints;
    /// Whether the key may be missing or invalid, or its text is needed.
    bool needs_key = false;
    PlanIndex clauses;
    /// By property.
    std::vector<schema::Guess> guesses;
    bool is_inferred = false;
    bool may_be_inferred = false;
  };

  /// The values of a column whose property is a String only for lack of values.
  struct FirstValues {
    ColumnProfile profile;
    std::optional<Error> first;
  };

  void add_first_value(std::size_t column, std::size_t index) {
    const schema::Property& property = out_.type().properties[index];
    const Cell& cell = row_.cells[column];
    if (table_.is_export && !columns_[column].type) return;
    if (header_.lacks(cell) || (cell.value.is<double>() && std::isnan(*cell.value.as<double>())))
      return;
    const auto [entry, is_new] = first_values_.try_emplace(&property);
    FirstValues& values = entry->second;
    if (is_new) values.profile.declare(header_.fields[column], columns_[column]);
    values.profile.add(cell, header_.fields[column], columns_[column], row_.line);
    if (values.first || values.profile.is_blank()) return;
    values.first = fault_at(
        column, empty_guess_problem(target_->clauses, out_.type(), index, header_.fields[column]));
  }

  /// One number does not show whether a column is text, so the whole chunk decides.
  Status check_guesses() const {
    for (std::size_t i = 0; i < header_.fields.size(); ++i)
      BRAID_TRY(refuse_versions(versions_[i], header_.fields[i], true));
    for (const auto& [property, values] : first_values_) {
      if (values.first &&
          schema::guess_word(values.profile.type()) != schema::guess_word(property->type))
        return *values.first;
    }
    return Unit{};
  }

  Error fault_at(std::size_t column, const load::ValueProblem& problem) const {
    return cell_error(table_.file, row_, header_.fields[column].column, row_.cells[column],
                      problem);
  }

  /// An error that concerns the whole input.
  Error fatal(const Error& error) {
    is_fatal_ = true;
    return error.with("file", table_.file).with("line", row_.line);
  }

  void report_bad_node(const MappedRows& out) const {
    if (row_.fault || target_ == nullptr) {
      if (header_.is_mixed || !header_.has_endpoints()) out.bad_node({});
    } else if (!out_.is_edge) {
      out.bad_node(bad_node_of_row(target_->binding, columns_, row_));
    }
  }

  Fault convert() {
    if (target_ == nullptr || header_.has_row_types() || header_.is_mixed) {
      if (Fault fault = select_type()) return fault;
    }
    const ColumnBinding& binding = target_->binding;
    out_.line = row_.line;
    out_.byte = row_.byte;
    out_.assigned.clear();
    out_.id.reset();
    for (const std::size_t column : binding.unknown) {
      if (is_redundant(column)) continue;
      return fatal(binding.unknown_column(header_.fields[column], target_->is_inferred));
    }
    if (auto& endpoints = target_->endpoints) {
      if (Fault fault = endpoints->read(row_, out_)) return fault;
    }
    if (Fault fault = read_properties()) return fault;
    if (!out_.is_edge && !header_.labels.empty()) {
      if (Fault fault = store_labels()) return fault;
    }
    return target_->needs_key || binding.identity != kNoColumn ? identify() : std::nullopt;
  }

  /// Passes on all rows at once if convert() would change none of their cells.
  bool take_columns(Chunk& chunk, const MappedRows& out) {
    const ColumnBinding& binding = target_->binding;
    if (!binding.unknown.empty() || binding.has_aliases || binding.identity != kNoColumn ||
        target_->needs_key || !first_values_.empty())
      return false;
    std::optional<FrameColumns> frame = FrameColumns::of(chunk, header_, out_, out);
    if (!frame || frame->rows.fields.size() != binding.assignments.size() ||
        (target_->endpoints && !target_->endpoints->take(frame->cells, frame->rows)))
      return false;
    for (std::size_t i = 0; i < binding.assignments.size(); ++i) {
      const auto [column, property] = binding.assignments[i];
      if (!keeps_cells(frame->cells[column], property)) return false;
      frame->rows.fields[i].cells = frame->cells[column];
    }
    out.columns(frame->rows, row_.line);
    return true;
  }

  PropertyName name_of(std::size_t property) const {
    return {out_.is_edge, out_.type().name, out_.type().properties[property].name};
  }

  bool keeps_cells(const table::CellColumn& cells, std::size_t property) const {
    const columnar::PropertyType& type = out_.type().properties[property].type;
    if (target_->guesses[property] == schema::Guess::kEmpty ||
        units_.is_percentage(name_of(property)) || (cells.has_nulls() && !type.nullable) ||
        cells.text_bytes() > columnar::kValueBytesMax)
      return false;
    for (std::size_t i = 0; cells.kind() == table::CellKind::kText && i < cells.size(); ++i) {
      if (cells.text(i) == "\\N") return false;
    }
    return cells.kind() == table::CellKind::kNull || cells.kind() == table::cell_kind_of(type);
  }

  /// Whether a cell that has no property is empty, or only repeats the name of the type.
  bool is_redundant(std::size_t column) {
    const Cell& cell = row_.cells[column];
    const HeaderField& field = header_.fields[column];
    if (header_.lacks(cell) || (cell.kind == Cell::Kind::kQuoted && cell.text.empty())) return true;
    return is_one_of(field.key, {"type", "edge"}) &&
           match_key(cell_text(cell, buffer_)) == match_key(target_->binding.type->name);
  }

  Fault select_type() {
    const bool is_edge = header_.is_edge_row(row_);
    header_.names_of(row_, is_edge, names_);
    if (target_ != nullptr && is_edge == out_.is_edge && names_ == last_names_) return std::nullopt;
    target_ = nullptr;
    last_names_ = names_;
    const schema::NodeType* node = is_edge ? nullptr : select_node_type();
    const schema::EdgeType* edge = is_edge ? table_.types.edge : nullptr;
    if (is_edge && !names_.empty()) {
      const schema::EdgeType* const named = find_edge_type(schema_, names_.front());
      if (named != nullptr || !table_.is_forced) edge = named;
    }
    if (node == nullptr && edge == nullptr) {
      if (names_.empty())
        return missing_type_error().with("file", table_.file).with("line", row_.line);
      const std::string kind = is_edge ? "edge type" : "node type";
      return fault_at(is_edge ? header_.edge_type : header_.labels.front(),
                      cell_problem("the schema has no " + kind + " of this name", kind,
                                   suggest_type(schema_, names_.front()) +
                                       " (<type> sets the type of all rows)"_refs));
    }
    out_ = {};
    out_.is_edge = is_edge;
    out_.node_type = node;
    out_.edge_type = edge;
    target_ = &targets_[&out_.type()];
    if (target_->binding.type == nullptr) bind_target();
    return std::nullopt;
  }

  const schema::NodeType* select_node_type() {
    const schema::NodeType* node = table_.is_forced ? table_.types.node : nullptr;
    other_labels_.clear();
    for (const std::string& name : names_) {
      const auto [entry, is_new] = label_types_.try_emplace(name);
      if (is_new) entry->second = find_node_type(schema_, name);
      if (node == nullptr) node = entry->second;
      if (entry->second == nullptr || entry->second != node) other_labels_.push_back(name);
    }
    return node != nullptr ? node : table_.types.node;
  }

  void bind_target() {
    const schema::RecordType& type = out_.type();
    target_->binding = ColumnBinding::of(header_, type, out_.is_edge);
    const ColumnBinding& binding = target_->binding;
    warn_of_skipped_index();
    warn_of_points();
    const auto* const plan = schema::find_plan(*table_.plan, out_.is_edge, type.name);
    target_->clauses = PlanIndex(plan);
    for (std::size_t i = 0; i < type.properties.size(); ++i)
      target_->guesses.push_back(target_->clauses.guess_of(type, i));
    target_->is_inferred = schema::find_clause(plan, "inferred") != nullptr;
    target_->may_be_inferred = !has_inferred_types(*table_.plan) && resembles_inferred(type);
    if (out_.is_edge)
      target_->endpoints.emplace(schema_, *out_.edge_type, table_, columns_, ids_, warnings_);
    const std::string_view space = header_.space_of(header_.id);
    if (!out_.is_edge && table_.records_ids && !space.empty())
      ids_.spaces[std::string(space)].insert(out_.node_type);
    for (const schema::Member& member : type.key) {
      if (binding.identity != kNoColumn || binding.translates_ids) target_->needs_key = true;
      if (member.kind != schema::Member::Kind::property) continue;
      const columnar::ScalarKind kind = type.properties[member.property].type.kind;
      if (header_.is_json || header_.is_apoc || binding.has_aliases ||
          !binding.fills(member.property) ||
          (columnar::is_numeric(kind) && !columnar::is_integer(kind)))
        target_->needs_key = true;
    }
  }

  void warn_of_skipped_index() {
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const HeaderField& field = header_.fields[i];
      if (!field.is_index || field.role != ColumnRole::kProperty ||
          std::ranges::count(target_->binding.assignments, i, &ColumnBinding::Assignment::column) >
              0)
        continue;
      warnings_.add(
          {.kind = "index_column",
           .message = "skipped a data frame's index, for which " + out_.type().name +
                      " has no property; load it with <rename>, or confirm with <skip_column>"_refs,
           .column = field.column});
    }
  }

  void warn_of_points() {
    for (const auto& [column, property] : target_->binding.assignments) {
      const HeaderField& field = header_.fields[column];
      if (field.declared != "point" || field.is_requested) continue;
      warnings_.add({.kind = "stored_as_text",
                     .message = "the points were stored as text, because only a schemaless graph "
                                "has points; confirm with " +
                                retype_hint(field.column, field.name, "string"),
                     .column = field.column});
    }
  }

  const Value* assigned(std::size_t property) const {
    for (const auto& [index, value] : out_.assigned) {
      if (index == property) return &value;
    }
    return nullptr;
  }

  /// The fast path of read_cell(), for a number that has the type of its property.
  bool assign_number(const Value& value, columnar::ScalarKind kind, std::size_t index) {
    if (kind == columnar::ScalarKind::i64 && value.is<std::int64_t>()) {
      out_.assigned.emplace_back(index, *value.as<std::int64_t>());
    } else if (kind == columnar::ScalarKind::f64 && value.is<double>()) {
      out_.assigned.emplace_back(index, *value.as<double>());
    } else {
      return false;
    }
    return true;
  }

  /// The fast path of read_cell(), for strings and for integers that are only digits.
  bool assign_plain(const Cell& cell, const columnar::PropertyType& type, std::size_t index) {
    if (cell.kind == Cell::Kind::kValue)
      return type.shape == columnar::Shape::scalar && assign_number(cell.value, type.kind, index);
    if (cell.kind < Cell::Kind::kText || cell.kind > Cell::Kind::kString || cell.is_trimmed ||
        cell.text == "\\N" || type.shape != columnar::Shape::scalar ||
        cell.text.size() > columnar::kValueBytesMax)
      return false;
    if (type.kind == columnar::ScalarKind::string) {
      out_.assigned.emplace_back(index, std::string(cell.text));
      return true;
    }
    if (!columnar::is_integer(type.kind)) return false;
    const std::uint64_t number = columnar::packed::text_key(cell.text);
    if (type.kind == columnar::ScalarKind::i64 && number < columnar::packed::kHashedKey) {
      out_.assigned.emplace_back(index, static_cast<std::int64_t>(number));
    } else if (type.kind == columnar::ScalarKind::i32 && number <= INT32_MAX) {
      out_.assigned.emplace_back(index, static_cast<std::int32_t>(number));
    } else {
      return false;
    }
    return true;
  }

  Fault read_properties() {
    const ColumnBinding& binding = target_->binding;
    const bool skips_nulls = header_.is_apoc || binding.has_aliases;
    std::set<std::size_t> filled;
    for (const auto& [column, index] : binding.assignments) {
      Cell& cell = row_.cells[column];
      const Cell::Kind kind = cell.kind;
      if (kind == Cell::Kind::kAbsent || (skips_nulls && header_.lacks(cell))) continue;
      const schema::Property& property = binding.type->properties[index];
      if (binding.has_aliases && !filled.insert(index).second)
        return fatal(binding.unknown_column(header_.fields[column], false));
      if (target_->guesses[index] == schema::Guess::kEmpty) add_first_value(column, index);
      const bool has_unit = columnar::is_numeric(property.type.kind) &&
                            units_.applies_to(cell, columns_[column]) &&
                            (!table_.is_export || may_be_amount(cell.text));
      if (!has_unit && assign_plain(cell, property.type, index)) continue;
      auto& [position, value] = out_.assigned.emplace_back();
      position = index;
      // Parquet and Arrow hold a document as its text.
      if (property.type.kind == columnar::ScalarKind::json && cell.kind == Cell::Kind::kString &&
          !header_.is_json)
        cell.kind = Cell::Kind::kQuoted;
      std::optional<columnar::PropertyType> storage;
      auto problem = read_cell(cell, columns_[column], schema::written_type(property, storage),
                               row_.line, warnings_, value);
      cell.kind = kind;
      if (problem)
        problem->message = binding.type->name + '.' + property.name + ": " + problem->message;
      if (target_->guesses[index] != schema::Guess::kNone) {
        check_guess(column, property, value, problem);
        if (value.is<double>() && header_.fields[column].declared.empty())
          versions_[column].add(cell, header_.fields[column], columns_[column], row_.line);
      } else if (!problem && target_->may_be_inferred) {
        warn_of_leading_zero(column, property);
      }
      if (!problem && has_unit) {
        const HeaderField& field = header_.fields[column];
        problem =
            units_.check(column, name_of(index), field, columns_[column], cell, value,
                         target_->guesses[index] == schema::Guess::kType && field.declared.empty());
      }
      if (problem) return fault_at(column, *problem);
    }
    return std::nullopt;
  }

  void check_guess(std::size_t column, const schema::Property& property, const Value& value,
                   std::optional<load::ValueProblem>& problem) const {
    const Cell& cell = row_.cells[column];
    const HeaderField& field = header_.fields[column];
    if (!problem) {
      if (!keeps_cell(cell, field, columns_[column], property.type, value))
        problem = misfit_problem(out_.type().name + '.' + property.name, property.type);
    } else if (columns_[column].values.unit.empty()
                   ? needs_wider_type(cell, field, columns_[column], property.type)
                   : columnar::is_integer(property.type.kind)) {
      problem->remedy = "pass <infer> to widen the type"_refs +
                        (problem->remedy.empty() ? "" : ", or " + problem->remedy);
    }
  }

  /// The type may be a guess of a release that did not note its guesses.
  void warn_of_leading_zero(std::size_t column, const schema::Property& property) {
    const std::string_view text = row_.cells[column].text;
    const HeaderField& field = header_.fields[column];
    if (text.size() < 2 || text[0] != '0' || property.type.kind != columnar::ScalarKind::i64 ||
        !base::is_digits(text) || !field.declared.empty() ||
        warnings_.has("leading_zero", field.column))
      return;
    warnings_.add(
        {.kind = "leading_zero",
         .message = fmt::format("{} was read as a number, without its leading zero; if it is "
                                "a code, make {}.{} a String with \"<@schema apply>\""_refs,
                                excerpt_of(text), out_.type().name, property.name),
         .line = row_.line,
         .column = field.column});
  }

  Fault store_labels() {
    const std::size_t column = header_.labels.front();
    const std::optional<std::size_t> index = target_->binding.label_property;
    if (!index) {
      const std::string& name = header_.fields[column].column;
      if (other_labels_.empty() || warnings_.has("extra_labels", name)) return std::nullopt;
      warnings_.add({.kind = "extra_labels",
                     .message = out_.type().name + " cannot store the label " +
                                excerpt_of(other_labels_.front()) +
                                "; add \"labels: [String]?\" to the type, or pass <type> and "
                                "<skip_column '"_refs +
                                base::hint_name(name, "COLUMN") + "'>"_refs,
                     .line = row_.line,
                     .column = name});
      return std::nullopt;
    }
    const columnar::PropertyType& type = out_.type().properties[*index].type;
    const bool is_list = type.shape == columnar::Shape::list;
    if (other_labels_.empty() && (type.nullable || !is_list)) return std::nullopt;
    Value& value = out_.assigned.emplace_back(*index, Value()).second;
    if (is_list) {
      value = Value::List(other_labels_.begin(), other_labels_.end());
      return std::nullopt;
    }
    const std::string text = join_words(other_labels_, ";");
    const auto problem = read_cell({.kind = Cell::Kind::kString, .text = text}, columns_[column],
                                   type, row_.line, warnings_, value);
    return problem ? Fault(fault_at(column, *problem)) : std::nullopt;
  }

  Fault make_key(std::string& key) const {
    const schema::RecordType& type = out_.type();
    const columnar::PropertyType id_type;
    const Value from(out_.from);
    const Value to(out_.to);
    std::vector<columnar::KeyMember> members;
    std::string_view field;
    for (const schema::Member& member : type.key) {
      if (member.kind != schema::Member::Kind::property) {
        members.push_back({&id_type, member.kind == schema::Member::Kind::source ? &from : &to});
        continue;
      }
      const schema::Property& property = type.properties[member.property];
      field = property.name;
      members.push_back({&property.type, assigned(member.property)});
      if (members.back().value != nullptr) continue;
      return cell_error(
          table_.file, row_, field, {},
          cell_problem("the row lacks a member of its key", columnar::to_string(property.type)));
    }
    Result<std::string> text = columnar::key_text(members);
    if (!text)
      return cell_error(table_.file, row_, field, {},
                        cell_problem(text.error().message(), "a key"));
    key = *std::move(text);
    return std::nullopt;
  }

  Fault identify() {
    const ColumnBinding& binding = target_->binding;
    std::string id;
    if (binding.identity != kNoColumn) id = cell_text(row_.cells[binding.identity], buffer_);
    if (binding.type->is_keyed()) {
      const std::string given = id;
      if (Fault fault = make_key(id)) return fault;
      if (!given.empty() && given != id) {
        return fault_at(binding.identity,
                        cell_problem("the id of a keyed row is the text of its key", excerpt_of(id),
                                     "if edges refer to this column, name it with <id_column>; "
                                     "otherwise use <skip_column> or <rename>"_refs));
      }
    } else if (!id.empty()) {
      out_.id = id;
    }
    return binding.translates_ids ? remember(std::move(id)) : std::nullopt;
  }

  Fault remember(std::string id) {
    constexpr std::size_t kEntryBytes = 96;
    const std::string_view given = cell_id(row_.cells[header_.id], buffer_);
    if (given.empty()) return std::nullopt;
    if (ids_.is_read_as_key[out_.node_type->position]) {
      return fatal(column_error(ErrorCode::bad_request,
                                "the id column is not the key of " + out_.type().name +
                                    ", and edges to this type were read before it",
                                header_.fields[header_.id].column, "list the node files first"));
    }
    ids_.bytes += kEntryBytes + given.size() + id.size();
    if (ids_.bytes > ids_.bytes_max) {
      return fatal(column_error(
          ErrorCode::resource_limit, "the ids of the nodes do not fit in memory",
          header_.fields[header_.id].column, "raise <memory>, or make this column the key"_refs));
    }
    auto& translation = ids_.translations[out_.node_type][header_.fields[header_.id].space];
    if (translation.emplace(given, std::move(id)).second) return std::nullopt;
    load::ValueProblem problem = cell_problem("an earlier node has the same id", "a unique id");
    problem.code = ErrorCode::key_conflict;
    return fault_at(header_.id, problem);
  }

  const schema::Schema& schema_;
  const TypedTable& table_;
  const TableHeader& header_;
  ImportIds& ids_;
  const Columns& columns_;
  load::Warnings& warnings_;
  UnitCheck units_;
  /// By column, for the properties that are floats by a guess.
  std::vector<VersionNumbers> versions_;
  std::map<const schema::RecordType*, Target> targets_;
  std::map<std::string, const schema::NodeType*> label_types_;
  std::map<const schema::Property*, FirstValues> first_values_;
  Target* target_ = nullptr;
  std::vector<std::string> names_;
  /// The names that selected `target_`, and those of them that are not its type.
  std::vector<std::string> last_names_;
  std::vector<std::string> other_labels_;
  Row row_;
  load::LoadRow out_;
  std::string buffer_;
  bool is_fatal_ = false;
};

}  // namespace

Status map_typed_rows(const schema::Schema& schema, const TypedTable& table, ImportIds& ids,
                      Chunk& chunk, const MappedRows& out, load::Warnings& warnings) {
  return TypedRows(schema, table, ids, chunk.columns(), warnings).run(chunk, out);
}

}  // namespace braid::tabular
