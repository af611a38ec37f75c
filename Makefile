# Every target works in a fresh clone with Python 3.15 and access to a package index.
# Recipes use `exec` so that Python receives signals directly.

.PHONY: help install run backup restore demo dev test test-all test-unit test-image coverage mutants soak bench docs dist pictures release-data format lint lock clean
.DEFAULT_GOAL := help

PYTHON := .venv/bin/python
# Each pytest process starts its own servers. The slow tests often wait, so four processes suit even two cores.
PROCESSES := 4
PARALLEL = -n $(PROCESSES)
# Without this option, pytest collects only the folders of `make test`.
ALL_FOLDERS := -o testpaths=tests
export RUN_DIR ?= run-data
export DEMO_DIR ?= demo-data
# Without cached bytecode, every child process would compile its imports again.
unexport PYTHONDONTWRITEBYTECODE

help:
	@echo "make run           Run a persistent installation, with its data in run-data"
	@echo "make backup        Write the database and the secrets to an archive in backups (or TO=...)"
	@echo "make restore       Restore the archive FROM=... into an empty RUN_DIR, frozen for review"
	@echo "make demo          Run the demo with sample data (ONCE=1 exits after the sample exports)"
	@echo "make dev           Run the demo with a console that reloads when you save a file"
	@echo "make test          Test the protocol, and one path through every other feature (ARGS=... goes to pytest)"
	@echo "make test-all      Also run the further cases, drills and browser jobs, as CI does"
	@echo "make test-unit     Run the tests that need no servers"
	@echo "make test-image    Build the image with Docker or Podman, and deliver one export with it"
	@echo "make coverage      Run all tests and report branch coverage"
	@echo "make mutants       Remove each safety guard in turn, and check that a test fails"
	@echo "make soak          Run the long drills, and the cases that CI leaves out (SCALE=... enlarges them)"
	@echo "make bench         Run the benchmarks (PART=... selects parts, ARGS=--help lists options)"
	@echo "make docs          Build the documentation in site/"
	@echo "make dist          Build the wheel and the sdist in dist/"
	@echo "make pictures      Regenerate the documentation's screenshots (needs Chromium)"
	@echo "make release-data  Pin the migrations, and keep a sample database for upgrade tests"
	@echo "make format        Sort the imports and format the code"
	@echo "make lint          Check formatting, style, types, imports, templates, migrations and deployment settings"
	@echo "make install       Create or update .venv (BASE_PYTHON=... selects the interpreter)"
	@echo "make lock          Pin requirements/*.in with hashes (ARGS=--upgrade updates the pins)"
	@echo "make clean         Delete .venv, caches and demo data, but never run-data"

# Stamp files record when each set of requirements was installed.
DEMO_REQUIREMENTS := requirements/base.txt requirements/demo.txt requirements/install.sh requirements/install.py

.venv/.has-demo: $(DEMO_REQUIREMENTS)
	@sh requirements/install.sh base demo
	@touch $@

# One run of the installer is faster than two.
.venv/.has-moto: $(DEMO_REQUIREMENTS) requirements/moto.txt
	@sh requirements/install.sh base demo moto
	@touch .venv/.has-demo $@

.venv/.has-test: .venv/.has-moto requirements/test.txt requirements/build.txt
	@sh requirements/install.sh test build
	@touch $@

# Recreate the virtual environment if its interpreter no longer runs.
ifneq ($(shell $(PYTHON) -c "print(1)" 2>/dev/null),1)
.PHONY: broken
.venv/.has-demo .venv/.has-moto: broken
endif

install: .venv/.has-test

run: .venv/.has-demo
	@exec $(PYTHON) manage.py run "$$RUN_DIR"

backup: .venv/.has-demo
	@exec $(PYTHON) manage.py backup $(if $(TO),"$$TO")

restore: .venv/.has-demo
	@exec $(PYTHON) manage.py restore "$${FROM:?name the archive, as in: make restore FROM=backups/NAME.zip}"

demo: .venv/.has-moto
	@exec $(PYTHON) manage.py demo "$$DEMO_DIR" $(if $(filter-out 0,$(ONCE)),--once)

dev: .venv/.has-moto
	@exec $(PYTHON) manage.py demo "$$DEMO_DIR" --reload

# tests/conftest.py derives the number of processes from the number of cores.
test: PROCESSES := auto
test: .venv/.has-test
	@exec $(PYTHON) -m pytest $(or $(ARGS),$(PARALLEL))

# SHUFFLE=1 runs the tests in a random order, and prints its seed.
test-all: .venv/.has-test
	@exec $(PYTHON) -m pytest $(ALL_FOLDERS) $(if $(SHUFFLE),-p pytest_randomly) $(or $(ARGS),$(PARALLEL))

test-unit: .venv/.has-test
	@exec $(PYTHON) -m pytest tests/unit $(ARGS)

test-image: .venv/.has-test
	@exec $(PYTHON) -m pytest -m image --timeout=3600 tests/e2e/test_image.py $(ARGS)

coverage: .venv/.has-test
	@exec $(PYTHON) -m pytest $(ALL_FOLDERS) -p pytest_cov.plugin --cov --cov-report=term --cov-report=html $(or $(ARGS),$(PARALLEL))

# Each run has a new seed. SEED=... repeats a run, and SCALE=10 makes the long tests ten times as large.
SEED := $(shell date +%s)
SCALE := 1
RANDOMIZED_PYTEST := env EXPORT_TEST_SEED=$(SEED) EXPORT_TEST_SCALE=$(SCALE) \
	$(PYTHON) -m pytest $(ALL_FOLDERS) --hypothesis-seed=$(SEED) --timeout=$$((1800 * $(SCALE)))

mutants: .venv/.has-test
	@echo "To repeat this run: make $@ SEED=$(SEED) SCALE=$(SCALE)"
	@exec $(RANDOMIZED_PYTEST) -m mutants $(or $(ARGS),-n 3 --dist worksteal)

soak: .venv/.has-test
	@echo "To repeat this run: make $@ SEED=$(SEED) SCALE=$(SCALE)"
	@exec $(RANDOMIZED_PYTEST) -m soak $(or $(ARGS),$(PARALLEL))

# Data sets are cached in bench-data, and results are written to bench-results.
bench: .venv/.has-test
	@exec $(PYTHON) -m tests.bench $(PART) $(ARGS)

docs: .venv/.has-test
	@exec $(PYTHON) -m mkdocs build --strict

dist: .venv/.has-test
	@exec $(PYTHON) -m hatchling build --clean

pictures: .venv/.has-test
	@exec $(PYTHON) -m tests.support.browser.screenshots $(ARGS)

release-data: .venv/.has-test
	@EXPORT_TEST_RECORD_RELEASE=1 exec $(PYTHON) -m pytest tests/integration/releases/test_upgrades.py

format: .venv/.has-test
	@$(PYTHON) -m ruff check --select I --fix-only .
	@exec $(PYTHON) -m ruff format .

lint: .venv/.has-test
	@exec $(PYTHON) -m config.dev.lint

lock: .venv/.has-test
	@sh requirements/lock.sh $(ARGS)

# Deleting a data directory stops its servers and spares a real installation, which takes the application's code.
clean:
	@set -e; for directory in "$$DEMO_DIR" bench-data; do \
		[ -d "$$directory" ] || continue; \
		$(PYTHON) -c "import config.embedded.directory" 2>/dev/null || sh requirements/install.sh base demo; \
		$(PYTHON) -m config.embedded.directory "$$directory"; \
	done
	@rm -rf .venv .mypy_cache .ruff_cache .pytest_cache .import_linter_cache .hypothesis test-artifacts bench-results site build dist *.egg-info
	@find config exports reconciliation tests -name __pycache__ -prune -exec rm -rf {} +
