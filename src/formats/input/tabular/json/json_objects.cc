// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/json/json_objects.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/graph/node_link_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/nested_members.h"

namespace braid::tabular {
namespace {

/// The paths of the objects around an array, each with a dot at its end.
using JsonRoute = std::vector<std::string>;
/// By the first byte of each outermost object in which InputOptions::json_rows fits several arrays:
/// the route to the one that is read.
using JsonRoutes = std::map<std::uint64_t, JsonRoute>;

class JsonSource final : public TableSource {
 public:
  JsonSource(Input input, JsonShape shape, bool is_wrapped, JsonRoutes routes = {})
      : input_(std::move(input)),
        shape_(shape),
        is_wrapped_(is_wrapped),
        routes_(std::move(routes)) {}

  /// Reads the whole text. A member whose own name has a dot wins over a nested one.
  JsonRoutes choose_routes() && {
    is_choosing_ = true;
    // An error recurs when the rows are read.
    [[maybe_unused]] const Result<bool> read = skip_to_object();
    return std::move(routes_);
  }

  Result<std::unique_ptr<Chunk>> next() override {
    JsonObjects objects;
    while (objects.text.size() < kChunkBytes && !failure_) {
      const Result<bool> found = read_object(objects);
      if (!found) failure_ = found.error();
      if (!found || !*found) break;
    }
    if (!objects.places.empty())
      return make_json_chunk(std::move(objects), shape_, input_.name, input_.options.values);
    if (failure_) return *failure_;
    return std::unique_ptr<Chunk>();
  }

 private:
  static constexpr std::size_t kChunkBytes = std::size_t{256} << 10U;
  static constexpr std::size_t kKeyBytesMax = 4'096;

  std::string_view window() const { return std::string_view(buffer_).substr(begin_); }

  /// Makes the window at least this long, unless the input ends.
  Status fill(std::size_t size) {
    if (window().size() >= size || is_ended_) return Unit{};
    buffer_.erase(0, std::exchange(begin_, 0));
    std::size_t end = buffer_.size();
    buffer_.resize(size + kChunkBytes);
    while (end < buffer_.size() && !is_ended_) {
      BRAID_ASSIGN(const std::size_t count, input_.bytes(&buffer_[end], buffer_.size() - end));
      end += count;
      is_ended_ = count == 0;
    }
    buffer_.resize(end);
    return Unit{};
  }

  void consume(std::size_t size) {
    if (size == 0) return;
    const std::string_view text = window().substr(0, size);
    line_ += base::count_line_ends(text.substr(follows_cr_ && text.front() == '\n' ? 1 : 0));
    follows_cr_ = text.back() == '\r';
    byte_ += size;
    begin_ += size;
  }

  /// Leaves the window empty only at the end of the input.
  Status skip_space() {
    for (;;) {
      consume(std::min(window().find_first_not_of(kJsonSpace), window().size()));
      if (!window().empty() || is_ended_) return Unit{};
      BRAID_TRY(fill(1));
    }
  }

  Error error_here(std::string message, ErrorCode code = ErrorCode::parse_error) const {
    return Error(code, std::move(message))
        .with("file", input_.name)
        .with("line", line_)
        .with("byte", byte_);
  }

  Error too_large() const {
    return error_here("the row is too large", ErrorCode::resource_limit)
        .with("expected", std::to_string(input_.record_bytes_max) + " bytes at most");
  }

  /// Reads the comma and the member name before a value. Returns false for a closing bracket.
  Result<bool> read_separator() {
    const char close = closers_.back();
    if (window().empty())
      return error_here(std::string("the text ends before its '") + close + "'");
    const bool is_first = std::exchange(is_first_, false);
    if (window().front() == close) {
      consume(1);
      closers_.pop_back();
      return false;
    }
    BRAID_TRY(fill(kKeyBytesMax));
    columnar::JsonCursor cursor(window());
    columnar::JsonToken name;
    const auto step = close == ']' ? cursor.element(is_first) : cursor.member(is_first, name);
    if (step == columnar::JsonCursor::Step::fault) return error_here(cursor.fault().what);
    if (close == '}') member_ = cursor.string(name);
    consume(cursor.position());
    BRAID_TRY(skip_space());
    return true;
  }

  Error no_rows_error() const {
    return error_here("the file is not an object with an array \"" +
                          excerpt_of(input_.options.json_rows) + '"',
                      ErrorCode::bad_request)
        .with("remedy",
              "give <json_rows> the member that holds the rows, such as data or result.items"_refs);
  }

  /// Skips a member's value of any size, up to the comma or bracket after it.
  Status skip_value() {
    std::size_t depth = 0;
    bool is_in_string = false;
    bool is_escaped = false;
    while (!window().empty()) {
      const std::string_view text = window();
      for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (is_in_string) {
          is_in_string = is_escaped || c != '"';
          is_escaped = !is_escaped && c == '\\';
          continue;
        }
        if (depth == 0 && (c == ',' || c == '}' || c == ']')) {
          consume(i);
          return Unit{};
        }
        is_in_string = c == '"';
        if (c == '{' || c == '[') ++depth;
        if (c == '}' || c == ']') --depth;
      }
      consume(text.size());
      BRAID_TRY(fill(1));
    }
    return Unit{};
  }

  /// Whether the array that is next holds the rows.
  bool takes_route() {
    const auto chosen = routes_.find(object_byte_);
    const JsonRoute earlier = std::exchange(route_, prefixes_);
    if (!is_choosing_) return chosen == routes_.end() || chosen->second == route_;
    if (earlier.empty()) return false;
    const auto outer_name_is_shorter = [](const JsonRoute& left, const JsonRoute& right) {
      const auto [one, other] = std::ranges::mismatch(left, right);
      return one != left.end() && (other == right.end() || one->size() < other->size());
    };
    routes_[object_byte_] = route_ = std::max(earlier, route_, outer_name_is_shorter);
    return false;
  }

  /// Enters the next value if it is on the path of InputOptions::json_rows, and otherwise skips it.
  Status approach_rows() {
    const std::string& wanted = input_.options.json_rows;
    prefixes_.resize(closers_.size());
    const std::string path = closers_.empty() ? "" : prefixes_.back() + member_;
    const std::string prefix = closers_.empty() ? "" : path + '.';
    const bool is_rows = path == wanted;
    if (!is_rows && !wanted.starts_with(prefix)) return skip_value();
    if (closers_.empty()) {
      object_byte_ = byte_;
      route_.clear();
      has_misfit_ = false;
    }
    if (!window().starts_with(is_rows ? '[' : '{')) {
      has_misfit_ = true;
      return closers_.empty() ? no_rows_error() : skip_value();
    }
    if (is_rows && !takes_route()) return skip_value();
    has_found_rows_ = has_found_rows_ || is_rows;
    prefixes_.push_back(prefix);
    closers_ += is_rows ? ']' : '}';
    is_first_ = true;
    consume(1);
    return Unit{};
  }

  Result<bool> skip_to_object() {
    BRAID_TRY(fill(base::kByteOrderMark.size()));
    if (byte_ == 0 && window().starts_with(base::kByteOrderMark))
      consume(base::kByteOrderMark.size());
    for (;;) {
      BRAID_TRY(skip_space());
      if (closers_.empty() && has_misfit_ && route_.empty()) return no_rows_error();
      if (closers_.empty() && window().empty()) {
        if (input_.options.json_rows.empty() || has_found_rows_) return false;
        return no_rows_error();
      }
      if (!closers_.empty()) {
        BRAID_ASSIGN(const bool has_value, read_separator());
        if (!has_value) continue;
      }
      if (!input_.options.json_rows.empty()) {
        if (closers_.ends_with(']')) return true;
        BRAID_TRY(approach_rows());
        continue;
      }
      const bool is_array = window().starts_with('[');
      const bool opens = is_wrapped_
                             ? closers_.size() < 2 && (is_array || window().starts_with('{'))
                             : closers_.empty() && is_array;
      if (!opens) return true;
      closers_ += is_array ? ']' : '}';
      is_first_ = true;
      consume(1);
    }
  }

  /// The size of a malformed row of JSON Lines: up to the next line that begins with '{'.
  Result<std::size_t> size_of_malformed() {
    std::size_t at = 1;
    for (;; ++at) {
      if (at > input_.record_bytes_max) return too_large();
      BRAID_TRY(fill(at + 1));
      if (at == window().size() || (window()[at] == '{' && base::is_line_end(window()[at - 1])))
        break;
    }
    return window().find_last_not_of(kJsonSpace, at - 1) + 1;
  }

  Result<std::size_t> size_of_object() {
    using Outcome = columnar::JsonFrame::Outcome;
    if (!closers_.empty() && window().starts_with(']'))
      return error_here("JSON allows no comma before ']'");
    if (!window().starts_with('{'))
      return closers_.empty() ? size_of_malformed() : error_here("a row begins with '{'");
    columnar::JsonFrame frame;
    for (;;) {
      const std::size_t scanned = frame.position();
      const Outcome outcome = frame.scan(window());
      if (frame.position() > input_.record_bytes_max) return too_large();
      if (outcome == Outcome::complete) return frame.position();
      if (outcome != Outcome::unfinished || is_ended_) break;
      // A row that is not closed would otherwise take in the rest of the file.
      if (closers_.empty() && (window().find("}\n{", scanned) != std::string_view::npos ||
                               window().find("}\r\n{", scanned) != std::string_view::npos))
        break;
      BRAID_TRY(fill(window().size() + 1));
    }
    if (closers_.empty()) return size_of_malformed();
    // The next element of an array cannot be found. The chunk reports the exact place.
    failure_ = error_here("the rest of the array cannot be read after this malformed row");
    return std::min(frame.position() + 1, window().size());
  }

  Result<bool> read_object(JsonObjects& objects) {
    BRAID_ASSIGN(const bool found, skip_to_object());
    if (!found) return false;
    BRAID_ASSIGN(const std::size_t size, size_of_object());
    if (load::has_more_elements(window().substr(0, size), input_.elements_max)) {
      return load::too_many_elements(input_.elements_max)
          .with("file", input_.name)
          .with("line", line_);
    }
    objects.places.push_back({objects.text.size(), size, line_, byte_});
    objects.text += window().substr(0, size);
    consume(size);
    return true;
  }

  Input input_;
  JsonShape shape_;
  bool is_wrapped_;
  JsonRoutes routes_;
  /// The arrays are only compared, and no row is read.
  bool is_choosing_ = false;
  std::string buffer_;
  std::size_t begin_ = 0;
  bool is_ended_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t byte_ = 0;
  bool follows_cr_ = false;
  /// The closing brackets of the arrays and objects around the rows.
  std::string closers_;
  bool is_first_ = false;
  /// The name of the latest member, and the path of each object in `closers_`.
  std::string member_;
  JsonRoute prefixes_;
  /// Of the current outermost object: where it begins, the route to an array that fits the path,
  /// and whether a value on the path is of another kind.
  std::uint64_t object_byte_ = 0;
  JsonRoute route_;
  bool has_misfit_ = false;
  bool has_found_rows_ = false;
  /// Reported after the rows before it.
  std::optional<Error> failure_;
};

}  // namespace

std::unique_ptr<TableSource> table_of_objects(Input input, JsonShape shape, bool is_wrapped) {
  return std::make_unique<JsonSource>(std::move(input), shape, is_wrapped);
}

Result<std::unique_ptr<TableSource>> flat_json_table(Input input) {
  JsonRoutes routes;
  if (input.options.json_rows.find('.') != std::string::npos) {
    BRAID_ASSIGN(const auto text, graph::spool_input(input));
    routes = JsonSource(input, JsonShape::kFlat, false).choose_routes();
    input.bytes = graph::counted_bytes_of_spool(text, input);
  }
  const Input settings{
      .name = input.name, .bytes = {}, .options = input.options, .plans = input.plans};
  return with_nested_members(
      std::make_unique<JsonSource>(std::move(input), JsonShape::kFlat, false, std::move(routes)),
      settings);
}

}  // namespace braid::tabular
