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

// Hello opens a visit.
type Hello struct {
	Host       string `json:"host"`
	Invitation string `json:"invitation,omitempty"` // the secret of a token: the host asks to be enrolled, and for nothing else
	Fetch      string `json:"fetch,omitempty"`      // the order whose file it asks for
	Offset     int64  `json:"offset,omitempty"`
}

// Welcome answers a Hello.
type Welcome struct {
	Refusal  string `json:"refusal,omitempty"`
	Findings string `json:"findings,omitempty"` // the digest of those that the site has
	Renew    bool   `json:"renew,omitempty"`    // the key has served its time
	Events   bool   `json:"events,omitempty"`   // this node takes them
}

// Findings is what a host has found when it looked at itself.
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

// Condition is how the agent itself is.
type Condition struct {
	Version   string   `json:"version"`
	Allows    []string `json:"allows,omitempty" maxItems:"8" doc:"what the host's owner lets the site do: isolate, patch, library, samples"`
	Hears     string   `json:"hears" doc:"of processes and connections: ebpf, audit or off"`
	Watched   int      `json:"watched" doc:"files"`
	Unwatched int      `json:"unwatched,omitempty" doc:"files beyond the bound"`
	Dropped   uint64   `json:"dropped,omitempty" doc:"events that found no room since the agent started"`
	Faults    []string `json:"faults,omitempty" maxItems:"8"`
	Isolated  bool     `json:"isolated,omitempty" doc:"as its kernel says"`
}

// Report is what a host says of itself.
type Report struct {
	Nonce     string               `json:"nonce"`
	Condition Condition            `json:"condition"`
	Digest    string               `json:"digest"` // of its findings
	Findings  *Findings            `json:"findings,omitempty"`
	Baseline  string               `json:"baseline"` // the digest of the site's own checks as it has them
	Changes   []integrity.Change   `json:"changes,omitempty"`
	Untold    uint16               `json:"untold,omitempty"` // further changes that nothing explains, for which there was no room
	Sample    *Sample              `json:"sample,omitempty"`
	Outcome   *Outcome             `json:"outcome,omitempty"`
	NextKey   gmcrypto.Fingerprint `json:"next_key,omitzero"`
}

// Sample is a program that has appeared on the host, to be judged.
type Sample struct {
	Path    string `json:"path"`
	Content []byte `json:"content"`
}

// Outcome is what became of an order.
type Outcome struct {
	Order string    `json:"order"`
	Error string    `json:"error,omitempty"`
	At    time.Time `json:"at,omitzero"` // when the site heard of it
}

// Answer ends the talk.
type Answer struct {
	Taken    bool                 `json:"taken"`             // the report; not from a key that has lapsed
	Renewed  bool                 `json:"renewed,omitempty"` // the next key is known
	Order    *Signed              `json:"order,omitempty"`
	Baseline *string              `json:"baseline,omitempty"`
	Next     time.Duration        `json:"next"`
	Root     gmcrypto.Fingerprint `json:"root"` // the newest root of the tree
	Nodes    []string             `json:"nodes,omitempty"`
}

// Digest names a value of this package, or a text.
func Digest(v any) string {
	sum := gmcrypto.NewSM3()
	_ = json.NewEncoder(sum).Encode(v) // plain data, into a hash
	return fmt.Sprintf("%.12x", sum.Sum(nil))
}

// Token is all that a host needs to enrol.
type Token struct {
	Site   identity.Site        `json:"site"`
	Root   gmcrypto.Fingerprint `json:"root"`
	Nodes  []string             `json:"nodes"`
	Secret string               `json:"secret"`
}

const tokenPrefix = "fshost1."

// Text is the token as people pass it on.
func (t Token) Text() string {
	text, _ := json.Marshal(t) // plain data
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(text)
}

// ParseToken reads what Text writes.
func ParseToken(s string) (t Token, err error) {
	body, hasPrefix := strings.CutPrefix(strings.TrimSpace(s), tokenPrefix)
	text, err := base64.RawURLEncoding.DecodeString(body)
	if !hasPrefix || err != nil || json.Unmarshal(text, &t) != nil || t.Secret == "" {
		return t, errors.New("that is no whole token for a host: `fengsui host invite` makes one")
	}
	return t, nil
}
