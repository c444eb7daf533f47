// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/search/missing_vectors.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "query/runtime/search/text_embedder.h"
#include "storage/search/segment_cache.h"
#include "storage/search/source_text.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"

namespace braid::runtime {
namespace {

Error incomplete_search(const schema::NodeType& type, const schema::Embed& embed,
                        std::size_t texts_max) {
  const std::string& label = table::constrained_name(type, embed.index.get());
  const std::string& name =
      type.is_schemaless ? embed.vector_field : type.properties[embed.property].name;
  const std::string cause =
      texts_max == 0 ? "some texts have no vector yet, and no embedding endpoint is configured"
                     : fmt::format("more than {} texts have no vector yet", texts_max);
  return Error(ErrorCode::bad_request,
               fmt::format("{}.{} cannot be searched: {}", label, name, cause))
      .with("type", label)
      .with("field", name)
      .with("remedy",
            "run <@embed> with BRAID_EMBED_URL, or specify <partial> to search only the other "
            "nodes"_refs);
}

Error with_refused_node(const Error& error, const schema::NodeType& type,
                        const schema::Embed& embed, const table::NumberedRows& rows,
                        const std::vector<table::RowNumber>& asked) {
  const std::string* const index = error.detail("row");
  if (index == nullptr) return error;
  Error named = table::with_refused_row(base::without_detail(error, "row"), type, embed,
                                        rows.id(asked[std::stoull(*index)]));
  if (error.reason() != ErrorReason::kTextRefused) return named;
  return base::without_detail(named, "remedy")
      .with("remedy",
            "shorten this text, or specify <partial> to search only the nodes that "
            "have a vector"_refs);
}

}  // namespace

Result<MissingVectors> compute_missing_vectors(Context& context, TableReader& table,
                                               const search::Field& field) {
  MissingVectors computed;
  const schema::NodeType* const type = context.graph.schema().node_type(table.type().id);
  if (type == nullptr || context.request.is_search_partial) return computed;
  const table::NumberedRows& rows = *table.shared_rows();
  TextEmbedder* const embedder = context.request.embedder.get();
  const std::size_t texts_max = embedder == nullptr ? 0 : embedder->batch_size();
  // The index of a cosine omits a zero vector, which is not missing.
  search::Field any_vector = field;
  any_vector.index = nullptr;
  search::VectorReader stored(rows, std::move(any_vector));
  for (const schema::Embed& embed : type->embeds) {
    if (embed.property != field.property || embed.vector_field != field.member.value_or("") ||
        embed.dimensions != field.dimensions)
      continue;
    const search::Field source = search::source_field(*type, embed);
    BRAID_ASSIGN(const auto lacking,
                 context.source.segments->rows_without_vector(
                     rows, field, source, [&context] { return context.budget.poll(); }));
    std::vector<table::RowNumber> asked;
    std::vector<std::string> texts;
    for (const table::RowNumber row : lacking) {
      BRAID_ASSIGN(const bool is_missing, stored.lacks_only_vector(row));
      if (!is_missing || computed.contains(row)) continue;
      if (computed.size() + texts.size() == texts_max)
        return incomplete_search(*type, embed, texts_max);
      BRAID_ASSIGN(const std::string_view text, search::source_text(rows, row, source));
      BRAID_TRY(context.budget.hold(text.size() + (embed.dimensions * sizeof(float))));
      asked.push_back(row);
      texts.emplace_back(text);
    }
    if (texts.empty()) continue;
    auto vectors = embedder->embed_documents(texts, embed.model, embed.dimensions);
    if (!vectors) return with_refused_node(vectors.error(), *type, embed, rows, asked);
    for (std::size_t i = 0; i < asked.size(); ++i) computed[asked[i]] = std::move((*vectors)[i]);
  }
  return computed;
}

}  // namespace braid::runtime
