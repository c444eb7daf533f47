// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/name_probes.h"

#include <span>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/misspelling.h"
#include "base/util/warnings.h"
#include "engine/statements/language.h"
#include "query/plan/analysis.h"

namespace braid::engine {
namespace {

std::set<std::string> names_written_by(const algebra::Statement& statement) {
  std::set<std::string> names;
  if (!algebra::writes(statement.relation)) return names;
  const auto add = [&](const auto& more) { names.insert(more.begin(), more.end()); };
  const auto in_write = [&](const algebra::Operator& op) {
    if (const auto* const create = algebra::as<algebra::Create>(op)) {
      for (const auto& element : create->elements) add(element.labels);
    } else if (const auto* const update = algebra::as<algebra::Update>(op)) {
      for (const auto& item : update->items) add(item.names);
    }
  };
  const auto in_map = [&](const algebra::Expression& value) {
    if (value.kind == algebra::Expression::Kind::map) add(value.names);
    if (!value.value.is(datum::Type::map)) return;
    for (const auto& entry : value.value.entries()) names.insert(entry.first);
  };
  algebra::visit_all(statement.relation, {in_write, in_map});
  return names;
}

index::NameSet name_set_of(const NameProbe& probe, const runtime::Source& source) {
  const schema::Schema& schema = source.image.schema();
  return {probe.of_edge ? schema.edge_types()[0].id : schema.node_types()[0].id, probe.is_property};
}

Status probe_name(const NameProbe& probe, const runtime::Source& source,
                  std::map<NameProbe, Warning>& missing) {
  constexpr std::size_t kMissingMax = 20;
  constexpr std::size_t kCandidatesMax = 1000;
  const index::NameSet set = name_set_of(probe, source);
  BRAID_ASSIGN(const bool exists, index::has_name(source.image, set, probe.name, source.indexes));
  if (exists) missing.erase(probe);
  if (exists || missing.contains(probe) || missing.size() == kMissingMax) return Unit{};
  BRAID_ASSIGN(const auto names,
               index::names_in_use(source.image, set, source.indexes, kCandidatesMax));
  std::string hint =
      names.empty() && !probe.is_property ? "check that this branch has the data" : "";
  if (const auto meant = base::misspelt_name(probe.name, names))
    hint = "did you mean " + base::in_backticks(*meant) + "?";
  missing.emplace(probe, probe.warning(hint));
  return Unit{};
}

}  // namespace

Warning NameProbe::warning(const std::string& suggestion) const {
  const char* const label = of_edge ? "type" : "label";
  const std::string text = fmt::format("no {} has the {} {}; {}", of_edge ? "edge" : "node",
                                       is_property ? "property" : label, base::in_backticks(name),
                                       suggestion.empty() ? "check its spelling" : suggestion);
  if (is_property) return base::note("unknown_property", text);
  return of_edge ? base::note("unknown_type", text) : base::note("unknown_label", text);
}

std::string NameProbe::query() const {
  const std::string quoted = base::in_backticks(name);
  return fmt::format("MATCH {} WHERE x{} RETURN 1 LIMIT 1", of_edge ? "()-[x]->()" : "(x)",
                     is_property ? "." + quoted + " IS NOT NULL" : ":" + quoted);
}

std::set<NameProbe> name_probes(const algebra::Statement& statement) {
  using Kind = algebra::Expression::Kind;
  const std::set<std::string> written = names_written_by(statement);
  std::set<NameProbe> probes;
  std::map<algebra::Slot, bool> is_edge;
  const auto add = [&](algebra::Slot owner, bool is_property, const auto& names) {
    for (const std::string& name : names) {
      if (!written.contains(name)) probes.insert({is_property, is_edge.at(owner), name});
    }
  };
  const auto in_pattern = [&](const algebra::Operator& op) {
    const auto* const match = algebra::as<algebra::Match>(op);
    if (match == nullptr) return;
    for (const algebra::NodePattern& node : match->nodes) {
      is_edge[node.slot] = false;
      add(node.slot, false, node.labels);
    }
    for (const algebra::EdgePattern& edge : match->edges) {
      is_edge[edge.slot] = true;
      add(edge.slot, false, edge.types);
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = in_pattern});
  const auto in_projection = [&](const algebra::Operator& op) {
    const auto* const project = algebra::as<algebra::Project>(op);
    const auto* const groups = algebra::as<algebra::Aggregate>(op);
    if (project == nullptr && groups == nullptr) return;
    for (const auto& [slot, value] : project != nullptr ? project->bindings : groups->keys) {
      if (value.kind == Kind::slot && is_edge.contains(value.slot))
        is_edge[slot] = is_edge[value.slot];
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = in_projection});
  const auto in_expression = [&](const algebra::Expression& read) {
    const bool is_search = read.kind >= Kind::text_match && read.kind <= Kind::vector_distance;
    if (read.kind != Kind::property && read.kind != Kind::has_labels && !is_search) return;
    // Any other owner may be a map or a date.
    const algebra::Expression& owner = read.operands.front();
    if (owner.kind != Kind::slot || !is_edge.contains(owner.slot)) return;
    if (!is_search) return add(owner.slot, read.kind == Kind::property, read.names);
    if (!read.names[0].empty()) add(owner.slot, true, std::span(read.names).first(1));
  };
  algebra::visit_all(statement.relation, {.on_expression = in_expression});
  return probes;
}

bool may_remove_names(const algebra::Statement& statement) {
  bool may = false;
  const auto in_write = [&](const algebra::Operator& op) {
    may |= algebra::is<algebra::Delete, algebra::ProcedureCall>(op);
    if (const auto* const update = algebra::as<algebra::Update>(op)) {
      for (const auto& item : update->items) may |= item.names.empty();
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = in_write});
  return may;
}

Result<std::vector<Warning>> MissingNames::warnings(const algebra::Statement& statement,
                                                    const runtime::Source& source,
                                                    const table::Image* staged) {
  // After so many commits, names that were found are looked up only once in so many more.
  constexpr std::uint64_t kRecheckInterval = 64;
  std::vector<Warning> texts;
  if (source.image.is_restricted()) return texts;
  const table::LineageStep now = source.image.lineage().front();
  State state;
  {
    const env::Lock lock(mutex_);
    if (state_.checked && state_.checked->branch == now.branch) state = state_;
  }
  if (!state.checked || state.checked->up_to != now.up_to) {
    std::set<NameProbe> due;
    for (const auto& [probe, text] : state.missing) due.insert(probe);
    ++state.changes;
    if (state.changes < kRecheckInterval || state.changes % kRecheckInterval == 0) {
      due = name_probes(statement);
      state.missing.clear();
    }
    const env::ReadAhead ahead([&] {
      env::ReadAhead::Reads reads;
      for (const NameProbe& probe : due) {
        reads.emplace_back([&probe, &source]() -> Status {
          BRAID_TRY(index::has_name(source.image, name_set_of(probe, source), probe.name,
                                    source.indexes));
          return Unit{};
        });
      }
      return reads;
    });
    for (const NameProbe& probe : due) BRAID_TRY(probe_name(probe, source, state.missing));
    state.checked = now;
    const env::Lock lock(mutex_);
    state_ = state;
  }
  for (auto& [probe, text] : state.missing) {
    BRAID_ASSIGN(const bool is_staged, staged == nullptr
                                           ? Result<bool>(false)
                                           : index::has_name(*staged, name_set_of(probe, source),
                                                             probe.name, source.indexes));
    if (!is_staged) texts.push_back(std::move(text));
  }
  return texts;
}

}  // namespace braid::engine
