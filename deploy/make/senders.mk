.PHONY: e2e-senders unpack-senders
e2e-logs: unpack-senders
unpack-senders:
	deploy/unpack syslog-ng-http softflowd

e2e-senders: build ## the Python clients of docs/en/senders.md against a node; micromamba fetches them from conda-forge
	E2E_BINARY=$(CURDIR)/bin/fengsui E2E_CONDA=$(CURDIR)/.cache/senders $(AS_SHIPPED) ./node/siem/collector/e2e -run TestPrintedPythonClients -count 1 -v

.PHONY: e2e-powershell
e2e-powershell: ## parse the script for Windows hosts, and run it against an imitation of Windows; micromamba fetches PowerShell from conda-forge
	test -x .cache/powershell/bin/pwsh || micromamba create -y -q -p $(CURDIR)/.cache/powershell -c conda-forge powershell
	E2E_PWSH=$(CURDIR)/.cache/powershell/bin/pwsh $(AS_SHIPPED) ./node/siem/collector/winbundle ./analyze/cmdline -run TestPowerShell -count 1 -v
