// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/wording.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "engine/api/fields.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"
#include "server/routes/mcp/tool_table.h"

namespace braid::api::mcp {
namespace {

using Replacement = std::pair<std::string_view, std::string_view>;

constexpr Replacement kPhrases[] = {
    {"-e or --file", "`query`"},
    {"the command", "the call"},
    {"this route", "this tool"},
    {"that merge, or abort it", "that merge, or call `branches_abort`"},
    {"open a merge request", "call `request_open`"},
    {"read the request again", "call `request_show` again"},
    {"abort the merge", "call `branches_abort`"},
    {"list the conflicts again", "call `branches_conflicts` again"},
    {"cherry-pick the commits", "call `cherry_pick` for the commits"}};
/// The names that resource endpoints have for fields of their rows.
constexpr Replacement kOtherNames[] = {{"at", "snapshot"},
                                       {"into", "target"},
                                       {"yes", "all"},
                                       {"key", "idempotency_key"},
                                       {"if_commit", "if_graph_commit"},
                                       {"memory", "max_memory_bytes"},
                                       {"rejects", "skip_bad_rows"}};
/// Of the fields that are files.
constexpr Replacement kFileHelp[] = {{"schema", "The whole new schema, as .pg text"},
                                     {"items", "Several items, as JSON Lines text"},
                                     {"expect_file", "The same as `expect`"}};
constexpr std::string_view kReportMembers[] = {"error",    "message",  "remedy",  "details",
                                               "warnings", "bad_rows", "blockers"};
constexpr std::string_view kClauseStarts[] = {"; ", ", or ", ", and "};
/// The commands in errors that are not operations.
constexpr std::string_view kPrograms[] = {"init", "serve", "identity", "mcp"};

std::string_view replacement_of(std::span<const Replacement> table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &Replacement::first);
  return found == table.end() ? std::string_view() : found->second;
}

std::string_view first_word(std::string_view text) {
  return text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-"));
}

std::string with_underscores(std::string_view flag) {
  std::string name(flag.substr(std::min(flag.find_first_not_of('-'), flag.size())));
  std::ranges::replace(name, '-', '_');
  return name;
}

/// Empty if the tool has no such argument.
std::string argument_for(std::string_view spelled, const Vocabulary& words) {
  const ops::Field* const field = words.row == nullptr ? nullptr : words.row->find_spelled(spelled);
  std::string name = field == nullptr ? with_underscores(spelled) : std::string(field->name);
  if (find_field(words.fields, name) == nullptr) name = replacement_of(kOtherNames, name);
  return find_field(words.fields, name) == nullptr ? "" : name;
}

/// Copies a text clause by clause. Quoted text may be a user's, and stays unless it is a command.
class Rewording {
 public:
  Rewording(std::string_view text, const Vocabulary& words, bool is_remedy)
      : rest_(text), words_(words), is_remedy_(is_remedy) {}

  std::string run() {
    while (!rest_.empty()) {
      const bool starts_word = clause_.empty() || clause_.back() == ' ' || clause_.back() == '(';
      if (take_separator() || (starts_word && (take_phrase() || take_flag() || take_command())))
        continue;
      const std::size_t last = rest_.front() == '"' ? rest_.find('"', 1) : 0;
      clause_ += take(std::min(last, rest_.size() - 1) + 1);
    }
    end_clause();
    if (!out_.empty() || !is_remedy_) return out_;
    return "no tool has an option for this; change the input, or ask the operator";
  }

 private:
  std::string_view take(std::size_t size) {
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }

  void end_clause() {
    // The first clause of a message is its cause.
    if (is_possible_ || (out_.empty() && !is_remedy_))
      out_.append(out_.empty() ? "" : separator_).append(clause_);
    clause_.clear();
    is_possible_ = true;
    names_tool_ = false;
  }

  bool take_separator() {
    const auto* const found = std::ranges::find_if(
        kClauseStarts, [&](std::string_view start) { return rest_.starts_with(start); });
    if (found == std::end(kClauseStarts)) return false;
    end_clause();
    separator_ = take(found->size());
    return true;
  }

  bool take_phrase() {
    const auto* const found = std::ranges::find_if(
        kPhrases, [&](const Replacement& phrase) { return rest_.starts_with(phrase.first); });
    if (found == std::end(kPhrases)) return false;
    take(found->first.size());
    clause_ += found->second;
    return true;
  }

  bool take_flag() {
    const std::string_view flag = first_word(rest_);
    if (!flag.starts_with("--") || with_underscores(flag).empty()) return false;
    if (!is_remedy_ && std::ranges::none_of(ops::all_operations(), [&](const ops::Operation& row) {
          return row.find_spelled(flag) != nullptr;
        }))
      return false;
    take(flag.size());
    const ops::Field* const field =
        words_.row == nullptr ? nullptr : words_.row->find_spelled(flag);
    if (field != nullptr && !field->placeholder.empty() &&
        rest_.starts_with(fmt::format(" {}", field->placeholder)))
      take(1 + field->placeholder.size());
    const std::string name = names_tool_ ? with_underscores(flag) : argument_for(flag, words_);
    is_possible_ = is_possible_ && !name.empty();
    if (names_tool_) clause_ += "and its ";
    clause_ += name.empty() ? std::string(flag.substr(2)) : fmt::format("`{}`", name);
    return true;
  }

  bool take_command() {
    constexpr std::string_view kProgram = "braid ";
    const std::size_t quote = rest_.front() == '"' || rest_.front() == '`' ? 1 : 0;
    if (!rest_.substr(quote).starts_with(kProgram)) return false;
    const std::string_view line = rest_.substr(quote + kProgram.size());
    const std::string_view first = first_word(line);
    const std::string_view second =
        first_word(line.substr(std::min(first.size() + 1, line.size())));
    const ops::Operation* const row =
        ops::find_operation(ops::all_operations(), {std::string(first), std::string(second)});
    if (row == nullptr && std::ranges::count(kPrograms, first) == 0) return false;
    const std::string_view name = row == nullptr ? first : row->name;
    const std::size_t close = quote == 0 ? std::string_view::npos : rest_.find(rest_.front(), 1);
    take(close == std::string_view::npos ? quote + kProgram.size() + name.size() : close + 1);
    const auto tool = std::ranges::find(built_in_tools(), row, &BuiltInTool::row);
    names_tool_ = row != nullptr && tool != built_in_tools().end();
    is_possible_ = is_possible_ && names_tool_;
    clause_ += names_tool_ ? fmt::format("`{}`", tool->name) : std::string(name);
    return true;
  }

  std::string_view rest_;
  const Vocabulary& words_;
  bool is_remedy_;
  std::string out_;
  std::string_view separator_;
  std::string clause_;
  /// Whether tools can do what the clause says.
  bool is_possible_ = true;
  bool names_tool_ = false;
};

/// The error of an invalid field begins with its spelling, which is also the detail `option`.
void reword_option(Value::Object& error, const Vocabulary& words) {
  Value::Object details = json::member<Value::Object>(error, "details");
  const std::string spelled = json::member<std::string>(details, "option");
  const std::string message = json::member<std::string>(error, "error");
  const std::string name = argument_for(spelled, words);
  if (name.empty() || !message.starts_with(spelled + ":")) return;
  json::set(error, "error", fmt::format("`{}`{}", name, message.substr(spelled.size())));
  json::set(details, "option", name);
  json::set(error, "details", std::move(details));
}

Value reworded(const Value& value, const Vocabulary& words, bool is_remedy) {
  if (const auto* const text = value.as<std::string>())
    return Rewording(*text, words, is_remedy).run();
  if (const auto* const list = value.as<Value::List>()) {
    Value::List entries;
    for (const Value& entry : *list) entries.push_back(reworded(entry, words, is_remedy));
    return entries;
  }
  if (!value.is<Value::Object>()) return value;
  Value::Object report = *value.as<Value::Object>();
  reword_report(report, words);
  return report;
}

}  // namespace

shape::Fields reworded_fields(const Vocabulary& words, bool is_released) {
  shape::Fields fields = words.fields;
  for (Field& field : fields) {
    const ops::Field* const own = words.row == nullptr ? nullptr : words.row->find(field.name);
    field.help = Rewording(field.help, words, false).run();
    if (own != nullptr && own->is_file() && field.type == Field::Type::kAny) {
      field.help = replacement_of(kFileHelp, field.name);
      if (field.help.empty()) field.help = "The contents, as text";
      if (!is_released) field.type = Field::Type::kString;
    } else if (field.name == ops::kYes.name) {
      field.help +=
          ". Omit it at first: if the call needs it, it fails with confirmation_required, changes "
          "nothing and says what is at stake. Set it only if that is intended";
    } else if (field.name == "lang" && field.help.find("file suffix") != std::string::npos) {
      field.help = "The language of the mutation; detected by default";
    }
  }
  return fields;
}

void reword_report(Value::Object& report, const Vocabulary& words) {
  reword_option(report, words);
  for (std::size_t i = 0; i < report.names.size(); ++i) {
    if (std::ranges::count(kReportMembers, report.names[i]) > 0)
      report.values[i] = reworded(report.values[i], words, report.names[i] == "remedy");
  }
}

}  // namespace braid::api::mcp
