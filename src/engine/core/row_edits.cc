// SPDX-License-Identifier: Apache-2.0
// Graph::apply and Graph::replace: their request digests and their way through the gateway.
#include "engine/core/row_edits.h"

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/budget/budget.h"
#include "base/util/error_reason.h"
#include "base/value/document.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "txn/write/content_difference.h"
#include "txn/write/operation_list.h"

namespace braid {
namespace engine {
namespace {

// Hashes operations as the client sent them. Digests are stored, so this encoding must not change.
class OperationsDigest {
 public:
  explicit OperationsDigest(std::string_view method) { text(method); }

  void operator()(const AddNode& node) {
    text("add node");
    number(node.labels.size());
    for (const std::string& label : node.labels) text(label);
    properties(node.properties);
    text(node.id);
  }
  void operator()(const RemoveNode& removal) {
    text("remove node");
    node_id(removal.node);
  }
  void operator()(const AddEdge& edge) {
    edge_fields("add edge", edge);
    properties(edge.properties);
  }
  void operator()(const RemoveEdge& removal) { edge_fields("remove edge", removal); }
  void operator()(const ClearGraph& /*clear*/) { text("clear"); }

  base::Digest finish() { return sum_.finish(); }

 private:
  void number(std::uint64_t value) {
    base::ByteWriter writer;
    writer.u64(value);
    sum_.update(writer.view());
  }
  void text(std::string_view value) {
    number(value.size());
    sum_.update(value);
  }
  void node_id(const NodeId& node) {
    text(node.id);
    text(node.type);
  }
  template <class Edge>
  void edge_fields(std::string_view operation, const Edge& edge) {
    text(operation);
    text(edge.type);
    node_id(edge.from);
    node_id(edge.to);
    text(edge.id);
  }
  void properties(const PropertyValues& values) {
    number(values.size());
    for (const auto& [name, value] : values) {
      text(name);
      // A value that is no document fits no property. It is refused after authorisation.
      const Result<Value> document = columnar::canonical_document(value);
      text(document ? columnar::encode_document(*document) : "");
    }
  }

  base::Sha256 sum_;
};

// What differs between the two methods.
struct RowEdits {
  write::Method method;
  base::Digest digest;
  std::size_t count;
  std::function<Status(std::span<const Ulid>, const table::Image&, table::MutationBuilder&)> apply;
  /// Adds the position in the caller's input to an error.
  std::function<Error(const Error&, std::size_t)> locate;
};

// Replaces the table layer's detail `row`. In a report of damage, it is a row of a file.
Error located(const Error& error, const RowEdits& edits) {
  const std::string* const row = error.detail("row");
  if (row == nullptr || error.kind() == ErrorKind::kCorrupt) return error;
  return edits.locate(base::without_span(base::without_detail(error, "row")), std::stoull(*row));
}

write::WriteRequest edits_request(GraphCore& core, const write::Writer& writer, RowEdits given,
                                  const Caller* caller) {
  write::WriteRequest request;
  request.method = given.method;
  request.digest = given.digest;
  request.vectors = make_vector_table(core, {default_query_memory_bytes()});
  request.plan = [&writer, edits = std::move(given), vectors = request.vectors,
                  limits = base::request_limits(writer.env().clock, caller),
                  fresh_ids =
                      std::vector<Ulid>()](const std::shared_ptr<const schema::Catalog>&) mutable
      -> Result<write::WriteRequest::Plan> {
    while (fresh_ids.size() < edits.count)
      fresh_ids.push_back(env::make_ulid(writer.env().clock, writer.env().random));
    const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
      const base::Budget budget(writer.env().clock, limits);
      table::MutationBuilder builder(image, {writer.hash_salt(), vectors.get()});
      builder.watch([&budget] { return budget.poll(); });
      const Status applied = edits.apply(fresh_ids, image, builder);
      if (!applied) return located(applied.error(), edits);
      auto built = std::move(builder).finish();
      if (!built) return located(built.error(), edits);
      return built;
    };
    // The caller has read nothing, so after a conflict the edits apply to the newer snapshot.
    return write::WriteRequest::Plan{build, write::WhenTouched::kPreparedAgain};
  };
  return request;
}

Result<Receipt> replace_content(GraphCore& core, const GraphContent& content, Version expected,
                                const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, core.writer());
  if (options.if_version.value_or(expected) != expected) {
    return Error(ErrorCode::bad_request, "if_version differs from the expected version")
        .with("field", "if_version");
  }
  WriteOptions conditional = options;
  conditional.if_version = expected;
  OperationsDigest digest("replace");
  for (const AddNode& node : content.nodes) digest(node);
  for (const AddEdge& edge : content.edges) digest(edge);
  const std::size_t nodes = content.nodes.size();
  const auto locate = [nodes](const Error& error, std::size_t row) {
    return row < nodes ? error.with("node", row) : error.with("edge", row - nodes);
  };
  const RowEdits edits{write::Method::replace, digest.finish(), nodes + content.edges.size(),
                       std::bind_front(write::apply_difference, std::cref(content)), locate};
  return write::commit_request(*side, edits_request(core, *side, edits, options.caller.get()),
                               conditional);
}

}  // namespace

write::WriteRequest apply_request(GraphCore& core, const write::Writer& writer,
                                  const std::vector<GraphOperation>& operations,
                                  const Caller* caller) {
  OperationsDigest digest("apply");
  for (const GraphOperation& operation : operations) std::visit(digest, operation);
  return edits_request(
      core, writer,
      {write::Method::apply, digest.finish(), operations.size(),
       std::bind_front(write::apply_in_order, std::span(operations)),
       [](const Error& error, std::size_t row) { return error.with("operation", row); }},
      caller);
}

}  // namespace engine

Result<Receipt> Graph::apply(const std::vector<GraphOperation>& operations,
                             const WriteOptions& options) {
  const engine::Permit permit(*this);
  const auto edit = [&](engine::GraphCore& core) -> Result<Receipt> {
    BRAID_ASSIGN(const write::Writer* const side, core.writer());
    return write::commit_request(
        *side, engine::apply_request(core, *side, operations, permit.caller().get()),
        *permit.options(options));
  };
  return permit.run({engine::need::change(options.branch, "apply")}, edit);
}

Result<Receipt> Graph::replace(const GraphContent& content, Version expected,
                               const WriteOptions& options) {
  const engine::Permit permit(*this);
  return permit.run(
      {engine::need::change(options.branch, "replace")}, [&](engine::GraphCore& core) {
        return engine::replace_content(core, content, expected, *permit.options(options));
      });
}

}  // namespace braid
