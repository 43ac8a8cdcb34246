package remotemgmt

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/privacy"
	"fengsui/node/infra/redact"
	"fengsui/node/siem/blocking"
)

// Section names what a report contains. The names travel between sites.
type Section string

// These are the sections. SectionSupport is all the others, with the configuration and the latest warnings of the log.
const (
	SectionStatus   Section = "status"
	SectionDoctor   Section = "doctor"
	SectionSettings Section = "settings"
	SectionSupport  Section = "support"
)

// Includes reports whether a report of the section s contains other.
func (s Section) Includes(other Section) bool { return s == other || s == SectionSupport }

// SiteReport holds the reports of a site's nodes.
type SiteReport struct {
	Site    string       `json:"site"`
	Reports []NodeReport `json:"reports" doc:"one for each node that answered"`
	Missing string       `json:"missing,omitempty" doc:"why not every live node has answered"`
}

// NodeReport is what one node says about itself. It travels between sites, so fields may only be added.
type NodeReport struct {
	Node          string            `json:"node"`
	Version       string            `json:"version"`
	Status        *api.Status       `json:"status,omitempty"`
	Diagnosis     *api.Diagnosis    `json:"diagnosis,omitempty"`
	Settings      *api.Settings     `json:"settings,omitempty"`
	Blocking      *blocking.Setting `json:"blocking,omitempty"`
	Access        Access            `json:"access,omitempty" doc:"what the site allows the sites above: none, read or change"`
	Configuration []string          `json:"configuration,omitempty" doc:"the effective configuration, by line"`
	Log           []string          `json:"log,omitempty" doc:"the latest warnings and errors since the start"`
	Errors        []string          `json:"errors,omitempty" doc:"why a section is missing"`

	Scopes         []Scope           `json:"also,omitempty" doc:"what else the sites above may change"`
	IssuedKeys     map[string]string `json:"issued_keys,omitempty" doc:"the keys for retention and backups that they have set"`
	IssuedChannels map[string]string `json:"issued_channels,omitempty" doc:"the way and the host of each of their channels"`
}

// hidingRules does not depend on the site's masking policy, because a report may leave the organisation.
const hidingRules = "credential hide\nphone hide\nidentity hide\ncard hide\nemail hide\n"

// Encode returns the report as JSON, without the secrets and the personal data that its texts may hold.
func (r NodeReport) Encode() ([]byte, error) {
	rules, err := privacy.Parse("report", hidingRules)
	if err != nil {
		return nil, err
	}
	plain, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("encode a report: %w", err)
	}
	var tree any
	decoder := json.NewDecoder(bytes.NewReader(plain))
	decoder.UseNumber()
	if err := decoder.Decode(&tree); err != nil {
		return nil, fmt.Errorf("encode a report: %w", err)
	}
	masker := privacy.NewMasker(rules.Transforms(privacy.Exports, nil))
	return json.Marshal(replaceTexts(tree, func(text string) string {
		text = redact.Text(text)
		return string(masker.Text(nil, event.EventOriginal, []byte(text)))
	}))
}

// replaceTexts applies replace to every string in a decoded JSON value.
func replaceTexts(value any, replace func(string) string) any {
	switch v := value.(type) {
	case string:
		return replace(v)
	case []any:
		for i := range v {
			v[i] = replaceTexts(v[i], replace)
		}
	case map[string]any:
		for name := range v {
			v[name] = replaceTexts(v[name], replace)
		}
	}
	return value
}

// ConfigurationLines returns the effective configuration, for a report. It hides the filters of forwarding, because a
// search may name accounts and people.
func ConfigurationLines(cfg *config.Config) ([]string, error) {
	shown := *cfg
	shown.Share = slices.Clone(cfg.Share)
	for i := range shown.Share {
		if shown.Share[i].Filter != "" {
			shown.Share[i].Filter = redact.Mark
		}
	}
	var text strings.Builder
	err := shown.Dump(&text)
	return strings.Split(strings.TrimSpace(text.String()), "\n"), err
}
