// SPDX-License-Identifier: Apache-2.0
// The parsers of src/storage/remote/store: URLs, endpoints, log keys, AWS profiles and credentials,
// S3's XML.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "storage/remote/store/aws_credentials.h"
#include "storage/remote/store/aws_settings.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/object_log.h"
#include "storage/remote/store/s3_client.h"
#include "storage/remote/store/s3_xml.h"
#include "storage/remote/store/stores.h"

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
  if (const auto url = store::container_url("", text)) BRAID_ASSERT(url->starts_with("http"));
  if (const auto time_ms = store::parse_expiration(text)) BRAID_ASSERT(*time_ms % 1000 == 0);
  if (const auto issued = store::parse_credentials_json(text, size % 2 == 0))
    BRAID_ASSERT(!issued->keys.secret_key.empty());
  const std::string quoted = store::quote_message(std::string(text), {"secret"});
  BRAID_ASSERT(braid::base::utf8_end(quoted) == quoted.size());
  BRAID_ASSERT(quoted.find("secret") == std::string::npos);
  return 0;
}
