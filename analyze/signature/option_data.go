package signature

import (
	"fmt"
	"path/filepath"
	"strings"

	"fengsui/analyze/signature/dataset"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/number"
	"fengsui/analyze/signature/rule"
)

func dataKeywords() map[string]keyword {
	return map[string]keyword{
		"dataset": {value: valueNeeded, parse: optDataset},
		"datarep": {value: valueNeeded, parse: optDatarep},
		"entropy": {value: valueNeeded, parse: optEntropy},
	}
}

// datasetSpec holds a rule's options for its data set, a named set of values that rules can test and change.
//
// load, save and state are file names. The set is initialized from load, and written to save. state names one file that
// serves both purposes. valueKey and arrayKey locate the values in a JSON file. scored means that each value has a
// reputation score, as datarep requires.
type datasetSpec struct {
	name, kind                 string
	load, save, state          string
	format, valueKey, arrayKey string
	memoryCap                  int
	scored, matchSubdomains    bool
}

// parseDatasetOptions parses the options of a dataset or datarep keyword. Each is a name and a value, such as "type
// string" or "load file". The first argument of errorAt is the offset of the error in the keyword's value.
func parseDatasetOptions(words []string) (spec datasetSpec, err error) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, " ")
		value = strings.TrimSpace(value)
		switch name {
		case "type":
			if _, ok := dataset.ParseKind(value); !ok {
				return spec, errorAt(0, "type %q is not string, md5, sha256, ipv4 or ip", value)
			}
			spec.kind = value
		case "load":
			spec.load = value
		case "save":
			spec.save = value
		case "state":
			spec.state = value
		case "format":
			switch value {
			case "csv", "json", "jsonline", "ndjson":
				spec.format = value
			default:
				return spec, errorAt(0, "format %q is not csv, json or jsonline", value)
			}
		case "match":
			if value != "subdomain" {
				return spec, errorAt(0, "match %q is not subdomain", value)
			}
			spec.matchSubdomains = true
		case "value_key":
			spec.valueKey = value
		case "array_key":
			spec.arrayKey = value
		case "memcap":
			// number.Parse reads a condition on numbers, here up to 1<<40. memcap is a plain size, so only the
			// condition's number is used.
			cond, err := number.Parse(value, 1<<40)
			if err != nil {
				return spec, errorAt(0, "memcap %q is no number of bytes", value)
			}
			spec.memoryCap = int(cond.Number())
		case "hashsize", "enrichment_key", "context_key", "remove_key":
			// These options are accepted and ignored. hashsize would set the size of the hash table, which rules may
			// not choose. The others only affect logging.
		default:
			return spec, errorAt(0, "%q is not known", name)
		}
	}
	switch {
	case spec.state != "" && (spec.load != "" || spec.save != ""):
		return spec, errorAt(0, "state excludes load and save")
	case (spec.format == "json" || spec.format == "jsonline" || spec.format == "ndjson") && spec.valueKey == "":
		return spec, errorAt(0, "format %s needs value_key", spec.format)
	}
	for _, name := range []string{spec.save, spec.state} {
		if name != "" && !filepath.IsLocal(name) {
			return spec, errorAt(0, "%q is outside the folder of states", name)
		}
	}
	return spec, nil
}

// openDataset finds or loads the named data set. A set that is only loaded from a file is read again whenever the rules
// are reloaded. Any other set keeps its contents across a reload.
func (b *builder) openDataset(spec datasetSpec) (*dataset.Set, error) {
	if spec.name == "" {
		return nil, errorAt(0, "data set has no name")
	}
	// b.c is the current compilation of the rules. b.c.datasets holds the sets that it has opened, and b.c.names holds
	// those that survive reloads.
	existing := b.c.datasets[spec.name]
	isLoadOnly := spec.load != "" && spec.save == ""
	if existing == nil && !isLoadOnly {
		existing = b.c.names.dataset(spec.name)
	}
	if existing != nil {
		if spec.kind != "" && spec.kind != existing.Kind.String() {
			return nil, errorAt(0, "data set %s has the type %s elsewhere", spec.name, existing.Kind)
		}
		b.c.datasets[spec.name] = existing
		return existing, nil
	}
	if spec.kind == "" {
		return nil, errorAt(0, "data set %s has no type", spec.name)
	}
	kind, _ := dataset.ParseKind(spec.kind)
	set := dataset.New(spec.name, kind, spec.memoryCap)
	// At most one of save and state is set, so the concatenation is the name of the file to save to, if any.
	set.Save = spec.save + spec.state
	if spec.load != "" {
		if b.c.opt.ReadFile == nil {
			return nil, errorAt(0, "files named in rules cannot be read here")
		}
		text, err := b.c.opt.ReadFile(b.out.File, spec.load)
		if err == nil {
			err = loadDataset(set, string(text), spec)
		}
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", spec.load, err)
		}
	}
	if spec.state != "" && b.c.opt.ReadState != nil {
		text, err := b.c.opt.ReadState(spec.state)
		if err == nil {
			err = loadDataset(set, string(text), spec)
		}
		if err != nil {
			return nil, fmt.Errorf("state %s: %w", spec.state, err)
		}
	}
	b.c.datasets[spec.name] = set
	if !isLoadOnly {
		b.c.names.keepDataset(set)
	}
	return set, nil
}

func loadDataset(set *dataset.Set, text string, spec datasetSpec) error {
	switch spec.format {
	case "json":
		return set.LoadJSON(text, spec.valueKey, spec.arrayKey, false) // one JSON document
	case "jsonline", "ndjson":
		return set.LoadJSON(text, spec.valueKey, "", true) // one JSON object on each line
	}
	return set.Load(text, spec.scored)
}

// optDataset reads dataset:command,name[,type …][,load …]. The command is applied to the current sticky buffer. isset
// and isnotset test membership. set and unset change the set, and match only if it has changed.
func optDataset(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 2 {
		return errorAt(0, "want dataset:command,name[,type …][,load …]")
	}
	if b.currentList.buffer == nil {
		return errorAt(0, "dataset needs a sticky buffer before it")
	}
	spec, err := parseDatasetOptions(parts[2:])
	if err != nil {
		return err
	}
	command := parts[0]
	spec.name = parts[1]
	switch command {
	case "isset", "isnotset", "set", "unset":
	default:
		return errorAt(0, "%q is not isset, isnotset, set or unset", command)
	}
	set, err := b.openDataset(spec)
	if err != nil {
		return err
	}
	wantMember := command == "isset"
	if spec.matchSubdomains {
		isLookup := command == "isset" || command == "isnotset"
		if set.Kind != dataset.String || !isLookup {
			return errorAt(0, "match subdomain needs isset or isnotset, and type string")
		}
		test := func(data []byte) bool { return set.HasDomain(data) == wantMember }
		b.addStep(&inspect.Check{Test: test}, false /* relative */)
		return nil
	}
	b.addStep(&inspect.Check{Test: func(data []byte) bool {
		switch command {
		case "set":
			return set.Add(data)
		case "unset":
			return set.Remove(data)
		}
		_, isMember := set.Has(data)
		// Data that is not valid for the set's type matches neither isset nor isnotset.
		return set.IsValidValue(data) && isMember == wantMember
	}}, false /* relative */)
	return nil
}

// optDatarep reads datarep:name,operator,score[,type …][,load …]. It matches if the current sticky buffer is in the
// set, with a reputation score that satisfies the comparison.
func optDatarep(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 3 {
		return errorAt(0, "want datarep:name,operator,score[,load file][,type …]")
	}
	if b.currentList.buffer == nil {
		return errorAt(0, "datarep needs a sticky buffer before it")
	}
	// The operator and the score together form a condition such as ">200". The largest score is 65535.
	cond, err := number.Parse(parts[1]+parts[2], 65535)
	if err != nil {
		return err
	}
	spec, err := parseDatasetOptions(parts[3:])
	if err != nil {
		return err
	}
	if spec.matchSubdomains {
		return errorAt(0, "match subdomain is for dataset, not datarep")
	}
	spec.name = parts[0]
	spec.scored = true
	set, err := b.openDataset(spec)
	if err != nil {
		return err
	}
	b.addStep(&inspect.Check{Test: func(data []byte) bool {
		score, ok := set.Has(data)
		return ok && cond.Match(uint64(score))
	}}, false /* relative */)
	return nil
}
