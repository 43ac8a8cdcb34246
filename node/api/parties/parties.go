// Package parties identifies the attacker and the victim. It is shared by alerts in the API and alert groups in triage.
package parties

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
)

// Roles describes who is involved in an alert or an alert group, and its outcome. Unknown values are omitted.
type Roles struct {
	Attacker string        `json:"attacker,omitempty" doc:"the address that attacks, or that a compromised host calls; absent when that cannot be told"`
	Victim   string        `json:"victim,omitempty" doc:"the address that is attacked or compromised; absent when that cannot be told"`
	Outcome  alert.Outcome `json:"outcome,omitempty" enum:"attempt,failed,likely_succeeded"`
	// AttackerInside and VictimInside report whether the address belongs to the site that raised the alert.
	AttackerInside bool `json:"attacker_inside,omitempty" doc:"the attacker's address is one of the origin's own"`
	VictimInside   bool `json:"victim_inside,omitempty" doc:"likewise"`
	// AttackerAsset and VictimAsset describe the asset that has the address.
	AttackerAsset string `json:"attacker_asset,omitempty" doc:"what stands at the attacker's address"`
	VictimAsset   string `json:"victim_asset,omitempty" doc:"likewise"`
	// HTTPStatus is the status of the HTTP response, if one was seen in time.
	HTTPStatus int `json:"http_status,omitempty" doc:"of the response, where one was seen in time"`

	// Proof says which threat the alert is evidence of, and on which host. Proves is the strongest evidence in Proof.
	Proves evidence.Strength `json:"proves,omitempty" enum:"suspicious,conclusive" doc:"how strongly it shows that a host is compromised"`
	Proof  evidence.Proof    `json:"-"`
	// ProofInferred is set if the site that raised the alert did not record a Proof. Such a site runs an earlier
	// release or is a third-party platform, and keeps no list of compromised hosts.
	ProofInferred bool `json:"-"`

	Host    string `json:"host,omitempty" doc:"the host on which a logged event happened: its name, or else its address"`
	Account string `json:"account,omitempty" doc:"the account that acted or was used"`
	// HostDomain is the domain of Host. HostAddress is the address in the alert that is known to be Host's own.
	HostDomain, HostAddress string `json:"-"`
	VLAN                    uint16 `json:"-"` // the innermost one of the traffic

	Relay        string `json:"relay,omitempty" doc:"the declared proxy, load balancer or DNS forwarder that the traffic went through"`
	BehindRelay  string `json:"behind_relay,omitempty" doc:"this address is a relay, and the host behind it is unknown"`
	ForwardedFor string `json:"forwarded_for,omitempty" doc:"the client that an undeclared relay claims; it may be forged"`
	// SourcePurpose is set if the attacker's address is declared as a host whose regular work looks like an attack.
	SourcePurpose string `json:"source_purpose,omitempty" enum:"scanner,jump_host"`

	Sender      string `json:"sender,omitempty" doc:"who delivered the log: an address, an authenticated name, a file or a topic"`
	Input       string `json:"input,omitempty" doc:"the input that took the log"`
	SenderTrust string `json:"sender_trust,omitempty" enum:"relay,fetched" doc:"why the sender may report about other hosts"`

	ReportedBy   string `json:"reported_by,omitempty" doc:"the security device that reported it"`
	ReporterKind string `json:"reporter_kind,omitempty" doc:"firewall, ips, waf, antivirus or platform"`

	SourceInside, TargetInside bool `json:"-"` // like AttackerInside, for the alert's source and target addresses
}

// Known reports whether the attacker or the victim is known.
func (r Roles) Known() bool { return r.Attacker != "" || r.Victim != "" }

// Ends returns the attacker and the victim, or source and target if neither is known.
func (r Roles) Ends(source, target string) (from, to string) {
	if r.Known() {
		return r.Attacker, r.Victim
	}
	return source, target
}
