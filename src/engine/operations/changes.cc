// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/changes.h"

#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/references.h"
#include "base/value/base64.h"
#include "base/value/document_text.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "engine/core/diff_reading.h"
#include "engine/operations/reports.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/text/text.h"

namespace braid::ops {
namespace {

using columnar::make_fields;

std::string json_text(const Value& value, Vectors shown) {
  std::string out;
  append_shown_json(out, as_exported(value), shown);
  return out;
}

const char* type_member(bool is_edge) { return is_edge ? "edge" : "type"; }

/// A declaration on one line.
std::string without_line_breaks(std::string_view text) {
  std::string out;
  bool is_at_line_start = false;
  for (const char c : text) {
    if (c == '\n' || (is_at_line_start && c == ' ')) {
      is_at_line_start = true;
      continue;
    }
    if (std::exchange(is_at_line_start, false)) out += ' ';
    out += c;
  }
  return out;
}

Value properties_value(const std::optional<RowState>& state, bool keeps_blobs) {
  return state ? as_exported(state->properties, keeps_blobs) : Value();
}

Value property_of(const RowState& state, const std::string& name) {
  const Value* const value = columnar::find_field(state.properties, name);
  return value == nullptr ? Value() : *value;
}

std::string value_change_text(const Value& before, const Value& after, Vectors shown) {
  const std::string was = json_text(before, shown);
  const std::string is = json_text(after, shown);
  if (was != is || was != json_text(before, Vectors::kWhole)) return was + " -> " + is;
  std::string out;  // only their types differ, as with 1 and 1.0
  columnar::append_extended_json(out, before);
  out += " -> ";
  columnar::append_extended_json(out, after);
  return out;
}

bool has_moved(const RowDiff& row) {
  return row.before && row.after &&
         (row.before->from != row.after->from || row.before->to != row.after->to);
}

Value resolution_value(const std::optional<ConflictResolution>& resolution,
                       bool keeps_blobs = false) {
  if (!resolution) return {};
  switch (resolution->choice) {
    case ConflictResolution::Choice::kOurs: return "ours";
    case ConflictResolution::Choice::kTheirs: return "theirs";
    case ConflictResolution::Choice::kBoth: return "both";
    case ConflictResolution::Choice::kValue: break;
  }
  return make_fields({{"value", as_exported(resolution->value, keeps_blobs)}});
}

std::string taken_back_text(std::string_view side, const std::vector<std::string>& changes) {
  std::string out =
      fmt::format("  choosing {} takes back{}\n", side, changes.empty() ? " nothing" : ":");
  for (const std::string& change : changes) out += "    " + printable(change) + '\n';
  return out;
}

/// Only the user knows what a property means.
const char* when_rule_fits(const MergeConflict& conflict) {
  const std::string& statement = conflict.suggested_rule;
  if (statement.ends_with("SUM")) return "this is a counter";
  if (statement.ends_with("EDITS")) return "the sentences of both sides should stay";
  if (statement.ends_with("UNION")) return "this list is a set";
  return statement.ends_with("LEAST") ? "the earlier time should win" : "the later time should win";
}

}  // namespace

const char* schema_change_name(SchemaChange::Kind kind) {
  constexpr const char* kNames[] = {"add", "drop", "rename", "relax", "tighten", "alter"};
  return kNames[static_cast<std::size_t>(kind)];
}

Value as_exported(Value value, bool keeps_blobs) {
  if (keeps_blobs) return value;
  if (const Blob* const blob = value.as<Blob>()) {
    std::string text = "base64:";
    columnar::append_base64(text, blob->bytes);
    return text;
  }
  if (const auto* const object = value.as<Value::Object>()) {
    Value::Object members = *object;
    for (Value& member : members.values) member = as_exported(std::move(member));
    return members;
  }
  return value;
}

std::string feed_position(const Snapshot& snapshot) {
  return snapshot.commit().ulid.is_zero() ? kFeedBeginning : snapshot.commit().to_string();
}

void append_fields(Value::Object& object, const Value::Object& fields) {
  object.names.insert(object.names.end(), fields.names.begin(), fields.names.end());
  object.values.insert(object.values.end(), fields.values.begin(), fields.values.end());
}

Value schema_changes_value(const std::vector<SchemaChange>& changes) {
  Value::List out;
  for (const SchemaChange& change : changes) {
    out.emplace_back(make_fields({{"change", schema_change_name(change.kind)},
                                  {type_member(change.is_edge), change.type},
                                  {"property", text_or_null(change.property)},
                                  {"before", text_or_null(change.before)},
                                  {"after", text_or_null(change.after)}}));
  }
  return out;
}

std::string schema_changes_text(const std::vector<SchemaChange>& changes) {
  std::string out;
  for (const SchemaChange& change : changes) {
    std::string what = change.before + change.after;
    if (change.kind != SchemaChange::Kind::kAdd && change.kind != SchemaChange::Kind::kDrop) {
      what = fmt::format("{} => {}", change.before.empty() ? "(none)" : change.before,
                         change.after.empty() ? "(none)" : change.after);
    }
    out += printable(fmt::format("schema {} {}{}{}{}{}", schema_change_name(change.kind),
                                 change.type, change.property.empty() ? "" : ".", change.property,
                                 what.empty() ? "" : "  ", without_line_breaks(what)));
    out += '\n';
  }
  return out;
}

std::string type_text(const std::string& type) { return type.empty() ? "()" : type; }

std::string endpoints_text(const RowState& edge) {
  if (edge.from_type.empty()) return fmt::format(" {} -> {}", edge.from, edge.to);
  return fmt::format(" {} {} -> {} {}", edge.from_type, edge.from, edge.to_type, edge.to);
}

std::string earlier_labels_text(const std::vector<std::string>& labels) {
  return fmt::format(" (was {})", type_text(fmt::format("{}", fmt::join(labels, ":"))));
}

void append_labels_and_types(Value::Object& object, const std::string& type, const RowState& row) {
  if (type.empty() || !row.labels.empty())
    append_field(object, "labels", Value::List(row.labels.begin(), row.labels.end()));
  if (row.from_type.empty()) return;
  append_fields(object, make_fields({{"from_type", row.from_type}, {"to_type", row.to_type}}));
}

Value::Object row_diff_object(const RowDiff& row, bool keeps_blobs) {
  Value::Object out = make_fields({{"change", std::string(change_name(row.kind))},
                                   {type_member(row.is_edge), row.type},
                                   {"id", row.id}});
  if (const auto& state = row.after ? row.after : row.before) {
    if (row.is_edge) append_fields(out, make_fields({{"from", state->from}, {"to", state->to}}));
    append_labels_and_types(out, row.type, *state);
  }
  if (row.before && row.after && row.before->labels != row.after->labels) {
    append_field(out, "before_labels",
                 Value::List(row.before->labels.begin(), row.before->labels.end()));
  }
  if (row.before && has_moved(row)) {
    append_fields(out,
                  make_fields({{"before_from", row.before->from}, {"before_to", row.before->to}}));
  }
  append_fields(out,
                make_fields({{"before", properties_value(row.before, keeps_blobs)},
                             {"after", properties_value(row.after, keeps_blobs)},
                             {"changed", Value::List(row.changed.begin(), row.changed.end())}}));
  return out;
}

std::string row_diff_text(const RowDiff& row, Vectors shown) {
  std::string out = fmt::format("{} {} {}", sign_of(row.kind), type_text(row.type), row.id);
  const std::optional<RowState>& state = row.after ? row.after : row.before;
  if (row.is_edge && state) out += endpoints_text(*state);
  if (row.before && row.after) {
    if (has_moved(row)) out += fmt::format(" (was {} -> {})", row.before->from, row.before->to);
    if (row.before->labels != row.after->labels) out += earlier_labels_text(row.before->labels);
    std::string_view separator = " ";
    for (std::size_t i = 0; i < row.changed.size(); ++i) {
      out += fmt::format("{}{}: {}", std::exchange(separator, ", "), row.changed[i],
                         value_change_text(property_of(*row.before, row.changed_before[i]),
                                           property_of(*row.after, row.changed[i]), shown));
    }
  } else if (state) {
    out += ' ' + json_text(state->properties, shown);
  }
  return printable(out) + '\n';
}

Status write_changed_rows(history::DiffCursor& cursor, RowFrame frame,
                          const std::function<std::string(RowDiff)>& text_of,
                          const ExportSink& sink) {
  std::string& out = frame.before;
  for (std::string_view separator;; separator = frame.between) {
    BRAID_ASSIGN(std::vector<RowDiff> next, cursor.next(1));
    if (next.empty()) return sink(out + frame.after);
    if (out.size() >= kChangesPieceBytes) BRAID_TRY(sink(std::exchange(out, {})));
    out.append(separator).append(text_of(std::move(next.front())));
  }
}

Value::Object review_changes_object(const review::Changes& changes) {
  Value::List dropped;
  for (const review::DroppedData& data : changes.dropped) {
    dropped.emplace_back(make_fields({{type_member(data.is_edge), data.type},
                                      {"property", text_or_null(data.property)},
                                      {"rows", data.rows}}));
  }
  Value::List properties;
  for (const review::PropertyChange& each : changes.properties) {
    properties.emplace_back(make_fields({{type_member(each.is_edge), each.type},
                                         {"property", each.property},
                                         {"added", each.added},
                                         {"changed", each.changed},
                                         {"cleared", each.cleared}}));
  }
  Value::List commits;
  for (const CommitInfo& commit : changes.commits) commits.emplace_back(commit_object(commit));
  return make_fields({{"changes", changes_value(changes.totals)},
                      {"schema", schema_changes_value(changes.schema)},
                      {"dropped", std::move(dropped)},
                      {"properties", std::move(properties)},
                      {"commits", std::move(commits)},
                      {"has_more_commits", changes.has_more_commits}});
}

Value::Object with_description(Value::Object object, const MergeConflict& conflict) {
  for (const auto& [name, text] :
       {std::pair("subject", &conflict.subject), std::pair("ours_deletes", &conflict.ours_deletes),
        std::pair("theirs_deletes", &conflict.theirs_deletes),
        std::pair("suggested_rule", &conflict.suggested_rule)}) {
    if (!text->empty()) append_field(object, name, *text);
  }
  if (conflict.can_join) append_field(object, "can_join", true);
  if (!conflict.can_keep_both) return object;
  append_field(object, "can_keep_both", true);
  for (const auto& [name, texts] : {std::pair("ours_takes_back", &conflict.ours_takes_back),
                                    std::pair("theirs_takes_back", &conflict.theirs_takes_back)})
    append_field(object, name, Value::List(texts->begin(), texts->end()));
  return object;
}

Value::Object row_pairs_object(const RowPairs& pairs) {
  Value::List listed;
  for (const RowPair& pair : pairs.first) {
    listed.emplace_back(make_fields({{type_member(pair.row.is_edge), pair.row.type},
                                     {"id", pair.row.id},
                                     {"target_id", pair.target_id},
                                     {"subject", pair.subject}}));
  }
  Value::Object object = make_fields(
      {{"count", pairs.count}, {"complete", pairs.is_complete}, {"pairs", std::move(listed)}});
  const std::vector<std::string>& keys = pairs.suggested_keys;
  if (!keys.empty()) append_field(object, "suggested_keys", Value::List(keys.begin(), keys.end()));
  return object;
}

std::string row_pairs_text(std::string_view title, const RowPairs& pairs) {
  std::string out = fmt::format("{}: {}{}\n", title, pairs.count,
                                pairs.is_complete ? "" : " (too many rows to compare them all)");
  for (const RowPair& pair : pairs.first) {
    out += printable(fmt::format("  {} {} {} {}: {}", pair.row.is_edge ? "edge" : "node",
                                 type_text(pair.row.type), pair.row.id, pair.target_id,
                                 pair.subject)) +
           '\n';
  }
  if (pairs.count > pairs.first.size() && !pairs.first.empty())
    out += fmt::format("  and {} more\n", pairs.count - pairs.first.size());
  for (const std::string& statement : pairs.suggested_keys)
    out += "  to join them in every merge: " + printable(statement) + '\n';
  return out;
}

Value conflicts_value(const std::vector<MergeConflict>& conflicts, bool keeps_blobs) {
  Value::List out;
  for (const MergeConflict& conflict : conflicts) {
    out.emplace_back(with_description(
        make_fields({{"conflict", conflict.id},
                     {"kind", name_of(conflict.kind)},
                     {type_member(conflict.is_edge), conflict.type},
                     {"id", text_or_null(conflict.row)},
                     {"property", text_or_null(conflict.property)},
                     {"base", as_exported(conflict.base, keeps_blobs)},
                     {"ours", as_exported(conflict.ours, keeps_blobs)},
                     {"theirs", as_exported(conflict.theirs, keeps_blobs)},
                     {"message", conflict.message},
                     {"resolution", resolution_value(conflict.resolution, keeps_blobs)}}),
        conflict));
  }
  return out;
}

std::string conflicts_text(const std::vector<MergeConflict>& conflicts, Vectors shown) {
  std::string out;
  const auto add_line = [&](const std::string& line) { out += printable(line) + '\n'; };
  std::set<std::string_view> suggested;
  for (const MergeConflict& conflict : conflicts) {
    std::string subject = type_text(conflict.type);
    for (const std::string* const part : {&conflict.row, &conflict.property}) {
      if (!part->empty()) subject += ' ' + *part;
    }
    add_line("");
    add_line(fmt::format("conflict {} {} {}", conflict.id, name_of(conflict.kind), subject));
    if (!conflict.subject.empty()) add_line("  " + conflict.subject);
    if (!conflict.message.empty()) add_line("  " + conflict.message);
    if (conflict.can_keep_both) {
      out += taken_back_text("ours", conflict.ours_takes_back) +
             taken_back_text("theirs", conflict.theirs_takes_back);
    } else {
      add_line("  base:     " + json_text(conflict.base, shown));
      add_line("  ours:     " + json_text(conflict.ours, shown));
      add_line("  theirs:   " + json_text(conflict.theirs, shown));
    }
    if (!conflict.ours_deletes.empty())
      add_line("  choosing ours deletes " + conflict.ours_deletes);
    if (!conflict.theirs_deletes.empty())
      add_line("  choosing theirs deletes " + conflict.theirs_deletes);
    if (conflict.can_join && !conflict.resolution)
      add_line(base::plain("  \"<@branch join>\" keeps both"_refs));
    if (!conflict.suggested_rule.empty() && suggested.insert(conflict.suggested_rule).second) {
      add_line(fmt::format("  if {}, declare a merge rule:", when_rule_fits(conflict)));
      add_line("    " + conflict.suggested_rule);
    }
    if (!conflict.resolution) continue;
    const Value resolved = resolution_value(conflict.resolution);
    add_line("  resolved: " +
             cell_text(shown == Vectors::kSize ? with_vector_sizes(resolved) : resolved));
  }
  return out;
}

void append_combined(Value::Object& object, const MergeResult& result, bool keeps_blobs) {
  Value::List by_rule;
  for (const CombinedProperty& each : result.combined) {
    Value::List examples;
    for (const CombinedProperty::Example& row : each.examples) {
      examples.push_back(as_exported(make_fields({{"id", row.row},
                                                  {"base", row.base},
                                                  {"ours", row.ours},
                                                  {"theirs", row.theirs},
                                                  {"result", row.result}}),
                                     keeps_blobs));
    }
    by_rule.emplace_back(make_fields({{type_member(each.is_edge), each.type},
                                      {"property", each.property},
                                      {"rule", each.rule},
                                      {"rows", each.rows},
                                      {"examples", std::move(examples)}}));
  }
  if (!by_rule.empty()) append_field(object, "combined", std::move(by_rule));
  if (result.duplicates.count > 0 || !result.duplicates.is_complete)
    append_field(object, "duplicates", row_pairs_object(result.duplicates));
  if (result.unlisted_conflicts > 0)
    append_field(object, "unlisted_conflicts", result.unlisted_conflicts);
  if (!result.warnings.empty())
    append_field(object, "warnings", Value::List(result.warnings.begin(), result.warnings.end()));
}

std::string combined_text(const MergeResult& result) {
  std::string out;
  for (const CombinedProperty& each : result.combined) {
    const std::string name = printable(type_text(each.type) + "." + each.property);
    out += fmt::format("{}: {} by {}; rows: {}\n", name, each.rule == "key" ? "joined" : "combined",
                       each.rule, each.rows);
  }
  if (result.duplicates.count > 0 || !result.duplicates.is_complete)
    out += row_pairs_text(base::plain("likely duplicates, for \"<@branch join>\""_refs),
                          result.duplicates);
  for (const Warning& warning : result.warnings) out += "warning: " + printable(warning) + '\n';
  if (result.unlisted_conflicts > 0) {
    out += fmt::format("the strategy resolved {} more conflicts than are listed\n",
                       result.unlisted_conflicts);
  }
  return out;
}

}  // namespace braid::ops
