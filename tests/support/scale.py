"""The seed of randomized tests and the size of long ones. `make soak` and `make mutants` set both."""

import os

HAS_CHOSEN_SEED = "EXPORT_TEST_SEED" in os.environ
SEED = int(os.environ.get("EXPORT_TEST_SEED", "1"))
"""Fixed by default, so that `make test` never fails by chance."""
SCALE = int(os.environ.get("EXPORT_TEST_SCALE", "1"))
"""The factor for the size of each long test. With 1, `make soak` should fit into two hours on two cores."""
