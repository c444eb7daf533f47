// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/search/index_procedures.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "query/runtime/search/searcher.h"
#include "storage/search/field_values.h"
#include "storage/search/lucene_search.h"

namespace braid::runtime {
namespace {

using IndexKind = schema::NamedDeclaration::Kind;
using search::IndexHit;

/// JavaScript clients send every number as a float.
Result<std::uint64_t> search_count(const Datum& value, std::string_view name) {
  if (!value.is_number() || !(value.as_real() >= 0) ||
      std::trunc(value.as_real()) != value.as_real())
    return datum::invalid_argument(
        fmt::format("`{}` must be an integer that is not negative", name));
  return static_cast<std::uint64_t>(std::min(value.as_real(), 0x1p62));
}

/// Returns hits by descending score, and then by id.
class RankedCursor : public ProcedureCursor {
 public:
  RankedCursor(Context& context, Type type)
      : context_(context), memory_(context.budget), type_(type) {}

  Result<bool> next(Datum::List& row) final {
    while (limit_ > 0) {
      if (best_.empty()) BRAID_TRY(take_best());
      if (best_.empty()) break;
      std::ranges::pop_heap(best_, std::greater{});
      const IndexHit hit{best_.back().second, best_score_};
      best_.pop_back();
      if (skip_ > 0) {
        --skip_;
        continue;
      }
      --limit_;
      row[0] = Datum::packed(type_, (*tables_)[hit.table()].element_of(hit.row()));
      row[1] = Datum::real(hit.score);
      return true;
    }
    return false;
  }

 protected:
  Result<const schema::NamedDeclaration*> open(const Datum& name, IndexKind kind) {
    hits_.clear();
    best_.clear();
    skip_ = 0;
    limit_ = UINT64_MAX;
    if (name.is_null()) return datum::invalid_argument("the name of the index must not be null");
    const schema::NamedDeclaration* const index = context_.graph.schema().named(name.text());
    if (index == nullptr || index->kind != kind) {
      // Frameworks look for these words to decide whether to create the index.
      return Error(ErrorCode::not_found,
                   fmt::format("There is no such {} schema index: {}",
                               kind == IndexKind::vector ? "vector" : "fulltext", name.text()))
          .with("index", std::string(name.text()))
          .with("remedy", "create it, or list the indexes of this version with SHOW INDEXES");
    }
    if (index->is_edge != (type_ == Type::edge)) {
      return datum::invalid_argument(fmt::format(
          "the index `{}` holds {}", index->name,
          index->is_edge ? "relationships; use queryRelationships() or a relationship variable"
                         : "nodes; use queryNodes() or a node variable"));
    }
    BRAID_ASSIGN(tables_, Searcher::of(context_).tables_of(*index));
    return index;
  }

  /// Sets `hits_` to the next hits, if there are any. Hits of equal score come together.
  virtual Status fetch() = 0;

  Context& context_;
  datum::Reservation memory_;
  std::deque<IndexedTable>* tables_ = nullptr;
  std::vector<IndexHit> hits_;
  std::uint64_t skip_ = 0;
  std::uint64_t limit_ = 0;

 private:
  Status take_best() {
    if (hits_.empty()) {
      BRAID_TRY(fetch());
      std::ranges::make_heap(hits_, {}, &IndexHit::score);
    }
    if (!hits_.empty()) best_score_ = hits_.front().score;
    const auto take = [this](const IndexHit& hit) {
      if (hit.score < best_score_) return false;
      best_.emplace_back(std::string_view(), hit.key);
      return true;
    };
    // One pass takes many ties faster than the heap does.
    constexpr std::size_t kHitsPerPop = 32;
    while (!hits_.empty() && take(hits_.front())) {
      std::ranges::pop_heap(hits_, {}, &IndexHit::score);
      hits_.pop_back();
      if (best_.size() <= 1 + (hits_.size() / kHitsPerPop)) continue;
      std::erase_if(hits_, take);
      std::ranges::make_heap(hits_, {}, &IndexHit::score);
    }
    if (best_.size() <= 1) return Unit{};
    for (auto& [id, key] : best_)
      id = (*tables_)[IndexHit{key}.table()].rows()->id(IndexHit{key}.row());
    std::ranges::make_heap(best_, std::greater{});
    return context_.budget.step(best_.size());
  }

  const Type type_;
  /// The ids and keys of the hits of one score: a heap with the next one on top.
  std::vector<std::pair<std::string_view, std::uint64_t>> best_;
  double best_score_ = 0;
};

class FullTextCursor final : public RankedCursor {
 public:
  using RankedCursor::RankedCursor;

  Status start(const Datum::List& arguments) override {
    query_.reset();
    BRAID_ASSIGN(const auto* const index, open(arguments[0], IndexKind::fulltext));
    BRAID_ASSIGN(language_, schema::language_of_analyzer(index->analyzer));
    if (!arguments[2].is_null()) BRAID_TRY(read_options(arguments[2].entries()));
    if (arguments[1].is_null()) return Unit{};
    BRAID_ASSIGN(query_, search::parse_lucene(arguments[1].text()));
    properties_.clear();
    for (std::size_t i = 0; i < index->properties.size(); ++i) {
      properties_.push_back({index->properties[i]});
      for (IndexedTable& table : *tables_) {
        BRAID_ASSIGN(properties_.back().views.emplace_back(), table.text(i));
      }
    }
    return Unit{};
  }

 private:
  Status read_options(const Datum::Map& options) {
    for (const auto& [name, value] : options) {
      if (value.is_null()) continue;
      if (name == "skip") {
        BRAID_ASSIGN(skip_, search_count(value, name));
      } else if (name == "limit") {
        BRAID_ASSIGN(limit_, search_count(value, name));
      } else if (name == "analyzer") {
        if (!value.is(Type::string)) return datum::wrong_type("`analyzer`", "a String", value);
        if (value.text() == "cjk" && language_.ends_with(schema::kPairsAnalyzer)) continue;
        BRAID_ASSIGN(language_, schema::language_of_analyzer(value.text()));
      } else {
        return datum::invalid_argument(
            fmt::format("there is no option `{}`; use skip, limit or analyzer", name));
      }
    }
    return Unit{};
  }

  Status fetch() override {
    if (!query_) return Unit{};
    // Combining lists takes up to twice their memory.
    const auto meter = [this](std::size_t steps, std::size_t bytes) -> Status {
      BRAID_TRY(memory_.resize(2 * bytes));
      return context_.budget.step(steps);
    };
    BRAID_ASSIGN(hits_, search::find_lucene(*query_, properties_, language_, meter));
    query_.reset();
    return meter(hits_.size(), hits_.size() * sizeof(IndexHit));
  }

  std::optional<search::LuceneQuery> query_;
  std::string_view language_;
  std::vector<search::TextProperty> properties_;
};

class NearestCursor final : public RankedCursor {
 public:
  using RankedCursor::RankedCursor;

  Status start(const Datum::List& arguments) override {
    streams_.clear();
    BRAID_ASSIGN(const auto* const index, open(arguments[0], IndexKind::vector));
    metric_ = index->metric;
    BRAID_ASSIGN(fetched_, search_count(arguments[1], "numberOfNearestNeighbours"));
    if (!arguments[3].is_true()) limit_ = fetched_;
    if (arguments[2].is_null()) return Unit{};
    BRAID_ASSIGN(std::vector<float> query, query_vector_of(arguments[2]));
    if (index->dimensions != 0 && query.size() != index->dimensions) {
      return datum::invalid_argument(
          fmt::format("the index `{}` has {} dimensions, but the query vector has {}", index->name,
                      index->dimensions, query.size()));
    }
    if (!search::prepare_vector(metric_, query))
      return datum::invalid_argument("the query vector must not be empty, or zero for the cosine");
    for (std::size_t table = 0; table < tables_->size(); ++table) {
      BRAID_ASSIGN(auto nearest, (*tables_)[table].nearest(query));
      if (nearest == nullptr) continue;
      streams_.push_back({table, (*tables_)[table].rows(), std::move(nearest)});
      BRAID_TRY(advance(streams_.back()));
    }
    return Unit{};
  }

 private:
  struct Stream {
    std::size_t table;
    table::NumberedRows::Pointer rows;
    std::unique_ptr<search::NearestRows> nearest;
    /// Its score is negative after the last row.
    IndexHit head = {};
  };

  Status advance(Stream& stream) {
    BRAID_ASSIGN(const auto hit,
                 stream.nearest->next_hit([this] { return context_.budget.poll(); }));
    stream.head.score = -1;
    if (!hit) return Unit{};
    const float score =
        metric_ == schema::Metric::cosine ? 1 - (hit->value / 2) : 1 / (1 + hit->value);
    stream.head = {IndexHit::key_of(stream.table, hit->row), double{score}};
    return context_.budget.step();
  }

  Status fetch() override {
    while (!streams_.empty()) {
      Stream& best = *std::ranges::max_element(streams_, {},
                                               [](const Stream& each) { return each.head.score; });
      const bool is_tied = !hits_.empty() && best.head.score >= hits_.back().score;
      if (best.head.score < 0 || (hits_.size() >= fetched_ && !is_tied)) break;
      hits_.push_back(best.head);
      BRAID_TRY(advance(best));
    }
    std::size_t bytes = 2 * hits_.size() * sizeof(IndexHit);
    for (const Stream& stream : streams_) bytes += stream.nearest->memory_bytes();
    return memory_.resize(bytes);
  }

  schema::Metric metric_ = schema::Metric::cosine;
  /// How many rows are ranked at a time.
  std::uint64_t fetched_ = 0;
  std::vector<Stream> streams_;
};

class AnalyzerListCursor final : public ProcedureCursor {
 public:
  Status start(const Datum::List& /*arguments*/) override {
    rest_ = schema::text_analyzers();
    return Unit{};
  }
  Result<bool> next(Datum::List& row) override {
    if (rest_.empty()) return false;
    if (rest_.front().name == "cjk") rest_ = rest_.subspan(1);  // the next one stands for it
    const schema::TextAnalyzer& analyzer = rest_.front();
    rest_ = rest_.subspan(1);
    Datum::List words;
    for (const std::string_view word : search::stop_words()) {
      if (analyzer.has_stop_words) words.push_back(Datum::view(word));
    }
    row = {Datum::view(schema::shown_analyzer(analyzer.name)), Datum::view(analyzer.description),
           Datum::list(std::move(words))};
    return true;
  }

 private:
  std::span<const schema::TextAnalyzer> rest_;
};

/// A search always includes the last commit, so there is nothing to wait for.
class IndexRefreshCursor final : public ProcedureCursor {
 public:
  Status start(const Datum::List& /*arguments*/) override {
    has_row_ = true;
    return Unit{};
  }
  Result<bool> next(Datum::List& /*row*/) override { return std::exchange(has_row_, false); }

 private:
  bool has_row_ = false;
};

}  // namespace

std::vector<BuiltInProcedure> search_index_procedures() {
  std::vector<BuiltInProcedure> out;
  for (const Type type : {Type::node, Type::edge}) {
    const std::string call = type == Type::node ? "queryNodes" : "queryRelationships";
    const std::vector<BuiltInProcedure::Field> results = {
        {type == Type::node ? "node" : "relationship", type}, {"score", Type::real}};
    out.push_back(
        {{"db.index.fulltext." + call,
          {{"indexName", Type::string}, {"queryString", Type::string}, {"options", Type::map}},
          2,
          results},
         [type](Context& context) { return std::make_unique<FullTextCursor>(context, type); }});
    out.back().results.back().is_descending = true;
    out.push_back(
        {{"db.index.vector." + call,
          {{"indexName", Type::string},
           {"numberOfNearestNeighbours"},
           {"query", Type::list},
           {"continues", Type::boolean}},
          3,
          results},
         [type](Context& context) { return std::make_unique<NearestCursor>(context, type); }});
  }
  out.push_back(
      {{"db.index.fulltext.listAvailableAnalyzers",
        {},
        0,
        {{"analyzer", Type::string}, {"description", Type::string}, {"stopwords", Type::list}}},
       [](Context&) { return std::make_unique<AnalyzerListCursor>(); }});
  out.push_back({{"db.index.fulltext.awaitEventuallyConsistentIndexRefresh", {}, 0, {}},
                 [](Context&) { return std::make_unique<IndexRefreshCursor>(); }});
  return out;
}

}  // namespace braid::runtime
