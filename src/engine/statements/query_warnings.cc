// SPDX-License-Identifier: Apache-2.0
#include "braid/query_warnings.h"

#include "base/util/warnings.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/compiled_query.h"
#include "engine/statements/empty_answer.h"
#include "engine/statements/rdf/sparql_context.h"
#include "engine/statements/result_types.h"
#include "engine/statements/statement_write.h"

namespace braid {
namespace {

using WarningTexts = std::vector<Warning>;

/// A statement that runs is in the cache, so this is a lookup.
Result<WarningTexts> cypher_warnings(engine::GraphCore& core,
                                     const std::shared_ptr<const schema::Catalog>& catalog,
                                     std::string_view text, const Parameters& parameters,
                                     std::uint32_t added_lines) {
  BRAID_ASSIGN(const auto compiled,
               engine::queries_of(core).compile({text, {}, Language::kCypher}, catalog));
  const auto& find = compiled->statement().warnings;
  return find ? find(parameters, added_lines) : WarningTexts();
}

Result<WarningTexts> name_warnings(const engine::SnapshotCore& snapshot, std::string_view text,
                                   const Parameters& parameters,
                                   engine::Wrote what = engine::Wrote::kNothing) {
  BRAID_ASSIGN(const auto compiled,
               engine::queries_of(*snapshot.core())
                   .compile({text, {}, Language::kCypher}, snapshot.catalog()));
  if (what == engine::Wrote::kCommit && engine::may_remove_names(compiled->statement()))
    return WarningTexts();
  BRAID_ASSIGN(WarningTexts texts,
               compiled->missing_names().warnings(compiled->statement(), snapshot.source()));
  // The run of a read explains its own empty answer.
  if (!compiled->writes() || what != engine::Wrote::kNothing) return texts;
  for (Warning& reason : engine::explain_unmatched(snapshot, *compiled, parameters))
    texts.push_back(std::move(reason));
  return texts;
}

Result<WarningTexts> sparql_warnings(std::string_view text, const Parameters& parameters) {
  WarningTexts texts;
  if (parameters.empty()) return texts;
  BRAID_ASSIGN(const sparql::Request request, sparql::parse(text, engine::kSparqlBase));
  for (const Error& error : engine::misnamed_parameters(request, parameters))
    texts.push_back(
        base::note("unused_parameter", error.message() + "; " + *error.detail("remedy")));
  return texts;
}

}  // namespace

std::vector<Warning> query_warnings(const Snapshot& snapshot, std::string_view text,
                                    const Parameters& parameters, Language language) {
  return engine::read_warnings(snapshot, text, parameters, language, 0);
}

std::vector<Warning> engine::read_warnings(const Snapshot& snapshot, std::string_view text,
                                           const Parameters& parameters, Language language,
                                           std::uint32_t added_lines) {
  if (language != Language::kCypher && language != Language::kSparql) return {};
  const auto found = engine::guarded([&]() -> Result<WarningTexts> {
    BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kRead));
    if (language == Language::kSparql) return sparql_warnings(text, parameters);
    if (core->catalog()->schema().is_schemaless()) return name_warnings(*core, text, parameters);
    return cypher_warnings(*core->core(), core->catalog(), text, parameters, added_lines);
  });
  return found ? *found : WarningTexts();
}

std::vector<Warning> mutation_warnings(const Graph& graph, std::string_view text,
                                       const Parameters& parameters, const MutateOptions& options) {
  return engine::write_warnings(graph, text, parameters, options, engine::Wrote::kCommit);
}

std::vector<Warning> engine::write_warnings(const Graph& graph, std::string_view text,
                                            const Parameters& parameters,
                                            const MutateOptions& options, Wrote what,
                                            std::uint32_t added_lines) {
  if (options.language != Language::kCypher) return {};
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Result<WarningTexts> {
    BRAID_ASSIGN(const auto catalog, engine::head_catalog(core, options.branch));
    if (catalog->schema().is_schemaless()) {
      // A long text, which usually holds rows to create, would be compiled again.
      const bool is_long = text.size() > QueryCache::kTextBytesMax;
      if (what == Wrote::kStaged || (what == Wrote::kCommit && is_long)) return WarningTexts();
      BRAID_ASSIGN(const auto head, core.snapshot(options.branch, permit.caller()));
      BRAID_ASSIGN(WarningTexts texts, name_warnings(*head, text, parameters, what));
      if (!texts.empty()) BRAID_TRY(head->check(Action::kRead));
      return texts;
    }
    BRAID_ASSIGN(WarningTexts texts, cypher_warnings(core, catalog, text, parameters, added_lines));
    if (!texts.empty() && !permit.check(engine::need::change(options.branch, "mutate")))
      BRAID_TRY(permit.check(engine::need::read(options.branch)));
    return texts;
  };
  const auto found = permit.run({engine::need::checked_by("mutation_warnings")}, work);
  return found ? *found : WarningTexts();
}

}  // namespace braid
