// SPDX-License-Identifier: Apache-2.0
// Operations: kv put, get, delete, cas, scan, namespaces.
#include "braid/kv.h"

#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/transactions.h"

namespace braid::ops::kv_group {
namespace {

constexpr Field kEntryKey = argument_field("key", "The key");
constexpr Field kValue = argument_field("value", "The value").with_check(nullptr);
constexpr Field kNewValue = argument_field("new", "The new value").with_check(nullptr);
constexpr Field kFromFile = kValueFromFile.with_help(
    "Treat the value as a file name, or - for standard input, and store its contents");
constexpr Field kNamespace = kAnyNamespace.with_default(kv::kDefaultNamespace);
constexpr Field kExpect{.name = "expect",
                        .placeholder = "OLD",
                        .help = "Write only if the key has this value",
                        .check = nullptr,
                        .excludes = "expect_file"};
constexpr Field kExpectFile{.name = "expect_file",
                            .type = FieldType::kFile,
                            .placeholder = "FILE",
                            .help = "Write only if the key's value equals the contents of FILE"};
constexpr Field kExpectAbsent = flag_field("expect_absent", "Write only if the key does not exist");
constexpr Field kRaw{.name = "raw",
                     .type = FieldType::kFlag,
                     .help = "Print exactly the value's bytes, without a newline",
                     .excludes = "json"};
constexpr Field kPrefix{.name = "prefix",
                        .placeholder = "TEXT",
                        .help = "List only keys that begin with TEXT",
                        .check = nullptr};
constexpr Field kAfter{.name = "after",
                       .placeholder = "KEY",
                       .help = "List only keys that sort after KEY",
                       .check = nullptr};
constexpr Field kLimit = limit_field("List at most N keys; 0 lists all");

Result<std::string> value_of(Call& call, const Field& field) {
  const std::string text = call.arguments().text(field);
  if (!call.arguments().has(kFromFile)) return text;
  return call.read_input(text, kv::kValueBytesMax);
}

/// From --expect or --expect-file; nullopt without either.
Result<std::optional<std::string>> expected_of(Call& call) {
  const Arguments& arguments = call.arguments();
  if (arguments.has(kExpect)) return std::optional(arguments.text(kExpect));
  if (!arguments.has(kExpectFile)) return std::optional<std::string>();
  BRAID_ASSIGN(std::string bytes, call.read_input(arguments.text(kExpectFile), kv::kValueBytesMax));
  return std::optional(std::move(bytes));
}

base::MarkedText check_write(const Arguments& arguments) {
  const bool value_reads_input =
      arguments.has(kFromFile) &&
      (arguments.text(kValue) == kStandardInput || arguments.text(kNewValue) == kStandardInput);
  for (const Field& field : {kExpectFile, kQueryFile, kParametersFile}) {
    if (value_reads_input && arguments.text(field) == kStandardInput) {
      return "standard input (-) can be read only once";
    }
  }
  return check_transaction_fields(arguments);
}

base::MarkedText check_cas(const Arguments& arguments) {
  const bool expects_value = arguments.has(kExpect) || arguments.has(kExpectFile);
  if (expects_value == arguments.has(kExpectAbsent)) {
    return "specify one of <expect OLD>, <expect_file FILE> and <expect_absent>"_refs;
  }
  return check_write(arguments);
}

Status run_put(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::string value, value_of(call, kValue));
  return commit_operation(call,
                          kv::put(arguments.text(kEntryKey), value, arguments.text(kNamespace)));
}

Status run_cas(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::string value, value_of(call, kNewValue));
  BRAID_ASSIGN(const std::optional<std::string> expected, expected_of(call));
  return commit_operation(call,
                          kv::cas(arguments.text(kEntryKey), {.expected = expected, .value = value},
                                  arguments.text(kNamespace)));
}

Status run_delete(Call& call) {
  const std::string key = call.arguments().text(kEntryKey);
  const std::string name_space = call.arguments().text(kNamespace);
  BRAID_ASSIGN(const std::optional<std::string> expected, expected_of(call));
  return commit_operation(call, expected ? kv::cas(key, {.expected = expected}, name_space)
                                         : kv::remove(key, name_space));
}

Status run_get(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string key = arguments.text(kEntryKey);
  const std::string name_space = arguments.text(kNamespace);
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const std::optional<std::string> value, kv::get(snapshot, key, name_space));
  if (!value) {
    return Error(ErrorCode::not_found, "the key does not exist in this namespace")
        .with("namespace", name_space)
        .with("name", key);
  }
  if (arguments.has(kRaw)) {
    return call.reply_bytes(*value);
  }
  const std::string line = call.is_terminal() ? printable(*value) : *value;
  return call.reply({{"namespace", "key", "value"}, {name_space, key, text_or_base64(*value)}},
                    line + '\n');
}

Status run_scan(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  const kv::ScanOptions scan{arguments.text(kPrefix), arguments.text(kAfter),
                             arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(std::vector<kv::Entry> entries,
               kv::scan(snapshot, scan, arguments.text(kNamespace)));
  QueryResult rows{{"key", "value"}, {}};
  for (kv::Entry& entry : entries) {
    rows.rows.push_back({std::move(entry.key), text_or_base64(std::exchange(entry.value, {}))});
  }
  return call.reply_rows(rows);
}

Status run_namespaces(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const std::vector<std::string> names, kv::namespaces(snapshot));
  QueryResult rows{{"namespace"}, {}};
  for (const std::string& name : names) rows.rows.push_back({name});
  return call.reply_rows(rows);
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "kv",
                   .summary = "Use the key-value store",
                   .examples = {"braid kv put shop.braid theme dark"}});
  table.push_back(
      domain_write({.name = "kv put",
                    .summary = "Set the value of a key",
                    .examples = {"braid kv put shop.braid theme dark --namespace settings",
                                 "braid kv put shop.braid logo logo.png --from-file"},
                    .fields = fields(kEntryKey, kValue, kNamespace, kFromFile),
                    .check = check_write,
                    .run = run_put}));
  table.push_back({.name = "kv get",
                   .summary = "Print the value of a key",
                   .examples = {"braid kv get shop.braid theme --namespace settings"},
                   .fields = fields(kGraph, kEntryKey, kNamespace, kRaw),
                   .access = reads_domain(),
                   .run = run_get});
  table.push_back(
      domain_write({.name = "kv delete",
                    .summary = "Delete a key",
                    .examples = {"braid kv delete shop.braid theme --namespace settings"},
                    .fields = fields(kEntryKey, kNamespace, kExpect, kExpectFile),
                    .check = check_write,
                    .run = run_delete}));
  table.push_back(
      domain_write({.name = "kv cas",
                    .summary = "Set a key only if it has the expected value (compare and swap)",
                    .examples = {"braid kv cas shop.braid counter 1 --expect-absent",
                                 "braid kv cas shop.braid counter 2 --expect 1"},
                    .fields = fields(kEntryKey, kNewValue, kExpect, kExpectFile, kExpectAbsent,
                                     kNamespace, kFromFile),
                    .check = check_cas,
                    .run = run_cas}));
  table.push_back({.name = "kv scan",
                   .summary = "List keys and their values in key order",
                   .examples = {"braid kv scan shop.braid --prefix user/"},
                   .fields = fields(kGraph, kNamespace, kPrefix, kAfter, kLimit, kRowFields),
                   .access = reads_domain(),
                   .run = run_scan});
  table.push_back({.name = "kv namespaces",
                   .summary = "List the namespaces that have keys",
                   .examples = {"braid kv namespaces shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = reads_domain(),
                   .run = run_namespaces});
}

}  // namespace braid::ops::kv_group
