# The last release, with which this program shares a tree: docs/en/compatibility.md.
LAST_COMMIT  := $(shell tail -n 1 deploy/release/commits.txt | cut -d' ' -f2 | cut -c-9)
# A release never changes, so every checkout on the machine shares its program.
RELEASES_DIR ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/fengsui/releases
LAST_RELEASE := $(RELEASES_DIR)/$(LAST_COMMIT)/fengsui
# This is release 0.2.0, the oldest with today's data format.
REFUSED_RELEASE := $(RELEASES_DIR)/e345e9c0/fengsui
COMPAT_TEST   = COMPAT_LAST=$(LAST_RELEASE) COMPAT_CURRENT=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./deploy/compat -count=1 -timeout 30m -parallel 3 -v

.PHONY: compat compat-refused compat-fixtures

# A release gets the version that its own make build gives it. Those without the script describe are named by their commit.
$(RELEASES_DIR)/%/fengsui:
	@git cat-file -e '$*^{commit}' || { echo "this clone lacks the release $*: git fetch --unshallow" >&2; exit 1; }
	@echo "Building the release $*"
	@source=$$(mktemp -d); trap 'rm -rf $$source' EXIT; git archive $* | tar -x -C $$source; cd $$source; \
		version=$*; [ ! -x deploy/release/describe ] || version=$$(deploy/release/describe | cut -d' ' -f1); \
		CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags="-s -w -X fengsui/node/cli.version=$$version" -o $@.$$$$ . && mv $@.$$$$ $@

compat: build $(LAST_RELEASE) ## build the last release from git, upgrade its trees and run mixed ones
	$(COMPAT_TEST) -skip 'TestWriteFixtures|TestRefused'

compat-refused: build $(LAST_RELEASE) $(REFUSED_RELEASE) ## sites and nodes of 0.2.0 are refused, keep their alerts, and deliver them after their upgrade
	COMPAT_REFUSED=$(REFUSED_RELEASE) $(COMPAT_TEST) -run TestRefused

compat-fixtures: $(LAST_RELEASE) ## have the last release write its stored fixtures
	COMPAT_FIXTURES=$(CURDIR)/node/site/migrate/migratetest/$(shell tail -n 1 deploy/release/commits.txt | cut -d' ' -f1).tar.zst \
		$(COMPAT_TEST) -run TestWriteFixtures
