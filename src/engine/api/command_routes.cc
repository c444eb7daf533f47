// SPDX-License-Identifier: Apache-2.0
#include "engine/api/command_routes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/util/error_reason.h"
#include "engine/api/response.h"
#include "engine/api/typed_json.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

constexpr std::pair<std::string_view, ops::Field> kOptionHeaders[] = {
    {"idempotency-key", ops::kKey},        {"braid-if-commit", ops::kIfCommit},
    {"braid-if-version", ops::kIfVersion}, {"omnigraph-if-graph-commit", ops::kIfCommit},
    {"braid-fence", ops::kFence},          {"braid-purpose", ops::kPurpose}};

std::string output_type_of(const ops::Arguments& arguments) {
  using enum ops::Operation::Output;
  const auto output = arguments.operation().output;
  const std::string format = arguments.has(ops::kFormat) ? arguments.text(ops::kFormat) : "";
  if (format == "jsonl" || (output == kRecords && format.empty())) return "application/x-ndjson";
  if (format.starts_with("csv")) return "text/csv; charset=utf-8";
  if (format == "table" || format == "kv") return "text/plain; charset=utf-8";
  const bool is_json = format == "json" || (format.empty() && arguments.has(ops::kJson));
  return is_json && output != kBytes ? "application/json" : "application/octet-stream";
}

/// As JsonOptions::safe_integers.
Value safe_integer(const Value& value) {
  constexpr std::int64_t kSafeMax = (std::int64_t{1} << 53U) - 1;
  const auto* const number = value.as<std::int64_t>();
  const auto* const count = value.as<std::uint64_t>();
  const bool is_large = (number != nullptr && (*number > kSafeMax || *number < -kSafeMax)) ||
                        (count != nullptr && std::cmp_greater(*count, kSafeMax));
  return is_large ? Value(json::to_text(value)) : value;
}

class RejectedRows final : public ops::Rejects {
 public:
  explicit RejectedRows(Value::List& rows) : rows_(rows) {}

  Status add(const BadRow& row) override {
    constexpr std::size_t kBytesMax = std::size_t{16} << 20U;
    bytes_ += row.text.size() + row.header.size() + to_string(row.error).size();
    if (bytes_ > kBytesMax) {
      return Error(ErrorCode::resource_limit, "the rejected rows do not fit in a response")
          .with("limit", kBytesMax)
          .with("remedy", "load fewer rows at a time, or use \"<@load <rejects>>\""_refs);
    }
    rows_.emplace_back(json::object(
        {{"text", ops::well_formed(row.text)}, {"error", ops::error_value(row.error)}}));
    return Unit{};
  }

 private:
  Value::List& rows_;
  std::size_t bytes_ = 0;
};

/// Runs an operation for a JSON request. A single result stays a value. Anything else becomes
/// bytes, whose start is held back so that an early error still gets its status.
class CommandCall final : public ServedCall {
 public:
  CommandCall(api::Call& request_call, const CommandRequest& request)
      : ServedCall(request_call, request), type_(output_type_of(request.arguments)) {}

  Status run() {
    const Status outcome = arguments().operation().run(*this);
    if (is_interrupted_) return fail({ErrorCode::unavailable, "the server has ended the stream"});
    if (!outcome) return fail(without_location(outcome.error()));
    if (result_ && arguments().has(kRejectsOption))
      json::set(*result_, "rejected_rows", std::move(rejected_));
    if (const auto code = failure()) {
      ErrorCode shown = ErrorCode::constraint_violation;
      const ErrorKind kind = kind_of(*code);
      if (kind == ErrorKind::kConflict || kind == ErrorKind::kFenced)
        shown = ErrorCode::precondition_failed;
      if (kind == ErrorKind::kCorrupt) shown = ErrorCode::corrupt;
      return fail({shown, "the command failed; see \"result\""});
    }
    if (result_ && type_ == kJsonMedia) return outer().reply(*std::move(result_), 200, notices_);
    print_result();
    if (type_ == kJsonMedia && std::ranges::count(bytes_, '\n') != 1) type_ = kNdjsonMedia;
    return is_streaming_ ? push() : outer().send(200, headers(), bytes_);
  }

  bool keeps_types() const override { return outer().flag(kTypedValues); }
  Result<std::unique_ptr<ops::Rejects>> open_rejects(
      const std::string& /*name*/, const std::vector<std::string>& /*inputs*/) override {
    return std::unique_ptr<ops::Rejects>(std::make_unique<RejectedRows>(rejected_));
  }
  Status flush() override { return sent_; }

  void notify(const ops::Notice& notice) const override {
    constexpr std::size_t kBytesMax = 1024;
    constexpr std::size_t kNoticesMax = 6;
    const std::string text = outer().without_location(text_of(notice));
    if (text.size() <= kBytesMax && notices_.size() < kNoticesMax)
      notices_.emplace_back("Braid-Notice", ops::printable(text.substr(0, text.rfind('\n'))));
  }

  bool pause(std::uint32_t milliseconds) const override {
    is_interrupted_ = !push() || !outer().pause(milliseconds);
    return !is_interrupted_;
  }

 private:
  static constexpr std::size_t kHeldBytesMax = std::size_t{1} << 20U;
  /// More rows are printed one by one: as a value, each would have a copy of the column names.
  static constexpr std::size_t kHeldRowsMax = 10'000;

  bool is_first() const { return !result_ && bytes_.empty() && !is_streaming_; }

  Status send(ops::Reply given) override {
    if (!is_first() || !(given.is_record || ops::wants_json(arguments())))
      return Call::send(std::move(given));
    result_ = std::move(given.value);
    const bool is_safe = arguments().has(ops::kJsonSafeIntegers);
    if (!is_safe && !reports_errors()) return Unit{};
    for (Value& member : result_->values) {
      member = map_scalars(member, [&](const Value& value) -> Value {
        if (const auto* const text = value.as<std::string>(); text != nullptr && reports_errors())
          return outer().without_location(*text);
        return is_safe ? safe_integer(value) : value;
      });
    }
    return Unit{};
  }

  Status send_rows(const QueryResult& rows, bool continues) override {
    if (ops::format_of(arguments()) != ops::Format::json || !is_first() ||
        rows.rows.size() > kHeldRowsMax)
      return Call::send_rows(rows, continues);
    Value::List objects;
    for (const auto& row : rows.rows) objects.emplace_back(Value::Object{rows.columns, row});
    Value::Object body = json::object({{"columns", text_list(rows.columns)}});
    json::set(body, "rows", std::move(objects));
    return send({std::move(body)});
  }

  Status send_bytes(std::string_view bytes) override {
    if (bytes.empty()) return sent_;
    print_result();
    if (reports_errors()) {
      bytes_ += outer().without_location(std::string(bytes));
    } else {
      bytes_ += bytes;
    }
    return bytes_.size() >= kHeldBytesMax ? push() : sent_;
  }

  void print_result() const {
    if (result_) bytes_ += ops::json_line(*std::exchange(result_, std::nullopt));
  }

  Headers headers() const {
    Headers all = notices_;
    all.emplace(all.begin(), "Content-Type", type_);
    return all;
  }

  Status push() const {
    print_result();
    if (!std::exchange(is_streaming_, true)) sent_ = outer().begin(200, headers());
    if (sent_ && !bytes_.empty()) sent_ = outer().write(bytes_);
    bytes_.clear();
    return sent_;
  }

  Status fail(const Error& given) {
    const auto& text = source();
    const Error error = text ? ops::placed_in(*text, given) : given;
    if (is_streaming_) return error;
    Value::Object members;
    Value::List rows;
    for (const Error& row : bad_rows()) rows.push_back(ops::error_value(row));
    if (!rows.empty()) json::set(members, "bad_rows", std::move(rows));
    // The receipt of what a script has committed is not lost to its next statement's refusal.
    const bool is_refused =
        error.kind() == ErrorKind::kDenied && !arguments().operation().access.writes();
    if (result_ && !is_refused) json::set(members, "result", *std::move(result_));
    return outer().reply_error(error, members);
  }

  std::string type_;
  Value::List rejected_;
  mutable Headers notices_;
  /// The only result so far.
  mutable std::optional<Value::Object> result_;
  mutable std::string bytes_;
  mutable Status sent_ = Unit{};
  mutable bool is_streaming_ = false;
  mutable bool is_interrupted_ = false;
};

Status run_command(const ops::Operation& command, Call& call) {
  BRAID_TRY(call.hold(base::memory_of(call.fields())));  // the arguments are a copy
  BRAID_ASSIGN(CommandRequest request,
               request_of(command, call.fields(), has_extended_fields(call)));
  BRAID_TRY(apply_caller(call, request.arguments));
  BRAID_TRY(request.arguments.check_together());
  return CommandCall(call, request).run();
}

/// A condition that the operation cannot check is an error.
Status take_write_options(const Call& call, ops::Arguments& arguments) {
  for (const auto& [name, option] : kOptionHeaders) {
    const std::string* value = call.header(name);
    if (value == nullptr) value = call.option(option.name);
    if (value == nullptr) continue;
    const bool is_label = option.name == ops::kKey.name || option.name == ops::kPurpose.name;
    // A field of that name in a read is a filter.
    if (is_label && !arguments.operation().access.writes()) continue;
    if (arguments.operation().find(option.name) == nullptr) {
      if (is_label) continue;
      return Error(ErrorCode::bad_request, fmt::format("this command takes no {} header", name));
    }
    if (arguments.has(option) && arguments.text(option) != *value)
      return Error(ErrorCode::bad_request, fmt::format("the header {} contradicts the body", name));
    arguments.set(option, {*value});
  }
  return arguments.check_values();
}

}  // namespace

Status apply_caller(const Call& call, ops::Arguments& arguments) {
  BRAID_TRY(take_write_options(call, arguments));
  arguments.cancellation = call.cancellation();
  if (!arguments.has(ops::kActor)) arguments.set(ops::kActor, {call.actor()});
  if (!arguments.has(ops::kGraphArgument)) arguments.set(ops::kGraphArgument, {call.graph_name()});
  if (call.staging() && !arguments.has(ops::kBranch))
    arguments.set(ops::kBranch, {call.staging()->branch});
  if (const ops::Field* const branch = arguments.operation().find(ops::kBranch.name);
      branch != nullptr && branch->default_value == ops::kBranch.default_value &&
      !arguments.has(*branch) && call.default_branch() != branch->default_value)
    arguments.set(*branch, {std::string(call.default_branch())});
  if (call.presets().trusts_caller) return Unit{};
  if (arguments.text(ops::kActor) != call.actor()) {
    return Error(ErrorCode::precondition_failed, "the caller is not the expected actor")
        .with("expected", arguments.text(ops::kActor))
        .with("actual", call.actor());
  }
  // A client may lower a memory limit, but not raise it.
  if (const ops::Field* const memory = arguments.operation().find("memory")) {
    const std::uint64_t bytes_max =
        ops::memory_of(memory->default_value).value_or(default_query_memory_bytes());
    if (ops::memory_of(arguments.text(*memory)) > bytes_max) arguments.erase(*memory);
  }
  return Unit{};
}

Result<std::uint64_t> ServedCall::folder_bytes(const char* folder) const {
  BRAID_TRY(outer_.authorise({.action = Action::kAdmin}));
  return ops::bytes_below(env::real_env().files, env::join(outer_.location(), folder));
}

LoadSource ServedCall::stream_input(const std::string& name) {
  LoadSource input = inputs_.source(name);
  if (name == ops::kStandardInput) input.name = ops::kStandardInputName;
  return input;
}

Error ServedCall::without_location(const Error& error) const {
  std::vector<Error::Detail> details = error.details();
  for (Error::Detail& detail : details) detail.second = outer_.without_location(detail.second);
  return base::rewritten(error, outer_.without_location(error.message()), std::move(details));
}

Result<Graph> ServedCall::reader(OpenOptions open) const {
  if (open.up_to == Position()) return outer_.graph();
  return Error(ErrorCode::unsupported, "a server cannot export with <up_to>"_refs)
      .with("remedy", "use <at>, or run the command on the graph's directory"_refs);
}

Route command_route(const ops::Operation& command) {
  Route route{fmt::format("command_{}", command.name), "POST",
              "/graphs/{graph}" + command_path(command), base::plain(command.summary)};
  std::ranges::replace_if(route.name, [](char c) { return c == ' ' || c == '-'; }, '_');
  route.needs_signature = command.needs_signature;
  const bool streams = command.find(kFollowOption.name) != nullptr ||
                       command.find(kOutputOption.name) != nullptr || route.needs_signature;
  if (streams || command.is_urgent) route.admission = Route::Admission::kStream;
  if (command.access.writes()) route.admission = Route::Admission::kWrite;
  route.actions = command.access.actions;
  route.commit_owners = command.access.commit_owners;
  route.body = command.access.writes() ? Route::Body::kLargeJson : Route::Body::kJson;
  route.request = fields_of(command);
  route.has_extended_json = command.has_property_values;
  if (route.has_extended_json) route.request.push_back(extended_json_field());
  if (streams || command.find(ops::kFormat.name) != nullptr)
    route.response_types = {std::string(kNdjsonMedia), std::string(kBytesMedia)};
  route.operation = command.name;
  route.has_declared_result = true;
  route.handle = [&command](Call& call) { return run_command(command, call); };
  return route;
}

}  // namespace braid::api
