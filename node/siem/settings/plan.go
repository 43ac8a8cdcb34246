package settings

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/node/api"
	"fengsui/node/config"
)

// state holds the configuration file, the settings that were stored through the API, and the sources and inputs derived
// from both. It is immutable.
type state struct {
	file            *config.Config
	config          *config.Config // file, with issuedKeys applied
	issuedKeys      config.IssuedKeys
	stored          stored
	sources, inputs []item
}

// Kinds of items, as named in messages.
const (
	kindSource = "source"
	kindInput  = "input"
)

// item is a source, which captures packets, or an input, which receives logs. origin shows whether it was defined in
// the configuration file, by a policy or through the API. values holds its settings as keys and values. Their parsed
// form is in source or in input, depending on kind.
type item struct {
	kind, name, origin string
	policy             string // for the origin api.OriginPolicy
	values             config.Values
	source             config.Capture
	input              config.Input
	fingerprint        string // changes when the item must be reopened
	disabledErr        error  // why a stored item does not run
}

func (it item) isSource() bool { return it.kind == kindSource }
func (it item) label() string  { return it.kind + " " + it.name }

func (it item) sameConfig(other item) bool {
	return it.kind == other.kind && it.fingerprint == other.fingerprint
}

// toAPI converts the item for the API. The state of an enabled item is "starting" until the caller replaces it with the
// live status.
func (it item) toAPI() api.CollectorItem {
	c := api.CollectorItem{Name: it.name, Origin: it.origin, Policy: it.policy, Settings: it.values, State: "starting"}
	if it.disabledErr != nil {
		c.State = "unused"
		c.Error = it.disabledErr.Error()
	}
	return c
}

func (s *state) enabledItems() []item {
	return slices.DeleteFunc(slices.Concat(s.sources, s.inputs), func(it item) bool { return it.disabledErr != nil })
}

func sourceItem(origin string, c config.Capture) item {
	return item{
		kind:        kindSource,
		name:        c.Name,
		origin:      origin,
		values:      c.Values(),
		source:      c,
		fingerprint: fmt.Sprintf("%#v", c),
	}
}

func inputItem(origin string, in config.Input) item {
	it := item{kind: kindInput, name: in.Name, origin: origin, values: in.Values(), input: in}
	// The fingerprint includes modification times, so that a new token or certificate file reopens the input.
	modTimes := map[string]int64{}
	for key, path := range in.Files() {
		if info, err := os.Stat(path); err == nil {
			modTimes[key] = info.ModTime().UnixNano()
		}
	}
	it.fingerprint = fmt.Sprintf("%#v %v", it.values, modTimes)
	return it
}

// buildState merges the configuration file, the policies and the stored settings, in this order. An item that conflicts
// with an earlier one is disabled.
func (m *Manager) buildState(file *config.Config, s stored) *state {
	out := &state{file: file, stored: s}
	out.config, _ = file.WithIssued(s.collectSitePeriods())
	out.config, out.issuedKeys = out.config.WithIssued(s.collectIssuedKeys())
	for _, c := range file.Capture {
		out.sources = append(out.sources, sourceItem(api.OriginFile, c))
	}
	for _, in := range file.Inputs {
		out.inputs = append(out.inputs, inputItem(api.OriginFile, in))
	}
	for _, p := range s.inForce {
		for _, values := range p.Sources {
			it := storedSource(entry{Name: values.Text("name"), Settings: values}, out.sources)
			out.sources = append(out.sources, it.issuedBy(p.Policy))
		}
		for _, values := range p.Inputs {
			it := m.storedInput(file, entry{Name: values.Text("name"), Settings: values, Confined: true}, out.inputs)
			out.inputs = append(out.inputs, it.issuedBy(p.Policy))
		}
	}
	for _, e := range s.Sources {
		out.sources = append(out.sources, storedSource(e, out.sources))
	}
	for _, e := range s.Inputs {
		out.inputs = append(out.inputs, m.storedInput(file, e, out.inputs))
	}
	return out
}

func (it item) issuedBy(policy string) item {
	it.origin = api.OriginPolicy
	it.policy = policy
	return it
}

// storedSource is like storedInput, for a source.
func storedSource(e entry, earlier []item) item {
	c, err := config.ParseInterface(e.Settings)
	if err != nil {
		return item{kind: kindSource, name: e.Name, origin: api.OriginAPI, values: e.Settings, disabledErr: err}
	}
	it := sourceItem(api.OriginAPI, c)
	it.disabledErr = checkConflict(earlier, it)
	return it
}

// storedInput builds the item for an input that was set through the API. The item is disabled if it is invalid or
// conflicts with an item in earlier.
func (m *Manager) storedInput(file *config.Config, e entry, earlier []item) item {
	in, err := config.ParseInput(e.Settings, m.dir, transports.All())
	if err != nil {
		return item{kind: kindInput, name: e.Name, origin: api.OriginAPI, values: e.Settings, disabledErr: err}
	}
	it := inputItem(api.OriginAPI, in)
	// Confined marks an input that was created over the network. If such an input reads local files (it is confinable),
	// restrict it to the paths that the configuration file allows for remote users. Those paths join the fingerprint,
	// so that changing them reopens the input.
	if files, ok := in.Run.(confinable); ok && e.Confined {
		files.Confine(remoteScope(file))
		it.fingerprint += fmt.Sprint(remoteScope(file))
	}
	it.disabledErr = checkConflict(earlier, it)
	if it.disabledErr != nil {
		return it
	}
	switch {
	case file.Store.Off:
		it.disabledErr = errors.New("this node keeps no logs: store.off is set in the configuration file")
	case m.hooks.CheckInput != nil:
		it.disabledErr = m.hooks.CheckInput(in)
	}
	return it
}

// checkConflict returns an error if the item conflicts with an enabled item in earlier.
func checkConflict(earlier []item, it item) error {
	for _, other := range earlier {
		if other.disabledErr != nil {
			continue
		}
		where := other.label()
		if other.origin == api.OriginFile {
			where += " of the configuration file"
		}
		if other.policy != "" {
			where += " (" + other.policy + ")"
		}
		switch {
		case it.isSource() && other.source.Interface == it.source.Interface:
			return fmt.Errorf("interface %s is already captured by %s", it.source.Interface, where)
		case other.name == it.name:
			return fmt.Errorf("the name is taken by %s", where)
		case it.input.Type == "agent" && other.input.Type == "agent":
			return fmt.Errorf("a node has one input of type agent, and that is %s", where)
		}
	}
	return nil
}

// homeNet returns the home networks in the syntax of the rule variable HOME_NET.
func (s *state) homeNet() string {
	if home := s.homeNetworks(); home.Origin == api.OriginAPI || home.Origin == api.OriginPolicy {
		return "[" + strings.Join(home.Networks, ",") + "]"
	}
	return s.file.HomeNet
}

// homeNetworks returns the home networks and their origin. The configuration file takes precedence over the API.
func (s *state) homeNetworks() api.HomeNetworks {
	text, setAsVariable := s.file.Vars["HOME_NET"]
	if !setAsVariable {
		text = s.file.HomeNet
	}
	out := api.HomeNetworks{Networks: []string{text}, Origin: api.OriginDefault}
	// Split a flat list such as [a,b] into its networks. A nested list stays one text.
	if inner := strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"); !strings.ContainsAny(inner, "[]") {
		out.Networks = strings.Split(inner, ",")
	}
	// The file can set the home networks as the rule variable HOME_NET or as capture.home_net. Any value other than
	// the default also counts as set there.
	setInFile := setAsVariable || s.file.IsSet("capture.home_net") || text != config.Default().HomeNet
	issued := slices.IndexFunc(s.stored.inForce, func(p Issued) bool { return p.HomeNetworks != nil })
	switch {
	case setInFile:
		out.Origin = api.OriginFile
	case issued >= 0:
		out.Networks = s.stored.inForce[issued].HomeNetworks
		out.Origin = api.OriginPolicy
	case len(s.stored.HomeNetworks) > 0:
		out.Networks = s.stored.HomeNetworks
		out.Origin = api.OriginAPI
	}
	return out
}

// evidence returns whether the packets around alerts are kept, and the origin of that setting. The configuration file
// takes precedence over the API.
func (s *state) evidence() api.EvidenceSetting {
	issued := slices.IndexFunc(s.stored.inForce, func(p Issued) bool { return p.Evidence != nil })
	switch {
	case s.file.Evidence.Dir != "":
		return api.EvidenceSetting{Keep: true, Origin: api.OriginFile}
	case issued >= 0:
		return api.EvidenceSetting{Keep: *s.stored.inForce[issued].Evidence, Origin: api.OriginPolicy}
	case s.stored.Evidence != nil:
		return api.EvidenceSetting{Keep: *s.stored.Evidence, Origin: api.OriginAPI}
	}
	return api.EvidenceSetting{Keep: true, Origin: api.OriginDefault}
}
