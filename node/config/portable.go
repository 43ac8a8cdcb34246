package config

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Setting is a key with its value as YAML. Backups store it as JSON, so fields may only be added.
type Setting struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	File  bool   `json:"file,omitempty"` // the value names a file or a directory
}

// Text returns the value if it is a string, or else "".
func (s Setting) Text() string {
	text, _ := strconv.Unquote(s.Value)
	return text
}

// Portable is a configuration that can be edited and written back to a file, regardless of where its values came from.
type Portable struct {
	Keys  []Setting              `json:"keys,omitempty"`
	Lists map[string][][]Setting `json:"lists,omitempty"` // capture.sources, inputs, share
	Zones string                 `json:"zones,omitempty"` // the network zones as YAML, including the key "zones:"
}

// Portable returns the settings that were given or differ from their defaults.
func (c *Config) Portable() Portable {
	p := Portable{Lists: map[string][][]Setting{}}
	defaults := Default()
	defaults.Name = c.Site // the site's display name defaults to its code
	for _, k := range keys() {
		value := dumpValue(k.field(c))
		if value == `""` {
			continue
		}
		if c.IsSet(k.path) || value != dumpValue(k.field(defaults)) {
			// The key "plan" holds either an ID or an absolute path, and names a file only in the second case.
			isPlanFile := k.path == "plan" && filepath.IsAbs(c.Plan)
			p.Keys = append(p.Keys, Setting{Key: k.path, Value: value, File: k.isFilePath || isPlanFile})
		}
	}
	for _, s := range c.Capture {
		// Keep only the settings that apply to this kind of source, which is a file or an interface.
		used := s.Values()
		entry := slices.DeleteFunc(settingsOf(sourceKeys(), &s), func(one Setting) bool { return used[one.Key] == nil })
		p.Lists[sourcesPath] = append(p.Lists[sourcesPath], entry)
	}
	for _, in := range c.Inputs {
		p.Lists[inputsPath] = append(p.Lists[inputsPath], settingsOf(in.keys(nil), &in))
	}
	// Share lists the external systems to which alerts and events are forwarded.
	for _, s := range c.Share {
		p.Lists[sharePath] = append(p.Lists[sharePath], settingsOf(shareKeys(), &s))
	}
	if len(c.Zones) > 0 {
		var b strings.Builder
		c.dumpZones(&b)
		// Remove the remark that dumpZones adds for human readers.
		p.Zones = strings.Replace(b.String(), " # given", "", 1)
	}
	return p
}

func settingsOf[T any](fields []key[T], of *T) (list []Setting) {
	for _, k := range fields {
		if value := dumpValue(k.field(of)); value != `""` && value != "[]" {
			list = append(list, Setting{Key: k.path, Value: value, File: k.isFilePath})
		}
	}
	return list
}

// YAML writes the settings as a configuration file.
func (p Portable) YAML() string {
	var order []string
	sections := map[string]string{}
	// add appends a key to the text of its top-level section, indenting it if it is nested.
	add := func(path, value string) {
		section, name, nested := strings.Cut(path, ".")
		if _, known := sections[section]; !known {
			order = append(order, section)
		}
		if nested {
			value = "\n  " + name + ":" + strings.ReplaceAll(value, "\n", "\n  ")
		}
		sections[section] += value
	}
	for _, s := range p.Keys {
		add(s.Key, " "+s.Value)
	}
	for _, path := range []string{sourcesPath, inputsPath, sharePath} {
		var b strings.Builder
		for _, entry := range p.Lists[path] {
			dash := "- "
			for _, s := range entry {
				fmt.Fprintf(&b, "\n  %s%s: %s", dash, s.Key, s.Value)
				dash = "  "
			}
		}
		if b.Len() > 0 {
			add(path, b.String())
		}
	}
	var b strings.Builder
	for _, section := range order {
		b.WriteString(section + ":" + sections[section] + "\n")
	}
	return b.String() + p.Zones
}
