# SPDX-License-Identifier: Apache-2.0
braid_test(query LAYERS runtime gq LIBS braid_ir_support LABELS plan gq)
braid_label_tests(query slow differential)
