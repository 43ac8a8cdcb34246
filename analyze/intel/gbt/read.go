package gbt

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// node is a parsed JSON value. Its methods take paths, in which "|" separates alternatives, "/" descends, "*" matches
// any name and "." is the node itself. Text and Skip mark a value as read, and Peek does not.
type node = document.Node

const (
	idPaths          = "id|标识号|标识"
	sharingMarkPaths = "handling|handling/*|tlp|密级|共享范围"
)

// Is reports whether a JSON document follows GB/T 36643, the Chinese standard for threat intelligence. Such a document
// declares that standard, or holds a component (see walk) with an id or an indicator expression.
func Is(root *node) bool {
	found := strings.Contains(root.Peek("standard"), "36643")
	// One component with an id or an indicator expression is enough.
	walk(root, nil, func(n *node, _ *component, _ *node) { found = found || n.Has(idPaths+"|"+indicatorExpressionKey) })
	return found
}

// walk calls visit for each component at and below n. A component is an object of one of the standard's eight kinds,
// such as an indicator or an observation. The type component describes such a kind. parent is the node of the enclosing
// component, or nil.
func walk(n, parent *node, visit func(n *node, kind *component, parent *node)) {
	// If n is a list, this loops over its elements. Otherwise it runs once, for n itself.
	for _, member := range n.All(".") {
		enclosing := parent
		if kind := recognize(member); kind != nil {
			visit(member, kind, parent)
			enclosing = member
		}
		for _, child := range member.Children() {
			// Extensions, relations and an observation's "object" hold no components. Other functions read them.
			if len(child.Children()) > 0 && !document.NameMatches(child.Name, "extension|extensions|relations|object") {
				walk(child, enclosing, visit)
			}
		}
	}
}

// These capture the component's name in an id. The first allows a name of several words, as in "threat-actor--0a1b2c"
// or "example:indicator-0a1b2c". The second allows any ending, as in "ttp-phishing".
var idPrefixes = []*lazyregexp.Regexp{
	lazyregexp.New(`^(?:[\w.-]+:)?([A-Za-z_-]+?)-+[0-9a-fA-F-]+$`),
	lazyregexp.New(`^(?:[\w.-]+:)?([A-Za-z]+)-`),
}

// recognize returns the kind of component that n is, or nil. The kind comes from the prefix of n's id. Failing that, it
// comes from n's key in its parent, provided that n has a field that is typical of a component. Failing that too, it
// comes from n's fields, provided that n has the two that the standard requires.
func recognize(n *node) *component {
	if len(n.Children()) < 2 { // a node with fewer fields is at most a reference
		return nil
	}
	for _, prefix := range idPrefixes {
		if m := prefix.FindStringSubmatch(n.Peek(idPaths)); m != nil && componentNamed(m[1]) != nil {
			return componentNamed(m[1])
		}
	}
	if kind := componentNamed(n.Name); kind != nil && n.Has(idPaths+"|title|名称|value|object|"+indicatorExpressionKey) {
		return kind
	}
	if !n.Has("id") || !n.Has("version") {
		return nil
	}
	for i := range components {
		if n.Has(components[i].telltales) {
			return &components[i]
		}
	}
	return nil
}

// entry is a component that is being converted to the model, which is the STIX-like representation of package threat.
type entry struct {
	node        *node
	object      threat.Object
	observables []threat.Observable
	mentions    []string // the ids of the components inside it, and texts that may be ids
	idref       string   // the id of the component that this one stands for
	inherited   bool     // an indicator has taken its observables
}

// Read adds a document's components to c. It records in losses the data that it cannot import.
func Read(root *node, c *threat.Collection, losses *document.Losses) {
	root.Skip("standard|version")
	var entries []*entry
	byID := map[string]*entry{}
	byNode := map[*node]*entry{}
	// Write derives an observation from the pattern of each indicator. It adds nothing to that pattern.
	derived := map[string]bool{}
	for _, n := range root.All("indicators") {
		if n.Has("observable") && n.Peek("extension/pattern") != "" {
			derived[n.Peek("observable")] = true
		}
	}
	walk(root, nil, func(n *node, kind *component, parent *node) {
		if derived[n.Peek("id")] && !n.Has("extension") {
			n.Skip(".")
			return
		}
		e := readComponent(n, kind, c, losses)
		id := cmp.Or(n.Text(idPaths), e.object.ID())
		entries = append(entries, e)
		byID[id] = e
		byNode[n] = e
		if parent != nil {
			byNode[parent].mentions = append(byNode[parent].mentions, id)
		}
	})
	for _, e := range entries {
		e.addTo(byID, c, losses)
	}
	resolve := func(id string) string {
		if e := byID[id]; e != nil {
			return e.object.ID()
		}
		return id
	}
	for _, n := range root.All("relations") {
		// With an empty first argument, Relate derives the relationship's ID from the other three.
		o := threat.Relate("", resolve(n.Text("source_idref")), n.Text("relationship"), resolve(n.Text("target_idref")))
		maps.Copy(o, embeddedObject(n.First("extension")))
		c.Add(o, losses)
	}
	for _, n := range root.All("extensions") {
		c.Add(embeddedObject(n), losses)
	}
}

// embeddedObject returns the STIX-like object that n holds, or nil if n has no id.
func embeddedObject(n *node) threat.Object {
	if !n.Has("id") {
		return nil
	}
	o, _ := n.Value().(map[string]any)
	return o
}

func readComponent(n *node, kind *component, c *threat.Collection, losses *document.Losses) *entry {
	e := &entry{node: n, idref: n.Peek("idref")}
	// When Write exports an object, it stores the properties that the standard cannot express in the field "extension".
	// If that field is present, its properties override the standard's fields.
	extension := embeddedObject(n.First("extension"))
	id := n.Text(idPaths)
	switch {
	case kind.name == "indicator":
		e.readExpression(c, losses)
	case kind.name == "observation" && extension == nil:
		e.observables = readObservation(n, c, losses)
	}
	// Without an id, the object's ID is derived from its content. The first of kind.types is the default object type.
	content := n.Peek("title|名称") + n.Peek("description|描述") + threat.AnyOf(e.observables...)
	e.object = threat.New(kind.types[0], cmp.Or(id, content))
	o := e.object
	if extension == nil {
		// Keep the original id. customPrefix marks the properties that only this format has.
		o.Set(customPrefix+"id", id)
	}
	// Set ignores an empty value, so without an extension the default type stays.
	o.Set("type", extension.Type())
	// Copy the fields that the standard and the model share. f.names holds the standard's names for a field. propertyOf
	// returns the model's name, which may depend on the object's type, as in "malware_types".
	for _, f := range sharedFields {
		switch property := propertyOf(o, f.property); f.shape {
		case text:
			o.Set(property, n.Text(f.names))
		case texts:
			o.Append(property, n.Texts(f.names)...)
		case timestamp:
			// Take returns the first value that parses, and marks it as read.
			t, _ := document.Take(n, f.names, func(s string) (time.Time, bool) {
				return threat.ParseTime(s, chinatime.Zone())
			})
			o.SetTime(property, t)
		case percent:
			if value, ok := document.Take(n, f.names, threat.ParseConfidence); ok {
				o.SetInt(property, value)
			}
		}
	}
	if n.Bool("revoked") {
		o["revoked"] = true
	}
	if extension == nil {
		// Convert each sharing restriction to a TLP marking.
		for _, mark := range n.Texts(sharingMarkPaths) {
			tlp, _ := threat.ParseMark(mark)
			o.Mark(tlp, mark, losses)
		}
		e.readStagesAndVulnerabilities(kind)
		if kind.name != "indicator" && kind.name != "observation" {
			o["name"] = cmp.Or(o.Text("name"), n.Peek("vulnerability"), id) // the model requires a name
		}
		e.keepUnknownFields()
	} else {
		skipDerivedFields(n, kind)
	}
	maps.Copy(o, extension)
	return e
}

// skipDerivedFields marks as read the fields that Write derives from the extension, or from relationships.
func skipDerivedFields(n *node, kind *component) {
	n.Skip("handling|version|idref|observable")
	for field := range strings.FieldsSeq(kind.fields) {
		n.Skip(field)
	}
	for _, field := range kind.references {
		n.Skip(field)
	}
}

// readStagesAndVulnerabilities converts the two fields that are plain texts in the standard, and objects in the model.
func (e *entry) readStagesAndVulnerabilities(kind *component) {
	var phases, references []any
	if name, _ := kind.findField("kill_chain_phases"); name != "" {
		chain := cmp.Or(e.node.Peek("kill_chains"), "unknown")
		for _, phase := range e.node.Texts(name + "|" + name + "/phase_name|" + name + "/name") {
			phases = append(phases, map[string]any{"kill_chain_name": threat.Truncate(chain), "phase_name": phase})
		}
	}
	if name, _ := kind.findField("vulnerability"); name != "" {
		for _, number := range vulnerabilityNumber.FindAllString(e.node.Prose(name), -1) {
			register, _, _ := strings.Cut(strings.ToLower(number), "-")
			reference := map[string]any{"source_name": register, "external_id": strings.ToUpper(number)}
			references = append(references, reference)
		}
	}
	if phases != nil {
		e.object["kill_chain_phases"] = phases
	}
	if references != nil {
		e.object["external_references"] = references
	}
}

var vulnerabilityNumber = lazyregexp.New(`(?i)\b(?:CVE|CNVD|CNNVD)-\d+-\d+`)

// keepUnknownFields preserves the fields that the model has no property for.
func (e *entry) keepUnknownFields() {
	known := idPaths + "|revoked|" + indicatorExpressionKey
	for _, f := range sharedFields {
		known += "|" + f.names
	}
	rest := map[string]any{}
	for _, child := range e.node.Children() {
		holdsComponent := false
		walk(child, nil, func(*node, *component, *node) { holdsComponent = true })
		if !holdsComponent && !document.NameMatches(child.Name, known) {
			rest[child.Name] = child.Value()
			e.mentions = append(e.mentions, child.Texts(".|idref|id|value")...)
		}
	}
	if len(rest) > 0 {
		e.object[customPrefix+"fields"] = rest
	}
}

// readExpression collects the values that an indicator has in its expression, or directly in its own fields. Any one of
// them is a match. Values that are combined with AND are ignored.
func (e *entry) readExpression(c *threat.Collection, losses *document.Losses) {
	if document.NameMatches(e.node.Peek("operator|"+indicatorExpressionKey+"/operator"), "and") {
		return
	}
	for _, n := range e.node.All(indicatorExpressionKey + "|.") {
		name := n.Text("type|类型")
		value := n.Text("value|值")
		if x, ok := threat.ParseObservable(name, value); ok {
			e.observables = append(e.observables, x)
		} else if value != "" {
			c.Skip(losses, "value of an indicator", reasonInvalidValue, name+" "+value)
		}
	}
}

// maxInheritedValues bounds the values that an indicator takes from observations that another indicator has taken
// already, since many indicators may refer to the same observation.
const maxInheritedValues = 100

// addTo adds the component to c, with relations to those that it mentions. An indicator without values takes those of
// its observations.
func (e *entry) addTo(byID map[string]*entry, c *threat.Collection, losses *document.Losses) {
	o, values := e.object, e.observables
	var others []threat.Object
	for _, id := range slices.Compact(slices.Sorted(slices.Values(e.mentions))) {
		other := byID[id]
		// A component may merely stand for the one that its idref names.
		if other != nil && other.observables == nil && other.idref != "" {
			other = cmp.Or(byID[other.idref], other)
		}
		if other == nil || other == e {
			continue
		}
		others = append(others, other.object)
		// Only an indicator without values of its own inherits, and never from another indicator.
		if o.Type() != "indicator" || e.observables != nil || other.object.Type() == "indicator" {
			continue
		}
		if other.inherited && len(values)+len(other.observables) > maxInheritedValues {
			losses.Add("observation", "has too many values to become an indicator", id)
			continue
		}
		values = append(values, other.observables...)
		other.inherited = true
	}
	// An indicator needs a STIX pattern. Unless it already has one, build a pattern that matches any of the values.
	if o.Type() == "indicator" && o["pattern"] == nil {
		if values == nil {
			losses.Add("indicator", "has no value that is a hit by itself", e.node.Peek(idPaths))
			return
		}
		o["pattern"] = threat.AnyOf(values...)
	}
	if !c.Add(o, losses) {
		return
	}
	for _, other := range others {
		link := threat.Relate("", o.ID(), "related-to", other.ID())
		link["modified"] = o["modified"]
		c.Add(link, losses)
	}
}
