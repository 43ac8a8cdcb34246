package config

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/zone"
)

// keyPaths returns the paths of the given keys.
func keyPaths[T any](fields []key[T]) []string {
	out := make([]string, len(fields))
	for i, k := range fields {
		out[i] = k.path
	}
	return out
}

// readSources reads the list of capture sources.
func (r *reader) readSources(n ast.Node) {
	if n == nil || n.Type() == ast.NullType {
		return
	}
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		r.addProblem(n, sourcesPath, "is "+kindOf(n)+", want a list",
			"start each source with a dash, such as `- interface: eth1`")
		return
	}
	fields := sourceKeys()
	for i, item := range list.Values {
		path := fmt.Sprintf("%s[%d]", sourcesPath, i)
		values, ok := r.mapping(item, path)
		if !ok {
			continue
		}
		s := Capture{Speed: 1, Repeat: 1, Promiscuous: true}
		for _, v := range values {
			name, ok := r.keyName(v, path+".")
			if !ok {
				continue
			}
			j := slices.IndexFunc(fields, func(k key[Capture]) bool { return k.path == name })
			if j < 0 {
				r.addUnknownKey(v.Key, path+"."+name, keyPaths(fields))
				continue
			}
			setField(r, fields[j], path+"."+name, &s, v.Value)
		}
		// r.seen holds the path of every key that the file has given so far.
		_, hasPcap := r.seen[path+".pcap"]
		_, hasInterface := r.seen[path+".interface"]
		hasOneKind := hasPcap != hasInterface
		if !hasOneKind {
			r.addProblem(item, path, "wants exactly one of pcap and interface", "")
		}
		// Report the keys that apply only to the other kind of source.
		otherKindKeys := []string{"workers", "snaplen", "ring", "promiscuous"}
		otherKind := "interface"
		thisKind := "pcap"
		if hasInterface {
			otherKindKeys = []string{"speed", "repeat"}
			otherKind = "pcap"
			thisKind = "interface"
		}
		for _, name := range otherKindKeys {
			if _, given := r.seen[path+"."+name]; given && hasOneKind {
				r.addProblem(item, path+"."+name, "belongs to "+otherKind+", not to "+thisKind, "remove it")
			}
		}
		if s.Name == "" {
			s.Name = cmp.Or(s.Interface, filepath.Base(s.Pcap))
		}
		r.config.Capture = append(r.config.Capture, s)
	}
}

// readZones reads the list of zones.
func (r *reader) readZones(n ast.Node) {
	if n == nil || n.Type() == ast.NullType {
		return
	}
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		r.addProblem(n, zonesPath, "is "+kindOf(n)+", want a list",
			"start each zone with a dash, such as `- name: office`")
		return
	}
	fields := zoneKeys()
	problemsBefore := len(r.problems)
	var zones []zone.Zone
	for i, item := range list.Values {
		path := fmt.Sprintf("%s[%d]", zonesPath, i)
		values, ok := r.mapping(item, path)
		if !ok {
			continue
		}
		var e zoneEntry
		for _, v := range values {
			name, ok := r.keyName(v, path+".")
			if !ok {
				continue
			}
			j := slices.IndexFunc(fields, func(k key[zoneEntry]) bool { return k.path == name })
			if j < 0 {
				r.addUnknownKey(v.Key, path+"."+name, keyPaths(fields))
				continue
			}
			setField(r, fields[j], path+"."+name, &e, v.Value)
		}
		for _, k := range fields {
			if _, given := r.seen[path+"."+k.path]; !given {
				r.addProblem(item, path, k.path+" is not given", "")
			}
		}
		z := zone.Zone{Name: e.name}
		z.Kind, _ = zone.ParseKind(e.kind) // an invalid kind was already reported
		for _, m := range e.members {
			z.AddMember(m) // an invalid member was already reported
		}
		zones = append(zones, z)
		// Each zone is checked together with the earlier ones, so that a conflict is reported at the zone that
		// introduces it. After the first problem among the zones, the check is skipped, because it would report that
		// problem again.
		if len(r.problems) == problemsBefore {
			if _, err := zone.New(zones); err != nil {
				r.addProblem(item, path, err.Error(), "")
			}
		}
	}
	r.config.Zones = zones
}
