// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/session/deferred_reads.h"

#include <algorithm>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "base/env/cap.h"
#include "base/value/float_list.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/import/load_csv.h"
#include "engine/statements/statement_write.h"
#include "txn/write/embedded_write.h"

namespace braid::engine {
namespace {

/// Turns values into bytes that differ if the values do.
struct FingerprintWriter {
  std::string out;

  template <class T>
    requires std::is_trivially_copyable_v<T>
  void operator()(const T& plain) {
    // The one byte of Null has no value.
    if constexpr (!std::is_empty_v<T>)
      out.append(reinterpret_cast<const char*>(&plain), sizeof(plain));
  }
  void operator()(const std::string& text) {
    (*this)(text.size());
    out += text;
  }
  void operator()(const Blob& blob) { (*this)(blob.bytes); }
  template <class T>
  void operator()(const std::vector<T>& items) {
    (*this)(items.size());
    for (const T& item : items) (*this)(item);
  }
  void operator()(const Value::Object& object) {
    (*this)(object.names);
    (*this)(object.values);
  }
  void operator()(const Value& value) {
    out += static_cast<char>(value.tag());
    if (const auto floats = columnar::floats_of(value)) {
      out += static_cast<char>(std::variant_npos);
      (*this)(floats->layout());
      return (*this)(std::string(floats->bytes()));
    }
    out += static_cast<char>(value.variant().index());
    std::visit(*this, value.variant());
  }
};

}  // namespace

std::uint64_t hash_of_parameters(const Parameters& parameters) {
  FingerprintWriter writer;
  for (const auto& [name, value] : parameters) {
    writer(name);
    writer(value);
  }
  return base::xxh3_128(writer.out).low;
}

void RowsFingerprint::add(const runtime::Rows& rows) {
  constexpr env::Cap kRepeatedBytesMax{std::uint64_t{4} << 20U, 200, env::Beyond::kConflicts};
  if (!is_known) return;
  FingerprintWriter writer;
  for (const std::vector<Value>& row : rows) {
    writer.out.clear();
    writer(row);
    sum += base::xxh3_128(writer.out);
    bytes += writer.out.size();
    writer(chain);
    chain = base::xxh3_128(writer.out);
  }
  count += rows.size();
  is_known = bytes <= kRepeatedBytesMax();
}

std::shared_ptr<RowsFingerprint> DeferredReads::add(
    const std::shared_ptr<const CompiledQuery>& compiled, std::size_t text_bytes,
    const Parameters& parameters, const runtime::Request& request) {
  constexpr std::uint64_t kReadBytes = 256;
  constexpr std::uint64_t kCompiledBytesPerTextByte = 128;
  if (is_forgotten_) return nullptr;
  bytes_ += kReadBytes;
  for (const auto& [name, value] : parameters) bytes_ += base::memory_of(value);
  if (counted_.insert(compiled.get()).second) bytes_ += text_bytes * kCompiledBytesPerTextByte;
  reads_.push_back({compiled, request.parameters, request.now, request.random_seed,
                    std::make_shared<RowsFingerprint>()});
  return reads_.back().returned;
}

void DeferredReads::forget() {
  *this = {};
  is_forgotten_ = true;
}

Result<RowsFingerprint> DeferredReads::repeat(Read& read, OpenTransaction& transaction) {
  GraphCore& core = *transaction.snapshot()->core();
  const MutateOptions& options = transaction.options();
  runtime::Request request = request_for_write(core, options);
  request.parameters = std::move(read.parameters);
  request.now = read.now;
  request.random_seed = read.random_seed;
  request.rows_max = read.returned->count + 1;
  request.first_id.emplace();  // makes it record its reads
  serve_load_csv(request, core.options().open, options.caller.get());
  const auto vectors = make_vector_table(core, request.limits);
  const auto result = std::make_shared<QueryResult>();
  BRAID_ASSIGN(auto plan,
               plan_run(core, read.compiled, std::move(request), options, {result}, vectors));
  StagingArea& area = transaction.area();
  BRAID_TRY(area.record_reads(write::fetching_vectors(std::move(plan.build), vectors)));
  area.domain_reads()->add(std::move(*plan.domain_reads));
  RowsFingerprint repeated;
  repeated.add(result->rows);
  return repeated;
}

void DeferredReads::record_in(OpenTransaction& transaction, std::uint64_t bytes_max) {
  if (reads_.empty() && !is_forgotten_) return;
  const auto budget = transaction.snapshot()->permit().budget();
  const auto is_explained = [&](Read& read) {
    if (!read.returned->is_known || !budget->poll() || transaction.bytes() > bytes_max)
      return false;
    const Result<RowsFingerprint> repeated = repeat(read, transaction);
    return repeated && repeated->has_rows_of(*read.returned);
  };
  if (is_forgotten_ || !std::ranges::all_of(reads_, is_explained))
    transaction.area().record_all_tables();
  *this = {};
}

}  // namespace braid::engine
