package doctor

import (
	"context"
	"os"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/diskwatch"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/internal/descriptors"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/clockguard"
	"fengsui/node/site/backup"
)

const (
	peerTimeout          = 2 * time.Second
	sizesCacheTTL        = time.Minute
	verificationCacheTTL = 10 * time.Minute // verification reads the entire audit trail
)

// Node holds the facts that a running node supplies to the doctor. Tree is the tree of sites, and Rules are the
// password and login rules.
type Node struct {
	Status api.Status
	Health api.Health
	Tree   api.TopologySite
	// StreamBalances compares the record counts of each stream, which is the sequence of records from one site.
	// Receipts are the signed statements of the sites above that they hold this site's records.
	StreamBalances    api.Balances
	Receipts          []api.Receipt
	Policies          []api.Policy
	Accounts          []user.Account
	Rules             user.Rules
	Certificates      []api.Expiry
	ParentOffset      *time.Duration // offset of the parent's clock; nil = not measured on this node
	CryptoModule      string         // cryptographic module that holds the site's key; "" = software
	BlocksOnMachine   bool           // the node blocks with its own machine's firewall
	BlockingFallback  error          // how blocking differs because the kernel is old
	LearningScenarios int            // number of active detection scenarios that learn a baseline of normal behaviour
	Assets            int            // assets in the site's directory
	IncompleteAssets  int            // assets that lack a type, business system, location or owner
	AssetsError       error          // why the directory cannot be read

	AdvertiseProblem error // why the advertised address does not seem to lead to this node
	TCP              link.TCPStatus
	TCPDecided       bool // the configuration says whether to listen for TCP

	Areas        map[string][]string // areas that each probe (traffic sensor) watches
	IntelSources int
	IntelFailing []string // names of the intelligence sources that fail or no longer update
}

// facts is the input of all checks.
type facts struct {
	Node
	machine
	verifications
	now        time.Time
	config     *config.Config
	nodeVitals []api.Vitals
}

// verifications holds results that are too slow to compute for every request. audit is the result of verifying the
// audit trail, and algorithms holds the results of cross-checking the cryptographic algorithms.
type verifications struct {
	verifiedAt time.Time
	audit      api.AuditProof
	algorithms []crosscheck.Result
}

// DataLocation names the directories and retention of one kind of data.
type DataLocation struct {
	Kind string
	Days int
	Dirs []string
}

// Doctor inspects one node, to diagnose operational problems and to check its compliance with security standards. All
// exported fields but Disk are required.
//
// The function fields supply data from the rest of the node. Node returns this node's facts, and Peer fetches the
// vitals of another node of the site. Vitals are the resource use and other basic state of a node's machine.
type Doctor struct {
	Clock           *clockguard.Guard
	Config          *config.Config
	Version         string
	ConfigInForce   func() *config.Config // includes the retention that a site above has set
	DataLocations   func() []DataLocation
	Signer          journal.Signer
	Expires         func() time.Time // expiry of the node's certificate
	Node            func(context.Context) (Node, error)
	Peer            func(ctx context.Context, node string) (api.Vitals, error)
	VerifyAudit     func(context.Context) (api.AuditProof, error)
	AddSensorVitals func(*api.Vitals)
	Disk            *diskwatch.Watchdog
	Cluster         func() api.ClusterStatus // needs no disk

	sizesCache        cached[[]api.Stored]
	verificationCache cached[verifications]

	mu                            sync.Mutex
	lastBusyTicks, lastTotalTicks uint64 // CPU counters at the last sample
	cpuPercent                    float64
}

// cached holds a value with a TTL. Only one caller at a time recomputes it.
type cached[T any] struct {
	mu    sync.Mutex
	at    time.Time
	value T
}

func (c *cached[T]) get(ttl time.Duration, compute func() (T, error)) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) > ttl {
		v, err := compute()
		if err != nil {
			return v, err
		}
		c.at = time.Now()
		c.value = v
	}
	return c.value, nil
}

// Vitals returns the resource use and other basic state of this node's machine. CPU use is averaged since the previous
// sample or, on the first call, since boot.
func (d *Doctor) Vitals() api.Vitals {
	const minSampleTicks = 100 // A CPU sample over fewer clock ticks is too imprecise, so the previous result is kept.
	rootFS := os.DirFS("/")
	m := machine{dataDir: d.Config.Data}
	// askKernel fills in the disk usage, among other facts.
	m.askKernel()
	v := api.Vitals{
		Node:              d.Config.Node,
		Version:           d.Version,
		Memory:            memoryInUse(rootFS),
		DiskUsed:          m.used,
		DiskFree:          m.free,
		CertificateExpiry: d.Expires(),
	}
	if backups := backup.History(d.Config.Data); len(backups) > 0 {
		safest := backup.FindSafest(backups)
		v.LastBackup, v.IsBackupOnDataDisk = safest.At, safest.IsOnDataDisk
	}
	v.ClockTrusted = d.Clock.Trusted()
	d.AddSensorVitals(&v)
	d.mu.Lock()
	defer d.mu.Unlock()
	if busy, total := processorTicks(rootFS); total >= d.lastTotalTicks+minSampleTicks {
		d.cpuPercent = percent(busy-d.lastBusyTicks, total-d.lastTotalTicks)
		d.lastBusyTicks = busy
		d.lastTotalTicks = total
	}
	v.CPU = d.cpuPercent
	v.Clock = time.Now()
	return v
}

// peerVitals queries the other nodes concurrently, and omits those that do not answer.
func (d *Doctor) peerVitals(ctx context.Context, nodes []api.NodeStatus) []api.Vitals {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	list := make([]api.Vitals, len(nodes))
	var group task.Group
	for i, n := range nodes {
		if n.Name == d.Config.Node || !n.Alive {
			continue
		}
		group.Go(func() {
			sentAt := time.Now()
			if v, err := d.Peer(ctx, n.Name); err == nil {
				v.Node = n.Name
				// The peer read its clock between sentAt and now. Only the amount by which the reading lies outside
				// that interval counts as its offset.
				behind := min(v.Clock.Sub(sentAt), 0) // zero or negative
				ahead := max(time.Until(v.Clock), 0)
				v.Offset = behind + ahead
				list[i] = v
			}
		})
	}
	group.Wait()
	return slices.DeleteFunc(list, func(v api.Vitals) bool { return v.Node == "" })
}

// Nodes returns the vitals of this node, followed by those of the other nodes that answer.
func (d *Doctor) Nodes(ctx context.Context, all []api.NodeStatus) []api.Vitals {
	return append([]api.Vitals{d.Vitals()}, d.peerVitals(ctx, all)...)
}

func (d *Doctor) gatherFacts(ctx context.Context) (*facts, error) {
	n, err := d.Node(ctx)
	if err != nil {
		return nil, err
	}
	return &facts{
		Node:       n,
		machine:    readMachine(d.Config.Data),
		now:        time.Now(),
		config:     d.ConfigInForce(),
		nodeVitals: d.Nodes(ctx, n.Status.Cluster.Nodes),
	}, nil
}

// DiagnoseMachine runs the checks that need only a data directory, for a node that is not running.
func DiagnoseMachine(dir string) []api.Finding {
	return (&facts{machine: readMachine(dir), now: time.Now()}).runChecks(checkDisk, checkNTP, checkUDPBuffers,
		checkFileModes, checkVolumeEncryption, checkKernel(nil))
}

// Diagnose runs the operator's checks. They would hang while this node's disk is down, so it then reports only that.
func (d *Doctor) Diagnose(ctx context.Context) (api.Diagnosis, error) {
	var out api.Diagnosis
	var err error
	if d.Disk.Await(func() { out, err = d.runAllChecks(ctx) }) == nil {
		return out, err
	}
	f := &facts{Node: Node{Status: api.Status{Cluster: d.Cluster()}}}
	return api.Diagnosis{Findings: f.runChecks(checkQuorum)}, nil
}

func (d *Doctor) runAllChecks(ctx context.Context) (api.Diagnosis, error) {
	f, err := d.gatherFacts(ctx)
	if err != nil {
		return api.Diagnosis{}, err
	}
	out := api.Diagnosis{
		Findings: slices.Concat(f.runChecks(checkHealth, checkQuorum, checkLinks, checkDisk, checkCertificates,
			checkClockOffset, checkNTP, checkUDPBuffers, checkPrivileges, checkFileModes, checkVolumeEncryption,
			checkBackups, checkKernel(f.BlockingFallback), checkTCPPort, checkOpenFiles(descriptors.ReadUsage())),
			f.addressFindings(), f.blindSpotFindings(), f.childSiteFindings(), f.ageingFindings()),
		Nodes:        f.nodeVitals,
		Certificates: f.Certificates,
		Backups:      backup.History(d.Config.Data),
		// The checks of the node's modules are reported apart from the general findings.
		Modules: f.runChecks(moduleChecks()...),
	}
	out.Findings = append(out.Findings, f.damageFindings()...)
	out.Storage, err = d.sizesCache.get(sizesCacheTTL, func() (list []api.Stored, _ error) {
		for _, s := range d.DataLocations() {
			stored := api.Stored{Kind: s.Kind, Days: s.Days}
			for _, dir := range s.Dirs {
				stored.Bytes += dirSize(dir)
			}
			list = append(list, stored)
		}
		return list, nil
	})
	return out, err
}

// Compliance evaluates every clause of the supported security standards.
func (d *Doctor) Compliance(ctx context.Context) (api.Compliance, error) {
	f, err := d.gatherFacts(ctx)
	if err != nil {
		return api.Compliance{}, err
	}
	f.verifications, err = d.verificationCache.get(verificationCacheTTL, func() (verifications, error) {
		audit, err := d.VerifyAudit(ctx)
		if err != nil {
			// A verification that cannot run counts as failed. The result is cached unless ctx has ended.
			audit = api.AuditProof{Mismatch: err.Error()}
		}
		return verifications{time.Now(), audit, crosscheck.Run()}, ctx.Err()
	})
	return f.compliance(), err
}
