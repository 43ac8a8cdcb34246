# The releases whose data and interfaces this program keeps: docs/en/compatibility.md.
COMPAT_FIRST_COMMIT  := 7c67176
COMPAT_SECOND_COMMIT := e345e9c0
COMPAT_THIRD_COMMIT  := 251b8763
COMPAT_DIR           := $(CURDIR)/.cache/compat
COMPAT_PROGRAMS      := $(patsubst %,$(COMPAT_DIR)/%/fengsui,$(COMPAT_FIRST_COMMIT) $(COMPAT_SECOND_COMMIT) $(COMPAT_THIRD_COMMIT))
COMPAT_ENV           := COMPAT_FIRST=$(word 1,$(COMPAT_PROGRAMS)) COMPAT_SECOND=$(word 2,$(COMPAT_PROGRAMS)) \
	COMPAT_THIRD=$(word 3,$(COMPAT_PROGRAMS)) COMPAT_CURRENT=$(COMPAT_DIR)/fengsui

.PHONY: compat compat-fixtures

$(COMPAT_DIR)/%/fengsui:
	@git cat-file -e '$*^{commit}' || { echo "this clone lacks the release $*: git fetch --unshallow" >&2; exit 1; }
	rm -rf $(@D) && mkdir -p $(@D)/source
	git archive $* | tar -x -C $(@D)/source
	cd $(@D)/source && CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags='-s -w -X fengsui/node/cli.version=$*' -o $@ .
	rm -rf $(@D)/source

compat: $(COMPAT_PROGRAMS) ## build the earlier releases from git, upgrade their trees and run mixed ones
	CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags='-s -w' -o $(COMPAT_DIR)/fengsui .
	$(COMPAT_ENV) $(AS_SHIPPED) -count=1 -timeout 30m -parallel 3 -v -skip TestWriteFixtures ./deploy/compat

compat-fixtures: $(COMPAT_PROGRAMS) ## have the earlier releases write the test fixtures again
	$(COMPAT_ENV) COMPAT_FIXTURES=$(CURDIR)/node/site/migrate/migratetest $(AS_SHIPPED) -count=1 -timeout 30m -v -run TestWriteFixtures ./deploy/compat
