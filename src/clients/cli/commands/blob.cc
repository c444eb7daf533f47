// SPDX-License-Identifier: Apache-2.0
// braid blob put, get, ref, unref, stat, list, put-property, get-property
#include "braid/blob.h"

#include "base/env/real.h"
#include "base/value/value_codec.h"
#include "braid/domain_snapshot.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/transactions.h"
#include "engine/admin/output_files.h"
#include "txn/domain/blob/blob_domain.h"

namespace braid::cli::blob_group {
namespace {

constexpr Option kSource{.name = "FILE",
                         .help = "The file to store, or - for standard input",
                         .is_required = true,
                         .is_input = true};
constexpr Option kDigest{.name = "DIGEST", .help = "The SHA-256 of the blob", .is_required = true};
constexpr Option kNamespace{.name = "--namespace",
                            .value = "NAME",
                            .help = "The namespace",
                            .default_value = blob::kDefaultNamespace};
constexpr Option kDigestParameter{.name = "--digest-param",
                                  .value = "NAME",
                                  .help = "Pass the digest to the mutation as this parameter"};
constexpr Option kOffset{.name = "--offset",
                         .value = "BYTES",
                         .help = "Skip this many bytes",
                         .default_value = "0",
                         .check = check_number};
constexpr Option kLength{.name = "--length",
                         .value = "BYTES",
                         .help = "Read at most this many bytes (default: all)",
                         .check = check_number};
constexpr Option kOutput{.name = "--output",
                         .value = "FILE",
                         .help =
                             "The file to write, or - for standard output (default: "
                             "standard output, unless it is a terminal)"};
constexpr Option kRangeOptions[] = {kOffset, kLength, kOutput};
constexpr Option kAfter{
    .name = "--after", .value = "DIGEST", .help = "List only digests that sort after DIGEST"};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "List at most N blobs; 0 lists all",
                        .default_value = "0",
                        .check = check_number};
constexpr std::string_view kKinds[] = {"node", "edge"};
constexpr Option kKind{
    .name = "KIND", .help = "The word node or edge", .choices = kKinds, .is_required = true};
constexpr Option kType{.name = "TYPE", .help = "The node or edge type", .is_required = true};
constexpr Option kId{.name = "ID", .help = "The id of the row", .is_required = true};
constexpr Option kProperty{.name = "PROPERTY", .help = "The Blob property", .is_required = true};
constexpr Option kCell[] = {kKind, kType, kId, kProperty};

blob::Range range_of(const Arguments& arguments) {
  return {arguments.number(kOffset).value_or(0), arguments.number(kLength).value_or(UINT64_MAX)};
}

RowName row_of(const Arguments& arguments) {
  return {arguments.text(kType), arguments.text(kId), arguments.text(kKind) == "edge"};
}

Value::Object object_of(const blob::Info& info) {
  return {{"digest", "size_bytes", "references"}, {info.digest, info.size_bytes, info.references}};
}

Result<int> write_output(Context& context, const std::function<Status(const ExportSink&)>& read) {
  const std::string path = context.arguments().text(kOutput);
  if (path.empty() && context.console().prints_to_terminal()) {
    return Error(ErrorCode::bad_request, "a blob may be binary and is not written to a terminal")
        .with("remedy", "redirect the output, use --output FILE, or force it with --output -");
  }
  if (path.empty() || path == "-") {
    BRAID_TRY(read(context.output_sink()));
    return 0;
  }
  engine::OutputTarget& files = context.output_files();
  BRAID_TRY(files.write(path, read));
  BRAID_TRY(files.publish());
  return 0;
}

std::string check_put(const Arguments& arguments) {
  if (arguments.has(kDigestParameter) && !has_mutation(arguments)) {
    return "--digest-param applies to a graph mutation: add -e or --file";
  }
  return check_transaction_options(arguments);
}

Result<int> run_put(Context& context) {
  const Arguments& arguments = context.arguments();
  std::optional<blob::Staged> staged;
  const auto complete = [&](Graph& graph, Transaction& transaction) -> Status {
    BRAID_ASSIGN(staged, blob::stage(graph, context.stream_input(arguments.text(kSource)),
                                     arguments.text(kNamespace)));
    transaction.operations.push_back(staged->put_request(arguments.text(kNamespace)));
    if (arguments.has(kDigestParameter)) {
      transaction.parameters[arguments.text(kDigestParameter)] = staged->digest();
    }
    return Unit{};
  };
  return commit_transaction(context, complete, "digest");
}

Result<int> run_ref(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context,
                          blob::ref_request(arguments.text(kDigest), arguments.text(kNamespace)));
}

Result<int> run_unref(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context,
                          blob::unref_request(arguments.text(kDigest), arguments.text(kNamespace)));
}

Result<int> run_get(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  return write_output(context, [&](const ExportSink& sink) {
    return blob::read(snapshot, arguments.text(kDigest), sink, range_of(arguments),
                      arguments.text(kNamespace));
  });
}

Result<int> run_stat(Context& context) {
  const std::string digest = context.arguments().text(kDigest);
  const std::string name_space = context.arguments().text(kNamespace);
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const auto info, blob::stat(snapshot, digest, name_space));
  if (!info) return domain::no_such_blob(name_space, digest);
  BRAID_TRY(context.print_object(object_of(*info)));
  return 0;
}

Result<int> run_list(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  const blob::ListOptions page{arguments.text(kAfter), arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const auto blobs, blob::list(snapshot, page, arguments.text(kNamespace)));
  QueryResult rows{object_of({}).names, {}};
  for (const blob::Info& info : blobs) rows.rows.push_back(object_of(info).values);
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

/// Unlike Context::read_input(), also reads a pipe.
Result<std::string> read_value(const LoadSource& source) {
  std::string bytes;
  std::string piece(std::size_t{64} << 10U, '\0');
  while (bytes.size() <= columnar::kValueBytesMax) {
    BRAID_ASSIGN(const std::size_t count, source.read(piece.data(), piece.size()));
    if (count == 0) return bytes;
    bytes.append(piece, 0, count);
  }
  return Error(ErrorCode::resource_limit, "the file is too large for a Blob property")
      .with("resource", "value_bytes")
      .with("limit", columnar::kValueBytesMax)
      .with("remedy", "store it with `blob put`, and its digest in a String property");
}

Result<int> run_put_property(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string bytes, read_value(context.stream_input(arguments.text(kSource))));
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt,
                 blob::put_property(graph, row_of(arguments), arguments.text(kProperty), bytes,
                                    write_options_of(arguments)));
    return context.print_receipt(receipt, "the property already has this value");
  });
}

Result<int> run_get_property(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, arguments));
  return write_output(context, [&](const ExportSink& sink) {
    return blob::read_property(snapshot, row_of(arguments), arguments.text(kProperty), sink,
                               range_of(arguments));
  });
}

}  // namespace

void declare(Commands& commands) {
  const auto counting = options(kGraph, kDigest, kNamespace, kWriteOptions, kTransactionOptions);
  commands.push_back({.name = "blob",
                      .summary = "Store and read files",
                      .examples = {"braid blob put shop.braid manual.pdf"}});
  commands.push_back({.name = "blob put",
                      .summary = "Store a file, add a reference to it and print its digest",
                      .examples = {"braid blob put shop.braid manual.pdf"},
                      .options = options(kGraph, kSource, kNamespace, kDigestParameter,
                                         kWriteOptions, kTransactionOptions),
                      .check = check_put,
                      .run = run_put});
  commands.push_back({.name = "blob get",
                      .summary = "Write the bytes of a blob",
                      .examples = {"braid blob get shop.braid $DIGEST --output manual.pdf"},
                      .options = options(kGraph, kDigest, kNamespace, kRangeOptions),
                      .run = run_get});
  commands.push_back({.name = "blob ref",
                      .summary = "Add a reference to a blob",
                      .examples = {"braid blob ref shop.braid $DIGEST --key attach-17"},
                      .options = counting,
                      .check = check_transaction_options,
                      .run = run_ref});
  commands.push_back({.name = "blob unref",
                      .summary = "Remove a reference; removing the last one deletes the blob",
                      .examples = {"braid blob unref shop.braid $DIGEST --key detach-17"},
                      .options = counting,
                      .check = check_transaction_options,
                      .run = run_unref});
  commands.push_back({.name = "blob stat",
                      .summary = "Print the size and reference count of a blob",
                      .examples = {"braid blob stat shop.braid $DIGEST"},
                      .options = options(kGraph, kDigest, kNamespace),
                      .run = run_stat});
  commands.push_back({.name = "blob list",
                      .summary = "List blobs in digest order",
                      .examples = {"braid blob list shop.braid"},
                      .options = options(kGraph, kNamespace, kAfter, kLimit, kRowOptions),
                      .run = run_list});
  commands.push_back(
      {.name = "blob put-property",
       .summary = "Set a Blob property of a row to the contents of a file",
       .examples = {"braid blob put-property shop.braid node Product lamp photo lamp.jpg"},
       .options = options(kGraph, kCell, kSource, kWriteOptions, kBranchWriteOptions),
       .run = run_put_property});
  commands.push_back(
      {.name = "blob get-property",
       .summary = "Write the bytes of a Blob property of a row",
       .examples = {"braid blob get-property shop.braid node Product lamp photo --output lamp.jpg"},
       .options = options(kGraph, kCell, kRangeOptions, kReadOptions),
       .run = run_get_property});
}

}  // namespace braid::cli::blob_group
