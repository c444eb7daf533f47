// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/json/json_chunk.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include <simdjson.h>

#include "base/util/line_ends.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular {
namespace {

class JsonChunk final : public Chunk {
 public:
  JsonChunk(JsonObjects objects, JsonShape shape, std::string file, ValueOptions values)
      : objects_(std::move(objects)),
        shape_(shape),
        file_(std::move(file)),
        values_(std::move(values)) {}

  const Columns& columns() override {
    if (rows_.empty()) parse_all();
    return columns_;
  }

  Result<bool> next(Row& row) override {
    for (;;) {
      Result<bool> has_row = read_row(row);
      if (!has_row || !*has_row || shape_ != JsonShape::kFlat || !is_blank(row)) return has_row;
    }
  }

  Result<bool> read_row(Row& row) {
    row.cells.resize(columns().size());
    if (failure_) return *failure_;
    if (next_ == rows_.size()) return false;
    for (Cell& cell : row.cells) cell.kind = Cell::Kind::kAbsent;
    row.line = objects_.places[next_].line;
    row.byte = objects_.places[next_].byte;
    row.fault = rows_[next_].fault;
    const columnar::JsonCursor cursor(object_text(next_));
    for (std::size_t i = next_ == 0 ? 0 : rows_[next_ - 1].end; i < rows_[next_].end; ++i) {
      const auto& [column, token] = members_[i];
      Cell& cell = row.cells[column];
      cell.kind = token.kind == Kind::null ? Cell::Kind::kNull : Cell::Kind::kJson;
      cell.text = cursor.raw(token);
      if (values_.is_extended_json && (token.kind == Kind::object || token.kind == Kind::array)) {
        const Status read = read_extended_cell(cell);
        if (!read && !row.fault)
          row.fault = read.error().with("file", file_).with("line", row.line);
      }
      if (token.kind != Kind::string) continue;
      cell.kind = Cell::Kind::kString;
      if (token.escaped) cursor.string(token, unescaped_[column]);
      cell.text = token.escaped ? unescaped_[column] : cursor.plain_string(token);
    }
    ++next_;
    return true;
  }

  std::string text_of(const Row& /*row*/) override {
    std::string text(object_text(next_ - 1));
    std::replace_if(text.begin(), text.end(), base::is_line_end, ' ');
    return text;
  }

  bool rewind() override {
    next_ = 0;
    return true;
  }
  bool is_json() const override { return true; }

 private:
  using Token = columnar::JsonToken;
  using Kind = Token::Kind;
  using Step = columnar::JsonCursor::Step;

  enum Fixed : std::uint8_t { kId, kLabels, kStart, kEnd, kType, kFromType, kToType };
  /// What the members of an object are.
  enum class Part : std::uint8_t { kProperties, kEnvelope, kStartNode, kEndNode };

  struct Member {
    std::size_t column = 0;
    Token token;
  };
  struct Parsed {
    /// In members_.
    std::size_t end = 0;
    std::optional<Error> fault;
  };

  std::string_view object_text(std::size_t index) const {
    const JsonObjects::Place& place = objects_.places[index];
    return std::string_view(objects_.text).substr(place.begin, place.size);
  }

  void add_column(std::string name) {
    columns_.push_back({.name = std::move(name), .values = values_});
    last_row_.push_back(0);
  }

  void parse_all() {
    if (shape_ != JsonShape::kFlat) {
      for (const char* name : {"_id", "_labels", "_start", "_end", "_type"}) add_column(name);
    }
    if (shape_ == JsonShape::kRecords) {
      for (const char* name : {"@from_type", "@to_type"}) add_column(name);
    }
    fixed_count_ = columns_.size();
    while (rows_.size() < objects_.places.size() && !failure_) {
      text_ = object_text(rows_.size());
      rows_.emplace_back();
      parse_object();
      rows_.back().end = members_.size();
    }
    unescaped_.resize(columns_.size());
  }

  bool parse_object() {
    name_.clear();
    expected_ = fixed_count_;
    cursor_ = columnar::JsonCursor(text_);
    if (!simdjson::validate_utf8(text_.data(), text_.size()))
      return fail(base::utf8_end(text_),
                  "the text is not UTF-8; name its encoding with <encoding>"_refs);
    Token token;
    if (!text_.starts_with('{') || !cursor_.value(token)) return fail(0, "a row begins with '{'");
    return read_members(token, shape_ == JsonShape::kFlat ? Part::kProperties : Part::kEnvelope);
  }

  bool fail(std::size_t at, std::string message) {
    const JsonObjects::Place& place = objects_.places[rows_.size() - 1];
    Error error = Error(ErrorCode::parse_error, std::move(message))
                      .with("file", file_)
                      .with("line", place.line + base::count_line_ends(text_.substr(0, at)))
                      .with("byte", place.byte + at);
    if (!name_.empty()) error = error.with("field", excerpt_of(name_));
    if (at < text_.size()) error = error.with("value", excerpt_of(text_.substr(at)));
    rows_.back().fault = error.with("expected", "JSON");
    return false;
  }

  bool fail_syntax() { return fail(cursor_.fault().at, cursor_.fault().what); }

  /// Checks the rest of an array or object, and extends its token to its end.
  bool finish(Token& token) {
    std::string open;
    for (Token inner = token;;) {
      bool is_first = inner.kind == Kind::array || inner.kind == Kind::object;
      if (is_first) open += text_[inner.begin];
      if (open.size() >= columnar::kJsonDepthMax)
        return fail(inner.begin, "the value is nested too deeply");
      for (; !open.empty(); open.pop_back(), is_first = false) {
        const Step step =
            open.back() == '[' ? cursor_.element(is_first) : cursor_.member(is_first, inner);
        if (step == Step::fault) return fail_syntax();
        if (step == Step::more) break;
      }
      if (open.empty()) break;
      if (!cursor_.value_or_non_finite(inner)) return fail_syntax();
    }
    token.end = cursor_.position();
    return true;
  }

  bool read_members(const Token& object, Part part) {
    if (object.kind != Kind::object) return fail(object.begin, "expected an object");
    for (bool first = true;; first = false) {
      Token token;
      const Step step = cursor_.member(first, token);
      if (step == Step::end) return true;
      if (step == Step::fault) return fail_syntax();
      cursor_.string(token, name_);
      if (!cursor_.value_or_non_finite(token)) return fail_syntax();
      if (!read_member(token, part)) return false;
    }
  }

  bool read_member(Token& token, Part part) {
    if (part == Part::kProperties) return store_property(token);
    if (part != Part::kEnvelope)
      return name_ == "id" ? store(part == Part::kStartNode ? kStart : kEnd, token) : finish(token);
    if (name_ == "id") return store(kId, token);
    if (name_ == "labels") return store(kLabels, token);
    if (shape_ == JsonShape::kApoc) {
      if (name_ == "type") return finish(token);
      if (name_ == "label") return store(kType, token);
      if (name_ == "start") return read_members(token, Part::kStartNode);
      if (name_ == "end") return read_members(token, Part::kEndNode);
      if (name_ == "properties") return read_members(token, Part::kProperties);
      return fail(token.begin, "APOC's nodes and relationships have no such member");
    }
    if (name_ == "type") return store(kLabels, token);
    if (name_ == "edge") return store(kType, token);
    if (name_ == "from") return store(kStart, token);
    if (name_ == "to") return store(kEnd, token);
    if (name_ == "from_type") return store(kFromType, token);
    if (name_ == "to_type") return store(kToType, token);
    if (name_ == "data") return read_members(token, Part::kProperties);
    return fail(token.begin, "unknown field; properties belong in \"data\"");
  }

  bool store_property(Token& token) {
    if (expected_ >= columns_.size() || columns_[expected_].name != name_) {
      const auto [entry, is_new] = by_name_.try_emplace(name_, columns_.size());
      if (is_new) add_column(name_);
      expected_ = entry->second;
    }
    if (by_name_.size() <= kJsonColumnsMax) return store(expected_++, token);
    failure_ = Error(ErrorCode::resource_limit, "the objects have too many different members")
                   .with("file", file_)
                   .with("line", objects_.places[rows_.size() - 1].line)
                   .with("limit", kJsonColumnsMax)
                   .with("remedy", "write one object for each row, and nest members that vary");
    return false;
  }

  bool store(std::size_t column, Token& token) {
    if (std::exchange(last_row_[column], rows_.size()) == rows_.size())
      return fail(token.begin, "the name occurs twice in one object");
    if (!finish(token)) return false;
    members_.push_back({column, token});
    return true;
  }

  JsonObjects objects_;
  JsonShape shape_;
  std::string file_;
  ValueOptions values_;
  Columns columns_;
  std::size_t fixed_count_ = 0;
  std::map<std::string, std::size_t> by_name_;
  /// For each column: the last row that had it, from 1, and the text of its current cell.
  std::vector<std::size_t> last_row_;
  std::vector<std::string> unescaped_;
  std::vector<Member> members_;
  std::vector<Parsed> rows_;
  std::optional<Error> failure_;
  std::size_t next_ = 0;
  // Of the object that is being parsed.
  std::string_view text_;
  columnar::JsonCursor cursor_{std::string_view()};
  std::string name_;
  /// The column that comes next if the members are in their usual order.
  std::size_t expected_ = 0;
};

}  // namespace

std::unique_ptr<Chunk> make_json_chunk(JsonObjects objects, JsonShape shape, std::string file,
                                       ValueOptions values) {
  return std::make_unique<JsonChunk>(std::move(objects), shape, std::move(file), std::move(values));
}

}  // namespace braid::tabular
