package gbt

import (
	"maps"
	"strings"

	"fengsui/analyze/intel/threat"
)

// WriteLegacy is like Write, but uses the fields that earlier releases wrote, which do not conform to the standard.
//
// The standard defines eight kinds of component, such as indicators and observations. The document's outer object, the
// envelope, has a list for each kind. Relationships between components go into the list "relations", and all other
// objects go unchanged into "extensions".
func WriteLegacy(c *threat.Collection) any {
	lists := map[string][]threat.Object{}
	for _, o := range c.Objects {
		list, out := "extensions", o
		source := c.Get(o.Text("source_ref"))
		target := c.Get(o.Text("target_ref"))
		if kind := componentOf(o); kind != nil {
			list, out = kind.list, writeLegacyComponent(o)
			out.Set("handling", c.TLP(o))
		} else if o.Type() == "relationship" && componentOf(source) != nil && componentOf(target) != nil {
			extension := maps.Clone(o)
			delete(extension, "source_ref")
			delete(extension, "target_ref")
			list = "relations"
			out = threat.Object{
				"source_idref": legacyID(source),
				"target_idref": legacyID(target),
				"relationship": o.Text("relationship_type"),
				"extension":    extension,
			}
		}
		lists[list] = append(lists[list], out)
	}
	return wrapLists(lists)
}

func legacyID(o threat.Object) string {
	return componentOf(o).name + "-" + strings.ToLower(strings.ReplaceAll(threat.UUID(o.ID()), "-", ""))
}

// writeLegacyComponent converts a STIX object to a component. The component's "extension" member starts as a copy of the
// object. A property is deleted from that copy if the standard's fields reproduce it exactly.
func writeLegacyComponent(o threat.Object) threat.Object {
	extension := maps.Clone(o)
	delete(extension, "spec_version")
	out := threat.Object{"id": legacyID(o), "version": "1.0", "extension": extension}
	// sharedFields pairs fields of the standard with STIX properties. A field's shape is the type of its value.
	for _, f := range sharedFields {
		// A field has several accepted names, separated by "|", of which the first is written.
		name, _, _ := strings.Cut(f.names, "|")
		if value := f.valueIn(o); value != nil {
			out[name] = value
			f.dropIfEqual(extension, value)
		}
	}
	if o.Bool("revoked") {
		out["revoked"] = true
	}
	// The values in an indicator's pattern become the component's indicator expression.
	if all, _ := o.Observables(); all != nil {
		out[indicatorExpressionKey] = all
		if threat.AnyOf(all...) == o.Text("pattern") {
			delete(extension, "pattern")
		}
	}
	// The member "object" of an observation lists groups of tests on values. A STIX observable, such as an address,
	// becomes one group with one equality test. Otherwise the STIX object may have been imported by Read, which keeps
	// the members that it does not interpret in a custom property. Restore "object" from there.
	if x, ok := threat.ParseObservable(o.Type(), o.Text("value")); ok {
		out["object"] = []threat.Object{
			{
				"relationship": "or",
				"value":        []threat.Object{{"constraint": "equal", "object_type": x.Kind, "value": x.Value}},
			},
		}
	} else if kept, ok := o[customPrefix+"fields"].(map[string]any); ok {
		if object, ok := kept["object"].([]any); ok {
			out["object"] = object
		}
	}
	return out
}
