# Everything runs from a clean clone with Python 3.11 to 3.14 and a package index that pip knows.
# Recipes end in `exec`, so that a signal to make's child is a signal to Python itself.

.PHONY: help install run demo test test-image mutants soak bench pictures lint lock clean
.DEFAULT_GOAL := help

PYTHON := .venv/bin/python
export RUN_DIR ?= run-data
export DEMO_DIR ?= demo-data

help:
	@echo "make run           run a real installation, with its data in run-data, until Ctrl-C"
	@echo "make demo          start everything, run sample exports, serve the console until Ctrl-C"
	@echo "make demo ONCE=1   the same, but end after the table of what happened"
	@echo "make test          the test suite, against servers it starts itself (ARGS=… for pytest)"
	@echo "make test-image    build the container image with Docker or Podman, and deliver one export with it"
	@echo "make mutants       takes each guard of the database and of the verdicts away, and names those nobody misses"
	@echo "make soak          the long products of faults, servers and failpoints"
	@echo "make bench         speed, each figure beside its target (PART=… for some parts, ARGS=… for more)"
	@echo "make pictures      regenerate the screenshots in the README (needs Chromium)"
	@echo "make lint          formatter, linter, types, import contracts, migrations, deployment checks"
	@echo "make install       create or refresh .venv for all of these"
	@echo "make lock          pin requirements/*.in with hashes (ARGS=--upgrade to update)"
	@echo "make clean         delete .venv, caches and the demo's data, but never run-data"

# The sets of packages, each remembered by a file in .venv that is as new as its installation.
.venv/.has-demo: requirements/base.txt requirements/demo.txt requirements/install.sh
	@sh requirements/install.sh base demo
	@touch $@

.venv/.has-test: .venv/.has-demo requirements/test.txt
	@sh requirements/install.sh test
	@touch $@

# A .venv whose Python is gone (another machine, a removed version) is made again.
ifneq ($(shell $(PYTHON) -c "print(1)" 2>/dev/null),1)
.PHONY: broken
.venv/.has-demo: broken
endif

install: .venv/.has-test

run: .venv/.has-demo
	@exec $(PYTHON) manage.py run "$$RUN_DIR"

demo: .venv/.has-demo
	@exec $(PYTHON) manage.py demo "$$DEMO_DIR" $(if $(filter-out 0,$(ONCE)),--once)

# Four processes, each with servers of its own, since most tests wait more than they work.
test: .venv/.has-test
	@exec $(PYTHON) -m pytest $(or $(ARGS),-n 4 --dist loadfile --no-loadscope-reorder)

test-image: .venv/.has-test
	@exec $(PYTHON) -m pytest -m image tests/e2e/test_image.py $(ARGS)

# Ten minutes: every guard is taken away in turn, and a test has to fail for it.
mutants: .venv/.has-test
	@exec $(PYTHON) -m pytest -m mutants tests/integration/mutants tests/integration/oracle $(or $(ARGS),-n 2)

# The full product of faults, servers and failpoints: hours. EXPORT_TEST_EXPORTS=5000 shortens the longest part,
# in which clients ask for 100,000 exports; EXPORT_TEST_SEED repeats one that failed.
soak: .venv/.has-test
	@exec $(PYTHON) -m pytest -m soak $(ARGS)

# Servers and data sets stay in bench-data; results go to bench-results.
bench: .venv/.has-test
	@exec $(PYTHON) -m tests.bench $(PART) $(ARGS)

pictures: .venv/.has-test
	@exec $(PYTHON) -m tests.support.browser.pictures

lint: .venv/.has-test
	@exec $(PYTHON) -m config.dev.lint

lock: .venv/.has-test
	@sh requirements/lock.sh $(ARGS)

clean:
	@if [ -d "$$DEMO_DIR" ]; then exec $(PYTHON) -m config.dev.directory "$$DEMO_DIR"; fi
	@if [ -d bench-data ]; then exec $(PYTHON) -m config.dev.directory bench-data; fi
	@rm -rf .venv .mypy_cache .ruff_cache .pytest_cache .import_linter_cache .hypothesis test-artifacts bench-results
	@find config exports reconciliation tests -name __pycache__ -prune -exec rm -rf {} +
