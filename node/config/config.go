package config

import (
	"path/filepath"
	"strings"
	"time"

	"fengsui/capture/zone"
	"fengsui/node/infra/limits"
)

// Config is everything a node is told from outside. The zero value is not usable; Load and Default make one.
type Config struct {
	Path string // file it was read from, absolute; "" when made without a file

	Site           string    // GB/T 2260 code of the site this node serves, such as 440106
	Name           string    // what people call the site; the code when not given
	Node           string    // name of this node, unique inside the site, n1..n7 by custom
	Data           string    // data directory, absolute
	Listen         string    // UDP address for everything between nodes
	Advertise      string    // UDP address other nodes reach this one at; "" = the address bound
	Parent         Parent    // the site above
	Probe          bool      // this node only watches: its people, and its cases, are at the parent
	Adopt          bool      // the topmost site may move sites here, or make this one their backup parent
	AcceptUnsigned []string  // sites that have gone back to a release that does not sign
	PassphraseFile string    // file whose first line opens this node's private key; "" = key is not encrypted
	Capture        []Capture // capture.sources: where frames come from

	HomeNet            string            // capture.home_net: HOME_NET in the rule language, such as [10.0.0.0/8,192.168.0.0/16]
	ExternalNet        string            // capture.external_net: EXTERNAL_NET in the rule language
	Vars               map[string]string // capture.vars: further address and port variables for rules, such as HTTP_PORTS: "[80,8080]"
	ChecksumValidation bool              // capture.checksum_validation: leave packets with wrong checksums out of streams
	Mirror             Mirror
	FoldWindow         time.Duration // capture.fold_window: repeats of one alert inside this time become a count

	Zones     []zone.Zone // zones: the parts of the network, for telling north-south from east-west
	Places    string      // places_file: where public addresses are, as CSV; "" = not known
	Assets    string      // assets_file: whose the site's own addresses are; "" = not known
	Plan      string      // plan: the emergency plan while none is issued, by its id or absolute path; "" = default
	Masking   string      // masking_file: what becomes of personal data on its way out; "" = as built in
	ZonesFile string      // zones_file: more zones, in the text form of capture/zone; "" = none
	// SigmaValuesFile is sigma_values_file: what placeholders of Sigma rules mean at this site, such as Administrators = root, admin*; "" = none.
	SigmaValuesFile string
	Files           Files    // what is computed over and kept of files seen on the wire
	Websites        Websites // what may be watched
	Evidence        Evidence // packets kept for each alert
	Governor        Governor // what a probe may use of the machine it runs on
	Store           Store    // where events are kept, and how long

	Backup      Backup   // what the node copies by itself, and keeps for children
	UpgradeKeys []string // upgrade.keys: fingerprints of the keys whose bundles this node runs

	Packs        string   // packs: directory of more mapping packs; "" = none
	Inputs       []Input  // inputs: where logs come from
	Share        []Share  // share: who is told of alerts and events
	History      History  // how long records are kept, and in how much room
	Enforce      Enforce  // what this node may block
	Console      Console  // where people log in
	Metrics      Metrics  // Prometheus and health over HTTP
	Log          Log      // the node's own log
	Limits       Limits   // upper bounds
	explicitKeys []string // key paths that did not come from defaults, for Dump
}

// Parent says how to reach the site above.
type Parent struct {
	Via    []string // UDP addresses tried instead of those the parent announces (a relay, a translated address); empty = as announced
	Others []string // the same for sites other than the one enrolled at, each as SITE=host:port
}

// AddressesOf lists the addresses that Others gives for a site.
func (p Parent) AddressesOf(site string) (list []string) {
	for _, entry := range p.Others {
		if addr, ok := strings.CutPrefix(entry, site+"="); ok {
			list = append(list, addr)
		}
	}
	return list
}

// Capture is one place frames come from. Exactly one of Pcap and Interface is set.
type Capture struct {
	Name      string  // what the source is called in the log and metrics; the interface or the file's base name when not given
	Pcap      string  // file (pcap, pcapng, or either compressed with gzip), absolute
	Speed     float64 // 1 = as captured, 2 = twice as fast, 0 = as fast as possible
	Repeat    int     // passes over the file, at least 1
	Interface string  // network interface, live; needs CAP_NET_RAW

	Filter      string // tcpdump expression; what it refuses is not looked at
	Workers     int    // of an interface: rings and goroutines that share its traffic; 0 = limits.workers
	SnapLen     int    // of an interface: bytes kept of a frame; 0 = all
	RingBytes   int64  // of an interface: memory shared with the kernel, for each worker; 0 = 32 MiB
	Promiscuous bool   // of an interface: also what is not addressed to this machine
}

// Files says what is computed over files and whether whole files are kept.
type Files struct {
	Digests    []string // md5, sha1, sha256, sm3; indicators of other kinds of digest match nothing
	KeepBytes  int64    // files.keep: first bytes looked at by rules; 0 = 100 KiB
	Store      string   // files.store: directory for files that rules ask to keep; "" = none are kept
	StoreBytes int64    // files.store_bytes: of that directory; 0 = 2 GiB
	StoreFiles int      // files.store_files: in that directory; 0 = 100000
	Judge      bool     // files.judge: programs, documents and archives are kept there too, and judged
}

// Websites says what only the operator may allow of watching them.
type Websites struct {
	Loopback bool // websites.loopback: a website may lie on this machine
}

// Evidence says what packets are kept for each alert. A zero field takes the default of capture/evidence.
type Evidence struct {
	Dir       string        // evidence.dir: directory of the pcapng files; "" = in the data directory, when switched on
	Bytes     int64         // evidence.bytes: of that directory
	Files     int           // evidence.files: in that directory
	RingBytes int64         // evidence.ring: recent packets in memory, for each worker
	Before    time.Duration // evidence.before: packet time kept before an alert
	After     time.Duration // evidence.after: and after it
	CutBytes  int64         // evidence.cut: of one alert's packets
}

// Governor bounds what this process uses; 0 is no limit.
type Governor struct {
	CPU    float64 // governor.cpu: percent of all processors
	Memory float64 // governor.memory: percent of the machine's memory
	Link   int     // governor.link: bandwidth of the link upward, Mbit/s
	Upward float64 // governor.upward: percent of that link
}

// Store says where events are kept, and how long. Days below HistoryDaysMin are refused.
type Store struct {
	Off       bool     // store.off: no events are kept; the ledger still has every alert
	URL       string   // store.url: of a VictoriaLogs cluster; "" = this node keeps its own
	EventDays int      // store.events: flows, transactions, files
	LogDays   int      // store.logs: lines of logs
	AlertDays int      // store.alerts: what devices and detectors found
	Quota     int64    // store.quota: of this node's own; 0 = the volume
	Seal      []string // store.seal: kinds of node/infra/privacy

	Nodes       []string // store.nodes: storage nodes that keep the events, as host:port
	MirrorNodes []string // store.mirror_nodes: other storage nodes, which keep a second copy
	KeyFile     string   // store.key_file: their key

	CopyOff  bool          // store.copy_off: this node's logs get no copy on another node
	CopyWait time.Duration // store.copy_wait: how long an acknowledgement waits for that copy
	Adopt    []string      // store.adopt: removed nodes whose logs this node takes over
}

// IsExternal tells that the events are kept on other machines, which all nodes of the site share.
func (s Store) IsExternal() bool { return s.URL != "" || len(s.Nodes) > 0 }

// Modes of Enforce.Mode and Enforce.Namespace.
const (
	EnforceOff      = "off"      // block lists are refused, with the reason
	EnforceNftables = "nftables" // block lists become nftables sets and drop rules; needs CAP_NET_ADMIN

	NamespaceHost    = "host"    // the network namespace the process was started in
	NamespacePrivate = "private" // a fresh, empty network namespace: rehearsals, containers, the demo
)

// Enforce says whether and where block lists are put into force.
type Enforce struct {
	Mode      string // EnforceOff or EnforceNftables
	Namespace string // NamespaceHost or NamespacePrivate
}

// HistoryDaysMin is how long the law wants logs and history kept.
const HistoryDaysMin = 184

// History bounds what is kept of records.
type History struct {
	Days       int   // history.days: most classes; warnings, incidents and tickets stay three years
	QuotaBytes int64 // history.quota: all segments together; 0 = 70 % of the volume
}

// Backup plans backups.
type Backup struct {
	Every  time.Duration // backup.every: 0 = never
	Dir    string        // backup.dir: where to
	Parent bool          // backup.parent: without Dir, a site of one node hands them to its parent
	Quota  int64         // backup.quota: disk for those of each child
}

// Console says where people log in, and who may try.
type Console struct {
	Listen      string   // console.listen: TCP address; "" = people cannot log in at this node
	Clients     []string // console.clients: addresses and networks that may connect; empty = all
	Names       []string // console.names: host names and addresses that certificates are made for, besides those of this machine
	Certificate string   // console.certificate: PEM or PKCS#12 file of the unit's own certificate; "" = one of the site's authority
	Key         string   // console.key: PEM file of its key
	Plain       bool     // console.plain: without TLS, on loopback alone

	SkipClientCertificates bool   // console.tlcp_skip_client_certificates
	ClientAuthorities      string // console.tlcp_client_authorities: PEM file

	TLCP           TLCP
	PassphraseFile string   // console.passphrase_file: of the PKCS#12 file and of the SM2 keys
	Rate           int      // console.rate: calls a second of one account; 0 = default
	Directories    []string // console.directories: where people of the console may have backups and exports written and captures read
	LogDirectories []string // console.log_directories: where people of the console may have log files read
}

// TLCP names the PEM files of the unit's own pair of SM2 certificates; all "" = a pair of the site's authority.
type TLCP struct {
	SigningCertificate, SigningKey       string
	EncryptionCertificate, EncryptionKey string
}

// Metrics says where Prometheus metrics and the health page are served.
type Metrics struct {
	Listen string // TCP address; "" = not served
}

// Log says how the node writes its own log, on standard error.
type Log struct {
	Level  string // debug, info, warn, error
	Format string // text or json
}

// Limits are upper bounds; 0 means the default of the part that enforces it, where what happens beyond it is said.
type Limits struct {
	Settable limits.Values // 0 = by the machine

	Workers    int   // goroutines that inspect packets
	AlertQueue int   // alerts waiting to be committed
	SpoolBytes int64 // limits.spool: disk for alerts that wait for a quorum
	FreeBytes  int64 // limits.free_disk: below it the ledger takes only what makes room; half as much is held in reserve
	EventBytes int64 // limits.events: disk for events on their way to the store

	RaftLogBytes int64 // limits.raft_log: disk for the Raft log, without its snapshots
	TrafficBytes int64 // limits.traffic_memory: memory for streams, fragments, transactions and files being read
}

// FileName is what a node's configuration is called inside its data directory.
const FileName = "fengsui.yaml"

// SocketName is the local socket inside the data directory over which the command line talks to the node.
const SocketName = "fengsui.sock"

// Socket is the path of the node's local socket.
func (c *Config) Socket() string { return filepath.Join(c.Data, SocketName) }

// Default returns the settings an empty file stands for. Site, Node and Data have no default.
func Default() *Config {
	return &Config{
		Listen:             "0.0.0.0:7400",
		HomeNet:            "[10.0.0.0/8,172.16.0.0/12,192.168.0.0/16]",
		ExternalNet:        "!$HOME_NET",
		Vars:               map[string]string{},
		Adopt:              true,
		AcceptUnsigned:     []string{},
		ChecksumValidation: true,
		Mirror:             Mirror{ChecksumAuto: true, VLANTracking: true, VLANAuto: true, ZeroLength: true, SynAckFirst: true, AsyncOneside: true, Midstream: true},
		FoldWindow:         time.Minute,
		Store:              Store{EventDays: HistoryDaysMin, LogDays: HistoryDaysMin, AlertDays: 366, CopyWait: 5 * time.Second, Seal: []string{"credential", "person", "excerpt", "phone", "identity", "card", "email"}},
		Files:              Files{Digests: []string{"md5", "sha256", "sm3"}},
		Backup:             Backup{Every: 24 * time.Hour, Parent: true, Quota: 10 << 30},
		UpgradeKeys:        []string{},
		History:            History{Days: 365},
		Enforce:            Enforce{Mode: EnforceOff, Namespace: NamespaceHost},
		Console:            Console{LogDirectories: []string{"/var/log"}},
		Log:                Log{Level: "info", Format: "text"},
	}
}
