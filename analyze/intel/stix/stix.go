package stix

import (
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// Is reports whether a JSON document is STIX: an envelope with objects, a bundle, or a single object, whose ID has the
// form type--UUID.
func Is(root *document.Node) bool {
	return root.Has("objects") || root.Peek("type") == "bundle" ||
		strings.HasPrefix(root.Peek("id"), root.Peek("type")+"--")
}

// Read adds a document's objects to c, and records in losses the data that it cannot import.
func Read(root *document.Node, c *threat.Collection, losses *document.Losses) {
	// The path "." selects the root itself or, if it is a list, its elements.
	for _, top := range root.All(".") {
		objects := []*document.Node{top}
		if kind := top.Peek("type"); kind == "bundle" || kind == "" && top.Has("objects") {
			// Ignore these three members without reporting them as lost.
			top.Skip("type|id|spec_version")
			// This is one page of a longer TAXII response. Record that the collection is incomplete.
			if top.Bool("more") {
				c.Skip(losses, "objects", "the server has more than this page", "")
			}
			objects = top.All("objects")
		}
		for _, n := range objects {
			o, _ := n.Value().(map[string]any) // any other value has no id, which Add records as a loss
			upgradeBenignLabel(o)
			c.Add(o, losses)
		}
	}
}

// upgradeBenignLabel converts the STIX 2.0 label "benign" to the indicator type of 2.1, so that a harmless value raises
// no alerts. Objects of 2.0 have no spec_version.
func upgradeBenignLabel(o threat.Object) {
	if o.Type() == "indicator" && o.Text("spec_version") != "2.1" && o["indicator_types"] == nil &&
		slices.Contains(o.Texts("labels"), "benign") {
		o.Append("indicator_types", "benign")
	}
}

// Write makes a bundle, ready for encoding/json.
func Write(c *threat.Collection) any {
	var ids strings.Builder
	for _, o := range c.Objects {
		ids.WriteString(o.ID())
	}
	return struct {
		Type    string          `json:"type"`
		ID      string          `json:"id"`
		Objects []threat.Object `json:"objects,omitempty"`
	}{"bundle", threat.ID("bundle", ids.String()), c.Objects}
}
