// SPDX-License-Identifier: Apache-2.0
// Operations: blob put, get, ref, unref, stat, list, and put-, get-, stat- and clear-property.
#include "braid/blob.h"

#include "base/value/value_codec.h"
#include "engine/admin/output_files.h"
#include "engine/data/blob_property.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/transactions.h"
#include "txn/domain/blob/blob_domain.h"

namespace braid::ops::blob_group {
namespace {

constexpr Field kSource{.name = "file",
                        .type = FieldType::kFile,
                        .help = "The file to store, or - for standard input",
                        .is_required = true,
                        .is_positional = true};
constexpr Field kDigest = argument_field("digest", "The SHA-256 of the blob");
constexpr Field kNamespace = kAnyNamespace.with_default(blob::kDefaultNamespace);
constexpr Field kDigestParameter{.name = "digest_param",
                                 .placeholder = "NAME",
                                 .help = "Pass the digest to the mutation as this parameter"};
constexpr Field kOffset = number_field("offset", "BYTES", "Skip this many bytes").with_default("0");
constexpr Field kLength =
    number_field("length", "BYTES", "Read at most this many bytes (default: all)");
constexpr Field kOutput{.name = "output",
                        .placeholder = "FILE",
                        .help =
                            "The file to write, or - for standard output (default: "
                            "standard output, unless it is a terminal)",
                        .is_local = true};
constexpr Field kRangeOptions[] = {kOffset, kLength, kOutput};
constexpr Field kAfter{
    .name = "after", .placeholder = "DIGEST", .help = "List only digests that sort after DIGEST"};
constexpr Field kLimit = limit_field("List at most N blobs; 0 lists all");
constexpr std::string_view kKinds[] = {"node", "edge"};
constexpr Field kKind{.name = "kind",
                      .help = "The word node or edge",
                      .choices = kKinds,
                      .is_required = true,
                      .is_positional = true};
constexpr Field kType = argument_field("type", "The node or edge type");
constexpr Field kId = argument_field("id", "The id of the row");
constexpr Field kProperty = argument_field("property", "The Blob property");
constexpr Field kCell[] = {kKind, kType, kId, kProperty};

blob::Range range_of(const Arguments& arguments) {
  return {arguments.number(kOffset).value_or(0), arguments.number(kLength).value_or(UINT64_MAX)};
}

RowName row_of(const Arguments& arguments) {
  return {arguments.text(kType), arguments.text(kId), arguments.text(kKind) == "edge"};
}

Value::Object object_of(const blob::Info& info) {
  return {{"digest", "size_bytes", "references"}, {info.digest, info.size_bytes, info.references}};
}

Status write_output(Call& call, const std::function<Status(const ExportSink&)>& read) {
  const std::string path = call.arguments().text(kOutput);
  if (path.empty() && call.is_terminal()) {
    return Error(ErrorCode::bad_request, "a blob may be binary and is not written to a terminal")
        .with("remedy", "redirect the output, use <output FILE>, or force it with <output ->"_refs);
  }
  if (path.empty() || path == "-") {
    return read(call.output_sink());
  }
  BRAID_ASSIGN(engine::OutputTarget* const files, call.output_files());
  BRAID_TRY(files->write(path, read));
  return files->publish();
}

base::MarkedText check_put(const Arguments& arguments) {
  if (arguments.has(kDigestParameter) && !has_mutation(arguments)) {
    return "<digest_param> applies to a graph mutation: add <query> or <query_file>"_refs;
  }
  return check_transaction_fields(arguments);
}

Status run_put(Call& call) {
  const Arguments& arguments = call.arguments();
  std::optional<blob::Staged> staged;
  const auto complete = [&](Graph& graph, Transaction& transaction) -> Status {
    BRAID_ASSIGN(staged, blob::stage(graph, call.stream_input(arguments.text(kSource)),
                                     arguments.text(kNamespace)));
    transaction.operations.push_back(staged->put_request(arguments.text(kNamespace)));
    if (arguments.has(kDigestParameter)) {
      transaction.parameters[arguments.text(kDigestParameter)] = staged->digest();
    }
    return Unit{};
  };
  return commit_transaction(call, complete, "digest");
}

Status run_ref(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          blob::ref_request(arguments.text(kDigest), arguments.text(kNamespace)));
}

Status run_unref(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          blob::unref_request(arguments.text(kDigest), arguments.text(kNamespace)));
}

Status run_get(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  return write_output(call, [&](const ExportSink& sink) {
    return blob::read(snapshot, arguments.text(kDigest), sink, range_of(arguments),
                      arguments.text(kNamespace));
  });
}

Status run_stat(Call& call) {
  const std::string digest = call.arguments().text(kDigest);
  const std::string name_space = call.arguments().text(kNamespace);
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const auto info, blob::stat(snapshot, digest, name_space));
  if (!info) return domain::no_such_blob(name_space, digest);
  return call.reply(object_of(*info));
}

Status run_list(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  const blob::ListOptions page{arguments.text(kAfter), arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const auto blobs, blob::list(snapshot, page, arguments.text(kNamespace)));
  QueryResult rows{object_of({}).names, {}};
  for (const blob::Info& info : blobs) rows.rows.push_back(object_of(info).values);
  return call.reply_rows(rows);
}

/// Unlike Call::read_input(), also reads a pipe.
Result<std::string> read_value(Call& call) {
  const LoadSource source = call.stream_input(call.arguments().text(kSource));
  std::string bytes;
  std::string piece(std::size_t{64} << 10U, '\0');
  while (bytes.size() <= columnar::kValueBytesMax) {
    BRAID_ASSIGN(const std::size_t count, source.read(piece.data(), piece.size()));
    if (count == 0) return bytes;
    BRAID_TRY(call.host().hold(count));
    bytes.append(piece, 0, count);
  }
  return Error(ErrorCode::resource_limit, "the file is too large for a Blob property")
      .with("resource", "value_bytes")
      .with("limit", columnar::kValueBytesMax)
      .with("remedy", "store it with `blob put`, and its digest in a String property");
}

Status change_property(Call& call, std::optional<std::string_view> bytes) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt,
                 blob::change_property(graph, row_of(arguments), arguments.text(kProperty), {bytes},
                                       write_options_of(arguments)));
    return call.reply_receipt(receipt, "the property already has this value");
  });
}

Status run_put_property(Call& call) {
  BRAID_ASSIGN(const std::string bytes, read_value(call));
  return change_property(call, bytes);
}

Status run_stat_property(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  BRAID_ASSIGN(const blob::Info info,
               blob::stat_property(snapshot, row_of(arguments), arguments.text(kProperty)));
  return call.reply({{"digest", "size_bytes"}, {info.digest, info.size_bytes}});
}

Status run_get_property(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  return write_output(call, [&](const ExportSink& sink) {
    return blob::read_property(snapshot, row_of(arguments), arguments.text(kProperty), sink,
                               range_of(arguments));
  });
}

void declare_properties(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "blob put-property",
       .summary = "Set a Blob property of a row to the contents of a file",
       .examples = {"braid blob put-property shop.braid node Product lamp photo lamp.jpg"},
       .fields = fields(kGraph, kCell, kSource, kWriteFields, kBranchWriteFields),
       .access = {{kChange, kRead}, {"mutate", "apply"}},
       .run = run_put_property});
  table.push_back(
      {.name = "blob get-property",
       .summary = "Write the bytes of a Blob property of a row",
       .examples = {"braid blob get-property shop.braid node Product lamp photo --output lamp.jpg"},
       .fields = fields(kGraph, kCell, kRangeOptions, kReadFields),
       .access = reads_graph(),
       .run = run_get_property,
       .output = Operation::Output::kBytes});
  table.push_back({.name = "blob stat-property",
                   .summary = "Print the digest and size of a Blob property of a row",
                   .examples = {"braid blob stat-property shop.braid node Product lamp photo"},
                   .fields = fields(kGraph, kCell, kReadFields),
                   .access = reads_graph(),
                   .run = run_stat_property});
  table.push_back({.name = "blob clear-property",
                   .summary = "Set a Blob property of a row to null",
                   .examples = {"braid blob clear-property shop.braid node Product lamp photo"},
                   .fields = fields(kGraph, kCell, kWriteFields, kBranchWriteFields),
                   .access = {{kChange, kRead}, {"apply"}},
                   .run = [](Call& call) { return change_property(call, std::nullopt); }});
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "blob",
                   .summary = "Store and read files",
                   .examples = {"braid blob put shop.braid manual.pdf"},
                   .not_in = not_in_mcp_or_cypher("the contents are binary")});
  table.push_back(
      domain_write({.name = "blob put",
                    .summary = "Store a file, add a reference to it and print its digest",
                    .examples = {"braid blob put shop.braid manual.pdf"},
                    .fields = fields(kSource, kNamespace, kDigestParameter),
                    .check = check_put,
                    .run = run_put}));
  table.push_back({.name = "blob get",
                   .summary = "Write the bytes of a blob",
                   .examples = {"braid blob get shop.braid $DIGEST --output manual.pdf"},
                   .fields = fields(kGraph, kDigest, kNamespace, kRangeOptions),
                   .access = reads_domain(),
                   .run = run_get,
                   .output = Operation::Output::kBytes});
  table.push_back(domain_write({.name = "blob ref",
                                .summary = "Add a reference to a blob",
                                .examples = {"braid blob ref shop.braid $DIGEST --key attach-17"},
                                .fields = fields(kDigest, kNamespace),
                                .run = run_ref}));
  table.push_back(
      domain_write({.name = "blob unref",
                    .summary = "Remove a reference; removing the last one deletes the blob",
                    .examples = {"braid blob unref shop.braid $DIGEST --key detach-17"},
                    .fields = fields(kDigest, kNamespace),
                    .run = run_unref}));
  table.push_back({.name = "blob stat",
                   .summary = "Print the size and reference count of a blob",
                   .examples = {"braid blob stat shop.braid $DIGEST"},
                   .fields = fields(kGraph, kDigest, kNamespace),
                   .access = reads_domain(),
                   .run = run_stat});
  table.push_back({.name = "blob list",
                   .summary = "List blobs in digest order",
                   .examples = {"braid blob list shop.braid"},
                   .fields = fields(kGraph, kNamespace, kAfter, kLimit, kRowFields),
                   .access = reads_domain(),
                   .run = run_list});
  declare_properties(table);
}

}  // namespace braid::ops::blob_group
