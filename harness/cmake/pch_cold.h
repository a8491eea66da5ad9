// Precompiled for files without optimisation: pch_asio.h, and what most batches include.
#pragma once

#include "harness/cmake/pch_asio.h"

#ifdef __clang__  // see pch_templates.h
#include <condition_variable>
#include <deque>
#include <fstream>
#include <list>

#include "harness/base/child_process.h"
#include "harness/base/json_at.h"
#include "harness/base/json_reader.h"
#include "harness/base/text.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"
#include "harness/record/test_record.h"
#include "harness/run/spawn.h"
#include "harness/run/target.h"
#endif
