package config

import (
	"path/filepath"
	"strings"
	"time"

	"fengsui/capture/zone"
	"fengsui/node/infra/limits"
)

// Config holds all settings of a node. A site is one installation, which consists of one or more nodes, and sites form
// a tree. The ledger is a site's replicated database. The zero value is not usable; use Load or Default.
//
// In the field comments of this file, a prefix such as "capture.home_net:" is the setting's key in the YAML file.
type Config struct {
	Path string // file it was read from, absolute; "" when made without a file

	Site           string    // GB/T 2260 code of the site this node serves, such as 440106
	Name           string    // display name of the site; defaults to the code
	Node           string    // name of this node, unique within the site, n1..n7 by convention
	Data           string    // data directory, absolute
	Listen         string    // UDP address for everything between nodes
	Advertise      string    // UDP address other nodes reach this one at; "" = the address bound
	ListenTCP      bool      // links are also accepted over TCP, at the address Listen
	LinkProxy      LinkProxy // the HTTP proxy for links
	Parent         Parent    // the site above
	Probe          bool      // this node only monitors; its users and cases are at the parent
	Folders        Folders   // links that are made of files
	Adopt          bool      // the top site may move other sites under this one, or make it their backup parent
	DirectRoutes   bool      // a province authorises the direct route of each county
	PassphraseFile string    // file whose first line decrypts this node's private key; "" = key is not encrypted
	Capture        []Capture // capture.sources: where frames come from

	// capture.home_net: HOME_NET in the rule language, such as [10.0.0.0/8,192.168.0.0/16]
	HomeNet     string
	ExternalNet string // capture.external_net: EXTERNAL_NET in the rule language
	// capture.vars: further address and port variables for rules, such as HTTP_PORTS: "[80,8080]"
	Vars map[string]string
	// capture.checksum_validation: leave packets with wrong checksums out of streams
	ChecksumValidation bool
	// Mirror holds the options that tolerate the defects of traffic captured from a mirror port.
	Mirror     Mirror
	FoldWindow time.Duration // capture.fold_window: repeats of an alert within this time are aggregated

	Zones     []zone.Zone // zones: the parts of the network, to distinguish north-south from east-west traffic
	Places    string      // places_file: locations of public addresses, as CSV; "" = unknown
	Assets    string      // assets_file: owners of the site's own addresses; "" = unknown
	Plan      string      // plan: ID or absolute path of the emergency plan used until one is issued; "" = default
	Masking   string      // masking_file: masking rules for personal data that leaves the site; "" = built-in rules
	ZonesFile string      // zones_file: more zones, in the text form of capture/zone; "" = none
	// SigmaValuesFile (sigma_values_file) defines this site's values for placeholders in Sigma rules, such as
	// Administrators = root, admin*. It is optional.
	SigmaValuesFile   string
	AssetDays         int      // assets.days: how long a discovered machine is kept after it was last seen
	VulnerabilityDays int      // vulnerabilities.days: how long a vulnerability is kept after it was fixed
	Files             Files    // hashing and storage of files seen in traffic
	Websites          Websites // restrictions on website monitoring
	Evidence          Evidence // packets kept for each alert
	Governor          Governor // limits on a probe's use of its machine
	Store             Store    // where events are kept, and how long

	Backup      Backup   // the node's scheduled backups, and those stored for children
	UpgradeKeys []string // upgrade.keys: fingerprints of the keys whose signed upgrade bundles this node runs

	Packs        string   // packs: directory of more mapping packs, which define how log formats are parsed; "" = none
	Inputs       []Input  // inputs: where logs come from
	Share        []Share  // share: external systems that receive alerts and events
	History      History  // retention and disk quota of the ledger's records, such as alerts
	Enforce      Enforce  // enforcement of block lists
	Console      Console  // the web console
	Metrics      Metrics  // Prometheus and health over HTTP
	Log          Log      // the node's own log
	Limits       Limits   // upper bounds
	explicitKeys []string // key paths that were set explicitly, for Dump
}

// Parent says how to reach the site above.
type Parent struct {
	Via    []string // UDP addresses used instead of those the parent announces (a relay, NAT); empty = as announced
	Others []string // like Via, for parents other than the site this site enrolled with; each is SITE=host:port
}

// AddressesOf returns the addresses that Others lists for a site.
func (p Parent) AddressesOf(site string) (list []string) {
	for _, entry := range p.Others {
		if addr, ok := strings.CutPrefix(entry, site+"="); ok {
			list = append(list, addr)
		}
	}
	return list
}

// Capture is one source of frames. Exactly one of Pcap and Interface is set.
type Capture struct {
	Name      string  // used in the log and metrics; defaults to the interface or the file's base name
	Pcap      string  // file (pcap, pcapng, or either compressed with gzip), absolute
	Speed     float64 // 1 = as captured, 2 = twice as fast, 0 = as fast as possible
	Repeat    int     // passes over the file, at least 1
	Interface string  // network interface, live; needs CAP_NET_RAW

	Filter      string // tcpdump expression; only matching packets are inspected
	Workers     int    // interface only: rings and goroutines that share its traffic; 0 = limits.workers
	SnapLen     int    // interface only: bytes kept of a frame; 0 = all
	RingBytes   int64  // interface only: memory shared with the kernel, per worker; 0 = by the machine's memory
	Promiscuous bool   // interface only: also capture frames addressed to other machines
}

// Files configures the hashing and storage of files seen in traffic.
type Files struct {
	Digests    []string // md5, sha1, sha256, sm3; indicators of other kinds of digest match nothing
	KeepBytes  int64    // files.keep: leading bytes that rules inspect; 0 = 100 KiB
	Store      string   // files.store: directory for files that rules ask to keep; "" = none are kept
	StoreBytes int64    // files.store_bytes: size limit of that directory; 0 = 2 GiB
	StoreFiles int      // files.store_files: file limit of that directory; 0 = 100000
	StoreDays  int      // files.store_days: how long a file is kept after it was last seen; 0 = while there is room
	Judge      bool     // files.judge: also store programs, documents and archives in Store, and analyze them
}

// Websites holds the website monitoring options that only the operator may enable.
type Websites struct {
	Loopback bool // websites.loopback: websites on this machine may be monitored
}

// Evidence configures the packets kept for each alert. A zero field takes the default of capture/evidence.
type Evidence struct {
	Dir       string        // evidence.dir: directory of the pcapng files; "" = in the data directory
	Bytes     int64         // evidence.bytes: size limit of that directory
	Files     int           // evidence.files: file limit of that directory
	Days      int           // evidence.days: how long packets are kept; 0 = while there is room
	RingBytes int64         // evidence.ring: recent packets in memory, for each worker
	Before    time.Duration // evidence.before: packet time kept before an alert
	After     time.Duration // evidence.after: packet time kept after an alert
	CutBytes  int64         // evidence.cut: size limit of one alert's packets
}

// Governor limits the resources that this process uses. 0 means no limit.
type Governor struct {
	CPU    float64 // governor.cpu: percent of all processors
	Memory float64 // governor.memory: percent of the machine's memory
	Link   int     // governor.link: bandwidth of the link to the parent, Mbit/s
	Upward float64 // governor.upward: percent of that link that uploads may use
}

// UploadRate returns how many bytes a second may be sent to the parent site, or 0 for no limit.
func (g Governor) UploadRate() int64 { return int64(float64(g.Link) * 1e6 / 8 * g.Upward / 100) }

// Store configures where events are stored, and for how many days. A number of days below HistoryDaysMin is rejected.
type Store struct {
	Off       bool     // store.off: no events are kept; the ledger still has every alert
	URL       string   // store.url: of a VictoriaLogs cluster; "" = this node keeps its own
	EventDays int      // store.events: flows, transactions, files
	LogDays   int      // store.logs: log lines
	AlertDays int      // store.alerts: alerts from devices and detectors
	Quota     int64    // store.quota: disk for this node's own store; 0 = the whole volume
	Seal      []string // store.seal: kinds of personal data to encrypt (see node/infra/privacy)

	Nodes       []string // store.nodes: storage nodes that keep the events, as host:port
	MirrorNodes []string // store.mirror_nodes: other storage nodes, which keep a second copy
	KeyFile     string   // store.key_file: file with the key for those storage nodes

	CopyOff  bool          // store.copy_off: this node's logs get no copy on another node
	CopyWait time.Duration // store.copy_wait: how long an acknowledgement waits for that copy
	Adopt    []string      // store.adopt: removed nodes whose logs this node takes over
}

// IsExternal reports whether events are stored on other machines, which all nodes of the site share.
func (s Store) IsExternal() bool { return s.URL != "" || len(s.Nodes) > 0 }

// Modes of Enforce.Mode and Enforce.Namespace.
const (
	EnforceOff      = "off"      // block lists are refused, with the reason
	EnforceNftables = "nftables" // block lists become nftables sets and drop rules; needs CAP_NET_ADMIN

	NamespaceHost    = "host"    // the network namespace the process was started in
	NamespacePrivate = "private" // a new, empty network namespace, for dry runs, containers and the demo
)

// Enforce configures whether and where block lists are enforced.
type Enforce struct {
	Mode      string // EnforceOff or EnforceNftables
	Namespace string // NamespaceHost or NamespacePrivate
}

// HistoryDaysMin is the legally required minimum retention of logs and history, in days.
const HistoryDaysMin = 184

// History configures the retention and disk quota of the records in the ledger and its archive. Events are kept
// separately; see Store.
type History struct {
	Days       int   // history.days: for most classes; warnings, incidents and tickets are kept three years
	QuotaBytes int64 // history.quota: disk for all archived records; 0 = 70 % of the volume
}

// Backup configures scheduled backups.
type Backup struct {
	Every  time.Duration // backup.every: 0 = never
	Dir    string        // backup.dir: destination
	Parent bool          // backup.parent: without Dir, the site's leader sends its backups to its parent
	Quota  int64         // backup.quota: disk for each child's backups

	Events     string // backup.events: which events a scheduled backup includes
	SharedDisk bool   // backup.shared_disk: events may go to a Dir on the volume of the data or of the system
}

// The values of backup.events.
const (
	BackupAllEvents = "all"
	BackupLogsOnly  = "logs"
	BackupNoEvents  = "none"
)

// Console configures the web console's listener and who may connect to it.
type Console struct {
	Listen  string   // console.listen: TCP address; "" = no console on this node
	Clients []string // console.clients: addresses and networks that may connect; empty = all
	// console.names: host names and addresses that certificates are made for, besides those of this machine
	Names []string
	// console.certificate: PEM or PKCS#12 file of the organization's own certificate; "" = issued by the site's CA
	Certificate string
	Key         string // console.key: PEM file of its key
	Plain       bool   // console.plain: no TLS, on loopback only

	// These configure TLCP, the Chinese counterpart of TLS. SkipClientCertificates means that clients are not asked for
	// a certificate, so they cannot log in with SM2 keys. ClientAuthorities lists the authorities to name when asking
	// for one; "" = any.
	SkipClientCertificates bool   // console.tlcp_skip_client_certificates
	ClientAuthorities      string // console.tlcp_client_authorities: PEM file

	TLCP           TLCP
	PassphraseFile string   // console.passphrase_file: holds the passphrase of the PKCS#12 file and the SM2 keys
	Rate           int      // console.rate: calls per second per account; 0 = default
	Directories    []string // console.directories: where console users may write backups and exports and read captures
	LogDirectories []string // console.log_directories: where inputs created in the console may read log files
}

// TLCP names the PEM files of the organization's own pair of SM2 certificates. If all are empty, the site's CA issues a
// pair.
type TLCP struct {
	SigningCertificate, SigningKey       string
	EncryptionCertificate, EncryptionKey string
}

// Metrics says where Prometheus metrics and the health page are served.
type Metrics struct {
	Listen string // TCP address; "" = not served
	TLS    bool   // HTTPS, with the console's certificate
}

// Log says how the node writes its own log, on standard error.
type Log struct {
	Level  string // debug, info, warn, error
	Format string // text or json
}

// Limits holds upper bounds. 0 selects the default of the component that enforces the limit, which also documents the
// behaviour beyond it.
type Limits struct {
	Settable limits.Values // the configurable capacity limits of package limits; 0 = sized for the machine

	Workers    int   // goroutines that inspect packets
	AlertQueue int   // alerts waiting to be committed
	SpoolBytes int64 // limits.spool: disk for alerts that wait for a quorum
	// limits.free_disk: with less free disk than this, the ledger accepts only commands that free space. A reserve file
	// of half this size is released for those commands when the disk is nearly full.
	FreeBytes  int64
	EventBytes int64 // limits.events: disk for events on their way to the store

	RaftLogBytes int64 // limits.raft_log: disk for the Raft log, without its snapshots
	MemoryBytes  int64 // limits.memory: the memory from which the budget of all tables is computed
	TrafficBytes int64 // limits.traffic_memory: memory for streams, fragments, transactions and files being read
}

// FileName is the name of a node's configuration file in its data directory.
const FileName = "fengsui.yaml"

// SocketName is the local socket inside the data directory over which the command line talks to the node.
const SocketName = "fengsui.sock"

// Socket is the path of the node's local socket.
func (c *Config) Socket() string { return filepath.Join(c.Data, SocketName) }

// Default returns the settings of an empty file. Site, Node and Data have no default.
func Default() *Config {
	return &Config{
		Listen:             "0.0.0.0:7400",
		HomeNet:            "[10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7,fe80::/10]",
		ExternalNet:        "any",
		Vars:               map[string]string{},
		Adopt:              true,
		DirectRoutes:       true,
		ChecksumValidation: true,
		Mirror: Mirror{
			ChecksumAuto: true, // checksum_validation is "auto"
			VLANTracking: true, // VLAN tags distinguish flows
			VLANAuto:     true, // a flow's first reply may carry other VLAN tags
			ZeroLength:   true, // use the frame's length where an IP header says 0
			SynAckFirst:  true, // follow TCP sessions whose SYN/ACK precedes the SYN
			AsyncOneside: true, // follow TCP sessions seen in one direction only
			Midstream:    true, // follow TCP sessions whose handshake was missed
		},
		FoldWindow:        time.Minute,
		AssetDays:         90,
		VulnerabilityDays: 90,
		Store: Store{
			EventDays: HistoryDaysMin,
			LogDays:   HistoryDaysMin,
			AlertDays: 366,
			CopyWait:  5 * time.Second,
			Seal:      []string{"credential", "person", "excerpt", "phone", "identity", "card", "email"},
		},
		Files:       Files{Digests: []string{"md5", "sha1", "sha256", "sm3"}},
		Backup:      Backup{Every: 24 * time.Hour, Parent: true, Quota: 10 << 30, Events: BackupAllEvents},
		UpgradeKeys: []string{},
		Folders:     defaultFolders(),
		History:     History{Days: 365},
		Enforce:     Enforce{Mode: EnforceOff, Namespace: NamespaceHost},
		Console:     Console{LogDirectories: []string{"/var/log"}},
		Log:         Log{Level: "info", Format: "text"},
	}
}
