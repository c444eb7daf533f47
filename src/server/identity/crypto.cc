// SPDX-License-Identifier: Apache-2.0
#include "server/identity/crypto.h"

#include <algorithm>
#include <utility>

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/util/hash.h"
#include "base/value/base64.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

constexpr int kRsaBitsMin = 2048;

struct Algorithm {
  std::string_view name;
  std::string_view key_type;
  const char* digest;
};
constexpr Algorithm kAlgorithms[] = {
    {"RS256", "RSA", "SHA256"},    {"RS384", "RSA", "SHA384"},     {"RS512", "RSA", "SHA512"},
    {"PS256", "RSA", "SHA256"},    {"PS384", "RSA", "SHA384"},     {"PS512", "RSA", "SHA512"},
    {"ES256", "P-256", "SHA256"},  {"ES384", "P-384", "SHA384"},   {"ES512", "P-521", "SHA512"},
    {"EdDSA", "Ed25519", nullptr}, {"Ed25519", "Ed25519", nullptr}};

const Algorithm* find_algorithm(std::string_view name) {
  for (const Algorithm& algorithm : kAlgorithms) {
    if (algorithm.name == name) return &algorithm;
  }
  return nullptr;
}

const unsigned char* octets(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.empty() ? "" : bytes.data());
}
unsigned char* output_octets(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}
BIGNUM* big_number(std::string_view bytes) {
  return BN_bin2bn(octets(bytes), static_cast<int>(bytes.size()), nullptr);
}

Error invalid_key(std::string message) {
  ERR_clear_error();  // TLS connections use the same thread's error queue
  return {ErrorCode::bad_request, std::move(message)};
}

EVP_PKEY* build_key(const char* type, OSSL_PARAM_BLD* builder) {
  const Owned<OSSL_PARAM> parameters(OSSL_PARAM_BLD_to_param(builder), OSSL_PARAM_free);
  const Owned<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr),
                                    EVP_PKEY_CTX_free);
  EVP_PKEY* key = nullptr;
  const bool is_built =
      parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1 &&
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) == 1;
  return is_built ? key : nullptr;
}

EVP_PKEY* rsa_key(std::string_view modulus_bytes, std::string_view exponent_bytes) {
  const Owned<BIGNUM> modulus(big_number(modulus_bytes), BN_free);
  const Owned<BIGNUM> exponent(big_number(exponent_bytes), BN_free);
  const Owned<OSSL_PARAM_BLD> builder(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  if (!modulus || !exponent || !builder) return nullptr;
  if (BN_num_bits(modulus.get()) < kRsaBitsMin || BN_num_bits(exponent.get()) < 2) return nullptr;
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  return build_key("RSA", builder.get());
}

EVP_PKEY* curve_key(const std::string& curve, std::string_view point) {
  const Owned<OSSL_PARAM_BLD> builder(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  if (!builder) return nullptr;
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(), 0);
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  return build_key("EC", builder.get());
}

/// JWS concatenates the two integers of an ECDSA signature, and OpenSSL expects DER.
std::string ecdsa_der(std::string_view signature, int key_bits) {
  const auto half = static_cast<std::size_t>((key_bits + 7) / 8);
  const Owned<ECDSA_SIG> pair(ECDSA_SIG_new(), ECDSA_SIG_free);
  if (signature.size() != 2 * half || !pair ||
      ECDSA_SIG_set0(pair.get(), big_number(signature.substr(0, half)),
                     big_number(signature.substr(half))) != 1) {
    return {};
  }
  std::string der(static_cast<std::size_t>(std::max(0, i2d_ECDSA_SIG(pair.get(), nullptr))), '\0');
  unsigned char* out = output_octets(der);
  if (!der.empty()) i2d_ECDSA_SIG(pair.get(), &out);
  return der;
}

int no_passphrase(char* /*out*/, int /*size*/, int /*is_writing*/, void* /*data*/) { return -1; }

}  // namespace

std::string sha256_bytes(std::string_view bytes) {
  return std::string(base::as_view(base::sha256(bytes)));
}

std::string hmac_sha256(std::string_view secret, std::string_view message) {
  std::string mac(sizeof(base::Digest), '\0');
  const bool is_done =
      HMAC(EVP_sha256(), octets(secret), static_cast<int>(secret.size()), octets(message),
           message.size(), output_octets(mac), nullptr) != nullptr;
  BRAID_ASSERT(is_done);
  return mac;
}

bool equal_in_constant_time(std::string_view left, std::string_view right) {
  return left.size() == right.size() && CRYPTO_memcmp(left.data(), right.data(), left.size()) == 0;
}

std::string to_base64(std::string_view bytes) {
  std::string text;
  columnar::append_base64(text, bytes);
  return text;
}

std::string to_base64url(std::string_view bytes) {
  std::string text = to_base64(bytes);
  std::erase(text, '=');
  std::replace(text.begin(), text.end(), '+', '-');
  std::replace(text.begin(), text.end(), '/', '_');
  return text;
}

std::optional<std::string> parse_base64url(std::string_view text) {
  if (text.find_first_of("+/=") != std::string_view::npos) return std::nullopt;
  std::string padded(text);
  std::replace(padded.begin(), padded.end(), '-', '+');
  std::replace(padded.begin(), padded.end(), '_', '/');
  padded.append((4 - text.size() % 4) % 4, '=');
  return columnar::parse_base64(padded);
}

bool is_signature_algorithm(std::string_view name) { return find_algorithm(name) != nullptr; }

Key::Key(evp_pkey_st* owned, std::string type)
    : key_(owned, EVP_PKEY_free), type_(std::move(type)) {}

Result<Key> Key::from_jwk(const Value::Object& jwk) {
  const auto bytes = [&](std::string_view name) {
    const std::string_view text = text_member(jwk, name);  // some providers pad it
    return parse_base64url(text.substr(0, text.find('='))).value_or("");
  };
  const std::string_view family = text_member(jwk, "kty");
  const std::string curve(text_member(jwk, "crv"));
  if (family == "OKP" && curve == "Ed25519") return ed25519_public(to_base64(bytes("x")));
  if (family == "RSA") {
    if (EVP_PKEY* const key = rsa_key(bytes("n"), bytes("e"))) return Key(key, "RSA");
    return invalid_key("an RSA key needs `n` and `e` in base64url, and at least 2048 bits");
  }
  if (family == "EC" && (curve == "P-256" || curve == "P-384" || curve == "P-521")) {
    std::string point(1, static_cast<char>(POINT_CONVERSION_UNCOMPRESSED));
    point.append(bytes("x")).append(bytes("y"));
    if (EVP_PKEY* const key = curve_key(curve, point)) return Key(key, curve);
    return invalid_key("`x` and `y` must be a point of the curve, in base64url");
  }
  return invalid_key("expected a JSON Web Key for RSA, P-256, P-384, P-521 or Ed25519");
}

Result<Key> Key::ed25519_public(std::string_view text) { return ed25519(text, false); }
Result<Key> Key::ed25519_private(std::string_view text) { return ed25519(text, true); }

Result<Key> Key::ed25519(std::string_view text, bool is_private) {
  EVP_PKEY* parsed = nullptr;
  if (const auto raw = columnar::parse_base64(base::trim(text))) {
    const auto make = is_private ? EVP_PKEY_new_raw_private_key : EVP_PKEY_new_raw_public_key;
    parsed = make(EVP_PKEY_ED25519, nullptr, octets(*raw), raw->size());
  } else {
    const Owned<BIO> input(BIO_new_mem_buf(octets(text), static_cast<int>(text.size())), BIO_vfree);
    const auto read = is_private ? PEM_read_bio_PrivateKey : PEM_read_bio_PUBKEY;
    if (input) parsed = read(input.get(), nullptr, no_passphrase, nullptr);
  }
  Key key(parsed, "Ed25519");
  if (parsed != nullptr && EVP_PKEY_is_a(parsed, "ED25519") == 1) return key;
  return invalid_key(is_private
                         ? "expected an Ed25519 private key, as PEM or as 32 bytes in base64"
                         : "expected an Ed25519 public key, as PEM or as 32 bytes in base64");
}

bool Key::verifies(std::string_view algorithm, std::string_view message,
                   std::string_view signature) const {
  const Algorithm* const known = find_algorithm(algorithm);
  if (known == nullptr || known->key_type != type_) return false;
  const std::string encoded = algorithm.starts_with("ES")
                                  ? ecdsa_der(signature, EVP_PKEY_get_bits(key_.get()))
                                  : std::string(signature);
  const Owned<EVP_MD_CTX> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_PKEY_CTX* settings = nullptr;
  bool is_valid = context && EVP_DigestVerifyInit_ex(context.get(), &settings, known->digest,
                                                     nullptr, nullptr, key_.get(), nullptr) == 1;
  if (is_valid && algorithm.starts_with("PS")) {
    is_valid = EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) > 0 &&
               EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) > 0;
  }
  is_valid = is_valid && EVP_DigestVerify(context.get(), octets(encoded), encoded.size(),
                                          octets(message), message.size()) == 1;
  ERR_clear_error();
  return is_valid;
}

Result<std::string> Key::sign(std::string_view message) const {
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(key_.get()));
  std::string signature(size, '\0');
  const Owned<EVP_MD_CTX> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  if (!context || EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key_.get()) != 1 ||
      EVP_DigestSign(context.get(), output_octets(signature), &size, octets(message),
                     message.size()) != 1) {
    return invalid_key("OpenSSL could not sign with this key");
  }
  return signature;
}

std::string Key::public_bytes() const {
  std::size_t size = 32;
  std::string bytes(size, '\0');
  const bool is_done = EVP_PKEY_get_raw_public_key(key_.get(), output_octets(bytes), &size) == 1;
  BRAID_ASSERT(is_done);
  return bytes;
}

}  // namespace braid::identity
