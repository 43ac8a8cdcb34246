package protocol

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/inventory"
)

// Hello is the first message on a host's connection. A connection serves for enrolment if Invitation is set, for a
// download if Fetch is set, and otherwise for a check-in.
type Hello struct {
	Host       string `json:"host"`
	Invitation string `json:"invitation,omitempty"` // the Secret of a Token
	// Fetch is the ID of the order (an instruction from the site) whose file is requested, from Offset on.
	Fetch  string `json:"fetch,omitempty"`
	Offset int64  `json:"offset,omitempty"`
}

// Welcome answers a Hello.
type Welcome struct {
	Refusal  string `json:"refusal,omitempty"`
	Findings string `json:"findings,omitempty"` // digest of the host's Findings as the site has stored them
	Renew    bool   `json:"renew,omitempty"`    // the host's key is due for renewal
	Events   bool   `json:"events,omitempty"`   // this node accepts events
}

// Findings is the result of a host's scan of itself. Results holds the outcome of its baseline (configuration) checks,
// and Libraries lists the signature files that it has installed.
type Findings struct {
	Inventory inventory.Inventory `json:"inventory"`
	Results   []baseline.Result   `json:"results,omitempty"`
	Libraries []SignatureFile     `json:"libraries,omitempty"`
}

// SignatureFile is a file of signatures that the site has sent.
type SignatureFile struct {
	Name    string `json:"name"`
	Version string `json:"version"`
}

// Condition is the status of the agent, the program that runs on a monitored host. Allows lists the kinds of action
// that the host's owner permits the site to take. Dropped counts the events that were lost since the agent started,
// because its buffers were full.
type Condition struct {
	Version string   `json:"version"`
	Allows  []string `json:"allows,omitempty" maxItems:"8" doc:"what the host's owner lets the site do: isolate, patch, library, samples"`
	// ActivitySource names the source from which the agent learns of process starts and connections.
	ActivitySource string `json:"hears" doc:"of processes and connections: ebpf, audit or off"`
	// Watched is the number of files whose integrity is monitored. Unwatched counts those left out because of the
	// limit.
	Watched   int    `json:"watched" doc:"files"`
	Unwatched int    `json:"unwatched,omitempty" doc:"files beyond the bound"`
	Dropped   uint64 `json:"dropped,omitempty" doc:"events that found no room since the agent started"`
	// Faults lists the agent's current errors.
	Faults []string `json:"faults,omitempty" maxItems:"8"`
	// Isolated reports whether the host's firewall currently enforces a network isolation.
	Isolated bool `json:"isolated,omitempty" doc:"as its kernel says"`
}

// Report is the status that a host sends at a check-in. An order in the reply must repeat Nonce, which prevents replay.
// Findings is sent only if Digest differs from the digest in Welcome.Findings. Changes lists the changes to monitored
// files. NextKey is the fingerprint of the host's new key during a renewal.
type Report struct {
	Nonce     string    `json:"nonce"`
	Condition Condition `json:"condition"`
	Digest    string    `json:"digest"` // digest of the host's findings
	Findings  *Findings `json:"findings,omitempty"`
	// Baseline is the digest of the host's copy of the baseline checks that the site defines.
	Baseline string             `json:"baseline"`
	Changes  []integrity.Change `json:"changes,omitempty"`
	// OmittedChanges counts the changes that did not fit in Changes. Changes that were caused by a package upgrade are
	// not counted.
	OmittedChanges uint16               `json:"untold,omitempty"`
	Sample         *Sample              `json:"sample,omitempty"`
	Outcome        *Outcome             `json:"outcome,omitempty"`
	NextKey        gmcrypto.Fingerprint `json:"next_key,omitzero"`
	// Run is a random text that the agent chooses at its start. It tells apart machines that share one key.
	Run string `json:"run,omitempty"`
	// Isolation is set while the host is isolated.
	Isolation *Isolation `json:"isolation,omitempty"`
}

// Isolation is the isolation that a host has. It depends on no clock of the host.
type Isolation struct {
	Decided time.Time     `json:"decided"` // as in the Order that began it
	Left    time.Duration `json:"left"`    // until the kernel ends it
}

// Sample is a program that has appeared on the host, sent for analysis.
type Sample struct {
	Path    string `json:"path"`
	Content []byte `json:"content"`
}

// Outcome is the result of an order, which is a signed instruction from the site to the host.
type Outcome struct {
	Order string    `json:"order"`
	Error string    `json:"error,omitempty"`
	At    time.Time `json:"at,omitzero"` // when the site received it
}

// Answer is the site's reply to a Report. Nodes lists the addresses at which the host can reach the site's nodes.
type Answer struct {
	// Accepted reports whether the site accepted the report. It is false if the host's key has expired.
	Accepted bool    `json:"taken"`
	Renewed  bool    `json:"renewed,omitempty"` // the site has registered Report.NextKey
	Order    *Signed `json:"order,omitempty"`
	// Baseline, if not nil, replaces the host's copy of the baseline checks that the site defines.
	Baseline *string `json:"baseline,omitempty"`
	// Next is the delay until the next check-in.
	Next  time.Duration        `json:"next"`
	Root  gmcrypto.Fingerprint `json:"root"` // the newest root certificate of the hierarchy of sites
	Nodes []string             `json:"nodes,omitempty"`
}

// Digest returns a short hash of the JSON encoding of a message or a string.
func Digest(v any) string {
	sum := gmcrypto.NewSM3()
	_ = json.NewEncoder(sum).Encode(v) // plain data written to a hash cannot fail
	return fmt.Sprintf("%.12x", sum.Sum(nil))
}

// Token is all that a host needs to enrol: the site, the root certificate to trust, the addresses of the site's nodes,
// and a secret.
type Token struct {
	Site   identity.Site        `json:"site"`
	Root   gmcrypto.Fingerprint `json:"root"`
	Nodes  []string             `json:"nodes"`
	Secret string               `json:"secret"`
}

const tokenPrefix = "fshost1."

// Text returns the token in the form that users copy to a host.
func (t Token) Text() string {
	text, _ := json.Marshal(t) // plain data cannot fail
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(text)
}

// ParseToken parses the output of [Token.Text].
func ParseToken(s string) (t Token, err error) {
	body, hasPrefix := strings.CutPrefix(strings.TrimSpace(s), tokenPrefix)
	text, err := base64.RawURLEncoding.DecodeString(body)
	if !hasPrefix || err != nil || json.Unmarshal(text, &t) != nil || t.Secret == "" {
		return t, errors.New("not a complete host token: `fengsui host invite` creates one")
	}
	return t, nil
}
