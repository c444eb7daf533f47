// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/nested_members.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/value/json_text.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/row_mapper.h"
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {
namespace nested {
namespace {

constexpr std::string_view kSpace = " \t\r\n";

/// Whether the path leads into the member or column of this name.
bool leads_into(std::string_view path, std::string_view name) {
  return path.starts_with(name) && path.substr(name.size()).starts_with('.');
}

/// The offsets of a member in the text of an object.
struct MemberText {
  std::size_t begin = 0;
  columnar::JsonToken value;
};

/// Finds a member of the object that begins at `at`. Of two names that fit, the longer one wins.
std::optional<MemberText> find_in_text(std::string_view text, std::size_t at,
                                       std::string_view path) {
  columnar::JsonCursor cursor(text);
  cursor.seek(at);
  columnar::JsonToken token;
  if (!cursor.value(token) || token.kind != columnar::JsonToken::Kind::object) return std::nullopt;
  std::optional<MemberText> found;
  std::size_t longest = 0;
  std::string name;
  for (bool is_first = true; cursor.member(is_first, token) == columnar::JsonCursor::Step::more;
       is_first = false) {
    cursor.string(token, name);
    MemberText member{token.begin, {}};
    if (!cursor.value_or_non_finite(member.value)) break;
    if (member.value.is_bracket()) {
      columnar::JsonFrame frame;
      if (frame.scan(text.substr(member.value.begin)) != columnar::JsonFrame::Outcome::complete)
        break;
      member.value.end = member.value.begin + frame.position();
      cursor.seek(member.value.end);
    }
    if (name == path) return member;
    if (name.size() < longest || !leads_into(path, name)) continue;
    if (const auto inner = find_in_text(text, member.value.begin, path.substr(name.size() + 1))) {
      found = inner;
      longest = name.size();
    }
  }
  return found;
}

void erase_from_text(std::string& text, std::string_view path) {
  const std::optional<MemberText> member = find_in_text(text, 0, path);
  if (!member) return;
  std::size_t begin = member->begin;
  std::size_t end = member->value.end;
  const std::size_t next = text.find_first_not_of(kSpace, end);
  const std::size_t previous = text.find_last_not_of(kSpace, begin - 1);
  if (next != std::string::npos && text[next] == ',') {
    end = next + 1;
  } else if (text[previous] == ',') {
    begin = previous;
  }
  text.erase(begin, end - begin);
}

/// As find_in_text(). `steps` gets the position of the member in each object, from the inside out.
const Value* find_in_value(const Value& value, std::string_view path,
                           std::vector<std::size_t>& steps) {
  const auto* const object = value.as<Value::Object>();
  // The names are sorted, so the longer one comes first here.
  for (std::size_t i = object == nullptr ? 0 : object->names.size(); i-- > 0;) {
    const std::string& name = object->names[i];
    const Value* found = name == path ? &object->values[i] : nullptr;
    if (leads_into(path, name))
      found = find_in_value(object->values[i], path.substr(name.size() + 1), steps);
    if (found == nullptr) continue;
    steps.push_back(i);
    return found;
  }
  return nullptr;
}

Value without_member(const Value& value, std::span<const std::size_t> steps) {
  if (steps.empty()) return value;
  Value::Object object = *value.as<Value::Object>();
  const std::size_t at = steps.back();
  if (steps.size() > 1) {
    object.values[at] = without_member(object.values[at], steps.first(steps.size() - 1));
  } else {
    object.names.erase(object.names.begin() + static_cast<std::ptrdiff_t>(at));
    object.values.erase(object.values.begin() + static_cast<std::ptrdiff_t>(at));
  }
  return object;
}

struct Path {
  std::string name;
  bool is_skipped = false;
  /// Only the plan or a stored option names it.
  bool is_planned = false;
  /// The match key of the property that it fills. Empty if it is skipped.
  std::string property = {};
};

/// Where the cells of one path come from.
struct Member {
  Path path;
  /// The columns that it may lead into, with the longest name first.
  std::vector<std::size_t> parents = {};
  /// The column that has the whole path as its name.
  std::optional<std::size_t> own = {};
  /// Unless it has its `own`: whether it gets a column.
  bool is_added = false;
};

class MemberChunk final : public WrappedChunk {
 public:
  MemberChunk(std::unique_ptr<Chunk> chunk, std::vector<Member> members)
      : WrappedChunk(std::move(chunk)),
        members_(std::move(members)),
        width_(inner().columns().size()),
        texts_(width_ + members_.size()),
        loses_members_(width_) {
    for (const Member& member : members_) {
      for (const std::size_t parent : member.parents)
        loses_members_[parent] = loses_members_[parent] || member.path.is_skipped;
    }
  }

  Result<bool> next(Row& row) override {
    const std::size_t width = columns().size();
    row.cells.resize(width_);
    BRAID_ASSIGN(const bool has_row, inner().next(row));
    if (!has_row) return false;
    row.cells.resize(width, {.kind = is_json() ? Cell::Kind::kAbsent : Cell::Kind::kNull});
    if (row.fault) return true;
    std::size_t added = width_;
    skipped_.clear();
    for (const Member& member : members_) {
      const std::size_t column = member.is_added ? added++ : member.own.value_or(width);
      if (member.own && row.cells[column].kind != Cell::Kind::kAbsent) continue;
      for (const std::size_t parent : member.parents) {
        if (member.path.is_skipped) skipped_.emplace_back(parent, &member.path);
        if (column < width && read(member.path, parent, column, row)) break;
      }
    }
    if (!skipped_.empty()) erase_skipped(row);
    return true;
  }

  std::string text_of(const Row& row) override {
    Row stored = row;
    stored.cells.resize(width_);
    return inner().text_of(stored);
  }

 protected:
  void adjust(Columns& all) override {
    for (const Member& member : members_) {
      if (member.is_added)
        all.push_back({.name = member.path.name, .values = all[member.parents.front()].values});
    }
    // erase_skipped() restores the values, which then lack members of their declared type.
    for (std::size_t i = 0; i < width_; ++i) {
      if (loses_members_[i] && all[i].restore)
        all[i].restore = [](const Value& value) { return value; };
    }
  }

 private:
  std::string_view rest_of(const Path& path, std::size_t parent) {
    return std::string_view(path.name).substr(inner().columns()[parent].name.size() + 1);
  }

  /// Returns false if the cell of `parent` lacks the member.
  bool read(const Path& path, std::size_t parent, std::size_t column, Row& row) {
    const Cell& object = row.cells[parent];
    Cell& cell = row.cells[column];
    const auto& restore = inner().columns()[parent].restore;
    if (object.kind == Cell::Kind::kNull) cell.kind = Cell::Kind::kNull;
    if (object.kind <= Cell::Kind::kNull) return false;
    if (object.kind == Cell::Kind::kValue || restore) {
      const Value whole = restore ? restore(object.value) : object.value;
      std::vector<std::size_t> steps;
      const Value* const value = find_in_value(whole, rest_of(path, parent), steps);
      if (value == nullptr) return false;
      cell = {.kind = value->is_null() ? Cell::Kind::kNull : Cell::Kind::kValue, .value = *value};
      if (value->is<std::string>() && value->tag() == Value::Tag::kNone)
        cell = {.kind = Cell::Kind::kString, .text = texts_[column] = *value->as<std::string>()};
      return true;
    }
    if (object.kind != Cell::Kind::kJson) return false;
    const std::optional<MemberText> member = find_in_text(object.text, 0, rest_of(path, parent));
    if (!member) return false;
    const columnar::JsonCursor cursor(object.text);
    if (member->value.kind == columnar::JsonToken::Kind::string) {
      cursor.string(member->value, texts_[column]);
      cell = {.kind = Cell::Kind::kString, .text = texts_[column]};
    } else {
      const bool is_null = member->value.kind == columnar::JsonToken::Kind::null;
      cell = {.kind = is_null ? Cell::Kind::kNull : Cell::Kind::kJson,
              .text = cursor.raw(member->value)};
    }
    return true;
  }

  void erase_skipped(Row& row) {
    for (std::size_t i = 0; i < width_; ++i) {
      const auto& restore = inner().columns()[i].restore;
      if (loses_members_[i] && restore && row.cells[i].kind > Cell::Kind::kNull)
        row.cells[i].value = restore(row.cells[i].value);
    }
    for (const auto& [parent, path] : skipped_) {
      Cell& cell = row.cells[parent];
      std::vector<std::size_t> steps;
      if (find_in_value(cell.value, rest_of(*path, parent), steps) != nullptr)
        cell.value = without_member(cell.value, steps);
      if (cell.kind != Cell::Kind::kJson) continue;
      std::string text(cell.text);
      erase_from_text(text, rest_of(*path, parent));
      cell.text = texts_[parent] = std::move(text);
    }
  }

  std::vector<Member> members_;
  /// The number of the inner columns.
  std::size_t width_;
  /// By column, for the cells that do not point into the inner chunk.
  std::vector<std::string> texts_;
  std::vector<bool> loses_members_;
  /// Of the current row: the columns from which a member is to be erased.
  std::vector<std::pair<std::size_t, const Path*>> skipped_;
};

bool holds_member(const Cell& cell, const Column& column, std::string_view path) {
  path.remove_prefix(column.name.size() + 1);
  std::vector<std::size_t> steps;
  if (cell.kind == Cell::Kind::kValue) return find_in_value(cell.value, path, steps) != nullptr;
  return cell.kind == Cell::Kind::kJson && find_in_text(cell.text, 0, path).has_value();
}

/// Gives a column to each member that some row of the chunk has.
void add_present(Chunk& chunk, std::vector<Member>& members) {
  const auto is_open = [](const Member& each) { return !each.own && !each.is_added; };
  for (Row row; std::ranges::any_of(members, is_open);) {
    // An error recurs when the rows are loaded.
    if (const Result<bool> has_row = chunk.next(row); !has_row || !*has_row) break;
    for (Member& member : members) {
      if (row.fault || !is_open(member)) continue;
      member.is_added = std::ranges::any_of(member.parents, [&](std::size_t parent) {
        return holds_member(row.cells[parent], chunk.columns()[parent], member.path.name);
      });
    }
  }
  chunk.rewind();
}

std::vector<Member> members_in(Chunk& chunk, const std::vector<Path>& paths) {
  const Columns& columns = chunk.columns();
  std::vector<Member> members;
  for (const Path& path : paths) {
    Member member{path};
    bool has_property = false;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const Column& column = columns[i];
      if (column.name == path.name) member.own = i;
      if (leads_into(path.name, column.name) &&
          (!column.type || column.type->kind == columnar::ScalarKind::json))
        member.parents.push_back(i);
      has_property = has_property || (path.is_planned && match_key(column.name) == path.property);
    }
    // A table that comes from the graph has the property, and also the object.
    if (member.parents.empty() || (has_property && !member.own && !chunk.is_json())) continue;
    std::ranges::sort(member.parents, std::greater(),
                      [&](std::size_t i) { return columns[i].name.size(); });
    // Only the chunks of JSON can gain a column later.
    member.is_added = !member.own && path.is_planned && !chunk.is_json();
    members.push_back(std::move(member));
  }
  add_present(chunk, members);
  return members;
}

void add_list(const std::string& names, std::set<std::string>& out) {
  out.insert(names);
  for (const std::string_view name : split_keys(names, ',')) out.emplace(name);
}

void add_given(const InputOptions& options, NamedColumns& named) {
  named.loaded.insert({options.from_column, options.to_column});
  named.skipped.insert(options.skip.begin(), options.skip.end());
  add_list(options.id_column, named.loaded);
  for (const auto& [columns, type] : options.references) add_list(columns, named.loaded);
  for (const auto& [column, property] : options.rename) named.loaded.insert(column);
  named.loaded.erase("");
}

/// The options with which the source of the input, or else those of its type, were read.
InputOptions stored_options_of(const Input& input) {
  InputOptions options;
  if (input.plans == nullptr) return options;
  const StoredReading stored = input.plans->stored_for(input.name, input.options);
  // A typed graph has the key `properties.id` only as the property `properties_id`.
  const KnownSources* const sources = input.plans->sources.get();
  for (std::size_t i = 0; sources != nullptr && i < sources->all.size(); ++i) {
    const KnownSource& source = sources->all[i];
    if (source.types.contains(stored.table.type) && options.id_column.empty())
      options.id_column = option_in(source.options.head, "id_column");
  }
  for (const Option& each : other_options(stored.head.value_or(OptionList())))
    apply_option(each, options);
  for (const Option& each : stored.table.options) apply_option(each, options);
  return options;
}

/// The declarations that describe the input.
std::vector<const schema::NamedDeclaration*> plans_of(const Input& input) {
  std::vector<const schema::NamedDeclaration*> found;
  if (input.plans == nullptr) return found;
  for (const schema::NamedDeclaration& plan : input.plans->declarations) {
    if (InputPlan{input.plans->graph, {plan}}.describes(input.name, input.options))
      found.push_back(&plan);
  }
  return found;
}

void add_planned(const schema::NamedDeclaration& plan, const schema::Schema& graph,
                 NamedColumns& named) {
  for (const auto& [word, arguments] : plan.clauses) {
    if (is_one_of(word, {"column", "from", "to"})) named.loaded.insert(arguments[0]);
    if (is_one_of(word, {"key", "match"})) named.loaded.insert(arguments.begin(), arguments.end());
    if (word == "reference") named.loaded.insert(arguments.begin() + 2, arguments.end());
  }
  if (graph.is_schemaless()) return;
  const schema::RecordType* type = graph.node_type(plan.labels.front());
  if (plan.is_edge) type = graph.edge_type(plan.labels.front());
  for (const schema::Property& property : type->properties) {
    named.loaded.insert(property.name);
    if (!property.notes.description.empty()) named.loaded.insert(property.notes.description);
  }
}

std::vector<Path> paths_of(const Input& input) {
  NamedColumns all = NamedColumns::of(input);
  all.loaded.insert(all.skipped.begin(), all.skipped.end());
  std::erase_if(all.loaded, [](const auto& name) { return name.find('.') == std::string::npos; });
  if (all.loaded.empty()) return {};
  NamedColumns given;
  add_given(input.options, given);
  const InputOptions stored = stored_options_of(input);
  std::vector<Path> paths;
  for (const std::string& name : all.loaded) {
    Path& path = paths.emplace_back(Path{name, all.skipped.contains(name)});
    path.is_planned = !given.loaded.contains(name) && !given.skipped.contains(name);
    if (path.is_skipped) continue;
    path.property = match_key(name);
    for (const auto& [column, target] : stored.rename) {
      if (column == name) path.property = match_key(target.substr(0, target.find(':')));
    }
  }
  return paths;
}

}  // namespace
}  // namespace nested

NamedColumns NamedColumns::of(const Input& input) {
  NamedColumns named;
  nested::add_given(input.options, named);
  nested::add_given(nested::stored_options_of(input), named);
  for (const schema::NamedDeclaration* plan : nested::plans_of(input))
    nested::add_planned(*plan, *input.plans->graph, named);
  return named;
}

bool NamedColumns::has_member_of(std::string_view column) const {
  const auto has_it = [&](const std::set<std::string>& names) {
    const auto next = names.lower_bound(std::string(column) + '.');
    return next != names.end() && nested::leads_into(*next, column);
  };
  return has_it(loaded) || has_it(skipped);
}

std::unique_ptr<TableSource> with_nested_members(std::unique_ptr<TableSource> table,
                                                 const Input& input) {
  std::vector<nested::Path> paths = nested::paths_of(input);
  if (paths.empty()) return table;
  auto choose = [paths = std::move(paths), plans = input.plans, file = input.name,
                 options = input.options](Chunk& first) mutable -> ChunkWrapper {
    if (plans != nullptr && is_exported_table(first.columns(), file, options, *plans))
      std::erase_if(paths, [](const nested::Path& path) { return path.is_planned; });
    std::vector<nested::Member> fixed;
    if (!first.is_json()) fixed = nested::members_in(first, paths);
    return [paths, fixed](std::unique_ptr<Chunk> chunk) -> std::unique_ptr<Chunk> {
      auto members = chunk->is_json() ? nested::members_in(*chunk, paths) : fixed;
      if (members.empty()) return chunk;
      return std::make_unique<nested::MemberChunk>(std::move(chunk), std::move(members));
    };
  };
  return with_wrapped_chunks(std::move(table), std::move(choose));
}

}  // namespace braid::tabular
