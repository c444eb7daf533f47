// SPDX-License-Identifier: Apache-2.0
#include "base/env/interrupt.h"

#include <csignal>

namespace braid::env {

InterruptGuard::InterruptGuard(Handler handler) {
  struct sigaction action = {};
  struct sigaction before = {};
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  sigemptyset(&action.sa_mask);
  sigaction(SIGINT, &action, &before);
  previous_ = before.sa_handler;
}

InterruptGuard::~InterruptGuard() { static_cast<void>(std::signal(SIGINT, previous_)); }

}  // namespace braid::env
