// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/refresh_hints.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/warnings.h"
#include "braid/review.h"
#include "engine/operations/common_fields.h"
#include "formats/input/tabular/stored_options.h"

namespace braid::ops {
namespace {

constexpr std::string_view kOpening = "<"_refs;
constexpr std::string_view kWords = "|"_refs;
constexpr std::string_view kClosing = ">"_refs;

std::string field_reference(std::string_view name, std::string_view value) {
  if (value.empty()) return fmt::format(" <{}>"_refs, name);
  return fmt::format(" <{} '{}'>"_refs, name, base::hint_name(value));
}

/// The end of the reference that begins at `begin`. That of an operation may contain others.
std::size_t end_of_reference(std::string_view text, std::size_t begin) {
  std::size_t end = begin;
  for (int depth = 0; (end = text.find(base::kMarker, end)) != std::string_view::npos;) {
    const std::string_view bracket = text.substr(end, kOpening.size());
    end += bracket.size();
    depth += int{bracket == kOpening} - int{bracket == kClosing};
    if (depth == 0) return end;
  }
  return text.size();
}

std::size_t end_of_shell_word(std::string_view text, std::size_t at) {
  for (bool is_quoted = false; at < text.size(); ++at) {
    if (!is_quoted && std::string_view(" ,;)").find(text[at]) != std::string_view::npos) break;
    if (text[at] == '\'') {
      is_quoted = !is_quoted;
    } else if (text[at] == '\\' && !is_quoted) {
      ++at;
    }
  }
  return std::min(at, text.size());
}

const Field* input_field(std::string_view name) {
  const std::span<const Field> fields = input_fields();
  const auto found = std::ranges::find(fields, name, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

}  // namespace

void RefreshHints::learn(const Call& call, const Graph& graph, const std::vector<InputFile>& files,
                         const std::vector<engine::StoredInput>& stored) {
  const Arguments& arguments = call.arguments();
  inputs_.clear();
  if (arguments.directory.empty() || arguments.has(kSourceName)) return;
  std::vector<Input> inputs;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const InputOrigin given = origin_of(files[i]);
    const auto is_stored = [&](const tabular::Option& each) {
      return !tabular::is_reading_option(each) && std::ranges::count(stored[i].options, each) > 0;
    };
    if (!stored[i].is_in_place || !std::ranges::all_of(given.options, is_stored)) return;
    inputs.push_back({given.name, given.location.empty() ? given.name : given.location, stored[i]});
  }
  inputs_ = std::move(inputs);
  const std::string location = printable_graph_of(arguments);
  graph_ = fmt::format(" <graph|{}>"_refs, location.empty() ? "GRAPH" : base::shell_word(location));
  const std::string branch = write_options_of(arguments).branch;
  branch_ = branch == kBranch.default_value ? "" : field_reference("branch", branch);
  const auto protections = review::protections(graph);
  is_protected_ =
      protections && std::ranges::count(*protections, branch, &review::Protection::branch) > 0;
}

const RefreshHints::Input& RefreshHints::input_of(std::string_view text,
                                                  std::string_view file) const {
  // The later end wins, and then the longer name.
  std::pair<std::size_t, std::size_t> best;
  const Input* found = &inputs_.front();
  for (const Input& each : inputs_) {
    std::size_t end = file == each.file || file.starts_with(each.file + '/') ? 1 : 0;
    for (const char after : {':', '/', '"'}) {
      const std::size_t at = text.rfind(each.file + after);
      if (at != std::string_view::npos) end = std::max(end, at + each.file.size() + 1);
    }
    if (end == 0 || std::pair(end, each.file.size()) <= best) continue;
    best = {end, each.file.size()};
    found = &each;
  }
  return *found;
}

std::string RefreshHints::command_for(const Input& input, const std::string& reference) const {
  const std::string name = reference.substr(0, reference.find(' '));
  const Field* const field = input_field(name);
  std::string own = reference;
  if (own == name && field != nullptr && !field->is_flag())
    own.append(" ").append(field->placeholder);
  const engine::SourceOptions& stored = input.stored.options;
  std::string others;
  if (field != nullptr && !is_protected_) {
    // The command replaces all stored options of this name.
    const std::string_view value =
        std::string_view(own).substr(std::min(own.size(), name.size() + 1));
    const tabular::Option added(name, base::quoted_text(value).value_or(value));
    for (const auto& [each, text] : tabular::without_replaced(stored, {added})) {
      if (each == name) others += field_reference(each, text);
    }
    const std::string source = base::hint_name(input.stored.source);
    return fmt::format("\"<@source set{} <name '{}'|{}>{}{} <{}>>\""_refs, graph_, source,
                       base::shell_word(source), branch_, others, own);
  }
  for (const auto& [each, text] : stored) {
    if (each != name && (each == "table" || each == "type")) others += field_reference(each, text);
  }
  if (name == "id_column") others += " <infer>"_refs;
  if (name != "mode") others += " <mode refresh>"_refs;
  return fmt::format("\"<@load{}{}{}{} <{}>>\""_refs, graph_,
                     field_reference("data", input.location), branch_, others, own);
}

std::string RefreshHints::reworded_text(const std::string& text, std::string_view file,
                                        bool is_remedy) const {
  std::string out;
  std::size_t done = 0;
  for (std::size_t begin = 0; (begin = text.find(kOpening, done)) != std::string::npos;) {
    const std::size_t end = end_of_reference(text, begin);
    out.append(text, done, begin - done);
    done = end;
    const std::string whole = text.substr(begin, end - begin);
    const std::size_t inner_end = std::min(whole.find(kWords), whole.rfind(kClosing));
    const std::string reference = whole.substr(kOpening.size(), inner_end - kOpening.size());
    const std::string name = reference.substr(0, reference.find(' '));
    const bool is_lacking = input_field(name) != nullptr || name == "previous" ||
                            (name == "mode" && reference != "mode refresh");
    if (!is_lacking || (!is_remedy && name == reference && name != "previous")) {
      out += whole;
      continue;
    }
    for (const std::string_view verb : {"pass ", "add ", "use "}) {
      if (out.ends_with(verb)) out.replace(out.size() - verb.size(), verb.size(), "run ");
    }
    out += command_for(input_of(std::string_view(text).substr(0, begin), file), reference);
  }
  return out.append(text, done);
}

LoadWarning RefreshHints::reworded(LoadWarning warning) const {
  if (inputs_.empty() || warning.marked.empty()) return warning;
  warning.marked = reworded_text(warning.marked, warning.file, /*is_remedy=*/true);
  warning.message = base::plain(warning.marked);
  return warning;
}

Warning RefreshHints::reworded(const Warning& warning) const {
  if (warning.code() != "doubtful_version") return warning;
  std::string text(warning.message());
  for (const Field& field : input_fields()) {
    const std::string hint = "pass " + field.spelled() + ' ';
    for (std::size_t at = 0; !inputs_.empty() && (at = text.find(hint, at)) != std::string::npos;) {
      const std::size_t value = at + hint.size();
      const std::size_t end = end_of_shell_word(text, value);
      const std::string command =
          "run " +
          base::plain(command_for(input_of(std::string_view(text).substr(0, at), {}),
                                  fmt::format("{0} {1}|{2} {1}"_refs, field.name,
                                              text.substr(value, end - value), field.spelled())));
      text.replace(at, end - at, command);
      at += command.size();
    }
  }
  return base::note("doubtful_version", text);
}

Error RefreshHints::reworded_error(const Error& error) const {
  const std::string file = error.detail("file") != nullptr ? *error.detail("file") : "";
  std::vector<Error::Detail> details = error.details();
  for (auto& [name, text] : details)
    text = reworded_text(base::marked_text(error, text), file, /*is_remedy=*/true);
  const std::string* const constraint = error.detail("constraint");
  if (constraint != nullptr && *constraint == "endpoint") {
    details.emplace_back(
        "create_nodes",
        reworded_text("<create_nodes> creates the missing nodes"_refs, file, /*is_remedy=*/true));
  }
  const std::string message = base::marked_text(error, error.message());
  return base::rewritten(error, reworded_text(message, file, /*is_remedy=*/false),
                         std::move(details));
}

Error RefreshHints::reworded(Call& call, const Error& error) const {
  if (inputs_.empty()) return error;
  std::vector<Error> rows;
  for (const Error& row : call.bad_rows()) rows.push_back(reworded_error(row));
  call.set_bad_rows(std::move(rows));
  return reworded_error(error);
}

}  // namespace braid::ops
