// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/reject_files.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/line_ends.h"
#include "base/util/warnings.h"
#include "engine/operations/load_report.h"
#include "engine/operations/text/text.h"

namespace braid::cli {
namespace {

Error unusable_rejects_path(const std::string& path, std::string_view reason) {
  return Error(ErrorCode::bad_request,
               fmt::format("bad rows cannot be saved in {}: {}", path, reason))
      .with("file", path)
      .with("remedy", "give --rejects another file name");
}

}  // namespace

RejectFiles::RejectFiles(env::FileSystem& files, std::string path,
                         const std::vector<std::string>& inputs)
    : files_(files), path_(std::move(path)), reasons_{path_ + ".errors"} {
  for (const std::string& input : inputs) {
    const auto info = files_.stat(input == ops::kStandardInput ? "/dev/stdin" : input);
    if (info) inputs_.emplace_back(info->device, info->inode);
  }
}

Status RejectFiles::check() const {
  if (discards_rows()) return Unit{};
  if (path_ == ops::kStandardInput)
    return unusable_rejects_path(path_, "standard output has the receipt");
  for (const std::string_view suffix : {".gz", ".zst", ".parquet", ".arrow"}) {
    if (path_.ends_with(suffix))
      return unusable_rejects_path(path_, "they are written as plain CSV or JSON Lines");
  }
  BRAID_TRY(files_.stat(env::parent_of(path_)));
  BRAID_TRY(check_path(path_));
  return check_path(reasons_.path);
}

Status RejectFiles::check_path(const std::string& path) const {
  const auto info = files_.stat(path);
  if (!info) return Unit{};
  if (info->is_directory || info->is_special)
    return unusable_rejects_path(path, "it is not a regular file");
  if (std::ranges::count(inputs_, std::pair(info->device, info->inode)) == 0) return Unit{};
  return unusable_rejects_path(path, "it is an input of this load");
}

std::string RejectFiles::numbered_path(std::size_t number, bool is_csv) const {
  if (number == 1) return path_;
  const std::size_t dot = path_.find_last_of("./");
  const bool has_suffix = dot != std::string::npos && path_[dot] == '.';
  return fmt::format("{}.{}.{}", has_suffix ? path_.substr(0, dot) : path_, number,
                     is_csv ? "csv" : "jsonl");
}

Status RejectFiles::remove_earlier_files() {
  if (!files_.stat(reasons_.path)) return Unit{};
  BRAID_ASSIGN(const auto reasons, files_.open(reasons_.path, env::OpenMode::kRead));
  const auto name_of = [](std::string_view path) {
    return std::string(path.substr(path.rfind('/') + 1));
  };
  std::set<std::string> names;
  std::string buffer(std::size_t{64} << 10U, '\0');
  std::string line;
  for (std::uint64_t offset = 0;;) {
    BRAID_ASSIGN(const std::size_t size, reasons->read_at(offset, buffer.data(), buffer.size()));
    if (size == 0) break;
    offset += size;
    for (const char c : std::string_view(buffer).substr(0, size)) {
      line += c;
      if (c != '\n') continue;
      line.resize(std::min(line.find(": from "), line.size()));
      names.insert(name_of(line.substr(0, line.rfind(':'))));
      line.clear();
    }
  }
  for (std::size_t number = 2; number <= names.size(); ++number) {
    for (const bool is_csv : {true, false}) {
      const std::string path = numbered_path(number, is_csv);
      if (names.contains(name_of(ops::printable(path))) && files_.stat(path) && check_path(path))
        BRAID_TRY(files_.remove(path));
    }
  }
  return Unit{};
}

Status RejectFiles::open(Output& output) {
  BRAID_TRY(check_path(output.path));
  const auto mode =
      files_.stat(output.path) ? env::OpenMode::kReadWrite : env::OpenMode::kCreateNew;
  BRAID_ASSIGN(output.file, files_.open(output.path, mode));
  BRAID_TRY(output.file->truncate(output.size_bytes));
  return files_.sync_directory(env::parent_of(output.path));
}

Status RejectFiles::append_line(Output& output, std::string_view text) {
  if (output.file == nullptr) BRAID_TRY(open(output));
  const std::string line = std::string(text) + '\n';
  BRAID_TRY(output.file->write_at(output.size_bytes, line));
  output.size_bytes += line.size();
  output.lines += base::count_line_ends(line);
  return Unit{};
}

Status RejectFiles::add(const BadRow& row) {
  const std::string reason = ops::bad_row_text(row.error);
  if (row_count_++ < kBadRowsReported) first_reasons_ += fmt::format("  {}\n", reason);
  if (discards_rows()) return Unit{};
  if (outputs_.empty()) BRAID_TRY(remove_earlier_files());
  const std::string* const name = row.error.detail("file");
  Output& output = outputs_[{row.source, name == nullptr ? "" : *name}];
  if (current_ != nullptr && current_ != &output) {
    sync();
    current_->file.reset();
  }
  BRAID_TRY(status_);
  current_ = &output;
  if (output.path.empty()) {
    output.path = numbered_path(outputs_.size(), !row.header.empty() || !row.text.starts_with('{'));
    if (!row.header.empty()) BRAID_TRY(append_line(output, row.header));
  }
  const std::uint64_t line = output.lines + 1;
  BRAID_TRY(append_line(output, row.text));
  BRAID_TRY(append_line(reasons_,
                        fmt::format("{}:{}: from {}", ops::printable(output.path), line, reason)));
  is_synced_ = false;
  return Unit{};
}

void RejectFiles::sync() {
  if (std::exchange(is_synced_, true)) return;
  if (status_) status_ = current_->file->sync();
  if (status_) status_ = reasons_.file->sync();
}

Status RejectFiles::complete() {
  sync();
  if (row_count_ > 0 || !files_.stat(reasons_.path)) return status_;
  BRAID_TRY(remove_earlier_files());
  Output earlier{path_};
  BRAID_TRY(open(earlier));
  return open(reasons_);
}

void RejectFiles::finish(const ops::Call& call) {
  if (const Status saved = complete(); !saved)
    call.note("rejected_rows",
              "the files of --rejects may be incomplete: " + to_string(saved.error()));
  if (row_count_ > 0) call.notify(summary());
}

std::vector<std::string> RejectFiles::paths() const {
  std::vector<std::string> all;
  all.reserve(outputs_.size());
  for (const auto& [source, output] : outputs_) all.push_back(ops::well_formed(output.path));
  return all;
}

ops::Notice RejectFiles::summary() const {
  const std::vector<std::string> all = paths();
  const Warning rejected = base::note(
      "rejected_rows",
      fmt::format("{} {} rejected", row_count_, row_count_ == 1 ? "row was" : "rows were"));
  const std::string code(rejected.code());
  Value::Object value{
      {"warning", "kind", "rows_rejected", "reject_files", "code", "class"},
      {"some rows were rejected", code, row_count_, Value::List(all.begin(), all.end()), code,
       std::string(name_of(rejected.warning_class()))}};
  std::string text = "warning: " + rejected + '\n' + first_reasons_;
  if (row_count_ > kBadRowsReported)
    text += fmt::format("  and {} more\n", row_count_ - kBadRowsReported);
  if (!discards_rows()) {
    text += ops::printable(fmt::format("note: the rows are in {}; the reasons are in {}",
                                       fmt::join(all, ", "), reasons_.path)) +
            '\n';
  }
  return {std::move(value), std::move(text)};
}

}  // namespace braid::cli
