// SPDX-License-Identifier: Apache-2.0
// Queries that were asked before, read and checked: a client that sends the same text again pays
// for its run alone. With each, how its patterns are looked for.
//
// Threads: any.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/env/cache.h"
#include "base/env/mutex.h"
#include "braid/query_types.h"
#include "braid/result.h"
#include "storage/schema/catalog.h"

namespace braid::engine {

class CompiledQuery;
class GraphCore;
class PreparedCore;
using Procedures = std::vector<std::shared_ptr<const Procedure>>;

struct QueryText {
  std::string_view text;
  std::string_view name = {};
  Language language = Language::kGq;
  /// If set, it keeps the compiled query even when the cache does not.
  const PreparedCore* prepared = nullptr;
  /// Where a write stands in its script. Digests cover the number, so that a script is not taken
  /// for a longer one that begins with it.
  enum class Place : std::uint8_t { kUnknown = 0, kLastWrite = 2, kBeforeWrite = 3 };
  Place place = Place::kUnknown;
  /// Stands for the text in the digest (request_digest.h).
  std::optional<std::string_view> digested = {};
};

struct Description {
  bool writes = false;
  std::vector<std::string> columns = {};
  /// Without '$'.
  std::vector<std::string> parameters = {};
};

class PreparedCore {
 public:
  explicit PreparedCore(const QueryText& source, Description description = {})
      : text_(source.text),
        name_(source.name),
        language_(source.language),
        place_(source.place),
        description_(std::move(description)) {}

  QueryText query() const { return {text_, name_, language_, this, place_}; }
  Description describe() const;
  /// As it was last compiled; nullptr before that.
  std::shared_ptr<const CompiledQuery> latest() const BRAID_EXCLUDES(mutex_);
  void keep(std::shared_ptr<const CompiledQuery> compiled) const BRAID_EXCLUDES(mutex_);

 private:
  const std::string text_;
  const std::string name_;
  const Language language_;
  const QueryText::Place place_;
  /// For a language with a FrontEnd.
  const Description description_;
  mutable env::Mutex mutex_;
  mutable std::shared_ptr<const CompiledQuery> latest_ BRAID_GUARDED_BY(mutex_);
};

class QueryCache {
 public:
  /// Longer texts are compiled each time.
  static constexpr std::size_t kTextBytesMax = 16 * 1024;

  explicit QueryCache(const std::vector<Procedure>& procedures);

  /// As CompiledQuery::compile().
  Result<std::shared_ptr<const CompiledQuery>> compile(
      const QueryText& query, const std::shared_ptr<const schema::Catalog>& catalog);

 private:
  struct Entry {
    std::string text;
    std::string name;
    std::shared_ptr<const CompiledQuery> query;
  };
  /// Views of the entry's own texts.
  using Key = std::tuple<std::string_view, std::string_view, Language, const schema::Catalog*>;

  Result<std::shared_ptr<const CompiledQuery>> find_or_compile(
      const QueryText& query, const std::shared_ptr<const schema::Catalog>& catalog);

  Procedures procedures_;
  env::Cache<Key, std::shared_ptr<const Entry>> entries_{
      {.bytes_max = 4 * env::CachePool::of_process().stream_bytes()}};
};

QueryCache& queries_of(GraphCore& core);

}  // namespace braid::engine
