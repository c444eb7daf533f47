// SPDX-License-Identifier: Apache-2.0
// A graph's log and objects in PostgreSQL tables (docs/formats/stores.md).
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "storage/remote/store/back_ends.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/postgres_pool.h"
#include "storage/remote/store/postgres_writes.h"

namespace braid::store {
namespace {

using Row = env::PostgresValues;
using Parameters = std::initializer_list<std::string_view>;

constexpr std::size_t kChunkBytes = kSmallBytesMax;
constexpr std::uint64_t kRemovalRows = 2000;
/// Few, because each may have many chunks.
constexpr std::size_t kRemovalObjects = 32;

constexpr const char* kCreateTablesSql = R"(
  CREATE TABLE braid_log (
    graph text COLLATE "C", lsn bigint, step bigint, bytes bytea NOT NULL,
    PRIMARY KEY (graph, lsn, step)) WITH (toast_tuple_target = 8160);
  CREATE TABLE braid_objects (
    graph text COLLATE "C", key text COLLATE "C", size bigint NOT NULL,
    id bigint GENERATED ALWAYS AS IDENTITY UNIQUE, PRIMARY KEY (graph, key));
  CREATE TABLE braid_chunks (
    id bigint REFERENCES braid_objects (id) ON DELETE CASCADE, chunk bigint, bytes bytea NOT NULL,
    PRIMARY KEY (id, chunk));
  ALTER TABLE braid_log ALTER bytes SET STORAGE EXTERNAL;
  ALTER TABLE braid_chunks ALTER bytes SET STORAGE EXTERNAL)";

/// A result row: some bigint columns, then at most one text or bytea column.
struct Record {
  std::array<std::uint64_t, 2> numbers = {};
  std::string bytes;
};

Result<Record> decode_record(Row row, std::size_t numbers_count) {
  Record record;
  for (std::size_t i = 0; i < numbers_count; ++i) {
    if (i >= row.size() || row[i].size() != sizeof(std::uint64_t))
      return Error(ErrorCode::corrupt, "a column of Braid's tables is not of type bigint");
    record.numbers.at(i) = base::big_endian_u64(row[i]);
  }
  if (row.size() > numbers_count) record.bytes = row.back();
  return record;
}

Slot slot_in(const Record& record) {
  return {record.numbers[0], static_cast<std::uint32_t>(record.numbers[1])};
}

bool lacks_tables(const Error& error) {
  const std::string* const state = error.detail("sqlstate");
  return state != nullptr && *state == "42P01";
}

/// Runs one statement, after `check` on the same connection. Missing tables give no rows.
Result<std::vector<Record>> query_rows(PostgresPool& pool, const PostgresRequest& request,
                                       std::string_view sql, Parameters parameters,
                                       std::size_t numbers_count,
                                       const PostgresPool::Attempt& check = {}) {
  std::vector<Record> records;
  const auto collect = [&](Row row) -> Status {
    BRAID_ASSIGN(Record record, decode_record(row, numbers_count));
    records.push_back(std::move(record));
    return Unit{};
  };
  const Status status =
      pool.run(request, [&](env::PostgresConnection& connection, std::uint32_t stall_ms) -> Status {
        records.clear();
        if (check) BRAID_TRY(check(connection, stall_ms));
        BRAID_TRY(connection.run(sql, parameters, stall_ms, collect));
        return Unit{};
      });
  if (!status && !lacks_tables(status.error())) return status.error();
  return records;
}

/// Whether the statement inserted a row. If not, the row that prevented it is durable.
Result<bool> insert_durably(env::PostgresConnection& connection, std::uint32_t stall_ms,
                            std::string_view sql, Parameters parameters) {
  BRAID_ASSIGN(const std::uint64_t count, connection.run(sql, parameters, stall_ms, {}));
  if (count == 0) BRAID_TRY(confirm_replication(connection, stall_ms));
  return count > 0;
}

Result<bool> insert_row(PostgresPool& pool, const PostgresRequest& request, std::string_view sql,
                        Parameters parameters) {
  bool is_inserted = false;
  const auto attempt = [&](env::PostgresConnection& connection, std::uint32_t stall_ms) -> Status {
    BRAID_ASSIGN(is_inserted, insert_durably(connection, stall_ms, sql, parameters));
    return Unit{};
  };
  BRAID_TRY(pool.run(request, attempt));
  return is_inserted;
}

/// Needs no privilege if the tables exist. The number of the advisory lock is "braid" in ASCII.
Status create_tables(env::PostgresConnection& connection, std::uint32_t stall_ms) {
  BRAID_TRY(connection.run_script("BEGIN; SELECT pg_advisory_xact_lock(422825781604)", stall_ms));
  constexpr std::string_view kSql = R"(
    SELECT 1 FROM pg_tables
    WHERE tablename = 'braid_log' AND schemaname = ANY (current_schemas(false)))";
  BRAID_ASSIGN(const std::uint64_t found, connection.run(kSql, {}, stall_ms, {}));
  if (found == 0) BRAID_TRY(connection.run_script(kCreateTablesSql, stall_ms));
  return connection.run_script("COMMIT", stall_ms);
}

class PostgresLog final : public LogStore {
 public:
  PostgresLog(std::shared_ptr<PostgresPool> pool, std::string graph,
              std::shared_ptr<PostgresWrites> writes)
      : pool_(std::move(pool)), graph_(std::move(graph)), writes_(std::move(writes)) {}

  /// Because it names the key, the statement fails on a table that has lost its primary key.
  Result<bool> put_if_absent(Slot slot, std::string_view bytes) override {
    writes_->rely_on({}, "");  // a new log begins
    return insert_row(
        *pool_, {"postgresql.append", Lane::kAppend, effect_of_writing(bytes)},
        "INSERT INTO braid_log VALUES ($1, $2, $3, $4) ON CONFLICT (graph, lsn, step) DO NOTHING",
        {graph_, to_bigint(slot.position), to_bigint(slot.step), bytes});
  }

  Result<Appended> append(Slot slot, std::string_view bytes,
                          std::string_view predecessor) override {
    constexpr std::string_view kSql = R"(
      INSERT INTO braid_log SELECT $1::text, $2::bigint, $3::bigint, $4::bytea
      WHERE $5::bytea = (SELECT substring(bytes FOR octet_length($5::bytea)) FROM braid_log
                         WHERE graph = $1::text ORDER BY lsn DESC, step DESC LIMIT 1)
      ON CONFLICT (graph, lsn, step) DO NOTHING)";
    const std::uint64_t objects_count = writes_->objects_count();
    Appended appended = Appended::kObjectsLost;
    const auto attempt = [&](env::PostgresConnection& connection,
                             std::uint32_t stall_ms) -> Status {
      appended = Appended::kObjectsLost;
      BRAID_ASSIGN(const bool has_objects, writes_->has_objects(connection, stall_ms));
      if (!has_objects) return Unit{};
      BRAID_ASSIGN(const bool is_written,
                   insert_durably(connection, stall_ms, kSql,
                                  {graph_, to_bigint(slot.position), to_bigint(slot.step), bytes,
                                   predecessor}));
      appended = is_written ? Appended::kWritten : Appended::kNotWritten;
      return Unit{};
    };
    BRAID_TRY(pool_->run({"postgresql.append", Lane::kAppend, effect_of_writing(bytes)}, attempt));
    if (appended == Appended::kWritten) writes_->forget_objects(objects_count);
    return appended;
  }

  bool checks_predecessor() const override { return true; }

  void rely_on(Slot slot, std::string_view beginning) override {
    writes_->rely_on(slot, beginning);
  }

  Result<std::optional<std::string>> get(Slot slot) override {
    constexpr std::string_view kSql =
        "SELECT bytes FROM braid_log WHERE graph = $1 AND lsn = $2 AND step = $3";
    BRAID_ASSIGN(auto rows, query_at(slot, kSql, 0));
    if (rows.empty()) return std::nullopt;
    return std::move(rows[0].bytes);
  }

  Result<bool> contains(Slot slot) override {
    constexpr std::string_view kSql =
        "SELECT lsn FROM braid_log WHERE graph = $1 AND lsn = $2 AND step = $3";
    BRAID_ASSIGN(const auto rows, query_at(slot, kSql, 1));
    return !rows.empty();
  }

  Result<std::optional<Slot>> last_up_to(Slot slot) override {
    constexpr std::string_view kSql = R"(
      SELECT lsn, step FROM braid_log WHERE graph = $1 AND (lsn, step) <= ($2, $3)
      ORDER BY lsn DESC, step DESC LIMIT 1)";
    BRAID_ASSIGN(const auto rows, query_at(slot, kSql, 2));
    if (rows.empty()) return std::nullopt;
    return slot_in(rows[0]);
  }

  Result<std::vector<SlotEntry>> read(Slot first, Slot last) override {
    constexpr std::string_view kSql = R"(
      SELECT lsn, step, bytes FROM (
        SELECT *, sum(octet_length(bytes)) OVER (ORDER BY lsn, step) AS total FROM braid_log
        WHERE graph = $1 AND (lsn, step) >= ($2, $3) AND (lsn, step) <= ($4, $5)) entries
      WHERE total - octet_length(bytes) < $6 ORDER BY lsn, step)";
    BRAID_ASSIGN(auto rows, query_rows(*pool_, {"postgresql.read"}, kSql,
                                       {graph_, to_bigint(first.position), to_bigint(first.step),
                                        to_bigint(last.position), to_bigint(last.step),
                                        to_bigint(kLogReadBytes)},
                                       2));
    std::vector<SlotEntry> entries;
    entries.reserve(rows.size());
    for (Record& row : rows) entries.push_back({slot_in(row), std::move(row.bytes)});
    return entries;
  }

  /// In batches, so that no statement outlasts the timeout.
  Status remove_before(Slot end, const std::vector<Slot>& kept) override {
    constexpr std::string_view kSql = R"(
      WITH oldest AS (
        SELECT ctid AS address FROM braid_log WHERE graph = $1 AND (lsn, step) < ($2, $3)
          AND lsn || '.' || step <> ALL (string_to_array($4, ' ')) ORDER BY lsn, step LIMIT $5),
      removed AS (DELETE FROM braid_log WHERE ctid = ANY (ARRAY(SELECT address FROM oldest)))
      SELECT count(*) FROM oldest)";
    std::string names;
    for (const Slot slot : kept) names += fmt::format("{}.{} ", slot.position, slot.step);
    while (true) {
      BRAID_ASSIGN(
          const auto rows,
          query_rows(*pool_, {"postgresql.truncate", Lane::kTransfer, Effect::kBulkWrite}, kSql,
                     {graph_, to_bigint(end.position), to_bigint(end.step), names,
                      to_bigint(kRemovalRows)},
                     1, writes_->entry_check()));
      if (rows.empty() || rows[0].numbers[0] < kRemovalRows) return Unit{};
    }
  }

  Result<std::optional<std::int64_t>> clock_ms() override {
    constexpr std::string_view kSql =
        "SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint";
    BRAID_ASSIGN(const auto rows, query_rows(*pool_, {"postgresql.clock"}, kSql, {}, 1));
    if (rows.empty()) return std::nullopt;
    return static_cast<std::int64_t>(rows[0].numbers[0]);
  }

 private:
  Result<std::vector<Record>> query_at(Slot slot, std::string_view sql, std::size_t numbers_count) {
    return query_rows(*pool_, {"postgresql.read"}, sql,
                      {graph_, to_bigint(slot.position), to_bigint(slot.step)}, numbers_count);
  }

  const std::shared_ptr<PostgresPool> pool_;
  const std::string graph_;
  const std::shared_ptr<PostgresWrites> writes_;
};

class PostgresObjects final : public ObjectStore {
 public:
  PostgresObjects(std::shared_ptr<PostgresPool> pool, std::string graph,
                  std::shared_ptr<PostgresWrites> writes)
      : pool_(std::move(pool)), graph_(std::move(graph)), writes_(std::move(writes)) {}

  /// A small object takes one statement, so that a client that is cut off leaves no lock behind.
  Status put(std::string_view key, std::string_view bytes) override {
    BRAID_TRY(check_key(key));
    static_assert(kChunkBytes == 1'048'576);
    constexpr std::string_view kSql = R"(
      WITH stored AS (
        INSERT INTO braid_objects AS o VALUES ($1, $2, $3) ON CONFLICT (graph, key)
        DO UPDATE SET size = excluded.size WHERE o.size <= 1048576 RETURNING id)
      INSERT INTO braid_chunks SELECT id, 0, $4::bytea FROM stored
      ON CONFLICT (id, chunk) DO UPDATE SET bytes = excluded.bytes)";
    bool is_stored = false;
    if (bytes.size() <= kChunkBytes) {
      BRAID_ASSIGN(is_stored, insert_row(*pool_, {"postgresql.put", Lane::kQuery, Effect::kWrite},
                                         kSql, {graph_, key, to_bigint(bytes.size()), bytes}));
    }
    if (!is_stored) BRAID_TRY(write_chunks(key, bytes, true));
    writes_->note_object(key);
    return Unit{};
  }

  Result<bool> put_if_absent(std::string_view key, std::string_view bytes) override {
    BRAID_TRY(check_key(key));
    if (bytes.size() > kChunkBytes) return write_chunks(key, bytes, false);
    constexpr std::string_view kSql = R"(
      WITH created AS (
        INSERT INTO braid_objects VALUES ($1, $2, $3) ON CONFLICT (graph, key) DO NOTHING
        RETURNING id)
      INSERT INTO braid_chunks SELECT id, 0, $4::bytea FROM created)";
    return insert_row(*pool_, {"postgresql.put", Lane::kQuery, Effect::kWrite}, kSql,
                      {graph_, key, to_bigint(bytes.size()), bytes});
  }

  Result<std::optional<std::string>> get(std::string_view key) override {
    std::string bytes;
    BRAID_ASSIGN(const bool exists, fetch(key, Lane::kQuery, pieces_into(bytes)));
    if (!exists) return std::nullopt;
    return std::optional(std::move(bytes));
  }

  Result<bool> download(std::string_view key, env::File& to) override {
    return fetch(key, Lane::kTransfer, pieces_into(to));
  }

  /// The chunks are not compressed, so the server reads only the pages that hold the range.
  Result<std::optional<ObjectRange>> get_range(std::string_view key, std::uint64_t offset,
                                               std::uint64_t size) override {
    BRAID_TRY(check_key(key));
    static_assert(kChunkBytes == 1'048'576);
    constexpr std::string_view kSql = R"(
      SELECT size, substr(bytes, greatest($3 - chunk * 1048576, 0)::int + 1,
        (least($4, (chunk + 1) * 1048576) - greatest($3, chunk * 1048576))::int)
      FROM braid_objects o LEFT JOIN braid_chunks c
        ON c.id = o.id AND chunk BETWEEN $3::bigint / 1048576 AND ($4::bigint - 1) / 1048576
      WHERE graph = $1 AND key = $2 ORDER BY chunk)";
    BRAID_ASSIGN(const auto rows,
                 query_rows(*pool_, {"postgresql.get", Lane::kTransfer}, kSql,
                            {graph_, key, to_bigint(offset), to_bigint(offset + size)}, 1));
    pool_->note_transfer_progress();
    if (rows.empty()) return std::nullopt;
    ObjectRange range{rows[0].numbers[0], offset, {}};
    for (const Record& chunk : rows) range.bytes += chunk.bytes;
    size = std::min(size, range.object_bytes - std::min(offset, range.object_bytes));
    if (range.bytes.size() == size) return std::optional(std::move(range));
    return Error(ErrorCode::corrupt, fmt::format("braid_chunks lacks a part of {}", key));
  }

  Result<std::optional<std::uint64_t>> size(std::string_view key) override {
    BRAID_TRY(check_key(key));
    constexpr std::string_view kSql =
        "SELECT size FROM braid_objects WHERE graph = $1 AND key = $2";
    BRAID_ASSIGN(const auto rows, query_rows(*pool_, {"postgresql.get"}, kSql, {graph_, key}, 1));
    if (rows.empty()) return std::nullopt;
    return rows[0].numbers[0];
  }

  Result<std::vector<ObjectInfo>> list(const Listing& listing) override {
    BRAID_TRY(check_prefix(listing.prefix));
    constexpr std::string_view kSql = R"(
      SELECT size, key FROM braid_objects WHERE graph = $1 AND key > $2 AND key < $3
      ORDER BY key LIMIT $4)";
    // Each write gives a row a new xmin. Neither it nor the length needs the chunk to be read.
    constexpr std::string_view kSqlWithFingerprints = R"(
      SELECT size, (
        SELECT hashtextextended(concat(o.id, string_agg(
          concat_ws(' ', '', chunk, c.xmin, octet_length(bytes)), '' ORDER BY chunk)), 0)
        FROM braid_chunks c WHERE c.id = o.id), key
      FROM braid_objects o WHERE graph = $1 AND key > $2 AND key < $3 ORDER BY key LIMIT $4)";
    const bool with_fingerprints = listing.with_fingerprints;
    const std::string end = listing.prefix + '~';  // after every character of a key
    BRAID_ASSIGN(auto rows, query_rows(*pool_, {"postgresql.list"},
                                       with_fingerprints ? kSqlWithFingerprints : kSql,
                                       {graph_, std::max(listing.prefix, listing.start_after), end,
                                        to_bigint(listing.count_max)},
                                       with_fingerprints ? 2 : 1));
    std::vector<ObjectInfo> found;
    found.reserve(rows.size());
    for (Record& row : rows) {
      found.push_back({std::move(row.bytes), row.numbers[0],
                       with_fingerprints ? std::to_string(row.numbers[1]) : ""});
    }
    return found;
  }

  Status remove(std::string_view key) override {
    BRAID_TRY(check_key(key));
    writes_->forget_object(key);
    BRAID_TRY(query_rows(*pool_, {"postgresql.delete", Lane::kQuery, Effect::kWrite},
                         "DELETE FROM braid_objects WHERE graph = $1 AND key = $2", {graph_, key},
                         0, is_transient_key(key) ? nullptr : writes_->entry_check()));
    return Unit{};
  }

  Status remove_all(std::span<const std::string> keys) override {
    constexpr std::string_view kSql = R"(
      DELETE FROM braid_objects WHERE id = ANY (ARRAY(
        SELECT (SELECT id FROM braid_objects WHERE graph = $1 AND key = wanted)
        FROM unnest(string_to_array($2::text, ' ')) wanted)))";
    for (std::size_t next = 0; next < keys.size();) {
      std::string batch;
      for (const std::size_t end = std::min(keys.size(), next + kRemovalObjects); next < end;
           ++next) {
        BRAID_TRY(check_key(keys[next]));
        writes_->forget_object(keys[next]);
        batch.append(keys[next]).push_back(' ');
      }
      BRAID_TRY(query_rows(*pool_, {"postgresql.delete", Lane::kTransfer, Effect::kBulkWrite}, kSql,
                           {graph_, batch}, 0, writes_->entry_check()));
    }
    return Unit{};
  }

 private:
  /// One transaction. The lock on the object's row orders concurrent writers.
  Result<bool> write_chunks(std::string_view key, std::string_view bytes, bool replaces) {
    const std::string claim = fmt::format(
        "INSERT INTO braid_objects VALUES ($1, $2, $3) ON CONFLICT (graph, key) DO {} RETURNING id",
        replaces ? "UPDATE SET size = excluded.size" : "NOTHING");
    std::string id;
    const auto take_id = [&](Row row) -> Status {
      if (!row.empty()) id = row[0];
      return Unit{};
    };
    const Lane lane = bytes.size() > kChunkBytes ? Lane::kTransfer : Lane::kQuery;
    const auto attempt = [&](env::PostgresConnection& connection,
                             std::uint32_t stall_ms) -> Status {
      const auto run = [&](std::string_view sql, Parameters parameters) {
        return connection.run(sql, parameters, stall_ms, take_id);
      };
      id.clear();
      BRAID_TRY(connection.run_script("BEGIN", stall_ms));
      BRAID_TRY(run(claim, {graph_, key, to_bigint(bytes.size())}));
      if (id.empty()) {
        BRAID_TRY(connection.run_script("ROLLBACK", stall_ms));
        return confirm_replication(connection, stall_ms);
      }
      if (replaces) BRAID_TRY(run("DELETE FROM braid_chunks WHERE id = $1", {id}));
      for (std::size_t chunk = 0; chunk == 0 || chunk * kChunkBytes < bytes.size(); ++chunk) {
        BRAID_TRY(run("INSERT INTO braid_chunks VALUES ($1, $2, $3)",
                      {id, to_bigint(chunk), bytes.substr(chunk * kChunkBytes, kChunkBytes)}));
        if (lane == Lane::kTransfer) pool_->note_transfer_progress();
      }
      return connection.run_script("COMMIT", stall_ms);
    };
    BRAID_TRY(pool_->run({"postgresql.put", lane, effect_of_writing(bytes)}, attempt));
    return !id.empty();
  }

  /// One statement, so that all chunks belong to one version of the object.
  Result<bool> fetch(std::string_view key, Lane lane, const env::PieceVisitor& visit) {
    BRAID_TRY(check_key(key));
    constexpr std::string_view kSql = R"(
      SELECT size, bytes FROM braid_objects LEFT JOIN braid_chunks USING (id)
      WHERE graph = $1 AND key = $2 ORDER BY chunk)";
    std::uint64_t rows_count = 0;
    std::uint64_t expected = 0;
    std::uint64_t offset = 0;
    const auto receive = [&](Row row) -> Status {
      BRAID_ASSIGN(const Record chunk, decode_record(row, 1));
      expected = chunk.numbers[0];
      if (lane == Lane::kTransfer) pool_->note_transfer_progress();
      return visit(std::exchange(offset, offset + chunk.bytes.size()), chunk.bytes);
    };
    const auto attempt = [&](env::PostgresConnection& connection,
                             std::uint32_t stall_ms) -> Status {
      expected = offset = 0;
      BRAID_ASSIGN(rows_count, connection.run(kSql, Parameters{graph_, key}, stall_ms, receive));
      if (offset == expected) return Unit{};
      return Error(ErrorCode::corrupt,
                   fmt::format("braid_chunks has {} of the {} bytes of {}", offset, expected, key));
    };
    const Status status = pool_->run({"postgresql.get", lane}, attempt);
    if (!status && !lacks_tables(status.error())) return status.error();
    return rows_count > 0;
  }

  const std::shared_ptr<PostgresPool> pool_;
  const std::string graph_;
  const std::shared_ptr<PostgresWrites> writes_;
};

}  // namespace

Result<Stores> open_postgres(std::string_view location, Creation creation) {
  BRAID_ASSIGN(const PostgresLocation parsed, parse_postgres_location(location));
  BRAID_ASSIGN(const auto pool, PostgresPool::of(parsed.url));
  if (creation == Creation::kCreate)
    BRAID_TRY(pool->run({"postgresql.create", Lane::kQuery, Effect::kWrite}, create_tables));
  const auto writes = std::make_shared<PostgresWrites>(parsed.graph);
  return Stores{std::make_shared<PostgresLog>(pool, parsed.graph, writes),
                std::make_shared<PostgresObjects>(pool, parsed.graph, writes)};
}

}  // namespace braid::store
