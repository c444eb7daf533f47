# SPDX-License-Identifier: Apache-2.0
# What earlier formats wrote is read for ever. (The log's corpus has its test in tests/log.)
braid_test(compat LAYERS engine LIBS nlohmann_json::nlohmann_json LABELS unit)
