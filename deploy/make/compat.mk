# The releases whose data and interfaces this program keeps: docs/en/compatibility.md.
COMPAT_FIRST_COMMIT  := 7c67176
COMPAT_SECOND_COMMIT := e345e9c0
COMPAT_THIRD_COMMIT  := 251b8763
COMPAT_FOURTH_COMMIT := 93304c847
COMPAT_FIFTH_COMMIT  := 966fcaf06
COMPAT_SIXTH_COMMIT  := e04463b87
COMPAT_COMMITS       := $(COMPAT_FIRST_COMMIT) $(COMPAT_SECOND_COMMIT) $(COMPAT_THIRD_COMMIT) $(COMPAT_FOURTH_COMMIT) \
	$(COMPAT_FIFTH_COMMIT) $(COMPAT_SIXTH_COMMIT)
# Each release gets the version that its own make build gives it. Before 0.4.0, that was the commit.
VERSION_OF_$(COMPAT_FOURTH_COMMIT) := 0.4.0-dev.20261230164706
VERSION_OF_$(COMPAT_FIFTH_COMMIT)  := 0.5.0-dev.20270101170551
VERSION_OF_$(COMPAT_SIXTH_COMMIT)  := 0.6.0-dev.20270104121325
# A release never changes, so every checkout on the machine shares its program.
RELEASES_DIR         ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/fengsui/releases
COMPAT_PROGRAMS      := $(patsubst %,$(RELEASES_DIR)/%/fengsui,$(COMPAT_COMMITS))
LAST_RELEASE         := $(lastword $(COMPAT_PROGRAMS))
COMPAT_ENV           := COMPAT_FIRST=$(word 1,$(COMPAT_PROGRAMS)) COMPAT_SECOND=$(word 2,$(COMPAT_PROGRAMS)) \
	COMPAT_THIRD=$(word 3,$(COMPAT_PROGRAMS)) COMPAT_FOURTH=$(word 4,$(COMPAT_PROGRAMS)) \
	COMPAT_FIFTH=$(word 5,$(COMPAT_PROGRAMS)) COMPAT_SIXTH=$(word 6,$(COMPAT_PROGRAMS)) COMPAT_CURRENT=$(CURDIR)/bin/fengsui

.PHONY: compat compat-fixtures

$(RELEASES_DIR)/%/fengsui:
	@git cat-file -e '$*^{commit}' || { echo "this clone lacks the release $*: git fetch --unshallow" >&2; exit 1; }
	@echo "Building the release $*"
	@source=$$(mktemp -d); trap 'rm -rf $$source' EXIT; git archive $* | tar -x -C $$source; cd $$source; \
		CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags='-s -w -X fengsui/node/cli.version=$(or $(VERSION_OF_$*),$*)' -o $@.$$$$ . && mv $@.$$$$ $@

compat: build $(COMPAT_PROGRAMS) ## build the earlier releases from git, upgrade their trees and run mixed ones
	$(COMPAT_ENV) $(AS_SHIPPED) -count=1 -timeout 30m -parallel 3 -v -skip TestWriteFixtures ./deploy/compat

compat-fixtures: $(COMPAT_PROGRAMS) ## have the earlier releases write the test fixtures again; RELEASE=0.6.0 picks one
	$(COMPAT_ENV) COMPAT_FIXTURES=$(CURDIR)/node/site/migrate/migratetest $(AS_SHIPPED) -count=1 -timeout 30m -v -run TestWriteFixtures/$(RELEASE) ./deploy/compat
