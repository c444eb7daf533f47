// SPDX-License-Identifier: Apache-2.0
#include "formats/output/schemaless_cells.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "base/value/document_text.h"
#include "formats/input/tabular/type_note.h"
#include "formats/output/field_text.h"

namespace braid::output {
namespace {

using MemberKind = columnar::DocumentView::Kind;
using NumberText = std::array<char, 32>;

/// The text of a Boolean, an integer, or a float that is written with a point and no exponent. It
/// is the same in CSV and in JSON, and both read it back as that value. Empty for other values.
std::string_view literal_of(const columnar::DocumentView& member, NumberText& out) {
  char* const begin = out.data();
  if (member.kind == MemberKind::kBool) return member.integer != 0 ? "true" : "false";
  if (member.kind == MemberKind::kInteger)
    return {begin, std::to_chars(begin, begin + out.size(), member.integer).ptr};
  const double size = std::abs(member.real);
  if (member.kind == MemberKind::kFloat && size >= 1e-3 && std::trunc(size) != size)
    return {begin, std::to_chars(begin, begin + out.size(), member.real).ptr};
  return {};
}

/// Appends what append_extended_json() does for an object with these members.
Status append_members(std::string& out, std::span<const columnar::NamedView> members) {
  if (members.size() == 1 && members[0].first.starts_with('$')) {  // it may have to be wrapped
    BRAID_ASSIGN(const Value value, columnar::decode_view(members[0].second));
    columnar::append_extended_json(out, Value::Object{{std::string(members[0].first)}, {value}});
    return Unit{};
  }
  out += '{';
  NumberText number;
  for (const auto& [name, member] : members) {
    if (&name != &members.front().first) out += ',';
    columnar::append_json_string(out, name);
    out += ':';
    if (member.kind == MemberKind::kString) {
      columnar::append_json_string(out, member.bytes);
    } else if (const std::string_view literal = literal_of(member, number); !literal.empty()) {
      out += literal;
    } else {
      BRAID_ASSIGN(const Value value, columnar::decode_view(member));
      columnar::append_extended_json(out, value);
    }
  }
  out += '}';
  return Unit{};
}

}  // namespace

SchemalessCells::SchemalessCells(const std::vector<ExportTable::Column>* columns, bool is_edge,
                                 bool is_text)
    : columns_(columns),
      is_edge_(is_edge),
      is_text_(is_text),
      values_(first_property() + (columns != nullptr ? columns->size() : 0) + 2),
      fields_(values_.size()),
      buffers_(values_.size()) {}

void SchemalessCells::set_text(std::size_t cell, std::string_view text) {
  if (is_text_) {
    fields_[cell] = text;
  } else {
    values_[cell] = std::string(text);
  }
}

void SchemalessCells::set_value(std::size_t cell, Value value, bool is_json) {
  if (!is_text_) {
    values_[cell] = std::move(value);
  } else if (value.is_null()) {
    fields_[cell].reset();
  } else if (is_json) {
    buffers_[cell].clear();
    columnar::append_extended_json(buffers_[cell], value);
    fields_[cell] = buffers_[cell];
  } else {
    fields_[cell] = buffers_[cell] = field_text(value, {.blob_prefix = true});
  }
}

Status SchemalessCells::read(table::ScannedRow& row) {
  set_text(0, row.id());
  for (std::size_t i = 1; i < first_property(); ++i) {
    BRAID_ASSIGN(const std::string_view end, row.end_id(i == 1));
    set_text(i, end);
  }
  set_labels(row.labels());
  BRAID_TRY(row.members(members_));
  if (columns_ != nullptr) return spread_members();
  buffers_.back().clear();
  BRAID_TRY(append_members(buffers_.back(), members_));
  set_text(buffers_.size() - 1, buffers_.back());
  return Unit{};
}

Status SchemalessCells::spread_members() {
  notes_.clear();
  auto member = members_.begin();
  for (std::size_t i = 0; i < columns_->size(); ++i) {
    if (member == members_.end() || member->first != (*columns_)[i].name) {
      set_value(first_property() + i, {});
      continue;
    }
    if (!set_evident(i, member->second)) BRAID_TRY(set_member(i, member->second));
    ++member;
  }
  // The columns come from the shape files.
  if (member != members_.end())
    return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
  set_notes();
  return Unit{};
}

bool SchemalessCells::set_evident(std::size_t column, const columnar::DocumentView& member) {
  static const Value kAnyString("");
  const ExportTable::Column& own = (*columns_)[column];
  const std::size_t cell = first_property() + column;
  if (!is_text_ || own.cell || (own.has_gaps && member.kind == MemberKind::kInteger)) return false;
  if (member.kind == MemberKind::kString) {
    fields_[cell] = member.bytes;
    return tabular::is_evident_in_csv(member.bytes, kAnyString);
  }
  NumberText number;
  fields_[cell] = buffers_[cell].assign(literal_of(member, number));
  return !buffers_[cell].empty();
}

Status SchemalessCells::set_member(std::size_t column, const columnar::DocumentView& member) {
  const ExportTable::Column& own = (*columns_)[column];
  const std::size_t cell = first_property() + column;
  BRAID_ASSIGN(Value stored, columnar::decode_view(member));
  if (own.type.kind == columnar::ScalarKind::json) {
    notes_.emplace_back(column, std::string(tabular::kJsonNote));
    set_value(cell, std::move(stored), true);
    return Unit{};
  }
  set_value(cell, own.cell ? own.cell(stored) : stored);
  // pandas turns the integers of a column with gaps into floats.
  const bool is_evident =
      !(own.has_gaps && stored.is<std::int64_t>()) &&
      (is_text_ ? tabular::is_evident_in_csv(buffers_[cell], stored) : values_[cell] == stored);
  if (!is_evident) notes_.emplace_back(column, tabular::type_note_of(stored));
  return Unit{};
}

void SchemalessCells::set_labels(std::span<const std::string_view> labels) {
  if (written_labels_ && std::ranges::equal(labels, *written_labels_)) return;
  const std::vector<std::string>& names = written_labels_.emplace(labels.begin(), labels.end());
  set_value(values_.size() - 2,
            is_edge_ ? names.front() : field_text(Value::List(names.begin(), names.end())));
}

void SchemalessCells::set_notes() {
  if (notes_ == written_notes_) return;
  Value::Object all;
  for (const auto& [column, note] : notes_) {
    all.names.push_back((*columns_)[column].name);
    all.values.push_back(note);
  }
  set_value(values_.size() - 1, notes_.empty() ? Value() : Value(field_text(std::move(all))));
  written_notes_.swap(notes_);
}

}  // namespace braid::output
