# Packages, and the checks on whole machines. Included by the Makefile.
.PHONY: agent check-programs dist packers e2e-service e2e-operate e2e-packages e2e-upgrade e2e-machines-short

ARCHES ?= amd64 arm64 loong64 riscv64
RELEASE_BUILD = CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X fengsui/node/cli.version=$(1) -X fengsui/node/cli.commit=$(COMMIT)" -o $(2) .
AGENT_BUILD = CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X main.version=$(VERSION) -X main.commit=$(COMMIT)" -o $(1) ./node/cli/fengsui-agent
ON_MACHINES = E2E_BINARY=$(CURDIR)/bin/fengsui E2E_AGENT=$(CURDIR)/bin/fengsui-agent $(AS_SHIPPED) ./deploy/e2e -count 1 -timeout 30m
TREE := $(CURDIR)/.cache/debian-machine
PREVIOUS := $(file < deploy/upgrade/PREVIOUS)
PREVIOUS_BINARY ?= $(CURDIR)/.cache/previous-$(PREVIOUS)

agent: ## bin/fengsui-agent, the host agent as a program of its own
	$(call AGENT_BUILD,bin/fengsui-agent)

CHECK_TARGETS ?= windows-amd64 windows-arm64 linux-amd64 linux-arm64
check-programs: ## bin/check/, the program that checks a machine where it stands, for CHECK_TARGETS (Windows and Linux, both processors)
	for target in $(CHECK_TARGETS); do \
		export GOOS=$${target%-*} GOARCH=$${target#*-}; \
		CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X main.version=$(VERSION)" \
			-o bin/check/fengsui-check-$$target$$(go env GOEXE) ./node/cli/fengsui-check; done

dist: INLINE = all
dist: build check-programs packers ## dist/: Debian packages and RPMs of node and agent, image and bundle for ARCHES (all four), signed by RELEASE_KEY
	@[ -f "$(RELEASE_KEY)" ] || { echo "name the key that signs bundles: make dist RELEASE_KEY=FILE (bin/fengsui bundle key FILE makes one)"; exit 1; }
	rm -rf dist
	for arch in $(ARCHES); do \
		GOOS=linux GOARCH=$$arch $(call RELEASE_BUILD,$(VERSION),.cache/fengsui-$$arch); \
		CHECK_PROGRAMS=bin/check deploy/package/build .cache/fengsui-$$arch $$arch $(VERSION) dist deb rpm image bundle; \
		GOOS=linux GOARCH=$$arch $(call AGENT_BUILD,.cache/fengsui-agent-$$arch); \
		deploy/package/build --agent .cache/fengsui-agent-$$arch $$arch $(VERSION) dist deb rpm; done
	cp bin/check/* dist
	bin/fengsui bundle key "$(RELEASE_KEY)" --passphrase-file "$(RELEASE_PASSPHRASE)" > dist/release.fingerprint
	cd dist && { cksum -a sm3 fengsui*; cksum -a sha256 fengsui*; } > CHECKSUMS

e2e-service: build agent packers $(TREE) ## the README's quick start through a reboot, takeovers, and the agent's package, on booted machines (root)
	E2E_TREE=$(TREE) $(ON_MACHINES) -v -run 'TestService'

e2e-operate: build packers $(TREE) ## docs/en/operate.md, docs/zh/setup.md and backup.md as printed, on Debian machines booted by systemd-nspawn (root)
	E2E_TREE=$(TREE) $(ON_MACHINES) -v -run 'Operating|FirstSteps'

e2e-packages: build agent packers $(TREE) ## docs/en/packages.md on such a machine; RPM, image and bundle into empty roots (root)
	$(call RELEASE_BUILD,1.1.0,.cache/fengsui-next)
	E2E_TREE=$(TREE) E2E_NEXT=$(CURDIR)/.cache/fengsui-next $(ON_MACHINES) -v -run 'Package|Formats' -skip TestService

e2e-upgrade: build packers $(PREVIOUS_BINARY) ## docs/en/upgrade.md: the previous release as relay, and upgrades that fail
	E2E_PREVIOUS=$(abspath $(PREVIOUS_BINARY)) $(ON_MACHINES) -v -run Upgrades

e2e-machines-short: build agent packers ## the pages of e2e-operate with plain processes, the examples of all other pages, and every format unpacked
	@$(MAKE) --no-print-directory debian DEBIAN="chromium clamav-testfiles curl iproute2 nftables openssh-client python3 tcpreplay tshark"
	$(ON_MACHINES)

packers: $(NODE_MODULES)
	CGO_ENABLED=0 go build -trimpath -o $(TOOLS)/notice ./internal/cmd/notice
	@$(MAKE) --no-print-directory debian DEBIAN="rpm umoci zstd"

$(TREE):
	@$(MAKE) --no-print-directory debian DEBIAN="systemd-container mmdebstrap iproute2 procps"
	rm -rf $@.new && mkdir -p $(@D) && mmdebstrap --variant=apt --include=systemd,systemd-sysv,dbus,procps,curl,python3,sudo,make,iproute2,nftables bookworm $@.new && mv $@.new $@

$(CURDIR)/.cache/previous-$(PREVIOUS):
	@git cat-file -e $(PREVIOUS) || { echo "this clone lacks the previous release, commit $(PREVIOUS):" \
		"fetch it (git fetch --unshallow), or name its program (make e2e-upgrade PREVIOUS_BINARY=FILE)"; exit 1; }
	d=$$(mktemp -d); trap 'rm -rf $$d' EXIT; git archive $(PREVIOUS) | tar -xC $$d; cd $$d; $(call RELEASE_BUILD,previous,$@)
