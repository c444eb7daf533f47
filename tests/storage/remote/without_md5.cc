// SPDX-License-Identifier: Apache-2.0
// Linked into store_driver. If WITHOUT_MD5 is set, OpenSSL refuses MD5 as it does in FIPS mode.
#include <cstddef>
#include <cstdlib>
#include <memory>

#include <openssl/evp.h>

extern "C" int EVP_Digest(const void* data, std::size_t count, unsigned char* md, unsigned* size,
                          const EVP_MD* type, ENGINE* impl) {
  if (type == EVP_md5() && std::getenv("WITHOUT_MD5") != nullptr) return 0;
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
  return EVP_DigestInit_ex(context.get(), type, impl) == 1 &&
         EVP_DigestUpdate(context.get(), data, count) == 1 &&
         EVP_DigestFinal_ex(context.get(), md, size) == 1;
}
