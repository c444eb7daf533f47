// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_input.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "formats/input/decompress.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/mapping/units.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/partitions.h"
#include "formats/input/tabular/row_mapper.h"
#include "txn/load/load_empty_tables.h"
#include "txn/load/load_implied_labels.h"
#include "txn/load/load_nodes.h"
#include "txn/load/load_request.h"
#include "txn/load/load_table.h"
#include "txn/load/planned_facts.h"
#include "txn/load/refresh_load.h"
#include "txn/load/source_readings.h"
#include "txn/write/callers_function.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

// A single row must not pay for a large buffer; a large text is cut for several threads.
constexpr std::size_t kFirstBytes = 512;
constexpr std::size_t kSegmentBytes = std::size_t{256} << 10;
// How much is read before somebody is told.
constexpr std::size_t kToldBytes = std::size_t{1} << 20;
// A line that is longer does not stand in a segment of its own.
constexpr std::size_t kLineBytesMax = std::size_t{8} << 20;
constexpr std::size_t kGrowthBytesMax = std::size_t{64} << 20;

// The text of a source as it comes, cut behind the ends of lines.
class Segments {
 public:
  explicit Segments(load::ByteSource read) : read_(std::move(read)) {}

  Result<std::optional<std::string>> next() {
    while (!ended_) {
      if (used_ == open_.size()) {
        if (auto segment = cut()) return segment;
        if (used_ >= kLineBytesMax) return cut_line();
        open_.resize(open_.size() + std::clamp(open_.size(), kFirstBytes, kGrowthBytesMax));
      }
      BRAID_ASSIGN(const std::size_t size, read_(open_.data() + used_, open_.size() - used_));
      ended_ = size == 0;
      used_ += size;
    }
    open_.resize(std::exchange(used_, 0));
    if (open_.empty()) return std::optional<std::string>();
    return std::optional(std::exchange(open_, {}));
  }

 private:
  // Whatever follows is read without segments: memory does not grow with what has no line ends.
  std::optional<std::string> cut_line() {
    used_ = 0;
    return std::exchange(open_, {});
  }

  std::optional<std::string> cut() {
    const std::size_t end = used_ < kSegmentBytes ? std::string::npos : open_.rfind('\n');
    if (end == std::string::npos) return std::nullopt;
    std::string next;
    next.reserve(kSegmentBytes);
    next.append(open_, end + 1);
    open_.resize(end + 1);
    std::string segment = std::exchange(open_, std::move(next));
    used_ = open_.size();
    open_.resize(std::max(kSegmentBytes, used_ * 2));
    return segment;
  }

  load::ByteSource read_;
  std::string open_;
  std::size_t used_ = 0;
  bool ended_ = false;
};

// Segments that are parsed beside one another: for each thread so many, that none waits long for
// the others.
constexpr std::size_t kThreadSegments = 16;

// While a record is read, its text, the text of its largest value and the row are all in memory.
constexpr std::uint64_t kRecordParts = 4;
// What building a row takes besides its values.
constexpr std::uint64_t kRowOverheadBytes = 320;
// Readers use the memory that building the rows needs later.
constexpr std::uint64_t kReaderParts = 4;
constexpr std::uint64_t kWindowParts = 64;

Result<tabular::Input> guarded_input(LoadSource source) {
  source.read = [read = std::move(source.read)](char* out,
                                                std::size_t size) -> Result<std::size_t> {
    BRAID_ASSIGN(const std::size_t got, call_out("source", [&] { return read(out, size); }));
    if (got <= size) return got;
    return Error(ErrorCode::bad_request, "a source says that it wrote more than there was room")
        .with("limit", size)
        .with("actual", got);
  };
  return tabular::input_of(std::move(source));
}

/// Hashes the bytes of an input as they are read, and reports the progress.
class HashedBytes {
 public:
  HashedBytes(load::ByteSource source, ProgressTeller& progress)
      : source_(std::move(source)), progress_(progress) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    if (ended_ || size == 0) return std::size_t{0};
    BRAID_ASSIGN(const std::size_t got, source_(out, size));
    ended_ = got == 0;
    digest_.update({out, got});
    // UTF-16 has zero bytes in its line breaks.
    if (const auto last = std::string_view(out, got).find_last_not_of('\0');
        last != std::string_view::npos)
      ends_line_ = out[last] == '\n' || out[last] == '\r';
    size_bytes_ += got;
    unreported_ += got;
    if (unreported_ >= kToldBytes || (ended_ && unreported_ > 0))
      BRAID_TRY(progress_.read_bytes(std::exchange(unreported_, 0)));
    return got;
  }
  std::uint64_t size_bytes() const { return size_bytes_; }
  /// Whether the bytes so far end with a line break.
  bool ends_line() const { return ends_line_; }

  /// Reads the remaining bytes.
  Result<base::Digest> finish() {
    for (std::string buffer; !ended_;) {
      buffer.resize(std::clamp(buffer.size() * 2, kFirstBytes, kSegmentBytes));
      BRAID_TRY(read(buffer.data(), buffer.size()));
    }
    return digest_.finish();
  }

 private:
  load::ByteSource source_;
  ProgressTeller& progress_;
  base::Sha256 digest_;
  std::uint64_t size_bytes_ = 0;
  std::uint64_t unreported_ = 0;
  bool ended_ = false;
  bool ends_line_ = false;
};

/// Reads the sources of one load in order.
class SourceReader {
 public:
  explicit SourceReader(const LoadTarget& target)
      : target_(target),
        opener_(target.env),
        units_(target.planned.plan),
        mapper_(target.schema,
                [&target](const std::string& prefix) {
                  Result<bool> found = has_node_with_prefix(target.image(), prefix);
                  if (!found || *found || target.planned.refresh == nullptr) return found;
                  return has_node_with_prefix(target.planned.refresh->target(), prefix);
                },
                target.planned.plan,
                {&units_, [&target](bool is_edge, const std::string& label, const std::string& id) {
                   return sample_values(target.planned, target.image(), is_edge, label, id);
                 }}) {}

  /// Call it before the first source.
  Status find_stored_options() {
    const RefreshLoad* const refresh = target_.planned.refresh;
    if (refresh != nullptr) {
      sources_.all = std::make_shared<const Suppliers>(refresh->sources());
    } else {
      BRAID_ASSIGN(sources_, sources_for_load(target_.writer, target_.options));
    }
    mapper_.use_sources(known_sources(sources_.all, target_.writer.options().folder,
                                      refresh != nullptr ? &refresh->stated_source() : nullptr));
    return Unit{};
  }

  /// Returns the digest of the source's bytes.
  Result<base::Digest> read(std::size_t index, LoadSource source) {
    // The next process to open the graph waits for this load, and its input may be long.
    source.read = [this, next = std::move(source.read)](char* out,
                                                        std::size_t size) -> Result<std::size_t> {
      BRAID_TRY(target_.check_open());
      return next(out, size);
    };
    if (const RefreshLoad* const refresh = target_.planned.refresh) {
      source = with_row_options(std::move(source), *sources_.all, target_.planned.folder,
                                refresh->stated_source());
    }
    stated_input_ = stated_input(source, target_.planned.folder);
    stated_input_.finds_options = sources_.is_marked;
    BRAID_ASSIGN(tabular::Input input, guarded_input(std::move(source)));
    const LoadMode mode = target_.options.mode;
    if (input.options.create_nodes && (mode == LoadMode::kOverwrite || mode == LoadMode::kReplace))
      return Error(ErrorCode::bad_request,
                   "<create_nodes> requires <mode append> or <= merge>"_refs)
          .with("remedy", "load the files with <mode merge> first"_refs);
    const env::Clock& clock = target_.env.clock;
    base::Budget decoder(clock, base::request_limits(clock, target_.options.caller.get()));
    load::count_decoder_memory(input.bytes, [&](std::uint64_t size) { return decoder.hold(size); });
    HashedBytes bytes(std::move(input.bytes), target_.progress);
    input.bytes = [&bytes](char* out, std::size_t size) { return bytes.read(out, size); };
    input.record_bytes_max = record_bytes_max();
    input.elements_max = elements_max();
    input.memory_bytes = target_.options.memory_bytes / kReaderParts;
    input.poll = [this]() -> Status {
      BRAID_TRY(target_.check_open());
      return target_.progress.poll();
    };
    input.count_chunk_bytes = [this](std::uint64_t size) { chunk_bytes_ += size; };
    input.has_node = std::bind_front(&SourceReader::has_stored_node, this);
    BRAID_TRY(mapper_.begin(input));
    load::Warnings warnings;
    const auto visit = [&](tabular::InputTable& each) -> Status {
      BRAID_TRY(begin_table(index, each, input));
      BRAID_TRY(warn(warnings));
      const std::size_t rows_before = target_.rows.size();
      has_bad_rows_ = false;
      if (each.table != nullptr) {
        depends_on_paths_ = depends_on_paths_ || input.options.type.empty() ||
                            !tabular::partitions_of(input.name).empty();
        BRAID_TRY(read_table(*each.table, bytes, input.options));
        if (each.table->delimiter() != 0)
          target_.planned.places[index_].is_terminated = bytes.ends_line();
        if (mapper_.has_implied_label()) with_implied_label_.insert(index_);
        const InputOptions& planned = mapper_.planned().options;
        target_.planned.tables[index_] = {name_, planned,
                                          !planned.type.empty() || mapper_.has_implied_label(),
                                          input.options.id_column.find(',') != std::string::npos};
        if (planned.create_nodes) creating_nodes_[index_] = planned;
      } else {
        BRAID_TRY(read_records(std::move(each.records), input.options));
      }
      const bool is_empty = target_.rows.size() == rows_before && !has_bad_rows_;
      if (mode == LoadMode::kOverwrite && (is_empty || each.table != nullptr))
        stated_.push_back({name_, mapper_.stated_types(), is_empty, mapper_.unchecked_columns()});
      if (is_empty && target_.options.allow_empty && input.options.type.empty())
        depends_on_paths_ = true;
      target_.planned.places[index_].stated.learned = mapper_.finish(warnings);
      return warn(warnings);
    };
    BRAID_TRY(opener_.for_each_table(input, warnings, visit));
    return bytes.finish();
  }

  /// Call it after the last source.
  Status finish() const {
    BRAID_TRY(opener_.check_options());
    RefreshLoad* const refresh = target_.planned.refresh;
    target_.planned.stated_rows = target_.rows.size();
    add_read_spellings(target_.planned);
    if (refresh != nullptr) BRAID_TRY(refresh->choose_sources(target_.planned));
    BRAID_TRY(settle_empty_tables(target_, stated_));
    if (!target_.planned.plan.empty()) BRAID_TRY(apply_keys(target_.planned, target_.image()));
    const bool may_update = target_.options.mode != LoadMode::kAppend;
    if (may_update && !with_implied_label_.empty())
      BRAID_TRY(check_implied_labels(target_.rows, target_.image(), with_implied_label_));
    if (refresh != nullptr && !with_implied_label_.empty()) {
      const table::Image supplied = target_.image();
      BRAID_TRY(
          check_implied_labels(target_.rows, refresh->target(), with_implied_label_, &supplied));
    }
    target_.planned.new_units = units_.additions();
    if (creating_nodes_.empty()) return Unit{};
    if (target_.options.mode == LoadMode::kOverwrite) {
      if (target_.rows.size(false) > 0) return Unit{};  // the files state the nodes
      target_.planned.first_created = target_.rows.size();
    }
    return create_missing_nodes(target_, target_.image(), creating_nodes_);
  }

  void announce(const std::vector<LoadSource>& sources) { opener_.announce(sources); }
  bool depends_on_paths() const { return depends_on_paths_; }

 private:
  Status begin_table(std::size_t source, const tabular::InputTable& table,
                     const tabular::Input& input) {
    name_ = table.name;
    is_in_set_ = table.info != nullptr;
    target_.rows.begin_file(name_);
    target_.bad_rows.begin_file(source);
    target_.planned.places.push_back(
        {whole_path(input.options.directory, name_), stated_input_, is_in_set_});
    index_ = target_.rows.current_file();
    if (input.options.create_nodes) creating_nodes_[index_] = input.options;
    std::optional<bool> is_undirected = input.options.is_undirected;
    if (!is_undirected && table.info != nullptr) is_undirected = table.info->is_undirected;
    if (is_undirected) target_.planned.file_directions[index_] = *is_undirected;
    if (table.info == nullptr) return Unit{};
    tabular::Input renamed = input;
    renamed.name = name_;
    return mapper_.begin(renamed);
  }

  Result<bool> has_stored_node(const std::string& id, bool is_unlabelled) const {
    // The nodes of the file then replace the stored ones.
    if (is_unlabelled && target_.options.mode == LoadMode::kOverwrite) return false;
    const table::Image image = target_.image();
    for (const schema::NodeType& type : target_.schema.node_types()) {
      BRAID_ASSIGN(const auto stored, image.find(type.id, id));
      if (stored) return true;
      if (target_.planned.refresh == nullptr) continue;
      BRAID_ASSIGN(const bool is_in_target, target_.planned.refresh->is_in_target(type.id, id));
      if (is_in_target) return true;
    }
    return false;
  }

  std::uint64_t elements_max() const {
    return target_.options.memory_bytes / load::kElementPeakBytes;
  }

  std::size_t record_bytes_max() const {
    return std::min<std::uint64_t>(load::kRecordBytesMax,
                                   target_.options.memory_bytes / kRecordParts);
  }

  Status read_records(load::ByteSource records, const InputOptions& options) {
    Segments segments(std::move(records));
    load::Text text{name_, [&segments] { return segments.next(); }, record_bytes_max(),
                    options.values, target_.options.skip_bad_rows};
    text.elements_max = elements_max();
    text.window_bytes = target_.options.memory_bytes / kWindowParts;
    if (target_.bad_rows.are_wanted()) {
      text.bad_record = [&](Error error, std::string record) -> Status {
        if (target_.options.skip_bad_rows && !target_.schema.is_schemaless()) {
          if (const auto node = tabular::bad_node_of_record(target_.schema, record, options.values))
            BRAID_TRY(target_.bad_rows.add_node(*node));
        }
        has_bad_rows_ = true;
        return target_.bad_rows.add({std::move(error), index_, std::move(record)});
      };
    }
    load::TextReader reader(target_.schema, std::move(text), {kLoadRowsMax, target_.rows.size()},
                            target_.crew, kThreadSegments);
    for (;;) {
      BRAID_ASSIGN(auto blocks, reader.next());
      if (blocks.empty()) return Unit{};
      BRAID_TRY(warn(reader.warnings()));
      BRAID_TRY(add(std::move(blocks)));
      BRAID_TRY(target_.rows.spill_taken());
    }
  }

  Status read_table(tabular::TableSource& table, const HashedBytes& bytes,
                    const InputOptions& options) {
    ForeignKeys& foreign_keys = target_.bad_rows.foreign_keys();
    const std::size_t file = target_.rows.current_file();
    foreign_keys.add_table(file, name_, options);
    const auto take = [&](DecodedRows decoded) -> Status {
      BRAID_TRY(target_.check_open());
      target_.bad_rows.set_header(index_, table.header());
      if (decoded.header != 0) target_.planned.places[index_].header = decoded.header;
      for (const tabular::BadNode& node : decoded.bad_nodes)
        BRAID_TRY(target_.bad_rows.add_node(node));
      for (DanglingKey& key : decoded.invalid_keys)
        BRAID_TRY(foreign_keys.add_invalid_key(file, std::move(key)));
      for (auto& [row, place] : decoded.bad) {
        row.source = index_;
        has_bad_rows_ = true;
        BRAID_TRY(target_.bad_rows.add_once(std::move(row), file, place));
      }
      BRAID_TRY(warn(decoded.warnings));
      return add(std::move(decoded.blocks));
    };
    return decode_table(
        table, mapper_,
        {target_.crew, target_.options.skip_bad_rows, target_.options.memory_bytes / kWindowParts,
         [&] { return bytes.size_bytes() + chunk_bytes_; }, take,
         [this] { return target_.rows.spill_taken(); }, options.skip_dangling});
  }

  Status add(std::vector<load::RowBlock> blocks) {
    std::uint64_t count = 0;
    for (const load::RowBlock& block : blocks) {
      const std::uint64_t left = kLoadRowsMax - target_.rows.size() - count;
      if (block.rows.size() > left)
        return load::too_many_rows(name_, block.place_of(left).line, {kLoadRowsMax});
      count += block.rows.size();
    }
    BRAID_TRY(target_.rows.take(std::move(blocks), target_.crew));
    const LoadRows& rows = target_.rows;
    const std::uint64_t built_bytes =
        kRecordParts * rows.bytes() + rows.element_bytes() + kRowOverheadBytes * rows.size();
    BRAID_TRY(target_.memory.resize(std::min(built_bytes, target_.options.memory_bytes)));
    return target_.progress.parsed_rows(count);
  }

  Status warn(const load::Warnings& warnings) {
    for (const load::Warning& warning : warnings.all()) BRAID_TRY(warn(warning));
    return Unit{};
  }

  Status warn(load::Warning warning) {
    if (warning.file.empty()) warning.file = name_;
    if (!reported_[is_in_set_ ? warning.file : ""].add(warning)) return Unit{};
    return target_.bad_rows.warn(warning);
  }

  const LoadTarget& target_;
  tabular::InputOpener opener_;
  tabular::Units units_;
  tabular::RowMapper mapper_;
  /// Plain files share a scope, as they often hold parts of one table. A table of a set has its
  /// own.
  std::map<std::string, load::Warnings> reported_;
  bool is_in_set_ = false;
  std::uint64_t chunk_bytes_ = 0;
  bool depends_on_paths_ = false;
  /// By LoadRows::file_of(). Each table of a source counts as a file.
  std::map<std::size_t, InputOptions> creating_nodes_;
  std::set<std::size_t> with_implied_label_;
  /// Only of an overwrite.
  std::vector<StatedTable> stated_;
  /// The current table.
  bool has_bad_rows_ = false;
  std::size_t index_ = 0;
  std::string name_;
  StatedInput stated_input_;
  BranchSources sources_;
};

}  // namespace

Status ProgressTeller::read_bytes(std::uint64_t size) {
  BRAID_TRY(budget_.poll());
  if (!told_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.bytes_read += size;
  return tell();
}

Status ProgressTeller::parsed_rows(std::uint64_t count) {
  BRAID_TRY(budget_.poll());
  if (!told_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.rows_parsed += count;
  return tell();
}

Status ProgressTeller::tell() const {
  const LoadProgress progress = progress_;
  return call_out("progress", [&]() -> Status {
    told_(progress);
    return Unit{};
  });
}

Result<base::Digest> digest_of(LoadSource source, ProgressTeller& progress) {
  BRAID_ASSIGN(tabular::Input input, guarded_input(std::move(source)));
  return HashedBytes(std::move(input.bytes), progress).finish();
}

Result<base::Digest> read_sources(std::vector<LoadSource> sources, const LoadTarget& target) {
  LoadRequest request(sources, target.options);
  SourceReader reader(target);
  reader.announce(sources);
  BRAID_TRY(reader.find_stored_options());
  for (std::size_t i = 0; i < sources.size(); ++i) {
    BRAID_ASSIGN(const base::Digest content, reader.read(i, std::move(sources[i])));
    request.add_content(content);
  }
  BRAID_TRY(reader.finish());
  return request.digest(target.counts_file_names || reader.depends_on_paths());
}

}  // namespace braid::write
