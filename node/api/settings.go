package api

import (
	"time"

	"fengsui/node/config"
)

// Where a setting comes from.
const (
	OriginDefault = "default"
	OriginFile    = "file" // the configuration file: it cannot be changed by a call
	OriginAPI     = "api"
	OriginPolicy  = "policy" // a policy of a site above: it cannot be changed by a call
)

// Settings describes a node's data collection: capture sources, log inputs and related options.
type Settings struct {
	Node           string          `json:"node"`
	Sources        []CollectorItem `json:"sources"`
	Inputs         []CollectorItem `json:"inputs"`
	HomeNetworks   HomeNetworks    `json:"home_networks"`
	Evidence       EvidenceSetting `json:"evidence"`
	LogDirectories []string        `json:"log_directories" doc:"where an input that is made over the network may read files"`
}

// CollectorItem is one capture source or log input.
type CollectorItem struct {
	Name     string        `json:"name"`
	Origin   string        `json:"origin" enum:"file,api,policy"`
	Policy   string        `json:"policy,omitempty" doc:"the policy that sets it"`
	Settings config.Values `json:"settings" doc:"the keys of the configuration file, with their defaults"`
	State    string        `json:"state" doc:"as in the node's status; unused: it is stored, and the error says why it does not run"`
	Error    string        `json:"error,omitempty"`
	Listens  []string      `json:"listens,omitempty"`
	Count    uint64        `json:"count" doc:"packets or lines since it was opened"`
}

// CollectRequest creates or replaces a capture source or log input.
type CollectRequest struct {
	Settings config.Values     `json:"settings" doc:"the keys of an entry of capture.sources or inputs in the configuration file"`
	Files    map[string]string `json:"files,omitempty" maxProperties:"4" doc:"for keys that name a file, such as tokens_file: its text. The node stores it and never shows it again"`
}

// HomeNetworks lists the internal networks: HOME_NET in rules.
type HomeNetworks struct {
	Networks []string `json:"networks"`
	Origin   string   `json:"origin" enum:"default,file,api,policy"`
}

// EvidenceSetting controls whether the packets behind alerts are stored.
type EvidenceSetting struct {
	Keep   bool   `json:"keep"`
	Origin string `json:"origin" enum:"default,file,api,policy"`
}

// NetworkInterface is one of the machine's network interfaces.
type NetworkInterface struct {
	Name      string   `json:"name"`
	Up        bool     `json:"up"`
	Carrier   bool     `json:"carrier" doc:"a cable is plugged in"`
	Loopback  bool     `json:"loopback"`
	MAC       string   `json:"mac,omitempty"`
	Addresses []string `json:"addresses" doc:"with their prefix length; a mirror port usually has none"`
	Received  uint64   `json:"received" doc:"packets, as the kernel counts them"`
	Source    string   `json:"source,omitempty" doc:"the capture source that reads it"`
}

// LastPacket summarizes the headers of a packet.
type LastPacket struct {
	Time     time.Time `json:"time"`
	Protocol string    `json:"protocol"`
	SrcIP    string    `json:"src_ip,omitempty"`
	SrcPort  uint16    `json:"src_port,omitempty"`
	DestIP   string    `json:"dest_ip,omitempty"`
	DestPort uint16    `json:"dest_port,omitempty"`
	VLAN     uint16    `json:"vlan,omitempty"`
	Length   int       `json:"length"`
}

// Setup is the progress of a node's initial setup.
type Setup struct {
	Complete bool        `json:"complete" doc:"no step is open"`
	Steps    []SetupStep `json:"steps"`
}

// SetupStep is one step of the initial setup.
type SetupStep struct {
	ID    string `json:"id" enum:"account,home_networks,interface,inputs,evidence,notification,blocking,community_rules"`
	State string `json:"state" enum:"open,done,skipped"`
}

// CollectorChange is a change to a source or an input.
type CollectorChange struct {
	Name     string // the source or input to replace; "" adds a new one
	Operator bool   // requested on the local socket, so it may name any file on the machine
	CollectRequest
}
