// SPDX-License-Identifier: Apache-2.0
// Everything a user of the library includes. Layer: engine.
#pragma once

#include "braid/blob.h"
#include "braid/elements.h"
#include "braid/embedding.h"
#include "braid/error.h"
#include "braid/export.h"
#include "braid/graph.h"
#include "braid/ids.h"
#include "braid/infer.h"
#include "braid/input.h"
#include "braid/job.h"
#include "braid/kv.h"
#include "braid/outbox.h"
#include "braid/projections.h"
#include "braid/result.h"
#include "braid/schemaless.h"
#include "braid/temporal.h"
#include "braid/value.h"
#include "braid/work.h"
