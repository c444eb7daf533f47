// SPDX-License-Identifier: Apache-2.0
#include "server/http/transport.h"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <system_error>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "base/env/library_path.h"
#include "base/env/terminal.h"

namespace braid::net {
namespace {

Error tls_error(std::string_view what, const std::string& file) {
  const auto code = ERR_get_error();
  const char* const reason = ERR_reason_error_string(code);
  std::string cause = reason == nullptr ? "invalid contents" : reason;
  if (ERR_GET_LIB(code) == ERR_LIB_SYS)
    cause = std::generic_category().message(ERR_GET_REASON(code));
  ERR_clear_error();
  return Error(ErrorCode::bad_request,
               fmt::format("cannot use the TLS {} {}: {}", what, file, cause))
      .with("remedy", "give a certificate chain and its unencrypted private key, as PEM files");
}

Transport::Io socket_failure(ssize_t result) {
  return result < 0 && (errno == EAGAIN || errno == EINTR) ? Transport::Io::kWouldBlock
                                                           : Transport::Io::kClosed;
}

}  // namespace

Result<TlsContext> load_tls(const std::string& certificate_file, const std::string& key_file) {
  TlsContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX* const tls = context.get();
  if (tls == nullptr || SSL_CTX_use_certificate_chain_file(tls, certificate_file.c_str()) != 1) {
    return tls_error("certificate", certificate_file);
  }
  SSL_CTX_set_default_passwd_cb(tls, [](char*, int, int, void*) { return 0; });  // never prompt
  if (SSL_CTX_use_PrivateKey_file(tls, key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(tls) != 1) {
    return tls_error("key", key_file);
  }
  SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
  SSL_CTX_set_options(tls, SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_mode(tls, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_RELEASE_BUFFERS |
                            SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  return context;
}

Result<TlsContext> load_client_tls(const std::string& authorities_file) {
  TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* const tls = context.get();
  const char* file = authorities_file.empty() ? nullptr : authorities_file.c_str();
  if (file == nullptr && !env::environment_variable(X509_get_default_cert_file_env()) &&
      !env::environment_variable(X509_get_default_cert_dir_env()))
    file = env::relocated_authorities(X509_get_default_cert_area());
  if (tls == nullptr || (file == nullptr ? SSL_CTX_set_default_verify_paths(tls)
                                         : SSL_CTX_load_verify_file(tls, file)) != 1) {
    return Error(ErrorCode::unavailable,
                 "cannot load the certificate authorities; check BRAID_CA_FILE");
  }
  SSL_CTX_set_verify(tls, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
  SSL_CTX_set_mode(tls, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_RELEASE_BUFFERS);
  return context;
}

Result<TlsContext> load_unverified_client_tls() {
  BRAID_ASSIGN(TlsContext context, load_client_tls(""));
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_NONE, nullptr);
  return context;
}

Result<Descriptor> connect_tcp(Address address, const std::function<Status()>& keep_waiting) {
  Descriptor socket(
      ::socket(address.storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.is_open() ||
      (::connect(socket.get(), address.data(), address.size) != 0 && errno != EINPROGRESS)) {
    return errno_error("connect");
  }
  pollfd wanted = {socket.get(), POLLOUT, 0};
  while (::poll(&wanted, 1, kTickMs) <= 0) BRAID_TRY(keep_waiting());
  int failure = 0;
  socklen_t size = sizeof failure;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &failure, &size);
  errno = failure;
  if (failure != 0 || ::fcntl(socket.get(), F_SETFL, 0) != 0) return errno_error("connect");
  const int probe_seconds = 2;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_KEEPIDLE, &probe_seconds, sizeof probe_seconds);
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_KEEPINTVL, &probe_seconds, sizeof probe_seconds);
  return socket;
}

Transport::Transport(Descriptor socket, const TlsContext& tls) : socket_(std::move(socket)) {
  const int on = 1;
  ::setsockopt(descriptor(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(descriptor(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  if (!tls) {
    // Blocking calls with a timeout save a poll() for each request.
    const timeval tick = {0, suseconds_t{kTickMs} * 1000};
    ::setsockopt(descriptor(), SOL_SOCKET, SO_RCVTIMEO, &tick, sizeof tick);
    ::setsockopt(descriptor(), SOL_SOCKET, SO_SNDTIMEO, &tick, sizeof tick);
    return;
  }
  tls_.reset(SSL_new(tls.get()), SSL_free);
  if (tls_ && SSL_set_fd(tls_.get(), descriptor()) == 1 &&
      ::fcntl(descriptor(), F_SETFL, O_NONBLOCK) == 0) {
    SSL_set_accept_state(tls_.get());
  } else {
    socket_ = Descriptor();
  }
}

Status Transport::connect_tls(std::string host, const std::function<Status()>& keep_waiting) {
  SSL* const tls = tls_.get();
  const Error failed(ErrorCode::unavailable, "the TLS handshake failed");
  if (tls == nullptr) return failed;
  SSL_set_connect_state(tls);
  const bool is_address = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host.c_str()) == 1;
  if (!is_address &&
      (SSL_set1_host(tls, host.c_str()) != 1 ||
       SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data()) != 1)) {
    return failed;
  }
  for (;;) {
    ERR_clear_error();
    const int result = SSL_do_handshake(tls);
    if (result == 1) return Unit{};
    if (await_tls(result, true) == Io::kClosed) break;
    BRAID_TRY(keep_waiting());
  }
  const auto verdict = SSL_get_verify_result(tls);
  if (verdict == X509_V_OK) return failed;
  return Error(ErrorCode::unavailable, fmt::format("the certificate is not trusted: {}",
                                                   X509_verify_cert_error_string(verdict)));
}

Transport::Io Transport::await_tls(int result, bool may_wait) {
  const int error = SSL_get_error(tls_.get(), result);
  const bool wants_output = error == SSL_ERROR_WANT_WRITE;
  if (error != SSL_ERROR_WANT_READ && !wants_output) return Io::kClosed;
  pollfd wanted = {descriptor(), static_cast<short>(wants_output ? POLLOUT : POLLIN), 0};
  return (may_wait || wants_output) && ::poll(&wanted, 1, kTickMs) > 0 ? Io::kProgress
                                                                       : Io::kWouldBlock;
}

Transport::Io Transport::receive(std::string& input, bool may_wait) {
  std::array<char, std::size_t{16} << 10U> buffer;
  std::size_t size = 0;
  if (tls_) {
    ERR_clear_error();
    const int result = SSL_read_ex(tls_.get(), buffer.data(), buffer.size(), &size);
    if (result != 1) return await_tls(result, may_wait);
  } else {
    const ssize_t result =
        ::recv(descriptor(), buffer.data(), buffer.size(), may_wait ? 0 : MSG_DONTWAIT);
    if (result <= 0) return socket_failure(result);
    size = static_cast<std::size_t>(result);
  }
  input.append(buffer.data(), size);
  return Io::kProgress;
}

bool Transport::is_writable() const {
  pollfd wanted = {descriptor(), POLLOUT, 0};
  return ::poll(&wanted, 1, 0) > 0;
}

Transport::Io Transport::send(std::string_view& bytes, bool may_wait) {
  std::size_t size = 0;
  if (tls_) {
    ERR_clear_error();
    const int result = SSL_write_ex(tls_.get(), bytes.data(), bytes.size(), &size);
    if (result != 1) return may_wait ? await_tls(result, true) : Io::kWouldBlock;
  } else {
    const ssize_t result = ::send(descriptor(), bytes.data(), bytes.size(),
                                  MSG_NOSIGNAL | (may_wait ? 0 : MSG_DONTWAIT));
    if (result <= 0) return socket_failure(result);
    size = static_cast<std::size_t>(result);
  }
  bytes.remove_prefix(size);
  return Io::kProgress;
}

void Transport::end_output() {
  if (tls_) SSL_shutdown(tls_.get());
  tls_.reset();
  ::shutdown(descriptor(), SHUT_WR);
}

}  // namespace braid::net
