// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/encoding.h"

#include <algorithm>
#include <memory>
#include <utility>

#include <iconv.h>
#include <simdjson.h>
#include <unicode/ucnv.h>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/lookahead.h"

namespace braid::tabular {
namespace {

constexpr std::size_t kEncodingBlockBytes = std::size_t{64} << 10U;

template <class Reader, class... Arguments>
load::ByteSource source_with(Arguments&&... arguments) {
  return [self = std::make_shared<Reader>(std::forward<Arguments>(arguments)...)](
             char* out, std::size_t size) { return self->read(out, size); };
}

/// Counts the lines of a text that arrives in pieces.
class LineCounter {
 public:
  void add(std::string_view text) {
    if (text.empty()) return;
    line_ += count_chunk_lines(text.substr(follows_cr_ && text.starts_with('\n') ? 1 : 0));
    follows_cr_ = text.ends_with('\r');
  }
  std::uint64_t line() const { return line_; }

 private:
  std::uint64_t line_ = 1;
  bool follows_cr_ = false;
};

Error text_error(std::string message, const TextFile& file, std::uint64_t line,
                 std::uint64_t byte) {
  return Error(ErrorCode::parse_error, std::move(message))
      .with("file", file.name)
      .with("line", line)
      .with("byte", byte)
      .with("remedy", encoding_remedy(file));
}

class Transcoder {
 public:
  Transcoder(iconv_t handle, load::ByteSource source, std::string encoding, TextFile file)
      : handle_(handle, &iconv_close),
        in_(std::move(source)),
        encoding_(std::move(encoding)),
        file_(std::move(file)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    while (ready_.empty() && !is_done_) BRAID_TRY(convert());
    const std::size_t copied = ready_.copy(out, size);
    ready_.remove_prefix(copied);
    return copied;
  }

 private:
  Status convert() {
    BRAID_TRY(in_.fill(kEncodingBlockBytes));
    out_.resize(3 * kEncodingBlockBytes);
    char* from = const_cast<char*>(in_.text().data());  // iconv does not write to it
    std::size_t from_left = in_.text().size();
    char* to = out_.data();
    std::size_t to_left = out_.size();
    is_done_ = from_left == 0;
    // A null input flushes a character that iconv holds back.
    iconv(handle_.get(), is_done_ ? nullptr : &from, &from_left, &to, &to_left);
    const std::size_t consumed = in_.text().size() - from_left;
    in_.drop(consumed);
    byte_ += consumed;
    ready_ = {out_.data(), out_.size() - to_left};
    lines_.add(ready_);
    if (consumed > 0 || is_done_) return Unit{};
    return Error(ErrorCode::parse_error, "the text is not valid " + encoding_)
        .with("file", file_.name)
        .with("line", lines_.line())
        .with("byte", byte_)
        .with("remedy", file_.has_option
                            ? "correct that byte, or give another encoding, such as <encoding "
                              "macintosh> or <encoding windows-1250>"_refs
                            : "correct that byte");
  }

  std::unique_ptr<void, int (*)(iconv_t)> handle_;
  Lookahead in_;
  std::string encoding_;
  TextFile file_;
  LineCounter lines_;
  std::uint64_t byte_ = 0;
  std::string out_;
  std::string_view ready_;
  bool is_done_ = false;
};

/// A later copy of a file, and a file of rejected rows, may have been saved as UTF-8.
class PlannedEncoding {
 public:
  PlannedEncoding(load::ByteSource source, TextFile file)
      : in_(std::move(source)), file_(std::move(file)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    constexpr char kEscape = '\x1B';  // ISO 2022 has no byte beyond ASCII
    if (decided_) return decided_(out, size);
    if (in_.text().empty()) BRAID_TRY(in_.fill(kEncodingBlockBytes));
    const std::string_view next = in_.text().substr(0, size);
    const auto* const end =
        std::ranges::find_if(next, [](char c) { return !base::is_ascii_byte(c) || c == kEscape; });
    if (end != next.begin() || next.empty())
      return in_.read(out, static_cast<std::size_t>(end - next.begin()));
    BRAID_TRY(in_.fill(kEncodingBlockBytes));
    const std::string_view text = in_.text();
    const std::size_t cut_bytes = in_.ended() ? 0 : 3;
    const bool is_utf8 = base::utf8_end(text) + cut_bytes >= text.size() &&
                         !std::ranges::all_of(text, base::is_ascii_byte);
    if (file_.is_utf8 != nullptr) *file_.is_utf8 = is_utf8;
    decided_ = std::move(in_).into_source();
    if (!is_utf8) {
      BRAID_ASSIGN(decided_, transcoded(decided_, file_.planned, file_));
    }
    return decided_(out, size);
  }

 private:
  Lookahead in_;
  TextFile file_;
  load::ByteSource decided_;
};

class Utf8Check {
 public:
  Utf8Check(load::ByteSource source, TextFile file)
      : source_(std::move(source)), file_(std::move(file)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    constexpr std::size_t kCharacterBytesMax = 4;
    if (size == 0) return size;
    BRAID_ASSIGN(const std::size_t got, source_(out, size));
    std::string_view text(out, got);
    while (!last_.empty() && last_.size() < kCharacterBytesMax && !text.empty() &&
           !base::starts_character(text.front())) {
      last_ += text.front();
      text.remove_prefix(1);
    }
    if (got > 0 && text.empty()) return got;
    BRAID_TRY(check(std::exchange(last_, {})));
    std::size_t end = text.size();
    while (end > 0 && text.size() - end + 1 < kCharacterBytesMax &&
           !base::starts_character(text[end - 1]))
      --end;
    end = end > 0 && !base::is_ascii_byte(text[end - 1]) ? end - 1 : text.size();
    BRAID_TRY(check(text.substr(0, end)));
    last_ = text.substr(end);
    return got;
  }

 private:
  Status check(std::string_view text) {
    if (byte_ == 0 && text.starts_with(base::kByteOrderMark)) is_marked_ = true;
    if (lines_.line() == 1 && !file_.allows_nul) {
      const std::size_t nul = text.substr(0, base::find_line_end(text)).find('\0');
      if (nul != std::string_view::npos) {
        return text_error("the first line has a NUL, so the file is not UTF-8 text", file_, 1,
                          byte_ + nul);
      }
    }
    if (!names_utf8(file_.stated) && !simdjson::validate_utf8(text.data(), text.size())) {
      const std::size_t end = base::utf8_end(text);
      lines_.add(text.substr(0, end));
      // The mark overrides the option.
      if (is_marked_) file_.has_option = false;
      return text_error(is_marked_ ? "the text is not UTF-8, although the file is marked as such"
                                   : "the text is not UTF-8",
                        file_, lines_.line(), byte_ + end);
    }
    lines_.add(text);
    byte_ += text.size();
    return Unit{};
  }

  load::ByteSource source_;
  TextFile file_;
  LineCounter lines_;
  std::uint64_t byte_ = 0;
  bool is_marked_ = false;
  /// The last character that was read, which the next bytes may complete. It is not checked yet.
  std::string last_;
};

/// Empty unless the text begins with the byte order mark of UTF-8, UTF-16 or UTF-32.
std::string marked_encoding(std::string_view head) {
  UErrorCode status = U_ZERO_ERROR;
  const char* const name = ucnv_detectUnicodeSignature(
      head.data(), static_cast<std::int32_t>(head.size()), nullptr, &status);
  const bool is_supported =
      name != nullptr &&
      base::is_one_of(name, {"utf-8", "utf-16le", "utf-16be", "utf-32le", "utf-32be"});
  return is_supported ? name : "";
}

std::string declared_xml_encoding(std::string_view head) {
  if (!head.starts_with("<?xml")) return {};
  head = head.substr(0, head.find('>'));
  const std::size_t quote = head.find_first_of("\"'", head.find("encoding"));
  if (quote == std::string_view::npos) return {};
  head.remove_prefix(quote + 1);
  // A slash would begin an option of iconv.
  const std::string_view name = head.substr(0, head.find_first_of("\"'/"));
  const bool is_ascii = std::ranges::all_of(name, [](char c) { return c > ' ' && c <= 'z'; });
  // A declaration that can be read as ASCII is not in UTF-16, whatever it says.
  if (!is_ascii || names_utf8(name) ||
      base::is_one_of(name, {"utf-16", "utf16", "ascii", "us-ascii"}))
    return {};
  return std::string(name);
}

}  // namespace

bool names_utf8(std::string_view encoding) {
  return base::is_one_of(encoding, {"utf-8", "utf8", "utf_8", "utf-8-sig"});
}

std::string encoding_remedy(const TextFile& file) {
  if (!file.has_option) return "convert the whole file to UTF-8";
  return "give the file's encoding, as in <encoding windows-1252>, <encoding macintosh> or "
         "<encoding utf-16le>, or convert it to UTF-8"_refs;
}

Result<load::ByteSource> transcoded(load::ByteSource source, const std::string& encoding,
                                    const TextFile& file) {
  std::string name = names_utf8(encoding) ? "utf-8" : base::lower_case(encoding);
  // Python writes latin-1 and utf-16-le.
  if (base::is_one_of(name, {"latin-1", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"}))
    name.erase(name.rfind('-'), 1);
  iconv_t handle = iconv_open("UTF-8", name.c_str());
  if (reinterpret_cast<std::intptr_t>(handle) == -1) {
    return Error(ErrorCode::bad_request, "unknown encoding '" + encoding + "'")
        .with("file", file.name)
        .with("remedy",
              "give <encoding> a name that `iconv --list` prints, such as windows-1252"_refs);
  }
  return source_with<Transcoder>(handle, std::move(source), encoding, file);
}

Result<DecodedText> decoded(load::ByteSource source, const TextFile& file) {
  constexpr std::size_t kHeadBytes = 256;
  Lookahead in(std::move(source));
  BRAID_TRY(in.fill(kHeadBytes));
  const std::string_view head = in.text().substr(0, kHeadBytes);
  std::string encoding = marked_encoding(head);
  if (file.is_utf8 != nullptr && !file.planned.empty() && !encoding.empty())
    *file.is_utf8 = names_utf8(encoding);
  if (encoding.empty()) encoding = file.stated;
  if (encoding.empty()) encoding = declared_xml_encoding(head);
  const bool is_wide_plan = base::lower_case(file.planned).starts_with("utf");
  if (encoding.empty() && is_wide_plan && head.find('\0') != std::string_view::npos)
    encoding = file.planned;
  source = std::move(in).into_source();
  if (encoding.empty() && !file.planned.empty() && !is_wide_plan)
    return DecodedText{source_with<PlannedEncoding>(std::move(source), file), true};
  if (encoding.empty() || names_utf8(encoding)) return DecodedText{std::move(source)};
  BRAID_ASSIGN(source, transcoded(std::move(source), encoding, file));
  return DecodedText{std::move(source), true};
}

load::ByteSource checked_utf8(load::ByteSource source, TextFile file) {
  return source_with<Utf8Check>(std::move(source), std::move(file));
}

Result<std::string> decoded_text(std::string_view bytes, const TextFile& file) {
  BRAID_ASSIGN(DecodedText text, decoded(load::source_of(bytes), file));
  Lookahead in(checked_utf8(std::move(text.bytes), file));
  for (std::size_t size = bytes.size() + 1; !in.ended(); size *= 2) BRAID_TRY(in.fill(size));
  return in.take(in.text().size());
}

std::uint64_t count_chunk_lines(std::string_view text) {
  constexpr std::size_t kBlockBytes = 128;
  std::uint64_t lines = 0;
  for (; text.size() > kBlockBytes; text.remove_prefix(kBlockBytes)) {
    const char* const block = text.data();
    std::uint8_t count = 0;
    for (std::size_t i = 0; i < kBlockBytes; ++i) {
      const int is_lone_cr = int{block[i] == '\r'} & int{block[i + 1] != '\n'};
      count = static_cast<std::uint8_t>(count + (int{block[i] == '\n'} | is_lone_cr));
    }
    lines += count;
  }
  return lines + base::count_line_ends(text);
}

}  // namespace braid::tabular
