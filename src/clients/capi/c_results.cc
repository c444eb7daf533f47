// SPDX-License-Identifier: Apache-2.0
// The C functions that read results.
#include <algorithm>
#include <numeric>

#include "clients/capi/c_handles.h"
#include "query/datum/convert.h"

namespace braid::capi {
namespace {

bool has_cell(const braid_result* result, std::size_t row, std::size_t column) {
  return row < braid_result_row_count(result) && column < braid_result_column_count(result);
}

Result<Value> checked_cell(const braid_result* result, std::size_t row, std::size_t column) {
  if (has_cell(result, row, column)) return result->table->cell(row, column);
  return Error(ErrorCode::bad_request, "the result has no such cell")
      .with("row", row)
      .with("column", column);
}

}  // namespace

extern "C" {

size_t braid_result_row_count(const braid_result* result) {
  return result == nullptr ? 0 : result->table->size();
}

size_t braid_result_column_count(const braid_result* result) {
  return result == nullptr ? 0 : result->table->columns.size();
}

const char* braid_result_column_name(const braid_result* result, size_t column) {
  return column < braid_result_column_count(result) ? result->table->columns[column].c_str()
                                                    : nullptr;
}

braid_error* braid_result_arrow(const braid_result* result, ArrowArrayStream* out) {
  return c_call({result, out}, [&] {
    std::vector<std::size_t> columns(result->table->columns.size());
    std::iota(columns.begin(), columns.end(), 0);
    export_stream(result->table, std::move(columns), *out);
    return Unit{};
  });
}

bool braid_result_is_null(const braid_result* result, size_t row, size_t column) try {
  return !has_cell(result, row, column) || result->table->cell(row, column).is_null();
} catch (const std::exception&) {
  return false;  // reading a null allocates nothing
}

braid_error* braid_result_int64(const braid_result* result, size_t row, size_t column,
                                int64_t* out) {
  return c_call({result, out}, [&]() -> Status {
    BRAID_ASSIGN(const Value cell, checked_cell(result, row, column));
    BRAID_ASSIGN(const datum::Datum number, datum::from_value(cell));
    if (!number.is(datum::Type::integer))
      return datum::wrong_type("braid_result_int64()", "a signed 64-bit integer", number);
    *out = number.bits();
    return Unit{};
  });
}

braid_error* braid_result_double(const braid_result* result, size_t row, size_t column,
                                 double* out) {
  return c_call({result, out}, [&]() -> Status {
    BRAID_ASSIGN(const Value cell, checked_cell(result, row, column));
    BRAID_ASSIGN(const datum::Datum number, datum::from_value(cell));
    if (!number.is_number()) return datum::wrong_type("braid_result_double()", "a number", number);
    *out = number.as_real();
    return Unit{};
  });
}

braid_error* braid_result_text(const braid_result* result, size_t row, size_t column,
                               const char** out, size_t* size) {
  return c_call({result, static_cast<const void*>(out)}, [&]() -> Status {
    *out = nullptr;
    if (size != nullptr) *size = 0;
    BRAID_ASSIGN(const Value cell, checked_cell(result, row, column));
    if (cell.is_null()) return Unit{};
    std::string made = cell.is<Blob>() ? cell.as<Blob>()->bytes : text_of(cell);
    const env::Lock lock(result->mutex);
    const std::string& text =
        result->texts.try_emplace({row, column}, std::move(made)).first->second;
    *out = text.c_str();
    if (size != nullptr) *size = text.size();
    return Unit{};
  });
}

const char* braid_result_commit(const braid_result* result) {
  return result == nullptr || result->commit.empty() ? nullptr : result->commit.c_str();
}

bool braid_result_replayed(const braid_result* result) {
  return result != nullptr && result->replayed;
}

bool braid_result_rows_unavailable(const braid_result* result) {
  // The warning is what a result keeps on every transport.
  return result != nullptr && result->table != nullptr &&
         std::ranges::any_of(result->table->warnings, [](const Warning& warning) {
           return warning.starts_with("rows_unavailable:");
         });
}

const char* braid_result_json(const braid_result* result, size_t* size) {
  if (size != nullptr) *size = result == nullptr ? 0 : result->json.size();
  return result == nullptr ? "" : result->json.c_str();
}

void braid_result_free(braid_result* result) { free_handle(result); }

}  // extern "C"
}  // namespace braid::capi
