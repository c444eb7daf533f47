# SPDX-License-Identifier: Apache-2.0
# The table of operations, with the command line's parser and the server's permissions.
braid_test(operations_suite LAYERS cli LABELS unit)
