// SPDX-License-Identifier: Apache-2.0
// The part of a refresh that records how it has ended.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "txn/load/refresh.h"
#include "txn/load/source_outcomes.h"
#include "txn/write/writer.h"

namespace braid::merge {
namespace {

/// Whether the error says something about the inputs, and nothing was committed.
bool is_refusal_of_inputs(const Error& error) {
  const ErrorKind kind = error.kind();
  return kind == ErrorKind::kInvalid || kind == ErrorKind::kNotFound ||
         kind == ErrorKind::kConflict || kind == ErrorKind::kExhausted;
}

/// It leaves out the message, which may quote a row.
std::string refusal_text(const Error& error) {
  const std::string* const reason = error.detail("reason");
  const std::string* const line = error.detail("line");
  std::string text = reason != nullptr ? *reason : std::string(name_of(error.code()));
  return line != nullptr ? fmt::format("{} in line {}", text, *line) : text;
}

}  // namespace

write::SourceOutcome Refresh::outcome_now() const {
  return {began_ms_, commit::principal_of(store_.graph, options_.actor)};
}

write::SourceOutcomes Refresh::read_outcomes() const {
  write::SourceOutcomes outcomes;
  for (const auto& [id, counts] : counts_)
    (outcomes[id] = outcome_now()).changes = write::changes_text(counts);
  return outcomes;
}

Status Refresh::record(const write::SourceOutcomes& outcomes) const {
  if (options_.dry_run) return Unit{};
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, own_));
  BRAID_ASSIGN(const history::CommitView target, head_of(options_.branch));
  return write::record_outcomes(gateway, own_, target.branch.incarnation, outcomes);
}

Status Refresh::record_success(bool is_proposal) const {
  write::SourceOutcomes outcomes = read_outcomes();
  for (auto& entry : outcomes) {
    if (is_proposal && after_) entry.second.changes += " (proposed)";
  }
  for (const std::uint64_t id : dropped_) outcomes[id] = {};
  return record(outcomes);
}

Status Refresh::record_refusal(const Error& error, const std::vector<LoadSource>& inputs) const {
  if (options_.dry_run || !is_refusal_of_inputs(error)) return Unit{};
  BRAID_ASSIGN(const history::CommitView target, head_of(options_.branch));
  BRAID_ASSIGN(const write::Suppliers sources, sources_of(store_, target));
  const std::string* const file = error.detail("file");
  std::set<std::uint64_t> named;
  std::map<std::uint64_t, std::string> causes;
  for (const LoadSource& input : inputs) {
    write::StatedInput stated = write::stated_input(input, writer_.options().folder);
    if (stated.source.empty()) stated.source = settings_.source;
    const auto id = write::find_source(sources, {stated.source, {stated.reading}}, true);
    if (!id) continue;
    named.insert(*id);
    if (file != nullptr && file->starts_with(input.name)) causes[*id] = refusal_text(error);
  }
  for (const auto& [id, doubts] : refused_doubts_)
    causes[id] = fmt::format("{}: {}", refusal_text(error), doubts);
  write::SourceOutcomes outcomes;
  for (const std::uint64_t id : named) {
    std::string& refusal = (outcomes[id] = outcome_now()).refusal;
    refusal = causes.empty() ? refusal_text(error) : "another source was refused";
    if (causes.contains(id)) refusal = causes.at(id);
  }
  return record(outcomes);
}

}  // namespace braid::merge
