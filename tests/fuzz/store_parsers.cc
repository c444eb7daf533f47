// SPDX-License-Identifier: Apache-2.0
// The parsers of src/store: URLs, endpoints, log keys, AWS profiles and S3's XML.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/assert.h"
#include "store/aws_settings.h"
#include "store/location.h"
#include "store/object_log.h"
#include "store/s3_client.h"
#include "store/s3_xml.h"
#include "store/stores.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace store = braid::store;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  BRAID_ASSERT(store::printable(text).size() <= size);
  if (const auto s3 = store::parse_s3_location(text))
    BRAID_ASSERT(s3->prefix.empty() || s3->prefix.ends_with('/'));
  if (const auto postgres = store::parse_postgres_location(text))
    BRAID_ASSERT(!store::parse_postgres_location(postgres->url).ok());  // it names no graph
  if (const auto address = store::bucket_address(text, "r", "b"))
    BRAID_ASSERT(!address->host.empty());
  if (store::slot_of_key(text)) BRAID_ASSERT(store::check_key(text).ok());
  if (const auto profile = store::parse_aws_profile(text, "default"); !profile)
    BRAID_ASSERT(profile.error().detail("line") != nullptr);
  if (const auto document = store::parse_s3_document(text)) BRAID_ASSERT(!document->root.empty());
  return 0;
}
