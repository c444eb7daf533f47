// SPDX-License-Identifier: Apache-2.0
#include "formats/input/decompress.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#define ZLIB_CONST  // the input is not written to
#include <bzlib.h>
#include <lzma.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "base/util/assert.h"

namespace braid::load {
namespace {

constexpr std::size_t kInputBytes = std::size_t{64} << 10;
constexpr std::uint64_t kWindowBytesMax = std::uint64_t{1} << 27;

/// What a step of decoding did.
struct Step {
  enum class Outcome : std::uint8_t { more, complete, damaged, too_large };
  std::size_t consumed = 0;
  std::size_t produced = 0;
  /// complete: a member or frame has ended, and all of it has come out. too_large: it takes more
  /// memory than there is, or than a window may have.
  Outcome outcome = Outcome::more;
};

class Decoder {
 public:
  virtual ~Decoder() = default;
  virtual std::string_view name() const = 0;
  /// Whether zero bytes may follow the last member.
  virtual bool allows_padding() const { return false; }
  /// Including the whole window, which becomes resident only as it fills.
  virtual std::uint64_t memory_bytes() const { return 0; }
  virtual Step step(std::string_view in, char* out, std::size_t size) = 0;
};

class GzipDecoder final : public Decoder {
 public:
  // 16 more than the window: nothing but gzip.
  GzipDecoder() : begun_(inflateInit2(&stream_, 16 + MAX_WBITS) == Z_OK) {}
  ~GzipDecoder() override { inflateEnd(&stream_); }
  GzipDecoder(const GzipDecoder&) = delete;
  GzipDecoder& operator=(const GzipDecoder&) = delete;

  std::string_view name() const override { return "gzip"; }
  bool allows_padding() const override { return true; }
  Step step(std::string_view in, char* out, std::size_t size) override {
    if (!begun_) return {.outcome = Step::Outcome::too_large};
    constexpr std::size_t kMost = std::numeric_limits<uInt>::max();
    const std::size_t in_size = std::min(in.size(), kMost);
    const std::size_t out_size = std::min(size, kMost);
    stream_.next_in = reinterpret_cast<const Bytef*>(in.data());
    stream_.avail_in = static_cast<uInt>(in_size);
    stream_.next_out = reinterpret_cast<Bytef*>(out);
    stream_.avail_out = static_cast<uInt>(out_size);
    const int result = inflate(&stream_, Z_NO_FLUSH);
    Step done{in_size - stream_.avail_in, out_size - stream_.avail_out, Step::Outcome::more};
    if (result == Z_STREAM_END) {
      done.outcome = Step::Outcome::complete;
      inflateReset(&stream_);
    } else if (result != Z_OK && result != Z_BUF_ERROR) {
      done.outcome = Step::Outcome::damaged;
    }
    return done;
  }

 private:
  z_stream stream_{};
  bool begun_;
};

class ZstdDecoder final : public Decoder {
 public:
  ZstdDecoder() : stream_(ZSTD_createDStream(), &ZSTD_freeDStream) {}
  std::string_view name() const override { return "Zstandard"; }
  std::uint64_t memory_bytes() const override { return ZSTD_sizeof_DStream(stream_.get()); }
  Step step(std::string_view in, char* out, std::size_t size) override {
    if (stream_ == nullptr) return {.outcome = Step::Outcome::too_large};
    ZSTD_inBuffer from{in.data(), in.size(), 0};
    ZSTD_outBuffer to{out, size, 0};
    const std::size_t left = ZSTD_decompressStream(stream_.get(), &to, &from);
    Step done{from.pos, to.pos, Step::Outcome::more};
    if (left == 0) done.outcome = Step::Outcome::complete;
    if (ZSTD_isError(left) != 0) {
      const bool window = ZSTD_getErrorCode(left) == ZSTD_error_frameParameter_windowTooLarge;
      done.outcome = window ? Step::Outcome::too_large : Step::Outcome::damaged;
    }
    return done;
  }

 private:
  std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> stream_;
};

class Bzip2Decoder final : public Decoder {
 public:
  Bzip2Decoder() = default;
  ~Bzip2Decoder() override { BZ2_bzDecompressEnd(&stream_); }
  Bzip2Decoder(const Bzip2Decoder&) = delete;
  Bzip2Decoder& operator=(const Bzip2Decoder&) = delete;

  std::string_view name() const override { return "bzip2"; }
  std::uint64_t memory_bytes() const override { return 3'700'000; }  // of the largest blocks
  Step step(std::string_view in, char* out, std::size_t size) override {
    if (stream_.state == nullptr && BZ2_bzDecompressInit(&stream_, 0, 0) != BZ_OK)
      return {.outcome = Step::Outcome::too_large};
    const std::size_t out_size = std::min<std::size_t>(size, std::numeric_limits<unsigned>::max());
    stream_.next_in = const_cast<char*>(in.data());  // it is not written to
    stream_.avail_in = static_cast<unsigned>(in.size());
    stream_.next_out = out;
    stream_.avail_out = static_cast<unsigned>(out_size);
    const int result = BZ2_bzDecompress(&stream_);
    Step done{in.size() - stream_.avail_in, out_size - stream_.avail_out, Step::Outcome::more};
    if (result == BZ_STREAM_END) {
      done.outcome = Step::Outcome::complete;
      BZ2_bzDecompressEnd(&stream_);
    } else if (result != BZ_OK) {
      done.outcome = Step::Outcome::damaged;
    }
    return done;
  }

 private:
  bz_stream stream_{};
};

class XzDecoder final : public Decoder {
 public:
  XzDecoder()
      : begun_(lzma_stream_decoder(&stream_, kWindowBytesMax, LZMA_CONCATENATED) == LZMA_OK) {}
  ~XzDecoder() override { lzma_end(&stream_); }
  XzDecoder(const XzDecoder&) = delete;
  XzDecoder& operator=(const XzDecoder&) = delete;

  std::string_view name() const override { return "xz"; }
  std::uint64_t memory_bytes() const override { return lzma_memusage(&stream_); }
  Step step(std::string_view in, char* out, std::size_t size) override {
    if (!begun_) return {.outcome = Step::Outcome::too_large};
    stream_.next_in = reinterpret_cast<const std::uint8_t*>(in.data());
    stream_.avail_in = in.size();
    stream_.next_out = reinterpret_cast<std::uint8_t*>(out);
    stream_.avail_out = size;
    // The input is empty only at the end of the file.
    const lzma_ret result = lzma_code(&stream_, in.empty() ? LZMA_FINISH : LZMA_RUN);
    Step done{in.size() - stream_.avail_in, size - stream_.avail_out, Step::Outcome::more};
    if (result == LZMA_STREAM_END) {
      done.outcome = Step::Outcome::complete;
    } else if (result == LZMA_MEMLIMIT_ERROR || result == LZMA_MEM_ERROR) {
      done.outcome = Step::Outcome::too_large;
    } else if (result != LZMA_OK && result != LZMA_BUF_ERROR) {
      done.outcome = Step::Outcome::damaged;
    }
    return done;
  }

 private:
  lzma_stream stream_{};
  bool begun_;
};

class Decompression {
 public:
  Decompression(std::unique_ptr<Decoder> decoder, std::string file, ByteSource source)
      : decoder_(std::move(decoder)), file_(std::move(file)), source_(std::move(source)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    BRAID_ASSERT(size > 0);
    for (;;) {
      if (begin_ == end_ && !ended_) BRAID_TRY(fill());
      // J8: the end is the end only between two members.
      if (begin_ == end_ && ended_ && between_) return std::size_t{0};
      if (between_ && buffer_[begin_] == '\0' && decoder_->allows_padding()) {
        BRAID_TRY(skip_padding());
        continue;
      }
      const Step step =
          decoder_->step(std::string_view(buffer_).substr(begin_, end_ - begin_), out, size);
      begin_ += step.consumed;
      byte_ += step.consumed;
      if (step.outcome == Step::Outcome::too_large) {
        return Error(ErrorCode::resource_limit, "it takes too much memory to decompress this")
            .with("file", file_)
            .with("resource", decoder_->name() == "xz" ? "xz_window_bytes" : "zstd_window_bytes")
            .with("limit", kWindowBytesMax);
      }
      if (step.outcome == Step::Outcome::damaged) return damaged("is damaged");
      between_ = step.outcome == Step::Outcome::complete;
      if (hold_) BRAID_TRY(count_memory(step.produced));
      if (step.produced > 0) return step.produced;
      // All that is there has been looked at, and it wants more.
      if (step.consumed == 0 && ended_ && !between_) return damaged("is cut short");
    }
  }

  void set_hold(std::function<Status(std::uint64_t)> hold) { hold_ = std::move(hold); }

 private:
  Status count_memory(std::size_t produced) {
    produced_bytes_ += produced;
    const std::uint64_t before = held_bytes_;
    held_bytes_ = std::max(before, std::min(produced_bytes_, decoder_->memory_bytes()));
    return hold_(held_bytes_ - before);
  }
  Status fill() {
    buffer_.resize(kInputBytes);
    BRAID_ASSIGN(end_, source_(buffer_.data(), buffer_.size()));
    begin_ = 0;
    ended_ = end_ == 0;
    return Unit{};
  }
  Status skip_padding() {
    while (!ended_) {
      for (; begin_ < end_; ++begin_, ++byte_) {
        if (buffer_[begin_] != '\0') return damaged("is damaged");
      }
      BRAID_TRY(fill());
    }
    return Unit{};
  }
  Error damaged(std::string_view what) const {
    const std::string format(decoder_->name());
    return Error(ErrorCode::parse_error, "the " + format + " file " + std::string(what))
        .with("file", file_)
        .with("byte", byte_)
        .with("expected", format);
  }

  std::unique_ptr<Decoder> decoder_;
  std::string file_;
  ByteSource source_;
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  bool ended_ = false;
  /// A member or frame has just ended. Not before the first: an empty file is none.
  bool between_ = false;
  std::uint64_t byte_ = 0;
  std::function<Status(std::uint64_t)> hold_;
  std::uint64_t produced_bytes_ = 0;
  std::uint64_t held_bytes_ = 0;
};

struct DecompressedSource {
  std::shared_ptr<Decompression> state;
  Result<std::size_t> operator()(char* out, std::size_t size) const {
    return state->read(out, size);
  }
};

}  // namespace

std::optional<Compression> compression_of(std::string_view file) {
  if (file.ends_with(".gz")) return Compression::gzip;
  if (file.ends_with(".zst")) return Compression::zstd;
  return std::nullopt;
}

std::optional<Compression> compression_by_magic(std::string_view head) {
  if (head.starts_with("\x1F\x8B")) return Compression::gzip;
  // pzstd begins with a skippable frame.
  if (head.starts_with("\x28\xB5\x2F\xFD") || head.starts_with("\x50\x2A\x4D\x18"))
    return Compression::zstd;
  if (head.starts_with("\xFD\x37\x7A\x58\x5A")) return Compression::xz;
  // Text can begin with "BZh", so the mark of the first block or of the end must follow.
  if (head.size() >= 10 && head.starts_with("BZh") &&
      (head.substr(4, 6) == "1AY&SY" || head[4] == '\x17'))
    return Compression::bzip2;
  return std::nullopt;
}

ByteSource decompressed(Compression compression, std::string file, ByteSource source) {
  std::unique_ptr<Decoder> decoder;
  if (compression == Compression::gzip) {
    decoder = std::make_unique<GzipDecoder>();
  } else if (compression == Compression::bzip2) {
    decoder = std::make_unique<Bzip2Decoder>();
  } else if (compression == Compression::xz) {
    decoder = std::make_unique<XzDecoder>();
  } else {
    decoder = std::make_unique<ZstdDecoder>();
  }
  return DecompressedSource{
      std::make_shared<Decompression>(std::move(decoder), std::move(file), std::move(source))};
}

void count_decoder_memory(const ByteSource& source, std::function<Status(std::uint64_t)> hold) {
  if (const auto* const found = source.target<DecompressedSource>())
    found->state->set_hold(std::move(hold));
}

}  // namespace braid::load
