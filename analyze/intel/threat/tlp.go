package threat

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/document"
)

// marking is a TLP label and the id of a standard STIX marking definition for it.
type marking struct{ label, id string }

// tlpMarkings are the markings of the Traffic Light Protocol (TLP), versions 1 and 2, with the ids that OASIS assigned.
// The strictest is last.
var tlpMarkings = []marking{
	{"tlp:clear", "marking-definition--94868c89-83c2-464b-929b-a1a8aa3c8487"},
	{"tlp:white", "marking-definition--613f2e26-407d-48c7-9eca-b8e91df99dc9"},
	{"tlp:green", "marking-definition--34098fce-860f-48ae-8e50-ebd3cc5e41da"},
	{"tlp:green", "marking-definition--bab4a63c-aed9-4cf5-a766-dfca5abac2bb"},
	{"tlp:amber", "marking-definition--f88d31f6-486f-44da-b317-01333bde0b82"},
	{"tlp:amber", "marking-definition--55d920b0-5e8b-4f79-9ee9-91f868d9b421"},
	{"tlp:amber+strict", "marking-definition--939a9414-2ddd-4d32-a0cd-375ea402b003"},
	{"tlp:red", "marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"},
	{"tlp:red", "marking-definition--e828b379-4e03-4974-9ac4-e53a884c97c1"},
}

// Label adds a label. A TLP label such as "tlp:amber" is added as the corresponding marking instead.
func (o Object) Label(label string) {
	for _, l := range tlpMarkings {
		if strings.EqualFold(label, l.label) {
			o.Append("object_marking_refs", l.id)
			return
		}
	}
	if label != "" {
		o.Append("labels", label)
	}
}

// TLP returns the strictest TLP label on an object or on any part of it, or "" if there is none.
//
// It considers STIX markings, which an object refers to by ID. It also considers marks, which are sharing restrictions
// in free text. These can occur in the object's labels, and in its tlp and x_tlp properties. A restriction that is not
// recognized counts as Red, which forbids sharing.
func (c *Collection) TLP(o Object) string {
	tlp, _ := c.strictestMark(o)
	return tlp
}

// strictestMark is like TLP, but also returns the text or id that determined the result.
func (c *Collection) strictestMark(o Object) (tlp, decidedBy string) {
	// consider makes candidate the result if it is stricter than the label found so far.
	consider := func(candidate, text string) {
		if Stricter(tlp, candidate) != tlp {
			tlp, decidedBy = candidate, text
		}
	}
	// Accept a single string in place of a list, here and for the labels below.
	refs := append(o.Texts("object_marking_refs"), o.Text("object_marking_refs"))
	for _, part := range listItems[map[string]any](o["granular_markings"]) {
		refs = append(refs, Object(part).Text("marking_ref"))
	}
	undefinedID := ""
	for _, id := range refs {
		if i := slices.IndexFunc(tlpMarkings, func(m marking) bool { return strings.EqualFold(m.id, id) }); i >= 0 {
			consider(tlpMarkings[i].label, id)
		} else if definition := c.Get(id); definition != nil {
			consider(tlpOfDefinition(definition), id)
		} else if candidate := MarkOfTag(id); candidate != "" { // a name in place of an id
			consider(candidate, id)
		} else {
			undefinedID = cmp.Or(undefinedID, id)
		}
	}
	// MarkOfTag returns "" for a label that is not about sharing.
	for _, tag := range append(o.Texts("labels"), o.Text("labels")) {
		if tag != "" {
			consider(MarkOfTag(tag), tag)
		}
	}
	// These properties can only be about sharing, so ParseMark returns Red for any text that it does not recognize.
	for _, key := range []string{"tlp", "x_tlp"} {
		if text := o.Text(key); text != "" {
			candidate, _ := ParseMark(text)
			consider(candidate, text)
		}
	}
	// A reference to a marking whose definition is missing makes the object Red, but only if the object has no TLP
	// label. If it has one, the missing definition is assumed to be a copyright notice, because TAXII servers send such
	// a definition only once.
	if tlp == "" && undefinedID != "" {
		return Red, undefinedID
	}
	return tlp, decidedBy
}

// tlpOfDefinition returns the TLP label of a marking definition, or "" if it does not restrict sharing. Some feeds
// define the TLP markings again under their own IDs. A definition with a free-text statement restricts sharing only if
// the statement or the name says so.
func tlpOfDefinition(marking Object) string {
	definition, _ := marking["definition"].(map[string]any)
	name := marking.Text("name")
	statement := Object(definition).Text("statement")
	switch tlp := Object(definition).Text("tlp"); {
	case tlp != "":
		label, _ := ParseMark(tlp)
		return label
	case statement != "":
		return Stricter(MarkOfTag(statement), MarkOfTag(name))
	case strings.HasPrefix(strings.ToLower(name), "pap:"):
		// The Permissible Actions Protocol (PAP) restricts actions on a value, not its sharing.
		return ""
	}
	return cmp.Or(MarkOfTag(name), Red)
}

// Mark adds the standard STIX marking for the label tlp, so that other programs honour the label too. text is the text
// from which the label was derived. If the label is Red although text does not say TLP:RED, Mark records that
// interpretation in losses, the list of import problems.
func (o Object) Mark(tlp, text string, losses *document.Losses) {
	if tlp == "" {
		return
	}
	alreadyMarked := slices.ContainsFunc(tlpMarkings, func(m marking) bool {
		return m.label == tlp && slices.Contains(o.Texts("object_marking_refs"), m.id)
	})
	if alreadyMarked {
		return
	}
	o.Label(tlp)
	if tlp != Red {
		return
	}
	// Compare only the letters of text, in lower case and without a leading "tlp".
	textSaysRed := tlpByName[strings.TrimPrefix(lowerLetters(text), "tlp")] == Red
	if !textSaysRed {
		losses.Add("sharing mark", "forbids sharing or is not understood: taken as TLP:RED", text)
	}
}

// AddStandardMarks calls Mark for each indicator whose sharing is restricted by a tag, a custom marking or an undefined
// marking.
func (c *Collection) AddStandardMarks(objects []Object, losses *document.Losses) {
	for _, o := range objects {
		if o.Type() != "indicator" {
			continue
		}
		// Only labels stricter than amber are added, and only if they do not already come from a standard marking.
		tlp, decidedBy := c.strictestMark(o)
		stricterThanAmber := tlpRank(tlp) > tlpRank("tlp:amber")
		if stricterThanAmber && !slices.Contains(tlpMarkings, marking{label: tlp, id: decidedBy}) {
			o.Mark(tlp, decidedBy, losses)
		}
	}
}
