// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/batch.h"

#include <array>
#include <cstring>

#include <msgpack.hpp>

#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::commit {
namespace {

// Writes MessagePack, each value in its shortest form: the library's packer costs several times as
// much, in the committer, for every commit.
class Packer {
 public:
  /// Requires: all that is written fits into `room`.
  explicit Packer(std::size_t room) : out_(room, '\0') {}

  /// Requires: count < 16, as for all maps of a batch.
  void map(std::size_t count) { byte(0x80 | count); }
  void array(std::size_t count) {
    if (count < 16) return byte(0x90 | count);
    const bool is_short = count <= UINT16_MAX;
    head(is_short ? std::uint8_t{0xDC} : std::uint8_t{0xDD}, count, is_short ? 2 : 4);
  }
  void text(std::string_view text) {
    if (text.size() < 32) {
      byte(0xA0 | text.size());
    } else {
      sized(0xD9, text.size());
    }
    raw(text);
  }
  /// The name of a field: half of a batch are names.
  template <std::size_t kSize>
  void name(const char (&literal)[kSize]) {
    static_assert(kSize <= 32);
    BRAID_ASSERT(kSize <= out_.size() - size_);
    char* const to = out_.data() + size_;
    to[0] = static_cast<char>(0xA0 | (kSize - 1));
    std::memcpy(to + 1, literal, kSize - 1);
    size_ += kSize;
  }
  void digest(const base::Digest& digest) {
    sized(0xC4, digest.size());
    raw(base::as_view(digest));
  }
  void nil() { byte(0xC0); }
  void number(std::uint64_t value) {
    if (value < 0x80) return byte(value);
    if (value <= UINT8_MAX) return head(0xCC, value, 1);
    if (value <= UINT16_MAX) return head(0xCD, value, 2);
    value <= UINT32_MAX ? head(0xCE, value, 4) : head(0xCF, value, 8);
  }
  void signed_number(std::int64_t value) {
    const auto bits = static_cast<std::uint64_t>(value);
    if (value >= 0) return number(bits);
    if (value >= -32) return byte(bits & 0xFF);
    if (value >= INT8_MIN) return head(0xD0, bits, 1);
    if (value >= INT16_MIN) return head(0xD1, bits, 2);
    value >= INT32_MIN ? head(0xD2, bits, 4) : head(0xD3, bits, 8);
  }
  std::string take() && {
    out_.resize(size_);
    return std::move(out_);
  }

 private:
  void raw(std::string_view bytes) {
    BRAID_ASSERT(bytes.size() <= out_.size() - size_);
    std::memcpy(out_.data() + size_, bytes.data(), bytes.size());
    size_ += bytes.size();
  }
  void byte(std::uint64_t value) {
    const char only = static_cast<char>(value);
    raw({&only, 1});
  }
  // The type, then the lowest bytes of the value, most significant first.
  void head(std::uint8_t type, std::uint64_t value, unsigned bytes) {
    byte(type);
    while (bytes-- > 0) byte(value >> (8 * bytes) & 0xFF);
  }
  // `type` with a length of one byte, the next ones with two and four.
  void sized(std::uint8_t type, std::size_t size) {
    if (size <= UINT8_MAX) return head(type, size, 1);
    const bool is_short = size <= UINT16_MAX;
    head(static_cast<std::uint8_t>(type + (is_short ? 1 : 2)), size, is_short ? 2 : 4);
  }

  std::string out_;
  std::size_t size_ = 0;
};

void put(Packer& packer, std::string_view value) { packer.text(value); }
void put(Packer& packer, const std::string& value) { packer.text(value); }
void put(Packer& packer, const std::optional<std::string>& value) {
  value ? packer.text(*value) : packer.nil();
}
void put(Packer& packer, const base::Digest& value) { packer.digest(value); }
void put(Packer& packer, std::uint64_t value) { packer.number(value); }

template <std::size_t kSize, class Value>
void field(Packer& packer, const char (&name)[kSize], const Value& value) {
  packer.name(name);
  put(packer, value);
}

void put_context(Packer& packer, const BatchContext& context) {
  packer.map(5);
  field(packer, "request_id", context.request_id);
  field(packer, "principal", context.principal);
  field(packer, "purpose", context.purpose);
  field(packer, "policy_fingerprint", context.policy_fingerprint);
  field(packer, "trace_id", context.trace_id);
}

void put_scope(Packer& packer, const BatchScope& scope) {
  packer.map(5);
  field(packer, "tenant", scope.tenant);
  field(packer, "kind", std::string_view(scope.kind == ScopeKind::graph ? "graph" : "native"));
  field(packer, "name", scope.name);
  field(packer, "incarnation", scope.incarnation);
  field(packer, "branch_incarnation", scope.branch.value);
}

constexpr std::array<std::string_view, 3> kExpectedKinds = {"unversioned", "graph", "native"};

void put_expected(Packer& packer, const ExpectedVersion& expected) {
  packer.map(2);
  field(packer, "kind", kExpectedKinds[static_cast<std::size_t>(expected.kind)]);
  field(packer, "version", expected.version);
}

void put_state(Packer& packer, const std::optional<AuthoritativeState>& state) {
  if (!state) {
    packer.nil();
    return;
  }
  packer.map(4);
  field(packer, "algorithm", std::string_view("sha256"));
  field(packer, "digest", state->digest);
  field(packer, "source_version", state->source.value);
  field(packer, "target_version", state->target.value);
}

void put_operations(Packer& packer, const std::vector<Operation>& operations) {
  packer.array(operations.size());
  for (const Operation& operation : operations) {
    packer.map(3);
    field(packer, "ordinal", std::uint64_t{operation.ordinal});
    field(packer, "surface", operation.surface);
    field(packer, "domain", name_of(operation.domain));
  }
}

// An upper bound of what encode() writes.
std::size_t room_for(const MutationBatch& batch) {
  constexpr std::size_t kFixedBytes = 640;  // names, numbers, digests, heads of texts
  constexpr std::size_t kOperationBytes = 64;
  constexpr std::size_t kTextHeadBytes = 5;
  const BatchContext& context = batch.context;
  const BatchScope& scope = batch.scope;
  std::size_t room = kFixedBytes + context.request_id.size() + context.principal.size() +
                     scope.tenant.size() + scope.name.size() + scope.incarnation.size() +
                     batch.idempotency_key.size();
  for (const auto* text :
       {&context.purpose, &context.policy_fingerprint, &context.trace_id, &batch.fencing_token}) {
    if (*text) room += (*text)->size();
  }
  for (const Operation& operation : batch.operations) {
    room += kOperationBytes + operation.surface.size();
  }
  for (const std::string& event : batch.outbox) room += kTextHeadBytes + event.size();
  return room;
}

// Reads the fields of one map in any order; fastest in that of the bytes. Requires: `field_count`
// different names are asked for, so that a repeated or unknown field leaves one missing (B1).
class MapReader {
 public:
  MapReader(const msgpack::object& object, std::string_view where, std::size_t field_count)
      : where_(where) {
    if (object.type != msgpack::type::MAP || object.via.map.size != field_count) {
      fail("a map of " + std::to_string(field_count) + " fields");
      return;
    }
    map_ = &object.via.map;
  }

  const msgpack::object* find(std::string_view name) {
    if (map_ == nullptr) return nullptr;
    for (std::uint32_t tried = 0; tried < map_->size; ++tried) {
      const auto& entry = map_->ptr[next_];
      if (++next_ == map_->size) next_ = 0;
      if (entry.key.type == msgpack::type::STR && view(entry.key) == name) return &entry.val;
    }
    fail("a field " + std::string(name));
    return nullptr;
  }

  std::string text(std::string_view name) { return text_of(find(name), name); }

  std::optional<std::string> optional_text(std::string_view name) {
    const msgpack::object* value = find(name);
    if (value != nullptr && value->type == msgpack::type::NIL) return std::nullopt;
    return text_of(value, name);
  }

  std::uint64_t number(std::string_view name) {
    const msgpack::object* value = find(name);
    if (value == nullptr || value->type != msgpack::type::POSITIVE_INTEGER) {
      fail("an unsigned number in " + std::string(name));
      return 0;
    }
    return value->via.u64;
  }

  std::int64_t signed_number(std::string_view name) {
    const msgpack::object* value = find(name);
    if (value != nullptr && value->type == msgpack::type::NEGATIVE_INTEGER) return value->via.i64;
    const std::uint64_t positive = number(name);
    if (positive > static_cast<std::uint64_t>(INT64_MAX)) fail("a signed number");
    return static_cast<std::int64_t>(positive);
  }

  base::Digest digest(std::string_view name) {
    base::Digest out{};
    const msgpack::object* value = find(name);
    if (value == nullptr || value->type != msgpack::type::BIN ||
        value->via.bin.size != out.size()) {
      fail("32 bytes in " + std::string(name));
      return out;
    }
    std::memcpy(out.data(), value->via.bin.ptr, out.size());
    return out;
  }

  const msgpack::object_array* array(std::string_view name) {
    const msgpack::object* value = find(name);
    if (value == nullptr || value->type != msgpack::type::ARRAY) {
      fail("an array in " + std::string(name));
      return nullptr;
    }
    return &value->via.array;
  }

  void fail(std::string expected) {
    if (!error_.empty()) return;
    error_ = std::string(where_) + ": expected " + std::move(expected);
  }
  Status status() const {
    if (error_.empty()) return Unit{};
    return Error(ErrorCode::corrupt, "mutation batch: " + error_);
  }

  static std::string_view view(const msgpack::object& text) {
    return {text.via.str.ptr, text.via.str.size};
  }

 private:
  std::string text_of(const msgpack::object* value, std::string_view name) {
    if (value != nullptr && value->type == msgpack::type::STR) return std::string(view(*value));
    fail("text in " + std::string(name));
    return {};
  }

  std::string_view where_;
  const msgpack::object_map* map_ = nullptr;
  /// Behind the field that was found last.
  std::uint32_t next_ = 0;
  std::string error_;
};

Result<BatchContext> get_context(const msgpack::object& object) {
  MapReader map(object, "context", 5);
  BatchContext context;
  context.request_id = map.text("request_id");
  context.principal = map.text("principal");
  context.purpose = map.optional_text("purpose");
  context.policy_fingerprint = map.optional_text("policy_fingerprint");
  context.trace_id = map.optional_text("trace_id");
  BRAID_TRY(map.status());
  return context;
}

Result<BatchScope> get_scope(const msgpack::object& object) {
  MapReader map(object, "scope", 5);
  BatchScope scope;
  scope.tenant = map.text("tenant");
  const std::string kind = map.text("kind");
  if (kind != "graph" && kind != "native") map.fail("kind graph or native");
  scope.kind = kind == "graph" ? ScopeKind::graph : ScopeKind::native;
  scope.name = map.text("name");
  scope.incarnation = map.text("incarnation");
  scope.branch.value = map.number("branch_incarnation");
  BRAID_TRY(map.status());
  return scope;
}

Result<ExpectedVersion> get_expected(const msgpack::object& object) {
  MapReader map(object, "expected_version", 2);
  const std::string kind = map.text("kind");
  ExpectedVersion expected;
  expected.version = map.number("version");
  bool known = false;
  for (std::size_t i = 0; i < kExpectedKinds.size(); ++i) {
    if (kind != kExpectedKinds[i]) continue;
    expected.kind = static_cast<ExpectedVersion::Kind>(i);
    known = true;
  }
  if (!known) map.fail("a kind of expected version");
  if (expected.kind == ExpectedVersion::Kind::unversioned && expected.version != 0) {
    map.fail("no version beside unversioned");
  }
  BRAID_TRY(map.status());
  return expected;
}

Result<std::optional<AuthoritativeState>> get_state(const msgpack::object& object) {
  if (object.type == msgpack::type::NIL) return std::optional<AuthoritativeState>();
  MapReader map(object, "authoritative_state", 4);
  if (map.text("algorithm") != "sha256") map.fail("algorithm sha256");
  AuthoritativeState state;
  state.digest = map.digest("digest");
  state.source.value = map.number("source_version");
  state.target.value = map.number("target_version");
  BRAID_TRY(map.status());
  return std::optional(state);
}

Result<std::vector<Operation>> get_operations(const msgpack::object_array& array) {
  std::vector<Operation> operations;
  for (std::uint32_t i = 0; i < array.size; ++i) {
    MapReader map(array.ptr[i], "operation", 3);
    Operation operation;
    const std::uint64_t ordinal = map.number("ordinal");
    if (ordinal != i) map.fail("ordinals from 0");
    operation.ordinal = i;
    operation.surface = map.text("surface");
    const auto domain = domain_named(map.text("domain"));
    if (!domain) map.fail("a known domain");
    operation.domain = domain.value_or(Domain::graph_rows);
    BRAID_TRY(map.status());
    operations.push_back(std::move(operation));
  }
  return operations;
}

Result<MutationBatch> get_batch(const msgpack::object& object) {
  MapReader map(object, "batch", 13);
  if (map.number("schema_version") != kBatchSchemaVersion) map.fail("schema_version 2");
  MutationBatch batch;
  batch.batch_id = map.digest("batch_id");
  const msgpack::object* context = map.find("context");
  const msgpack::object* scope = map.find("scope");
  batch.placement_epoch = map.number("placement_epoch");
  batch.fencing_token = map.optional_text("fencing_token");
  batch.idempotency_key = map.text("idempotency_key");
  const msgpack::object* expected = map.find("expected_version");
  batch.request_digest = map.digest("request_digest");
  const msgpack::object* state = map.find("authoritative_state");
  const msgpack::object_array* operations = map.array("operations");
  const msgpack::object_array* outbox = map.array("outbox");
  batch.created_at_ms = map.signed_number("created_at_ms");
  BRAID_TRY(map.status());
  BRAID_ASSIGN(batch.context, get_context(*context));
  BRAID_ASSIGN(batch.scope, get_scope(*scope));
  BRAID_ASSIGN(batch.expected_version, get_expected(*expected));
  BRAID_ASSIGN(batch.authoritative_state, get_state(*state));
  BRAID_ASSIGN(batch.operations, get_operations(*operations));
  for (std::uint32_t i = 0; i < outbox->size; ++i) {
    if (outbox->ptr[i].type != msgpack::type::STR) {
      return Error(ErrorCode::corrupt, "mutation batch: outbox: expected text");
    }
    batch.outbox.emplace_back(MapReader::view(outbox->ptr[i]));
  }
  return batch;
}

Error over_limit(std::string_view resource, std::size_t limit, std::size_t actual) {
  return Error(ErrorCode::resource_limit, "a part of the batch is too large")
      .with("resource", std::string(resource))
      .with("limit", limit)
      .with("actual", actual);
}

// What decode_batch() would not take, no batch may hold: its record could never be read (B1).
Status check_limits(const MutationBatch& batch) {
  const auto check_text = [](std::string_view name, std::string_view value) -> Status {
    if (value.size() <= kBatchTextBytesMax) return Unit{};
    return over_limit(name, kBatchTextBytesMax, value.size());
  };
  const BatchContext& context = batch.context;
  BRAID_TRY(check_text("request_id", context.request_id));
  BRAID_TRY(check_text("principal", context.principal));
  BRAID_TRY(check_text("purpose", context.purpose.value_or("")));
  BRAID_TRY(check_text("policy_fingerprint", context.policy_fingerprint.value_or("")));
  BRAID_TRY(check_text("trace_id", context.trace_id.value_or("")));
  BRAID_TRY(check_text("tenant", batch.scope.tenant));
  BRAID_TRY(check_text("scope", batch.scope.name));
  BRAID_TRY(check_text("incarnation", batch.scope.incarnation));
  BRAID_TRY(check_text("fencing_token", batch.fencing_token.value_or("")));
  BRAID_TRY(check_text("idempotency_key", batch.idempotency_key));
  for (const Operation& operation : batch.operations) {
    BRAID_TRY(check_text("surface", operation.surface));
  }
  for (const std::string& event : batch.outbox) BRAID_TRY(check_text("outbox", event));
  for (const std::size_t size : {batch.operations.size(), batch.outbox.size()}) {
    if (size > kBatchListMax) return over_limit("batch_list", kBatchListMax, size);
  }
  return Unit{};
}

}  // namespace

std::string_view name_of(Domain domain) {
  switch (domain) {
#define BRAID_DOMAIN_NAME(name) \
  case Domain::name: return #name;
    BRAID_DOMAINS(BRAID_DOMAIN_NAME)
#undef BRAID_DOMAIN_NAME
  }
  return "unknown";
}

std::optional<Domain> domain_named(std::string_view name) {
#define BRAID_DOMAIN_FIND(known) \
  if (name == #known) return Domain::known;
  BRAID_DOMAINS(BRAID_DOMAIN_FIND)
#undef BRAID_DOMAIN_FIND
  return std::nullopt;
}

Status check_domain(Domain domain) {
  if (domain == Domain::graph_rows || domain == Domain::lifecycle) return Unit{};
  return Error(ErrorCode::unsupported, "only a transaction may name this durability domain")
      .with("domain", std::string(name_of(domain)));
}

std::string principal_of(const GraphId& graph, std::string_view actor) {
  const base::Digest digest = base::sha256({"braid principal 1\n", graph.to_string(), "\n", actor});
  return "principal:sha256:" + base::hex_of(digest);
}

base::Digest batch_id_of(const GraphId& graph, std::string_view principal, std::string_view key) {
  // B2: of nothing else. Lengths keep ("ab","c") and ("a","bc") apart.
  static_assert(sizeof(std::size_t) == sizeof(std::uint64_t));
  const std::array<std::size_t, 2> sizes = {principal.size(), key.size()};
  return base::sha256({"braid batch 2\n",
                       graph.to_string(),
                       {reinterpret_cast<const char*>(sizes.data()), sizeof sizes},
                       principal,
                       key});
}

Error with_key(const Error& error, const MutationBatch& batch) {
  return Error(error)
      .with("batch_id", base::hex_of(batch.batch_id))
      .with("key", batch.idempotency_key);
}

Status validate_fields(const MutationBatch& batch) {
  BRAID_TRY(check_limits(batch));
  if (batch.operations.empty()) {
    return Error(ErrorCode::bad_request, "a batch needs at least one operation");
  }
  for (std::size_t i = 0; i < batch.operations.size(); ++i) {
    if (batch.operations[i].ordinal != i) {
      return Error(ErrorCode::bad_request, "operation ordinals count from 0");
    }
  }
  if (batch.placement_epoch > 0 && !batch.fencing_token) {
    return Error(ErrorCode::bad_request, "a placement epoch needs its fencing token");
  }
  if (batch.idempotency_key.empty()) {
    return Error(ErrorCode::bad_request, "a batch needs an idempotency key");
  }
  const auto& state = batch.authoritative_state;
  if (state && state->target != state->source.next()) {
    return Error(ErrorCode::corrupt, "the target version is not the source version plus one");
  }
  return Unit{};
}

Status validate(const MutationBatch& batch, const GraphId& graph) {
  BRAID_TRY(validate_fields(batch));
  if (batch.batch_id != batch_id_of(graph, batch.context.principal, batch.idempotency_key)) {
    return Error(ErrorCode::corrupt, "the batch id does not belong to its idempotency key");
  }
  return Unit{};
}

std::string encode(const MutationBatch& batch) {
  Packer packer(room_for(batch));
  packer.map(13);
  field(packer, "schema_version", std::uint64_t{kBatchSchemaVersion});
  field(packer, "batch_id", batch.batch_id);
  packer.name("context");
  put_context(packer, batch.context);
  packer.name("scope");
  put_scope(packer, batch.scope);
  field(packer, "placement_epoch", batch.placement_epoch);
  field(packer, "fencing_token", batch.fencing_token);
  field(packer, "idempotency_key", batch.idempotency_key);
  packer.name("expected_version");
  put_expected(packer, batch.expected_version);
  field(packer, "request_digest", batch.request_digest);
  packer.name("authoritative_state");
  put_state(packer, batch.authoritative_state);
  packer.name("operations");
  put_operations(packer, batch.operations);
  packer.name("outbox");
  packer.array(batch.outbox.size());
  for (const std::string& event : batch.outbox) packer.text(event);
  packer.name("created_at_ms");
  packer.signed_number(batch.created_at_ms);
  return std::move(packer).take();
}

Result<MutationBatch> decode_batch(std::string_view bytes) {
  // The library reports malformed input by exception; none leaves this function.
  try {
    std::size_t offset = 0;
    const msgpack::unpack_limit limit(4096, 64, 1U << 20, 1U << 20, 16, 16);
    const auto in_place = [](msgpack::type::object_type, std::size_t, void*) { return true; };
    const msgpack::object_handle handle =
        msgpack::unpack(bytes.data(), bytes.size(), offset, +in_place, nullptr, limit);
    if (offset != bytes.size()) {
      return Error(ErrorCode::corrupt, "mutation batch: bytes after its end");
    }
    return get_batch(handle.get());
  } catch (const msgpack::unpack_error& error) {
    return Error(ErrorCode::corrupt, std::string("mutation batch: ") + error.what());
  } catch (const std::bad_cast& error) {
    return Error(ErrorCode::corrupt, std::string("mutation batch: ") + error.what());
  }
}

}  // namespace braid::commit
