# The flags of every go command that make starts. Compiling dominates a first build.

# The program is linked without debugging information, so none is made. On two cores a parallel compiler only adds overhead.
COMPILER_FLAGS := -dwarf=false$(if $(filter 1 2,$(shell nproc)), -c=1)

# Inlining takes a third of the compiler's time. These packages do without it, because no packet or log line passes through
# them: wiring, commands, administration, and the clients of outside systems. INLINE=all inlines them too, as make dist does.
NOT_INLINED := \
	fengsui/node fengsui/node/...mod fengsui/node/api/... fengsui/node/auth/... fengsui/node/cli/... fengsui/node/config \
	fengsui/node/feature/... fengsui/node/module/... fengsui/node/site/... fengsui/node/soc/... \
	github.com/chromedp/... github.com/cilium/ebpf/... github.com/cloudsoda/... github.com/fxamacker/... \
	github.com/go-jose/... github.com/go-json-experiment/... github.com/go-ldap/... github.com/go-sql-driver/... \
	github.com/go-webauthn/... github.com/google/go-tpm/... github.com/google/nftables/... github.com/gopacket/... \
	github.com/jackc/... github.com/microsoft/... github.com/miekg/... github.com/parquet-go/... github.com/pkg/sftp/... \
	github.com/prometheus/procfs/... github.com/spf13/... github.com/twmb/... github.com/xuri/... modernc.org/...
# These are exceptions among them, because they work on every event or alert.
INLINED := \
	fengsui/node/feature/appaudit fengsui/node/feature/assets fengsui/node/feature/compromise \
	fengsui/node/feature/datasec fengsui/node/feature/threatintel fengsui/node/soc/triage

# Of several patterns that match a package, the last one counts.
GCFLAGS = '-gcflags=all=$(COMPILER_FLAGS)' $(if $(filter all,$(INLINE)),, \
	$(foreach packages,$(NOT_INLINED),'-gcflags=$(packages)=$(COMPILER_FLAGS) -l') \
	$(foreach packages,$(INLINED),'-gcflags=$(packages)=$(COMPILER_FLAGS)'))

# The compiler and the linker collect garbage only when they reach 1 GiB.
TOOLEXEC ?= env GOGC=off GOMEMLIMIT=1GiB
export GOFLAGS ?= -buildvcs=false $(strip $(GCFLAGS)) '-toolexec=$(TOOLEXEC)'
