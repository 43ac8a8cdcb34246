package misp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel/threat"
)

// record is a MISP event or a part of one, as a JSON object. It is an alias of threat.Object only to reuse that type's
// methods. In this file, threat.Object always denotes a STIX object.
type record = threat.Object

// Event is the content of a file with one event.
type Event struct {
	Event record `json:"Event"`
}

// Write converts a collection of STIX objects to a value for encoding/json. The value is a single MISP event or, for
// any other number of events, a list in the format of MISP's API responses.
func Write(c *threat.Collection) any {
	events := Events(c)
	if len(events) == 1 {
		return events[0]
	}
	return map[string]any{"response": events}
}

// Feed returns the files of a feed, by name, ready for encoding/json.
func Feed(c *threat.Collection) map[string]any {
	manifest := map[string]record{}
	files := map[string]any{"manifest.json": manifest}
	for _, e := range Events(c) {
		id := e.Event.Text("uuid")
		summary := maps.Clone(e.Event)
		delete(summary, "Attribute")
		delete(summary, "Object")
		manifest[id] = summary
		files[id+".json"] = e
	}
	return files
}

// Events reconstructs the MISP events that c was read from; each had become a STIX report. It puts all other objects
// into one extra event, which is neither published nor shared. A UUID may occur only once in MISP, so an object that
// several events refer to is written only in the first of them.
func Events(c *threat.Collection) []Event {
	w := &writer{collection: c, assigned: map[string]bool{}}
	var reports []threat.Object
	for _, o := range c.Objects {
		// When this package reads a MISP event, it always sets the analysis property on the resulting report.
		if o.Type() == "report" && o[mispPropertyPrefix+"analysis"] != nil {
			reports = append(reports, o)
			w.assigned[o.ID()] = true
		}
	}
	events := []Event{}
	for _, report := range reports {
		events = append(events, w.event(report))
	}
	// Make up a report that refers to all remaining objects. It takes the latest modification time among them, and the
	// name of the last report among them.
	extraReport := threat.Object{}
	for _, o := range c.Objects {
		if !w.assigned[o.ID()] {
			extraReport.Append("object_refs", o.ID())
			if o.Time("modified").After(extraReport.Time("modified")) {
				extraReport["modified"] = o["modified"]
			}
			if o.Type() == "report" {
				extraReport.Set("name", o.Text("name"))
			}
		}
	}
	if ids := extraReport.Texts("object_refs"); ids != nil {
		// threat.ID derives the ID from its arguments, so the same objects always give the same event UUID.
		extraReport["id"] = threat.ID("report", strings.Join(ids, " "))
		events = append(events, w.event(extraReport))
	}
	return events
}

// writer converts the objects of a collection. assigned holds the IDs of the objects that already belong to an event.
type writer struct {
	collection *threat.Collection
	assigned   map[string]bool
}

func appendMember(object record, key string, member record) {
	list, _ := object[key].([]record)
	object[key] = append(list, member)
}

func (w *writer) event(report threat.Object) Event {
	e := record{
		"info":            cmp.Or(report.Text("name"), "Threat intelligence from Fengsui"),
		"date":            cmp.Or(report.Time("modified"), w.collection.Now).Format(time.DateOnly),
		"threat_level_id": "4", // undefined
		"analysis":        "0", // initial
		"distribution":    "0", // this organisation only
		"published":       false,
	}
	maps.Copy(e, w.newRecord(report, eventFields))
	// A collection gives a report without a publication time its creation time as a default. Do not write that
	// default for an unpublished event.
	publishedAt := report.Time("published")
	isDefaultTime := publishedAt.Equal(report.Time("created"))
	if e.Bool("published") || !isDefaultTime {
		e["publish_timestamp"] = w.timestamp(publishedAt)
	}
	members := w.takeUnassigned(report.Texts("object_refs"))
	// Orgc is the creating organisation. An event in a feed must have one, so Fengsui is the default.
	e["Orgc"] = record{"name": "Fengsui", "uuid": threat.UUID(threat.ID("identity", "Fengsui"))}
	if org := w.collection.Get(report.Text("created_by_ref")); org != nil {
		e["Orgc"] = record{"name": threat.Truncate(org.Text("name")), "uuid": threat.UUID(org.ID())}
		w.assigned[org.ID()] = true
	}
	// Write the MISP objects first, and then the attributes, each inside its parent object if it has one. The maps are
	// keyed by STIX ID; parents maps an attribute to the object that contains it.
	objects := map[string]record{}
	attributes := map[string]record{}
	parents := map[string]record{}
	for _, o := range members {
		if o.Type() == "x-misp-object" && o["name"] != nil {
			object := w.newRecord(o, objectFields)
			object["name"] = o["name"]
			objects[o.ID()] = object
			appendMember(e, "Object", object)
			for _, id := range o.Texts("object_refs") {
				parents[id] = object
			}
		}
	}
	for _, o := range members {
		a := w.attribute(o)
		if a == nil {
			continue
		}
		attributes[o.ID()] = a
		if parent := parents[o.ID()]; parent != nil {
			appendMember(parent, "Attribute", a)
		} else {
			appendMember(e, "Attribute", a)
		}
	}
	// Write the remaining members. A relationship becomes a MISP reference if both of its ends were written above. A
	// sighting that came from MISP is added to its attribute. Anything else is wrapped in a generic MISP object.
	written := func(id string) bool { return objects[id] != nil || attributes[id] != nil }
	for _, o := range members {
		if written(o.ID()) {
			continue
		}
		source := objects[o.Text("source_ref")]          // nil unless o is a relationship from a MISP object
		sighted := attributes[o.Text("sighting_of_ref")] // nil unless o is a sighting of an attribute
		switch {
		case source != nil && written(o.Text("target_ref")):
			r := w.newRecord(o, nil)
			r["object_uuid"] = source["uuid"]
			r["referenced_uuid"] = threat.UUID(o.Text("target_ref"))
			r["relationship_type"] = o["relationship_type"]
			appendMember(source, "ObjectReference", r)
		case sighted != nil && o[mispPropertyPrefix+"type"] != nil:
			s := w.newRecord(o, []string{"type", "source"})
			s["date_sighting"] = w.timestamp(o.Time("first_seen"))
			s["Organisation"] = record{"name": o.Text(threat.Source)} // this property names the object's source
			appendMember(sighted, "Sighting", s)
		default:
			appendMember(e, "Object", w.wrapSTIXObject(o))
		}
	}
	return Event{e}
}

// takeUnassigned returns the objects with the given IDs that are in no event yet, and marks them as assigned.
func (w *writer) takeUnassigned(ids []string) (members []threat.Object) {
	for _, id := range ids {
		if o := w.collection.Get(id); o != nil && !w.assigned[id] {
			members = append(members, o)
			w.assigned[id] = true
		}
	}
	return members
}

func (w *writer) timestamp(t time.Time) string {
	return strconv.FormatInt(cmp.Or(t, w.collection.Now).Unix(), 10)
}

// newRecord returns a record with the fields that all MISP records share. fields names further MISP fields to restore
// from the x_misp_ properties in which they were preserved when o was read.
func (w *writer) newRecord(o threat.Object, fields []string) record {
	r := record{"uuid": threat.UUID(o.ID()), "timestamp": w.timestamp(o.Time("modified"))}
	r.Set("comment", o.Text("description"))
	if o.Bool("revoked") {
		r["deleted"] = true
	}
	for _, field := range fields {
		if value := o[property(field)]; value != nil {
			r[field] = value
		}
	}
	if o.Type() == "report" {
		w.addTags(r, o)
	}
	return r
}

// addTags adds tags to an event or an attribute. Nothing else has tags in MISP.
func (w *writer) addTags(object record, o threat.Object) {
	names := append(o.Texts("labels"), w.collection.TLP(o))
	// MISP has no fields for these properties, so they become tags. Without valid_until, an expired indicator would
	// become active again.
	for _, key := range []string{"valid_until", "confidence", threat.Severity} {
		if o[key] != nil {
			names = append(names, fmt.Sprintf("%s%s=%q", tagPrefix, key, o.Text(key)))
		}
	}
	for _, name := range names {
		if name != "" {
			appendMember(object, "Tag", record{"name": name})
		}
	}
}

// attribute converts an object to a MISP attribute. It returns nil if the object has no such form.
func (w *writer) attribute(o threat.Object) record {
	kind, category, value := attributeOf(o)
	if kind == "" {
		return nil
	}
	a := w.newRecord(o, attributeFields)
	a["type"] = kind
	a["category"] = category
	a["value"] = value
	a["to_ids"] = o.Type() == "indicator" || o.Bool(mispPropertyPrefix+"to_ids") // to_ids: use it for detection
	// The object did not come from MISP, so derive these fields from its STIX properties.
	if o[mispPropertyPrefix+"type"] == nil {
		a.Set("comment", cmp.Or(o.Text("description"), o.Text("name")))
		a.SetTime("first_seen", o.Time("valid_from"))
	}
	w.addTags(a, o)
	return a
}

// jsonValueComment is the MISP comment that marks an attribute whose value is encoded as JSON.
const jsonValueComment = "JSON"

func templateUUID(kind string) string {
	return threat.UUID(threat.ID("template", stixObjectPrefix+kind))
}

// wrapSTIXObject writes an object that MISP has no form for as a MISP object, with one text attribute for each
// property.
func (w *writer) wrapSTIXObject(o threat.Object) record {
	r := record{
		"name":             stixObjectPrefix + o.Type(),
		"uuid":             threat.UUID(o.ID()),
		"timestamp":        w.timestamp(o.Time("modified")),
		"meta-category":    "misc",
		"description":      "An object of STIX 2.1",
		"template_uuid":    templateUUID(o.Type()),
		"template_version": "1",
	}
	tlp := w.collection.TLP(o)
	for _, key := range slices.Sorted(maps.Keys(o)) {
		if key == "id" || key == "type" {
			continue
		}
		a := record{
			"uuid":                threat.UUID(threat.ID("attribute", o.ID()+key)),
			"type":                "text",
			"category":            "Other",
			"object_relation":     key,
			"value":               o[key],
			"to_ids":              false,
			"disable_correlation": key != "name" && key != "value",
		}
		// Encode the value as JSON unless it is a non-empty string without leading or trailing spaces.
		if text, _ := o[key].(string); text == "" || text != strings.TrimSpace(text) {
			encoded, _ := json.Marshal(o[key]) // an object holds only JSON values, so this cannot fail
			a["value"] = string(encoded)
			a["comment"] = jsonValueComment
		}
		if tlp != "" {
			appendMember(a, "Tag", record{"name": tlp})
		}
		appendMember(r, "Attribute", a)
	}
	return r
}
