// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/use_recorder.h"

#include <algorithm>

#include "base/env/cap.h"
#include "query/datum/kernel.h"
#include "query/plan/names.h"
#include "query/runtime/graph/virtual_edges.h"
#include "storage/table/row_naming.h"

namespace braid::runtime {
namespace {

using algebra::Use;
using algebra::UseProbe;
using table::RowUse;

/// Beyond so many notes of reads, or keys of one pattern, they are widened at once.
constexpr env::Cap kRecordedReadsMax{std::size_t{1} << 19U, 8, env::Beyond::kConflicts};

void sort_cell_names(std::vector<table::CellName>& names) {
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
}

table::CellName cell_of_key(const UseProbe::Key& key) {
  switch (key.kind) {
    case UseProbe::Key::Kind::property: return table::property_cell(key.name);
    case UseProbe::Key::Kind::element_id: return table::kElementIdCell;
    case UseProbe::Key::Kind::integer_id: return table::kIntegerIdCell;
    default: return table::kRowIdCell;
  }
}

table::PatternPart stored_part(const UseProbe::Part& part, bool is_edge,
                               const schema::Schema& schema) {
  using table::PatternPart;
  unsigned flags = part.reads_all ? PatternPart::kReadsAll : 0;
  if (is_edge && part.direction != algebra::Direction::incoming) flags |= PatternPart::kOutgoing;
  if (is_edge && part.direction != algebra::Direction::outgoing) flags |= PatternPart::kIncoming;
  if (part.is_repeated) flags |= PatternPart::kRepeated;
  if (part.is_deleted) flags |= PatternPart::kDeleted;
  PatternPart out{static_cast<std::uint8_t>(flags)};
  for (const std::string& label : part.labels) {
    const auto declared = is_edge && !schema.is_schemaless()
                              ? algebra::edge_tables(schema, label)
                              : std::vector<const schema::EdgeType*>();
    out.labels.push_back(table::label_cell(declared.empty() ? label : declared.front()->name));
  }
  for (const UseProbe::Key& key : part.keys) out.keys.push_back(cell_of_key(key));
  for (const std::string& name : part.read_labels) out.reads.push_back(table::label_cell(name));
  for (const std::string& name : part.read_properties)
    out.reads.push_back(table::property_cell(name));
  sort_cell_names(out.labels);
  sort_cell_names(out.reads);
  std::ranges::sort(out.keys);
  return out;
}

bool is_bound_part(const UseProbe::Part& part) {
  return !part.keys.empty() && part.keys.front().kind == UseProbe::Key::Kind::element;
}

/// False if the value can equal no stored one.
bool add_to_key(table::LookupKey& key, table::CellName name, const Datum& value) {
  if (value.is(Type::string)) {
    key.add_text(name, value.text());
  } else if (value.is(Type::integer)) {
    key.add_integer(name, value.bits());
  } else {
    const Result<Value> stored = datum::to_value(value, [](const Datum&) { return Value(); });
    if (!stored || stored->is_null()) return false;
    key.add(name, *stored);
  }
  return true;
}

std::uint16_t merged_flags(UseProbe::Cells::Role role, bool is_new) {
  switch (role) {
    case UseProbe::Cells::Role::pattern: return RowUse::kPattern;
    case UseProbe::Cells::Role::on_create: return is_new ? 0 : RowUse::kSkipped;
    // ON MATCH would have run, had the other side of a merge come first.
    case UseProbe::Cells::Role::relative_on_match: return is_new ? RowUse::kRelative : 0;
    default: return is_new ? RowUse::kRelative | RowUse::kUsed : 0;
  }
}

}  // namespace

void UseRecorder::add_read(Note note, Use use) {
  if (use == Use::returned && !notes_result_) return;
  if (use != Use::read && note.row_flags != 0) note.row_flags |= RowUse::kUsedAll;
  if (use != Use::read && note.row_flags == 0) note.cell_flags |= RowUse::kUsed;
  Notes& notes = use == Use::returned ? returned_ : deciding_;
  if (!notes.rows.empty()) {
    const Note& last = notes.rows.back();
    if (last.element == note.element && last.name == note.name &&
        last.cell_flags == note.cell_flags && last.row_flags == note.row_flags)
      return;
  }
  if (++notes.reads <= kRecordedReadsMax()) return notes.rows.push_back(note);
  RowUse& any = notes.any_row[table_position(note.element)];
  any.flags |= note.row_flags;
  if (note.cell_flags != 0) any.add_cell(note.name, note.cell_flags);
}

void UseRecorder::note_all_read(Element element, Use use) {
  add_read({.element = element, .row_flags = RowUse::kReadAll}, use);
}

void UseRecorder::note_read(const algebra::Expression& read, Operands operands, std::size_t rows) {
  if (read.use == Use::returned && !notes_result_) return;
  Datum scratch;
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum& owner = borrow(*operands[0], row, scratch);
    if (!owner.is_element()) continue;
    const auto add = [&](table::CellName name) {
      add_read({owner.bits(), name, RowUse::kRead}, read.use);
    };
    if (read.kind == algebra::Expression::Kind::subscript) {
      if (const Datum name = (*operands[1])[row]; name.is(Type::string))
        add(table::property_cell(name.text()));
    } else if (read.names.empty()) {
      note_all_read(owner.bits(), read.use);
    }
    for (const std::string& name : read.names)
      add(read.kind == algebra::Expression::Kind::has_labels ? table::label_cell(name)
                                                             : table::property_cell(name));
  }
}

void UseRecorder::note_set(Element element, table::CellName name, algebra::Assignment how) {
  std::uint16_t flags = how == algebra::Assignment::blind ? RowUse::kAssigned : RowUse::kRelative;
  if (how >= algebra::Assignment::computed) flags |= RowUse::kUsed;
  if (how == algebra::Assignment::tested) flags |= RowUse::kTested;
  deciding_.rows.push_back({element, name, flags});
}

void UseRecorder::note_merged(const UseProbe& probe, Operands operands, std::size_t rows) {
  using More = UseProbe::Cells::More;
  for (const UseProbe::Cells& cells : probe.cells) {
    std::vector<table::CellName> names;
    for (const std::string& name : cells.properties) names.push_back(table::property_cell(name));
    for (const std::string& name : cells.labels) names.push_back(table::label_cell(name));
    for (std::size_t row = 0; row < rows; ++row) {
      const Element element = (*operands[0])[row].bits();
      const bool is_new = graph_.changes().is_new(element);
      const std::uint16_t flags = merged_flags(cells.role, is_new);
      if (flags == 0) continue;
      const auto asserted =
          static_cast<std::uint16_t>(RowUse::kAsserted | (is_new ? RowUse::kCreated : 0));
      deciding_.rows.push_back({element, 0, 0, asserted});
      const auto add = [&](table::CellName name) {
        deciding_.rows.push_back({element, name, flags});
      };
      std::ranges::for_each(names, add);
      const Datum more = cells.more == More::none ? Datum() : (*operands[1])[row];
      if (more.is(Type::map)) {
        for (const auto& entry : more.entries()) add(table::property_cell(entry.first));
      } else if (more.is(Type::list)) {
        for (const Datum& label : more.elements()) add(table::label_cell(label.text()));
      }
    }
    operands = operands.subspan(cells.more == More::none ? 1 : 2);
  }
}

UseRecorder::Pattern& UseRecorder::pattern_of(const std::shared_ptr<const UseProbe>& probe) {
  using table::PatternShape;
  const auto [number, is_new] = pattern_numbers_.try_emplace(probe.get(), patterns_.size());
  if (!is_new) return patterns_[number->second];
  Pattern& pattern = patterns_.emplace_back(Pattern{probe, {}, {}});
  PatternShape& shape = pattern.reads.shape;
  for (const UseProbe::Part& part : probe->parts) {
    shape.parts.push_back(stored_part(part, shape.parts.size() % 2 == 1, graph_.schema()));
    for (const UseProbe::Key& key : part.keys) pattern.key_names.push_back(cell_of_key(key));
  }
  if (probe->reliance >= algebra::Reliance::all_rows) shape.flags |= PatternShape::kCounted;
  if (probe->reliance == algebra::Reliance::merged) shape.flags |= PatternShape::kMerged;
  if (shape.parts.size() > 1 && shape.parts[0].keys.empty()) shape.flags |= PatternShape::kOfEdges;
  return pattern;
}

void UseRecorder::add_lookup(Pattern& pattern, Operands operands, std::size_t row,
                             const Datum& listed) {
  std::size_t at = 0;
  Datum scratch;
  for (const UseProbe::Part& part : pattern.probe->parts) {
    if (part.keys.empty()) continue;
    if (is_bound_part(part)) {
      const Datum& bound = borrow(*operands[at++], row, scratch);
      pattern.reads.keys.push_back(
          static_cast<std::uint64_t>(bound.is_element() ? bound.bits() : kNoElement));
      continue;
    }
    table::LookupKey key(salt_);
    bool may_match = true;
    for (const UseProbe::Key& each : part.keys) {
      const Datum& value = each.is_list ? listed : borrow(*operands[at], row, scratch);
      may_match = add_to_key(key, pattern.key_names[at++], value) && may_match;
    }
    pattern.reads.keys.push_back(may_match ? key.value() : 0);
  }
}

void UseRecorder::note_probe(const std::shared_ptr<const UseProbe>& probe, Operands operands,
                             std::size_t rows) {
  if (probe->parts.empty()) return note_merged(*probe, operands, rows);
  if (probe->is_returned && !notes_result_) return;
  Pattern& pattern = pattern_of(probe);
  std::optional<std::size_t> list;
  std::size_t at = 0;
  for (const UseProbe::Part& part : probe->parts) {
    for (const UseProbe::Key& key : part.keys) {
      if (key.is_list) list = at;
      ++at;
    }
  }
  for (std::size_t row = 0; row < rows && !pattern.is_widened; ++row) {
    const Datum values = list ? (*operands[*list])[row] : Datum();
    if (!values.is(Type::list) || values.elements().empty()) add_lookup(pattern, operands, row, {});
    for (std::size_t i = 0; values.is(Type::list) && i < values.elements().size(); ++i)
      add_lookup(pattern, operands, row, values.elements()[i]);
    pattern.is_widened = pattern.reads.keys.size() > kRecordedReadsMax();
  }
}

void UseRecorder::note_failed(const std::shared_ptr<const UseProbe>& probe) {
  if (!probe->parts.empty()) pattern_of(probe).is_widened = true;
}

bool UseRecorder::is_private(Element element) {
  if (element == kNoElement || is_virtual(graph_, element)) return true;
  const Draft* const draft = graph_.changes().find(element);
  return draft != nullptr && draft->is_new && !draft->has_given_id &&
         !graph_.table_of(element).type().is_keyed();
}

table::PatternReads UseRecorder::resolved(Pattern&& pattern) {
  table::PatternReads reads = std::move(pattern.reads);
  if (pattern.is_widened) reads.widen();
  std::size_t kept = 0;
  for (std::size_t at = 0; at < reads.keys.size();) {
    const std::size_t first = kept;
    for (const UseProbe::Part& part : pattern.probe->parts) {
      if (part.keys.empty()) continue;
      std::uint64_t key = reads.keys[at++];
      if (const auto element = static_cast<Element>(key); is_bound_part(part)) {
        table::LookupKey by_id(salt_);
        if (!is_private(element)) by_id.add_text(table::kRowIdCell, graph_.id(element).text());
        key = by_id.value();
      }
      reads.keys[kept++] = key;
    }
    if (reads.keys[first] == 0 && !reads.shape.parts[0].keys.empty()) kept = first;
  }
  reads.keys.resize(kept);
  return reads;
}

Status UseRecorder::report(Notes& notes, table::FootprintBuilder& uses) {
  for (const auto& [position, use] : notes.any_row) {
    if (position != virtual_table_position(graph_.schema()))
      uses.add_any_row(graph_.table_at(position).type().id, use);
  }
  // The versions of the found rows tell whether a write that changes nothing has been recorded.
  const bool may_be_idle = std::ranges::all_of(
      graph_.changes().tables, [](const auto& entry) { return entry.second.created.empty(); });
  if (!std::ranges::is_sorted(notes.rows, {}, &Note::element))
    std::ranges::stable_sort(notes.rows, {}, &Note::element);
  RowUse use;
  for (auto note = notes.rows.begin(); note != notes.rows.end();) {
    BRAID_TRY(graph_.context().budget.step());
    const Element element = note->element;
    use.flags = 0;
    use.cells.clear();
    for (; note != notes.rows.end() && note->element == element; ++note) {
      use.flags |= note->row_flags;
      if (note->cell_flags != 0) use.add_later(note->name, note->cell_flags);
    }
    if (is_private(element) && !use.has(RowUse::kAsserted)) continue;
    const TableId table = graph_.table_of(element).type().id;
    const Datum id = graph_.id(element);
    const Draft* const draft = graph_.changes().find(element);
    std::optional<table::RowPointer> stored;
    if (draft != nullptr && draft->is_new) {
      use.flags |= RowUse::kCreated;
    } else if (draft == nullptr && may_be_idle &&
               (use.has(RowUse::kAsserted) || use.has_cell_with(RowUse::kAssigned))) {
      BRAID_ASSIGN(stored, graph_.context().source.image.whole().find(table, id.text()));
    }
    if (draft == nullptr || !draft->is_new || !draft->is_deleted)
      uses.add(table, id.text(), use, stored ? stored->stamp : Position{});
  }
  return Unit{};
}

Status UseRecorder::report(table::FootprintBuilder& uses, table::FootprintBuilder& returned) {
  BRAID_TRY(report(deciding_, uses));
  BRAID_TRY(report(returned_, returned));
  for (Pattern& pattern : std::exchange(patterns_, {})) {
    table::FootprintBuilder& builder = pattern.probe->is_returned ? returned : uses;
    builder.add(resolved(std::move(pattern)));
  }
  return Unit{};
}

}  // namespace braid::runtime
