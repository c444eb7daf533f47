# SPDX-License-Identifier: Apache-2.0
braid_test(query LAYERS runtime gq LABELS runtime optimizer gq)
braid_label_tests(query slow differential)
