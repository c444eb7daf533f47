// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/import/load_csv.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "base/util/warnings.h"
#include "formats/input/decompress.h"
#include "formats/input/tabular/csv/plain_rows.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/open_input.h"
#include "query/plan/external_calls.h"
#include "query/runtime/built_in_procedure.h"

namespace braid::engine {
namespace {

class CsvCursor final : public runtime::ProcedureCursor {
  using Datum = datum::Datum;

 public:
  CsvCursor(runtime::Context& context, const OpenOptions& options, const Caller* caller)
      : context_(context),
        options_(options),
        caller_(caller),
        buffers_(context.budget),
        memory_(context.budget) {}

  Status start(const Datum::List& arguments) override {
    if (!arguments[0].is(datum::Type::string))
      return datum::wrong_type("LOAD CSV", "a URL as a String", arguments[0]);
    rows_.reset();
    memory_.clear();
    columns_.clear();
    warned_.clear();
    width_ = 0;
    has_header_ = arguments[1].is_true();
    BRAID_ASSIGN(LoadSource source,
                 open_import_file(options_.import_directory, caller_, arguments[0].text()));
    BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
    load::count_decoder_memory(input.bytes,
                               [this](std::uint64_t bytes) { return memory_.grow(bytes); });
    BRAID_TRY(tabular::decode_text(input));
    file_ = Datum::string(input.name);
    std::optional<char> delimiter;
    if (!arguments[2].is_null()) delimiter = arguments[2].text().front();
    rows_.emplace(input.name, std::move(input.bytes), delimiter,
                  [this](std::uint64_t bytes) -> Status {
                    BRAID_TRY(context_.budget.poll());
                    return buffers_.resize(bytes);
                  });
    if (!has_header_) return Unit{};
    BRAID_ASSIGN(const bool has_row, read_row());
    return has_row ? take_header() : Unit{};
  }

  Result<bool> next(Datum::List& row) override {
    do {
      BRAID_ASSIGN(const bool has_row, read_row());
      if (!has_row) return false;
    } while (has_header_ && skips_repeated_header());
    if (has_header_) BRAID_TRY(check_width());
    row[0] = has_header_ ? as_map() : as_list();
    row[1] = Datum::natural(rows_->line());
    row[2] = file_;
    return true;
  }

 private:
  /// Reports the first row of the file that has this problem.
  void warn(base::NoteCode code, std::string_view problem) {
    constexpr std::size_t kWarningsMax = 20;
    if (!warned_.insert(problem).second || context_.warnings.size() >= kWarningsMax) return;
    Warning text =
        base::note(code, fmt::format("{}, line {}: {}", file_.text(), rows_->line(), problem));
    if (std::ranges::count(context_.warnings, text) == 0)
      context_.warnings.push_back(std::move(text));
  }

  Result<bool> read_row() {
    BRAID_ASSIGN(const bool has_row, rows_->next(has_header_ ? width_ : 0));
    if (!has_row) return false;
    const tabular::csv::SplitRow& row = rows_->row();
    BRAID_TRY(context_.budget.step(std::max(row.fields, width_)));
    if (rows_->may_hide_rows(width_)) {
      return rows_->fault("a pair of quotes joins lines that look like rows into one row",
                          "use <@load> with <quotes no> if the quotes are text, and otherwise "
                          "with <quotes yes>"_refs);
    }
    if (width_ != 0) return true;
    width_ = row.fields;
    if (width_ == 1 && row.text.find_first_of(",;\t|") != std::string_view::npos)
      warn("delimiter",
           "the row was read as one field; if it has several, give their FIELDTERMINATOR");
    return true;
  }

  Status take_header() {
    header_ = rows_->row().text;
    named_width_ = rows_->row().filled;
    for (std::size_t i = 0; i < named_width_; ++i) {
      const std::string_view name = rows_->cells()[i].text;
      if (name.empty()) {
        warn("skipped_column", "a column has no name and is ignored");
      } else if (!columns_.emplace(name, i).second) {
        return rows_
            ->fault("two columns have the name '" + base::excerpt(name) + "'",
                    "rename one of them, or omit WITH HEADERS to read each row as a list")
            .with("field", base::excerpt(name));
      } else if (name.starts_with(' ') || name.ends_with(' ')) {
        warn("outer_spaces", "the spaces around a column name are part of that name");
      }
    }
    return memory_.grow(2 * header_.size() + 3 * sizeof(std::string) * width_);
  }

  Datum field(std::size_t position) const {
    const std::vector<tabular::Cell>& cells = rows_->cells();
    if (position >= cells.size() || cells[position].kind == tabular::Cell::Kind::kNull) return {};
    return Datum::string(std::string(cells[position].text));
  }

  Datum as_list() const {
    Datum::List fields(rows_->cells().size());
    for (std::size_t i = 0; i < fields.size(); ++i) fields[i] = field(i);
    return Datum::list(std::move(fields));
  }

  /// A value of a single column may equal its name.
  bool skips_repeated_header() {
    std::string_view text = rows_->row().text;
    text = base::without_mark(text);
    if (named_width_ < 2 || text != header_) return false;
    warn("repeated_header", "skipped a row that repeats the header");
    return true;
  }

  Status check_width() {
    const std::vector<tabular::Cell>& cells = rows_->cells();
    for (std::size_t i = named_width_; i < cells.size(); ++i) {
      if (base::trim_blanks(cells[i].text).empty()) continue;
      return rows_->fault(
          fmt::format("the row has a value in field {}, but the header names only {}", i + 1,
                      named_width_),
          "give the file's delimiter with FIELDTERMINATOR, quote the values that contain it, or "
          "omit WITH HEADERS to read each row as a list");
    }
    if (cells.size() < named_width_)
      warn("short_row", "the row has fewer fields than the header, and missing fields are null");
    return Unit{};
  }

  Datum as_map() const {
    Datum::Map entries;
    entries.reserve(columns_.size());
    for (const auto& [name, position] : columns_) entries.emplace_back(name, field(position));
    return Datum::map(std::move(entries));
  }

  runtime::Context& context_;
  const OpenOptions& options_;
  const Caller* caller_;
  datum::Reservation buffers_;
  datum::Reservation memory_;
  std::optional<tabular::csv::PlainRows> rows_;
  Datum file_;
  bool has_header_ = false;
  std::string header_;
  std::map<std::string, std::size_t> columns_;
  /// The fields of the first row, and those up to the last name of the header.
  std::size_t width_ = 0;
  std::size_t named_width_ = 0;
  std::set<std::string_view> warned_;
};

}  // namespace

void serve_load_csv(runtime::Request& request, const OpenOptions& options, const Caller* caller) {
  request.open_external = [&options, caller](const algebra::ProcedureCall& call,
                                             runtime::Context& context) {
    const bool is_csv = algebra::is_external(call, algebra::External::csv_rows);
    return is_csv ? std::make_unique<CsvCursor>(context, options, caller) : nullptr;
  };
}

}  // namespace braid::engine
