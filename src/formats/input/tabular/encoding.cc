// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/encoding.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <utility>

#include <iconv.h>

#include "base/util/utf8.h"
#include "formats/input/tabular/lookahead.h"

namespace braid::tabular {
namespace {

constexpr std::size_t kEncodingBlockBytes = std::size_t{64} << 10U;

class Transcoder {
 public:
  Transcoder(iconv_t handle, load::ByteSource source, std::string encoding, std::string file,
             std::uint64_t byte)
      : handle_(handle, &iconv_close),
        in_(std::move(source)),
        encoding_(std::move(encoding)),
        file_(std::move(file)),
        byte_(byte) {}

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
    if (consumed > 0 || is_done_) return Unit{};
    return Error(ErrorCode::parse_error, "the text is not valid " + encoding_)
        .with("file", file_)
        .with("byte", byte_)
        .with("remedy", "give the file's encoding with <encoding>, or save it as UTF-8"_refs);
  }

  std::unique_ptr<void, int (*)(iconv_t)> handle_;
  Lookahead in_;
  std::string encoding_;
  std::string file_;
  std::uint64_t byte_;
  std::string out_;
  std::string_view ready_;
  bool is_done_ = false;
};

Result<load::ByteSource> transcoded_from(std::uint64_t byte, load::ByteSource source,
                                         const std::string& encoding, const std::string& file) {
  // Python's names for two encodings.
  const char* name = encoding == "latin-1" ? "latin1" : encoding.c_str();
  if (encoding == "utf-8-sig") name = "UTF-8";
  iconv_t handle = iconv_open("UTF-8", name);
  if (reinterpret_cast<std::intptr_t>(handle) == -1) {
    return Error(ErrorCode::bad_request, "unknown encoding '" + encoding + "'")
        .with("file", file)
        .with("remedy",
              "give <encoding> a name that `iconv --list` prints, such as windows-1252"_refs);
  }
  const auto self = std::make_shared<Transcoder>(handle, std::move(source), encoding, file, byte);
  return load::ByteSource([self](char* out, std::size_t size) { return self->read(out, size); });
}

std::size_t ascii_prefix_size(std::string_view text) {
  std::size_t size = 0;
  for (std::uint64_t word = 0; size + sizeof word <= text.size(); size += sizeof word) {
    std::memcpy(&word, text.data() + size, sizeof word);
    if ((word & 0x8080'8080'8080'8080) != 0) break;
  }
  while (size < text.size() && static_cast<unsigned char>(text[size]) < 0x80) ++size;
  return size;
}

/// Windows-1252 is rarely valid UTF-8 by chance, so a few valid sequences outweigh damaged ones.
bool resembles_utf8(std::string_view text) {
  std::size_t valid = 0;
  std::size_t invalid = 0;
  while (!text.empty() && valid + invalid < 1'000) {
    const std::size_t size =
        static_cast<unsigned char>(text[0]) < 0x80 ? 1 : base::decode_utf8(text).size;
    if (size == 0) ++invalid;
    if (size > 1) ++valid;
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return valid * 20 >= invalid;
}

class EncodingGuesser {
 public:
  EncodingGuesser(load::ByteSource source, std::string file, load::Warnings& warnings)
      : in_(std::move(source)), file_(std::move(file)), warnings_(warnings) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    if (decided_) return decided_(out, size);
    if (in_.text().empty()) BRAID_TRY(in_.fill(kEncodingBlockBytes));
    const std::size_t plain = ascii_prefix_size(in_.text().substr(0, size));
    byte_ += plain;
    if (plain > 0 || in_.text().empty()) return in_.read(out, plain);
    BRAID_TRY(in_.fill(kEncodingBlockBytes));
    const bool is_utf8 = in_.text().starts_with(kUtf8Bom) || resembles_utf8(in_.text());
    decided_ = std::move(in_).into_source();
    if (!is_utf8) {
      BRAID_ASSIGN(decided_, transcoded_from(byte_, decided_, "Windows-1252", file_));
      warnings_.add({"encoding",
                     "the file is not UTF-8 and was read as Windows-1252; give its encoding with "
                     "<encoding>"_refs,
                     file_});
    }
    return decided_(out, size);
  }

 private:
  Lookahead in_;
  std::string file_;
  load::Warnings& warnings_;
  std::uint64_t byte_ = 0;
  load::ByteSource decided_;
};

}  // namespace

std::string_view wide_encoding_of(std::string_view head) {
  // Without a byte order mark, the zero bytes of ASCII characters show the encoding.
  std::string zeros;
  for (const char c : head.substr(0, 4)) zeros += c == '\0' ? '0' : 'x';
  if (head.starts_with("\xFF\xFE")) return zeros == "xx00" ? "UTF-32LE" : "UTF-16LE";
  if (head.starts_with("\xFE\xFF") || zeros == "0x0x") return "UTF-16BE";
  if (zeros == "000x" || (zeros == "00xx" && head.substr(2, 2) == "\xFE\xFF")) return "UTF-32BE";
  if (zeros == "x000") return "UTF-32LE";
  return zeros == "x0x0" ? "UTF-16LE" : "";
}

Result<load::ByteSource> transcoded(load::ByteSource source, const std::string& encoding,
                                    const std::string& file) {
  return transcoded_from(0, std::move(source), encoding, file);
}

load::ByteSource utf8_or_windows_1252(load::ByteSource source, std::string file,
                                      load::Warnings& warnings) {
  const auto self = std::make_shared<EncodingGuesser>(std::move(source), std::move(file), warnings);
  return [self](char* out, std::size_t size) { return self->read(out, size); };
}

}  // namespace braid::tabular
