.PHONY: e2e-old-kernels e2e-old-kernels-short e2e-audit
ON_OLD_KERNELS = E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./deploy/oldkernel -count 1 -parallel 4 -timeout 20m

e2e-old-kernels: build ## a node, capture, blocking and the agent with the calls refused that Linux 3.10, 4.4, 4.19 and 5.10 lack (root)
	@$(MAKE) --no-print-directory debian DEBIAN="curl iproute2 nftables"
	$(ON_OLD_KERNELS) -v

e2e-old-kernels-short: build ## the same for Linux 3.10 and 4.19
	@$(MAKE) --no-print-directory debian DEBIAN="curl iproute2 nftables"
	$(ON_OLD_KERNELS) -run '^TestLinux(310|419)$$'

e2e-audit: ## the agent's audit reader with Debian's kernel and auditctl, and recordings of auditd on Debian 12 and 13, in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86 mmdebstrap"
	deploy/unpack audit-guest
	deploy/unpack-guest bookworm trixie
	AUDIT_GUEST=1 $(AS_SHIPPED) ./node/feature/agent/activity -count 1 -timeout 20m -v -run 'InAGuest$$'

.PHONY: e2e-luks
e2e-luks: build ## setup encrypts an empty disk, with Debian's kernel and cryptsetup, in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86"
	deploy/unpack luks-guest
	LUKS_GUEST=1 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./deploy/luks -count 1 -v -run InAGuest

.PHONY: e2e-check bench-check-memory
e2e-check: ## fengsui-check under Debian's Wine, and on Debian's kernel in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86 mmdebstrap iproute2"
	@$(MAKE) --no-print-directory check-programs CHECK_TARGETS="windows-amd64 linux-amd64"
	deploy/unpack audit-guest
	deploy/unpack-wine
	CHECK_PROGRAMS=$(CURDIR)/bin/check $(AS_SHIPPED) ./node/cli/fengsui-check ./analyze/cmdline -count 1 -timeout 30m -v -run 'UnderWine|InAGuest'
bench-check-memory: ## the peak memory of fengsui-check on 1 GB of EVTX files
	@$(MAKE) --no-print-directory check-programs CHECK_TARGETS=linux-amd64
	CHECK_PROGRAMS=$(CURDIR)/bin/check $(AS_SHIPPED) ./node/cli/fengsui-check -timeout 30m -run '^$$' -bench Gigabyte -benchtime 1x
