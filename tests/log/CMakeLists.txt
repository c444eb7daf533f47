# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX "/(threads|beside_recovery)_test\\.cc$")
braid_test(log_suite SOURCES ${sources} LAYERS log LIBS fmt::fmt LABELS unit)
braid_test(log_threads SOURCES threads_test.cc beside_recovery_test.cc LAYERS log LABELS "unit;threads")
