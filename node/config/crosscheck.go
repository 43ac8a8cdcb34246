package config

import (
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
)

// checkRequired reports missing required settings, except those that already have a problem.
func checkRequired(c *Config, fileName string, knownProblems []Problem) []Problem {
	var out []Problem
	for _, k := range []struct{ path, value, hint string }{
		{"site", c.Site, "add the GB/T 2260 code of this site, such as `site: 440106`"},
		{"node", c.Node, "add the name of this node, such as `node: n1`"},
		{"data", c.Data, "add the data directory, such as `data: /var/lib/fengsui`"},
	} {
		// A problem without a key concerns the whole file, so it also explains a missing setting.
		reported := slices.ContainsFunc(knownProblems, func(p Problem) bool {
			return p.Key == k.path || p.Key == "" || p.Key == envName(k.path)
		})
		if k.value == "" && !reported {
			out = append(out, Problem{File: fileName, Key: k.path, Text: "is not given", Hint: k.hint})
		}
	}
	return out
}

// raftLogBytesMin keeps a busy node from writing snapshots all the time.
const raftLogBytesMin = 24 << 20

// crossCheck checks settings against each other.
func crossCheck(c *Config, fileName string) []Problem {
	out := checkRequired(c, fileName, nil)
	add := func(key, text, hint string) {
		out = append(out, Problem{File: fileName, Key: key, Text: text, Hint: hint})
	}
	listen, err := netip.ParseAddrPort(c.Listen)
	listensEverywhere := err == nil && listen.Addr().IsUnspecified()
	if listensEverywhere && c.Advertise == "" {
		add("advertise", "is not given although listen is "+c.Listen,
			"add the one address other nodes reach, such as `advertise: 10.20.0.11:7400`")
	}
	if c.Enforce.Mode == EnforceOff && c.Enforce.Namespace == NamespacePrivate {
		add("enforce.namespace", "is private, which has no meaning while enforce.mode is off",
			"set enforce.mode to nftables or remove enforce.namespace")
	}
	for _, retention := range []struct {
		path string
		days int
	}{
		{"history.days", c.History.Days},
		{"store.events", c.Store.EventDays},
		{"store.logs", c.Store.LogDays},
		{"store.alerts", c.Store.AlertDays},
	} {
		if retention.days < HistoryDaysMin {
			add(retention.path,
				fmt.Sprintf("is %d, and T/DSAG 003-2025 §6.2 c wants logs and history kept for 6 months",
					retention.days),
				fmt.Sprintf("write %d or more", HistoryDaysMin))
		}
	}
	relative, err := filepath.Rel(c.Data, c.Backup.Dir)
	insideDataDir := err == nil && filepath.IsLocal(relative)
	if c.Backup.Dir != "" && insideDataDir {
		add("backup.dir", "lies inside the data directory", "name one on another disk")
	}
	// A probe is a node that only monitors. Its users and cases are at the parent site.
	if c.Probe && c.Console.Listen != "" {
		add("console.listen", "is given, but people do not log in at a probe",
			"use the console of the site above, or remove probe")
	}
	// Upward is the percentage of the link to the parent site that uploads may use, and Link is that link's bandwidth.
	if c.Governor.Upward > 0 && c.Governor.Link == 0 {
		add("governor.upward", "is a share of a link whose bandwidth is not given",
			"add governor.link in Mbit/s, such as `link: 100`")
	}
	if size := c.Limits.RaftLogBytes; size != 0 && size < raftLogBytesMin {
		add("limits.raft_log", "is "+uservalue.FormatSize(size), "write "+uservalue.FormatSize(raftLogBytesMin)+" or more")
	}
	c.crossCheckConsole(add)
	c.crossCheckLink(add)
	c.crossCheckFolders(add)
	if c.Store.Off && (c.Store.URL != "" || len(c.Inputs) > 0) {
		add("store.off", "goes with neither store.url nor inputs: logs would be acknowledged and never kept",
			"remove store.off, or those")
	}
	c.crossCheckStorageNodes(add)
	if c.Files.Store == "" && (c.Files.StoreBytes > 0 || c.Files.StoreFiles > 0) {
		add("files.store", "is not given although its size is", "add the directory, or remove the sizes")
	}
	// The setting files.judge turns on the analysis of captured files. The files wait for it in the directory
	// files.store.
	if c.Files.Store == "" && c.Files.Judge {
		add("files.store", "is not given although files are to be judged: they wait there",
			"add the directory, or remove files.judge")
	}
	sourceByInterface := map[string]int{}
	for i, s := range c.Capture {
		if s.Interface == "" {
			continue
		}
		if earlierIndex, isDuplicate := sourceByInterface[s.Interface]; isDuplicate {
			add(fmt.Sprintf("%s[%d]", sourcesPath, i),
				fmt.Sprintf("interface %s is already source %d", s.Interface, earlierIndex), "remove one of them")
		}
		sourceByInterface[s.Interface] = i
	}
	return out
}

// crossCheckConsole checks the console's certificates and address against each other.
func (c *Config) crossCheckConsole(add func(key, text, hint string)) {
	pkcs12 := slices.Contains([]string{".p12", ".pfx"}, strings.ToLower(filepath.Ext(c.Console.Certificate)))
	if pkcs12 && c.Console.Key != "" {
		add("console.key", "is given, but a PKCS#12 file holds its own key", "remove console.key")
	}
	hasCertificate := c.Console.Certificate != ""
	hasKey := c.Console.Key != ""
	if !pkcs12 && hasCertificate != hasKey {
		add("console.certificate", "and console.key go together, and one of them is missing",
			"give both files, or one .p12, or neither for a certificate of the site's own authority")
	}
	// TLCP, the Chinese variant of TLS, needs two certificates with their keys.
	t := c.Console.TLCP
	allFilesGiven := t.SigningCertificate != "" && t.SigningKey != "" &&
		t.EncryptionCertificate != "" && t.EncryptionKey != ""
	if t != (TLCP{}) && !allFilesGiven {
		add("console.tlcp_signing_certificate", "and the three other tlcp_ files go together, and one is missing",
			"give all four files, or none for certificates of the site's own authority")
	}
	host, _, err := net.SplitHostPort(c.Console.Listen)
	onLoopback := err == nil && net.ParseIP(host).IsLoopback()
	if c.Console.Plain && !onLoopback {
		add("console.plain", "would send passwords in clear over the network",
			"listen on 127.0.0.1, or remove console.plain")
	}
}

// storageNodesMax is how many storage nodes a site may have.
const storageNodesMax = 64

func hasDuplicateAddress(addresses []string) bool {
	distinct := slices.Compact(slices.Sorted(slices.Values(addresses)))
	return len(distinct) < len(addresses)
}

func (c *Config) crossCheckStorageNodes(add func(key, text, hint string)) {
	switch s := c.Store; {
	case len(s.Nodes) == 0 && len(s.MirrorNodes) > 0:
		add("store.mirror_nodes", "is given without store.nodes",
			"list the storage nodes of the first copy in store.nodes")
	case len(s.Nodes) == 0:
		return // there are no storage nodes to check
	case s.Off || s.URL != "":
		add("store.nodes", "goes with neither store.off nor store.url", "remove one of them")
	case s.KeyFile == "":
		add("store.key_file", "is not given although storage nodes are", "name the file that they were started with")
	case len(s.Nodes) > storageNodesMax:
		add("store.nodes", fmt.Sprintf("lists more than %d storage nodes", storageNodesMax), "give them larger disks")
	case hasDuplicateAddress(s.Nodes):
		add("store.nodes", "lists an address twice", "remove one of them")
	case len(s.MirrorNodes) > storageNodesMax:
		add("store.mirror_nodes", fmt.Sprintf("lists more than %d storage nodes", storageNodesMax),
			"give them larger disks")
	case hasDuplicateAddress(s.MirrorNodes):
		add("store.mirror_nodes", "lists an address twice", "remove one of them")
	case sharesAddress(s.Nodes, s.MirrorNodes):
		add("store.mirror_nodes", "lists an address that is in store.nodes too",
			"give each copy storage nodes of its own")
	}
}

// envName is the variable that overrides a key: log.level becomes FENGSUI_LOG_LEVEL.
func envName(path string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(path, ".", "_"))
}
