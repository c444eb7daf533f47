// SPDX-License-Identifier: Apache-2.0
// braid kv put, get, delete, cas, scan, namespaces
#include "braid/kv.h"

#include <fmt/format.h>

#include "braid/domain_snapshot.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/text.h"
#include "clients/cli/transactions.h"

namespace braid::cli::kv_group {
namespace {

constexpr Option kEntryKey{.name = "KEY", .help = "The key", .is_required = true};
constexpr Option kValue{
    .name = "VALUE", .help = "The value", .check = nullptr, .is_required = true};
constexpr Option kNewValue{
    .name = "NEW", .help = "The new value", .check = nullptr, .is_required = true};
constexpr Option kFromFile{
    .name = "--from-file",
    .help = "Treat the value as a file name, or - for standard input, and store its contents"};
constexpr Option kNamespace{.name = "--namespace",
                            .value = "NAME",
                            .help = "The namespace",
                            .default_value = kv::kDefaultNamespace};
constexpr Option kExpect{.name = "--expect",
                         .value = "OLD",
                         .help = "Write only if the key has this value",
                         .check = nullptr,
                         .excludes = "--expect-file"};
constexpr Option kExpectFile{.name = "--expect-file",
                             .value = "FILE",
                             .help = "Write only if the key's value equals the contents of FILE",
                             .is_input = true};
constexpr Option kExpectAbsent{.name = "--expect-absent",
                               .help = "Write only if the key does not exist"};
constexpr Option kRaw{.name = "--raw",
                      .help = "Print exactly the value's bytes, without a newline",
                      .excludes = "--json"};
constexpr Option kPrefix{.name = "--prefix",
                         .value = "TEXT",
                         .help = "List only keys that begin with TEXT",
                         .check = nullptr};
constexpr Option kAfter{.name = "--after",
                        .value = "KEY",
                        .help = "List only keys that sort after KEY",
                        .check = nullptr};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "List at most N keys; 0 lists all",
                        .default_value = "0",
                        .check = check_number};

Result<std::string> value_of(Context& context, const Option& option) {
  const std::string text = context.arguments().text(option);
  if (!context.arguments().has(kFromFile)) return text;
  return context.read_input(text, kv::kValueBytesMax);
}

/// From --expect or --expect-file; nullopt without either.
Result<std::optional<std::string>> expected_of(Context& context) {
  const Arguments& arguments = context.arguments();
  if (arguments.has(kExpect)) return std::optional(arguments.text(kExpect));
  if (!arguments.has(kExpectFile)) return std::optional<std::string>();
  BRAID_ASSIGN(std::string bytes,
               context.read_input(arguments.text(kExpectFile), kv::kValueBytesMax));
  return std::optional(std::move(bytes));
}

std::string check_write(const Arguments& arguments) {
  const bool value_reads_input =
      arguments.has(kFromFile) &&
      (arguments.text(kValue) == kStandardInput || arguments.text(kNewValue) == kStandardInput);
  for (const Option& option : {kExpectFile, kQueryFile, kParametersFile}) {
    if (value_reads_input && arguments.text(option) == kStandardInput) {
      return "standard input (-) can be read only once";
    }
  }
  return check_transaction_options(arguments);
}

std::string check_cas(const Arguments& arguments) {
  const bool expects_value = arguments.has(kExpect) || arguments.has(kExpectFile);
  if (expects_value == arguments.has(kExpectAbsent)) {
    return "specify one of --expect OLD, --expect-file FILE and --expect-absent";
  }
  return check_write(arguments);
}

Result<int> run_put(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string value, value_of(context, kValue));
  return commit_operation(context,
                          kv::put(arguments.text(kEntryKey), value, arguments.text(kNamespace)));
}

Result<int> run_cas(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string value, value_of(context, kNewValue));
  BRAID_ASSIGN(const std::optional<std::string> expected, expected_of(context));
  return commit_operation(context,
                          kv::cas(arguments.text(kEntryKey), {.expected = expected, .value = value},
                                  arguments.text(kNamespace)));
}

Result<int> run_delete(Context& context) {
  const std::string key = context.arguments().text(kEntryKey);
  const std::string name_space = context.arguments().text(kNamespace);
  BRAID_ASSIGN(const std::optional<std::string> expected, expected_of(context));
  return commit_operation(context, expected ? kv::cas(key, {.expected = expected}, name_space)
                                            : kv::remove(key, name_space));
}

Result<int> run_get(Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string key = arguments.text(kEntryKey);
  const std::string name_space = arguments.text(kNamespace);
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const std::optional<std::string> value, kv::get(snapshot, key, name_space));
  if (!value) {
    return Error(ErrorCode::not_found, "the key does not exist in this namespace")
        .with("namespace", name_space)
        .with("name", key);
  }
  if (arguments.has(kRaw)) {
    BRAID_TRY(context.print_bytes(*value));
    return 0;
  }
  const std::string line = context.console().prints_to_terminal() ? printable(*value) : *value;
  BRAID_TRY(context.print_either(
      {{"namespace", "key", "value"}, {name_space, key, text_or_base64(*value)}}, line + '\n'));
  return 0;
}

Result<int> run_scan(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  const kv::ScanOptions scan{arguments.text(kPrefix), arguments.text(kAfter),
                             arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(std::vector<kv::Entry> entries,
               kv::scan(snapshot, scan, arguments.text(kNamespace)));
  QueryResult rows{{"key", "value"}, {}};
  for (kv::Entry& entry : entries) {
    rows.rows.push_back({std::move(entry.key), text_or_base64(std::exchange(entry.value, {}))});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_namespaces(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const std::vector<std::string> names, kv::namespaces(snapshot));
  QueryResult rows{{"namespace"}, {}};
  for (const std::string& name : names) rows.rows.push_back({name});
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "kv",
                      .summary = "Use the key-value store",
                      .examples = {"braid kv put shop.braid theme dark"}});
  commands.push_back({.name = "kv put",
                      .summary = "Set the value of a key",
                      .examples = {"braid kv put shop.braid theme dark --namespace settings",
                                   "braid kv put shop.braid logo logo.png --from-file"},
                      .options = options(kGraph, kEntryKey, kValue, kNamespace, kFromFile,
                                         kWriteOptions, kTransactionOptions),
                      .check = check_write,
                      .run = run_put});
  commands.push_back({.name = "kv get",
                      .summary = "Print the value of a key",
                      .examples = {"braid kv get shop.braid theme --namespace settings"},
                      .options = options(kGraph, kEntryKey, kNamespace, kRaw),
                      .run = run_get});
  commands.push_back({.name = "kv delete",
                      .summary = "Delete a key",
                      .examples = {"braid kv delete shop.braid theme --namespace settings"},
                      .options = options(kGraph, kEntryKey, kNamespace, kExpect, kExpectFile,
                                         kWriteOptions, kTransactionOptions),
                      .check = check_write,
                      .run = run_delete});
  commands.push_back(
      {.name = "kv cas",
       .summary = "Set a key only if it has the expected value (compare and swap)",
       .examples = {"braid kv cas shop.braid counter 1 --expect-absent",
                    "braid kv cas shop.braid counter 2 --expect 1"},
       .options = options(kGraph, kEntryKey, kNewValue, kExpect, kExpectFile, kExpectAbsent,
                          kNamespace, kFromFile, kWriteOptions, kTransactionOptions),
       .check = check_cas,
       .run = run_cas});
  commands.push_back({.name = "kv scan",
                      .summary = "List keys and their values in key order",
                      .examples = {"braid kv scan shop.braid --prefix user/"},
                      .options = options(kGraph, kNamespace, kPrefix, kAfter, kLimit, kRowOptions),
                      .run = run_scan});
  commands.push_back({.name = "kv namespaces",
                      .summary = "List the namespaces that have keys",
                      .examples = {"braid kv namespaces shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_namespaces});
}

}  // namespace braid::cli::kv_group
