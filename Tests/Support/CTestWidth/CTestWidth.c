#include "CTestWidth.h"

#include <stdlib.h>

__attribute__((constructor)) void muster_limit_test_width(void) {
    setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "4", 0);
}
