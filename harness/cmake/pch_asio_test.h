// Precompiled for tests of files with coroutines.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cmake/pch_asio.h"
