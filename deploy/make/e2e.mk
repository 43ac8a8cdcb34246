# The end-to-end tests. make e2e NAME=x runs the rule e2e-x, and make e2e lists the descriptions.
ON_MACHINES = E2E_BINARY=$(CURDIR)/bin/fengsui E2E_AGENT=$(CURDIR)/bin/fengsui-agent $(AS_SHIPPED) ./deploy/e2e -count 1 -timeout 30m
TREE := $(CURDIR)/.cache/debian-machine

e2e-addresses: build ## docs/en/addresses.md as printed, then swapped addresses, new ports and wrong addresses; every numbered alert and event arrives once
	E2E_ALL_MOVES=1 $(ON_MACHINES) -v -run '^TestSiteMovesAsPrinted$$'
e2e-addresses-short: build ## the same with only the page's commands
	$(ON_MACHINES) -run '^TestSiteMovesAsPrinted$$'

ANSIBLE_TREE := $(CURDIR)/.cache/debian-ansible
ANSIBLE_TESTS ?= Ansible
e2e-ansible: build packers $(ANSIBLE_TREE) ## the Ansible role against Debian machines booted by systemd-nspawn (root)
	@$(MAKE) --no-print-directory debian DEBIAN="ansible-core systemd-container iproute2 procps"
	E2E_ANSIBLE_TREE=$(ANSIBLE_TREE) $(ON_MACHINES) -v -run '$(ANSIBLE_TESTS)'
e2e-ansible-short: ## the same with one county and no faults
	@$(MAKE) --no-print-directory e2e-ansible ANSIBLE_TESTS=AnsibleJoinsACountyOnce

e2e-audit: ## the agent's audit reader with Debian's kernel and auditctl, and recordings of auditd on Debian 12 and 13, in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86 mmdebstrap"
	deploy/unpack audit-guest
	deploy/unpack-guest bookworm trixie
	AUDIT_GUEST=1 $(AS_SHIPPED) ./node/feature/agent/activity -count 1 -timeout 20m -v -run 'InAGuest$$'

e2e-blocks: build ## each way of blocking in a tree of five sites: commands, routes and pages against real connections through nftables
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables"
	node node/console/web/e2e/blocks.mjs bin/fengsui $(SCREENS)

e2e-notice: build ## a notice from the province's home page to the signed reply, with real nftables and a county that is offline
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables unzip"
	node node/console/web/e2e/notice.mjs bin/fengsui $(SCREENS)

e2e-carriers: build ## sites and agents without UDP, directly and through Squid, in network namespaces; needs root
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 nftables"
	deploy/unpack squid
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) -count=1 -timeout 15m -v -run WithoutUDP $(CARRIERS) ./deploy/carriers
e2e-carriers-short: ## the same with one change to UDP and back
	@$(MAKE) --no-print-directory e2e-carriers CARRIERS=-short

e2e-check: ## fengsui-check under Debian's Wine, and on Debian's kernel in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86 mmdebstrap iproute2 openssl osslsigncode e2fsprogs"
	@$(MAKE) --no-print-directory check-programs CHECK_TARGETS="windows-amd64 linux-amd64"
	deploy/unpack audit-guest
	deploy/unpack-web-guest
	deploy/unpack-wine
	CHECK_PROGRAMS=$(CURDIR)/bin/check $(AS_SHIPPED) ./node/cli/fengsui-check ./analyze/cmdline -count 1 -timeout 45m -v -run 'UnderWine|InAGuest|EveryForm'

e2e-console: e2e-console-whole ## console-whole, and then renews docs/screens
	@$(MAKE) --no-print-directory debian DEBIAN=pngquant
	node $(WEB)/e2e/officer-day.mjs bin/fengsui .cache/screens
	for picture in docs/screens/*.png; do \
		new=.cache/screens/$${picture##*/}; \
		[ ! -f $$new ] || pngquant --force --output $$picture 64 $$new || exit; \
	done
e2e-console-short: build ## the most important steps of console-whole in a minute, without pictures
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	node $(WEB)/e2e/run.mjs --short

e2e-console-whole: build ## what people do with the console, in Debian's Chromium against the demo
	@$(MAKE) --no-print-directory debian DEBIAN="chromium nftables iproute2 fonts-noto-cjk"
	deploy/unpack openssh postgresql
	@$(MAKE) --no-print-directory check-programs CHECK_TARGETS=linux-$$(go env GOARCH)
	node $(WEB)/e2e/run.mjs --screens .cache/screens

FLOOD ?= 10m
e2e-disks: build ## the leader's file system freezes or turns read-only, or its process is paused; needs root
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 nftables e2fsprogs curl"
	$(ON_MACHINES) -v -run '^Test(DiskOfTheLeader|PausedLeader)'
e2e-busy-disk: build ## a flood of alerts on a busy but healthy disk causes no election in FLOOD (10m); needs root
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 nftables e2fsprogs curl"
	E2E_FLOOD=$(FLOOD) $(ON_MACHINES) -v -run '^TestBusyDiskCausesNoElection$$'

e2e-evidence: build ## an alert's request and response in Chromium, with ET Open and captures of the test data; SCREENS=docs/screens writes the picture
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2"
	node node/console/web/e2e/evidence.mjs bin/fengsui $(DATA_DIR) $(SCREENS)

e2e-first-alert: build ## from an empty folder to an alert on live traffic, by one command and Chromium, in a network namespace
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables"
	node node/console/web/e2e/first-alert.mjs bin/fengsui
	node node/console/web/e2e/small-console.mjs bin/fengsui
	node node/console/web/e2e/exceptions.mjs bin/fengsui

e2e-folders: build ## a one-way county's alert reaches the province in files, and an altered file is refused by name
	deploy/test-folders bin/fengsui

e2e-gateways: build ## a link inside a tunnel between gateways, with wireguard-go as a stand-in for certified ones; needs root
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 wireguard-go wireguard-tools tcpdump"
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) -count=1 -timeout 15m -v -run GatewaysTunnel ./deploy/carriers

e2e-hunting: build ## from a search to a rule that fires at a county, in Chromium against the demo
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	node node/console/web/e2e/run.mjs hunting

COUNTIES ?= 20
e2e-joining: build ## COUNTIES (20) counties under two cities join from one table and block one address, in network namespaces; needs root
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 iputils-ping nftables vde-switch vde-wirefilter"
	E2E_BINARY=$(CURDIR)/bin/fengsui E2E_COUNTIES=$(COUNTIES) $(AS_SHIPPED) ./deploy/joining -count 1 -timeout 30m -v

e2e-logs: build ## real senders of logs against a node: rsyslog, syslog-ng, snmptrap, sshd, PostgreSQL, MariaDB, Kafka; four web servers in 20 formats
	deploy/unpack syslog-ng-http softflowd
	@$(MAKE) --no-print-directory debian DEBIAN=snmp
	deploy/unpack rsyslog syslog-ng openssh postgresql mariadb web
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -timeout 20m -v
e2e-logs-short: build ## the same without databases
	@$(MAKE) --no-print-directory debian DEBIAN=snmp
	deploy/unpack rsyslog
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -short

e2e-luks: build ## setup encrypts an empty disk, with Debian's kernel and cryptsetup, in QEMU
	@$(MAKE) --no-print-directory debian DEBIAN="qemu-system-x86"
	deploy/unpack luks-guest
	LUKS_GUEST=1 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./deploy/luks -count 1 -v -run InAGuest

e2e-machines-short: build agent packers ## the pages of NAME=operate with plain processes, the examples of all other pages, and every format unpacked
	@$(MAKE) --no-print-directory debian DEBIAN="chromium clamav-testfiles curl iproute2 nftables openssh-client python3 tcpreplay tshark"
	$(ON_MACHINES)

e2e-officer-day: build ## the day of a site's only officer in Chromium, with real nftables; DESK=province for a tree of seven sites
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables"
	node node/console/web/e2e/$(or $(DESK),officer)-day.mjs bin/fengsui

ON_OLD_KERNELS = E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./deploy/oldkernel -count 1 -parallel 4 -timeout 20m
e2e-old-kernels: build ## a node, capture, blocking and the agent with the calls refused that Linux 3.10, 4.4, 4.19 and 5.10 lack (root)
	@$(MAKE) --no-print-directory debian DEBIAN="curl iproute2 nftables"
	$(ON_OLD_KERNELS) -v
e2e-old-kernels-short: build ## the same for Linux 3.10 and 4.19
	@$(MAKE) --no-print-directory debian DEBIAN="curl iproute2 nftables"
	$(ON_OLD_KERNELS) -run '^TestLinux(310|419)$$'

e2e-operate: build packers $(TREE) ## docs/en/operate.md, docs/zh/setup.md and backup.md as printed, on Debian machines booted by systemd-nspawn (root)
	E2E_TREE=$(TREE) $(ON_MACHINES) -v -run 'Operating|FirstSteps'

e2e-packages: build agent packers $(TREE) ## docs/en/packages.md on a booted Debian machine; RPM, image and bundle into empty roots (root)
	$(call RELEASE_BUILD,1.1.0,.cache/fengsui-next)
	E2E_TREE=$(TREE) E2E_NEXT=$(CURDIR)/.cache/fengsui-next $(ON_MACHINES) -v -run 'Package|Formats' -skip TestService

e2e-powershell: ## parse the script for Windows hosts, and run it against an imitation of Windows; micromamba fetches PowerShell from conda-forge
	test -x .cache/powershell/bin/pwsh || micromamba create -y -q -p $(CURDIR)/.cache/powershell -c conda-forge powershell
	E2E_PWSH=$(CURDIR)/.cache/powershell/bin/pwsh $(AS_SHIPPED) ./node/siem/collector/winbundle ./analyze/cmdline -run TestPowerShell -count 1 -v

SHAPE ?= 1,2,8
e2e-province: build ## a province (SHAPE, 1,2,8) is run from above: one command configures all counties, and five faults are five rows; as root
	E2E_BINARY=$(CURDIR)/bin/fengsui FENGSUI_SHAPE=$(SHAPE) $(AS_SHIPPED) -exec 'unshare -m' ./node/cli/demo -count 1 -timeout 30m -run '^TestProvinceIsRunFromAbove$$' -v

e2e-senders: build ## the Python clients of docs/en/senders.md against a node; micromamba fetches them from conda-forge
	E2E_BINARY=$(CURDIR)/bin/fengsui E2E_CONDA=$(CURDIR)/.cache/senders $(AS_SHIPPED) ./node/siem/collector/e2e -run TestPrintedPythonClients -count 1 -v

e2e-service: build agent packers $(TREE) ## the README's quick start through a reboot, takeovers, and the agent's package, on booted machines (root)
	E2E_TREE=$(TREE) $(ON_MACHINES) -v -run 'TestService'

e2e-upgrade: build packers $(LAST_RELEASE) ## docs/en/upgrade.md: the last release as relay, and upgrades that fail
	E2E_PREVIOUS=$(LAST_RELEASE) $(ON_MACHINES) -v -run Upgrades

e2e-years: ## a province, a city and two counties through three years of stepped clocks, with a full disk, a dead city and a restore
	FENGSUI_YEARS_PROGRAM=$(CURDIR)/.cache/years/fengsui $(AS_SHIPPED) -exec 'unshare -rm' ./node/cli/demo -count 1 -timeout 2h -run '^TestThreeYears$$' -v $(YEARS)
e2e-years-short: ## five months with the same bad days
	@$(MAKE) --no-print-directory e2e-years YEARS=-short

EMULATED = E2E_BINARY=$(CURDIR)/bin/fengsui E2E_CROSS=$(CURDIR)/.cache/cross $(AS_SHIPPED) ./deploy/processors -count 1 -timeout 30m -v
e2e-arm64: build packers ## the ARM64 Debian package in QEMU below an x86 parent: alerts, store, capture, sandbox and blocking (root)
	@$(MAKE) --no-print-directory debian cross ARCHES=arm64 DEBIAN="curl e2fsprogs iproute2 mmdebstrap xz-utils"
	deploy/unpack qemu-arm
	deploy/unpack-processors arm64-guest
	LEVEL=0 deploy/package/build .cache/cross/fengsui-arm64 arm64 1.0.0 .cache/cross deb
	$(EMULATED) -run ARM64

e2e-loong64: build ## detect and the self-test of the LoongArch build under qemu-user (root)
	@$(MAKE) --no-print-directory debian cross ARCHES=loong64 DEBIAN="iproute2 mmdebstrap"
	deploy/unpack-processors qemu-user
	$(EMULATED) -run LoongArch

e2e-riscv64: build ## detect and the self-test of the RISC-V build under qemu-user (root)
	@$(MAKE) --no-print-directory debian cross ARCHES=riscv64 DEBIAN="iproute2 mmdebstrap"
	deploy/unpack-processors qemu-user
	$(EMULATED) -run RISCV

$(TREE):
	@$(MAKE) --no-print-directory debian DEBIAN="systemd-container mmdebstrap iproute2 procps"
	rm -rf $@.new && mkdir -p $(@D) && mmdebstrap --variant=apt --include=systemd,systemd-sysv,dbus,procps,curl,python3,sudo,make,iproute2,nftables bookworm $@.new && mv $@.new $@

$(ANSIBLE_TREE):
	@$(MAKE) --no-print-directory debian DEBIAN=mmdebstrap
	rm -rf $@.new && mkdir -p $(@D)
	mmdebstrap --variant=apt --include=systemd,systemd-sysv,dbus,procps,iproute2,python3,rpm bookworm $@.new
	mv $@.new $@
