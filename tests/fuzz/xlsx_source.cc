// SPDX-License-Identifier: Apache-2.0
// Any bytes as a workbook. A changed archive rarely passes its checksums, so bytes that do not
// begin with "PK" are its parts, one on each line.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <zip.h>

#include "support/read_tables.h"

namespace braid::fuzz {
namespace {

std::string archive_of(std::string_view lines) {
  std::string out(lines.size() + 4'096, '\0');
  zip_source_t* const buffer = zip_source_buffer_create(nullptr, 0, 0, nullptr);
  zip_source_keep(buffer);
  zip_t* const archive = zip_open_from_source(buffer, ZIP_TRUNCATE, nullptr);
  for (const char* const name : {"xl/workbook.xml", "xl/_rels/workbook.xml.rels", "xl/styles.xml",
                                 "xl/sharedStrings.xml", "xl/s0.xml"}) {
    const std::size_t size = std::min(lines.find('\n'), lines.size());
    const zip_int64_t index =
        zip_file_add(archive, name, zip_source_buffer(archive, lines.data(), size, 0), 0);
    zip_set_file_compression(archive, static_cast<zip_uint64_t>(index), ZIP_CM_STORE, 0);
    lines.remove_prefix(std::min(size + 1, lines.size()));
  }
  const bool is_written = zip_close(archive) == 0 && zip_source_open(buffer) == 0;
  BRAID_ASSERT(is_written);
  out.resize(static_cast<std::size_t>(zip_source_read(buffer, out.data(), out.size())));
  zip_source_free(buffer);
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  braid::tabular::read_tables(bytes.starts_with("PK") ? bytes : archive_of(bytes),
                              braid::InputFormat::kXlsx);
  return 0;
}

}  // namespace braid::fuzz
