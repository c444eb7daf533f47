// SPDX-License-Identifier: Apache-2.0
// load_rdf() and export_rdf().
#include <set>

#include "braid/rdf.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/rdf/rdf_access.h"
#include "engine/statements/statement_write.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/open_input.h"
#include "formats/output/buffered_sink.h"
#include "query/lang/sparql/rdf/formats.h"
#include "query/lang/sparql/rdf/losses.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/reader.h"
#include "query/lang/sparql/rdf/writer.h"

namespace braid::engine {
namespace {

struct RdfDocument {
  std::string name;
  rdf::ReadOptions options;
  std::string text;
};

Result<std::string> read_rdf_text(LoadSource source, datum::Budget& budget,
                                  datum::Reservation& memory) {
  BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
  const tabular::TextFile file{.name = input.name, .allows_nul = true};
  BRAID_ASSIGN(tabular::DecodedText decoded, tabular::decoded(std::move(input.bytes), file));
  const load::ByteSource bytes = tabular::checked_utf8(std::move(decoded.bytes), file);
  std::string text;
  std::string piece(output::BufferedSink::kPieceBytes, '\0');
  while (true) {
    BRAID_ASSIGN(const std::size_t count, bytes(piece.data(), piece.size()));
    if (count == 0) return text;
    BRAID_TRY(budget.poll());
    BRAID_TRY(memory.grow(count));
    text.append(piece, 0, count);
  }
}

/// Returns whether the graph of the options is new.
Result<bool> insert_documents(rdf::QuadStore& store, const std::vector<RdfDocument>& documents,
                              const RdfLoadOptions& options) {
  rdf::StoredQuads& stored = store.stored();
  std::uint32_t target = rdf::kDefaultGraphId;
  bool existed = true;
  if (!options.graph.empty()) {
    target = stored.intern(rdf::Term::iri(options.graph));
    BRAID_ASSIGN(existed, stored.has_marker(target));
    BRAID_TRY(store.create_graph(target));
  }
  std::set<std::uint32_t> cleared;
  const auto prepare = [&](std::uint32_t graph) -> Status {
    return options.replace && cleared.insert(graph).second ? store.clear_graph(graph) : Unit{};
  };
  const auto insert = [&](const rdf::Statement& statement) -> Status {
    rdf::IdQuad quad = stored.numbered(statement);
    if (statement.graph == nullptr) quad[3] = target;
    BRAID_TRY(prepare(quad[3]));
    return store.insert(quad);
  };
  for (const RdfDocument& document : documents) {
    if (!rdf::has_named_graphs(document.options.syntax)) BRAID_TRY(prepare(target));
    const Status read = rdf::read_document(document.text, document.options, insert);
    if (!read) return read.error().with("file", document.name);
  }
  return !existed;
}

Result<Receipt> preview_rdf_load(GraphCore& core, const RdfLoadOptions& options,
                                 const write::WriteRequest::Plan& plan) {
  BRAID_ASSIGN(const auto head, core.snapshot(options.branch, options.caller));
  BRAID_ASSIGN(const table::BuiltChanges built, plan.build(head->image()));
  Receipt receipt;
  receipt.version = head->branch().version;
  receipt.nodes_inserted = built.counts.nodes_inserted;
  receipt.nodes_updated = built.counts.nodes_updated;
  receipt.nodes_deleted = built.counts.nodes_deleted;
  receipt.edges_inserted = built.counts.edges_inserted;
  receipt.edges_deleted = built.counts.edges_deleted;
  return receipt;
}

Result<RdfLoadResult> commit_rdf_load(GraphCore& core, std::vector<RdfSource> sources,
                                      const RdfLoadOptions& options) {
  const datum::Budget::Limits limits = request_for_write(core, options).limits;
  datum::Budget budget(core.env().clock, limits);
  datum::Reservation memory(budget);
  base::ByteWriter identity;
  identity.bytes(options.graph);
  identity.u8(options.replace ? 1 : 0);
  std::vector<RdfDocument> documents;
  for (RdfSource& source : sources) {
    if (!source.base.empty() && !rdf::is_valid_iri(source.base))
      return Error(ErrorCode::bad_request, "the base must be a valid absolute IRI");
    RdfDocument document{
        source.input.name, {source.syntax, source.base, fresh_blank_prefix(core)}, {}};
    BRAID_ASSIGN(document.text, read_rdf_text(std::move(source.input), budget, memory));
    identity.u8(static_cast<std::uint8_t>(source.syntax));
    identity.bytes(source.base);
    identity.bytes(base::as_view(base::sha256(document.text)));
    documents.push_back(std::move(document));
  }
  RdfLoadResult result;
  write::WriteRequest request;
  request.method = write::Method::load;
  request.digest = base::sha256({"rdf load\n", identity.view()});
  if (core.embedder() != nullptr && !options.dry_run)
    request.vectors = make_vector_table(core, limits);
  auto plan = plan_rdf_write(
      core, options, request.vectors, [&](rdf::QuadStore& store, datum::Budget&) -> Status {
        BRAID_ASSIGN(result.created_graph, insert_documents(store, documents, options));
        return Unit{};
      });
  if (options.replace) plan.when_touched = write::WhenTouched::kRefused;  // as any overwrite
  request.plan = [&](const std::shared_ptr<const schema::Catalog>&) { return plan; };
  BRAID_ASSIGN(result.receipt, options.dry_run ? preview_rdf_load(core, options, plan)
                                               : core.write(request, options));
  if (result.receipt.replayed) result.created_graph = false;
  return result;
}

Status write_rdf_export(const table::Image& image, rdf::QuadStore& store, datum::Budget& budget,
                        const RdfExportOptions& options, const ExportSink& sink) {
  rdf::StoredQuads& stored = store.stored();
  stored.require_row_order();
  rdf::IdQuad pattern{};
  if (options.graph) {
    pattern[3] = options.graph->empty() ? rdf::kDefaultGraphId
                                        : stored.intern(rdf::Term::iri(*options.graph));
    BRAID_ASSIGN(const bool exists, store.has_graph(pattern[3]));
    if (!exists)
      return Error(ErrorCode::not_found, "there is no RDF graph <" + *options.graph + ">");
  } else if (!rdf::has_named_graphs(options.syntax)) {
    BRAID_ASSIGN(const auto graphs, store.named_graphs());
    if (!graphs.empty()) {
      return Error(ErrorCode::bad_request, "this syntax cannot express the dataset's named graphs")
          .with("remedy", "export TriG or N-Quads, or select one graph with <rdf_graph>"_refs);
    }
  }
  if (!options.lossy) BRAID_TRY(rdf::check_lossless(*rdf_mapping_of(image), options.graph, budget));
  rdf::DocumentWriter writer(options.syntax);
  output::BufferedSink out(sink);
  BRAID_TRY(out.append(writer.begin()));
  BRAID_TRY(stored.stream(pattern[3], [&](rdf::Statement statement) -> Status {
    BRAID_TRY(budget.step());
    if (options.graph) statement.graph = nullptr;
    return out.append(writer.add(statement));
  }));
  BRAID_TRY(out.append(writer.end()));
  return out.flush();
}

}  // namespace
}  // namespace braid::engine

namespace braid {

Result<RdfLoadResult> load_rdf(Graph& graph, std::vector<RdfSource> sources,
                               const RdfLoadOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::change(options.branch, "load")}, [&](engine::GraphCore& core) {
    return engine::commit_rdf_load(core, std::move(sources), *permit.options(options));
  });
}

Status export_rdf(const Snapshot& snapshot, const RdfExportOptions& options,
                  const ExportSink& sink) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kExport));
    return engine::read_rdf(*core, {}, [&](rdf::QuadStore& store, datum::Budget& budget) {
      return engine::write_rdf_export(core->image(), store, budget, options, sink);
    });
  });
}

}  // namespace braid
