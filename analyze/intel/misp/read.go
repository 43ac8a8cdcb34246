package misp

import (
	"cmp"
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// node is a parsed JSON value. Its methods take paths, in which "|" separates alternatives, "/" descends, "*" matches
// any name and "." is the node itself. Text and Skip mark a value as read, so that it is not reported as lost in the
// conversion. Peek does not.
type node = document.Node

// Is reports whether a JSON document is in MISP's format.
func Is(root *node) bool {
	switch {
	case root.Has("Event|Attribute|Orgc|threat_level_id"):
		return true
	// An event without its wrapper.
	case root.Has("info") && root.Has("uuid|Object"):
		return true
	// A MISP object with attributes.
	case root.First("Object").Has("Attribute"):
		return true
	// A response of the API, which may be empty.
	case root.Has("response"):
		response := root.First("response")
		return response == nil || response.Has("Event|Attribute|Object|info")
	}
	return false
}

// Manifest returns the UUIDs of the events that a feed lists, or nil if the document is not a manifest.
func Manifest(root *node) []string {
	var ids []string
	for _, n := range root.All("*") {
		const uuidChars = 36 // Validate also accepts other spellings
		if len(n.Name) != uuidChars || uuid.Validate(n.Name) != nil {
			return nil
		}
		ids = append(ids, n.Name)
	}
	return ids
}

// Read converts the MISP events in a document to STIX objects and adds them to c. It records the data that it cannot
// convert in losses.
func Read(root *node, c *threat.Collection, losses *document.Losses) {
	for _, n := range root.All("Event|response/Event|response|.") {
		if n.Has("info|Attribute|Object") {
			r := &reader{collection: c, losses: losses, ids: map[string]string{}}
			r.read(n)
		}
	}
}

// reader converts one MISP event to a STIX report. The members of the event are the objects that the report refers to.
//
// The field event holds the report. It is nil while the report's own common fields are read. Reading a property of a
// nil threat.Object gives the zero value.
type reader struct {
	collection *threat.Collection
	losses     *document.Losses
	event      threat.Object
	tlp        string            // the event's TLP label, which applies to all its members
	ids        map[string]string // STIX IDs of the event's members, by UUID
}

func (r *reader) read(n *node) {
	stixReport := r.readCommon("report", n, n.Peek("info")+n.Peek("date"), eventFields)
	stixReport.Set("name", n.Text("info"))
	// Always set the analysis property. The writer uses it to recognize a report that was a MISP event.
	stixReport.Set(mispPropertyPrefix+"analysis", cmp.Or(stixReport.Text(mispPropertyPrefix+"analysis"), "0"))
	stixReport.SetTime("published", n.Time("publish_timestamp"))
	if name := n.Text("Orgc/name"); name != "" {
		org := threat.New("identity", cmp.Or(n.Text("Orgc/uuid"), name))
		org["name"] = name
		org["identity_class"] = "organization"
		stixReport["created_by_ref"] = org.ID()
		org.SetTime("modified", stixReport.Time("modified"))
		// Add the organization last. The event may contain a complete object for it, which then takes precedence.
		defer r.addIfAbsent(org)
	}
	r.event, r.tlp = stixReport, r.collection.TLP(stixReport)
	for _, a := range n.All("Attribute") {
		r.readAttribute(a, nil)
	}
	objects := n.All("Object")
	objectIDs := make([]string, len(objects))
	for i, object := range objects {
		objectIDs[i] = r.readObject(object)
		// Also map the object's original UUID to its ID. They differ if STIX does not allow that UUID, and references
		// still use the original.
		if id := object.Peek("uuid"); id != "" && r.collection.Get(objectIDs[i]) != nil {
			r.ids[id] = objectIDs[i]
		}
	}
	for i, object := range objects {
		r.readReferences(objectIDs[i], object)
	}
	r.readGalaxies(n)
	for _, eventReport := range n.All("EventReport") {
		note := r.readCommon("note", eventReport, eventReport.Peek("content"), nil)
		note["content"] = eventReport.Text("content")
		note.Set("abstract", eventReport.Text("name"))
		note.Append("object_refs", stixReport.ID())
		r.add(note)
	}
	// STIX requires a report to refer to at least one object. Use its author, or else the report itself.
	if stixReport["object_refs"] == nil {
		stixReport.Append("object_refs", cmp.Or(stixReport.Text("created_by_ref"), stixReport.ID()))
	}
	// The response to a search may consist of attributes without an enclosing event. It has neither a name nor a UUID,
	// and gets no report.
	if stixReport["name"] != nil || n.Has("uuid") {
		// Make sure that the property exists. It becomes "" if the event has no name.
		stixReport["name"] = stixReport.Text("name")
		r.collection.Add(stixReport, r.losses)
	}
}

// readCommon creates a STIX object of type kind from the fields that all MISP records have. fields names further MISP
// fields to copy into custom properties. If the record has no UUID, the ID is derived from seed, a text that
// distinguishes the record within its event.
func (r *reader) readCommon(kind string, n *node, seed string, fields []string) threat.Object {
	o := threat.New(kind, cmp.Or(n.Text("uuid"), r.event.ID()+seed))
	o.SetTime("modified", cmp.Or(n.Time("timestamp"), r.event.Time("modified")))
	o.Set("description", n.Text("comment"))
	o.Set("created_by_ref", r.event.Text("created_by_ref"))
	if n.Bool("deleted") {
		o["revoked"] = true
	}
	for _, field := range fields {
		if n.Peek(field) != "" {
			o[property(field)] = n.First(field).Value()
		}
	}
	for _, name := range n.Texts("Tag/name") {
		applyTag(o, name)
	}
	// A member without a TLP label inherits the event's. If the event is TLP:RED, that label also overrides the
	// member's own.
	if o["object_marking_refs"] == nil || (r.tlp == threat.Red && r.collection.TLP(o) != threat.Red) {
		o.Label(r.tlp)
	}
	return o
}

// applyTag adds a MISP tag to o. A valid tag that begins with tagPrefix and gives the expiry, confidence or severity
// sets that property. Any other tag becomes a label.
func applyTag(o threat.Object, name string) {
	key, value, _ := strings.Cut(name, "=")
	value = strings.Trim(value, `"`)
	switch key {
	case tagPrefix + "valid_until":
		if t, ok := document.ParseTime(value); ok {
			o.SetTime("valid_until", t)
			return
		}
	case tagPrefix + "confidence", tagPrefix + threat.Severity:
		if n, err := strconv.Atoi(value); err == nil && n >= 0 && n <= 100 {
			o.SetInt(strings.TrimPrefix(key, tagPrefix), n)
			return
		}
	}
	o.Label(name)
}

// add adds an object to the collection as a member of the event, and reports whether the collection accepted it.
func (r *reader) add(o threat.Object) bool {
	if !r.collection.Add(o, r.losses) {
		return false
	}
	if r.ids[threat.UUID(o.ID())] != o.ID() {
		r.ids[threat.UUID(o.ID())] = o.ID()
		r.event.Append("object_refs", o.ID())
	}
	return true
}

// addIfAbsent adds an object to the collection unless its ID is already there. The object does not become a member of
// the event.
func (r *reader) addIfAbsent(o threat.Object) {
	if r.collection.Get(o.ID()) == nil {
		r.collection.Add(o, r.losses)
	}
}

// severities maps MISP's threat levels 1, 2 and 3 (high, medium and low) to the alert levels of the same names, which
// are numbered 2, 3 and 4.
var severities = map[string]int{"1": 2, "2": 3, "3": 4}

// readAttribute reads one attribute. parent is the converted MISP object that contains the attribute, or nil if the
// attribute belongs directly to the event. The attribute becomes an indicator only if it is meant for detection
// (to_ids) and a STIX pattern can express it.
func (r *reader) readAttribute(n *node, parent threat.Object) {
	kind := n.Text("type")
	value := n.Text("value")
	forDetection := n.Bool("to_ids")
	if kind == "" || value == "" {
		// Unlike node.Skip, the collection's Skip records a loss.
		r.collection.Skip(r.losses, "attribute", "has no type or no value", n.Peek("uuid"))
		return
	}
	seed := parent.ID() + kind + value
	var o threat.Object
	switch pattern := patternOf(kind, value); {
	case forDetection && pattern != "":
		o = r.readCommon("indicator", n, seed, attributeFields)
		o["pattern"], o["pattern_type"] = pattern, cmp.Or(patternTypes[kind], "stix")
		o.Set("name", threat.Truncate(r.event.Text("name")))
		o.SetTime("valid_from", n.Time("first_seen"))
		threatLevel := r.event.Text(mispPropertyPrefix + "threat_level_id")
		if severity, ok := severities[threatLevel]; ok && o[threat.Severity] == nil {
			o.SetInt(threat.Severity, severity)
		}
	case kind == "vulnerability":
		o = r.readCommon("vulnerability", n, seed, attributeFields)
		o["name"] = value
	default:
		o = r.readCommon("x-misp-attribute", n, seed, attributeFields)
		// The attribute is kept as a custom object. If it was meant for detection, it is recorded as a loss, because no
		// pattern can express it. If its kind is supported, the reason is an invalid value. Skip then also counts it as
		// an indicator that could not be read.
		if forDetection && threat.IsKind(kind) {
			r.collection.Skip(r.losses, "attribute "+kind, "kept, but not as an indicator: no pattern says it", value)
		} else if forDetection {
			r.losses.Add("attribute "+kind, "kept, but not as an indicator: no pattern says it", value)
		}
	}
	o[mispPropertyPrefix+"type"] = kind
	o[mispPropertyPrefix+"value"] = value
	o[mispPropertyPrefix+"to_ids"] = forDetection
	if parent.Bool("revoked") {
		o["revoked"] = true
	}
	if !r.add(o) {
		return
	}
	if parent != nil {
		parent.Append("object_refs", o.ID())
	}
	for _, cluster := range r.readGalaxies(n) {
		// The empty seed makes Relate derive the relationship's ID from its source, type and target.
		link := threat.Relate("", o.ID(), "related-to", cluster)
		link["modified"] = o["modified"]
		r.add(link)
	}
	for _, s := range n.All("Sighting") {
		r.readSighting(s, o.ID())
	}
}

func (r *reader) readSighting(n *node, sightedID string) {
	kind := "sighting"
	// Type 0 is a real sighting. Any other type is a false positive or an expiry, which must not count as seen.
	if cmp.Or(n.Peek("type"), "0") != "0" {
		kind = "x-misp-sighting"
	}
	o := r.readCommon(kind, n, sightedID+n.Peek("date_sighting")+n.Peek("id"), []string{"type", "source"})
	o["sighting_of_ref"] = sightedID
	o.SetTime("first_seen", n.Time("date_sighting"))
	o.Set(threat.Source, n.Text("Organisation/name"))
	r.add(o)
}

// readObject reads a MISP object, which is a named group of attributes, and returns its STIX ID.
func (r *reader) readObject(n *node) (id string) {
	name := n.Text("name")
	if kind, ok := strings.CutPrefix(name, stixObjectPrefix); ok && n.Peek("template_uuid") == templateUUID(kind) {
		return r.readSTIXObject(kind, n)
	}
	// The number of members so far distinguishes objects that have the same name and no UUID.
	o := r.readCommon("x-misp-object", n, name+strconv.Itoa(len(r.ids)), objectFields)
	o.Set("name", name)
	for _, a := range n.All("Attribute") {
		r.readAttribute(a, o)
	}
	r.add(o)
	return o.ID()
}

// readSTIXObject restores a STIX object that this package's writer wrapped in a MISP object, with one attribute for
// each property.
func (r *reader) readSTIXObject(kind string, n *node) (id string) {
	o := threat.Object{"type": kind, "id": kind + "--" + n.Text("uuid")}
	for _, a := range n.All("Attribute") {
		var value any = a.Text("value")
		// The writer sets this comment on an attribute whose value is encoded as JSON.
		if a.Text("comment") == jsonValueComment {
			dec := json.NewDecoder(strings.NewReader(a.Text("value")))
			dec.UseNumber()
			if err := dec.Decode(&value); err != nil {
				r.losses.Add("attribute", "says that it is JSON, and is not", a.Peek("uuid"))
				continue
			}
		}
		o[a.Text("object_relation")] = value
		a.Skip("uuid|type|category|to_ids|disable_correlation|timestamp")
	}
	n.Skip("meta-category|description|template_uuid|template_version|timestamp")
	if n.Bool("deleted") {
		o["revoked"] = true
	}
	if r.collection.TLP(o) == "" {
		o.Label(r.tlp)
	}
	r.add(o)
	return o.ID()
}

// readReferences converts the references of a MISP object to STIX relationships. source is the object's STIX ID.
func (r *reader) readReferences(source string, object *node) {
	for _, n := range object.All("ObjectReference") {
		target := r.ids[n.Peek("referenced_uuid")]
		if target == "" {
			r.losses.Add("reference", "leads out of its event", n.Peek("referenced_uuid"))
			continue
		}
		n.Skip("referenced_uuid|object_uuid|source_uuid")
		o := r.readCommon("relationship", n, source+n.Peek("relationship_type")+target, nil)
		maps.Copy(o, threat.Relate(threat.UUID(o.ID()), source, n.Text("relationship_type"), target))
		r.add(o)
	}
}

// clusterTypes maps the suffix of a galaxy cluster's type to a STIX type.
var clusterTypes = map[string]string{
	"threat-actor":     "threat-actor",
	"activity-group":   "threat-actor",
	"intrusion-set":    "intrusion-set",
	"attack-pattern":   "attack-pattern",
	"course-of-action": "course-of-action",
	"tool":             "tool",
	"exploit-kit":      "tool",
	"malware":          "malware",
	"ransomware":       "malware",
	"rat":              "malware",
	"malpedia":         "malware",
	"stealer":          "malware",
	"banker":           "malware",
	"backdoor":         "malware",
	"botnet":           "malware",
	"android":          "malware",
}

// readGalaxies reads the galaxy clusters of an event or an attribute, and returns their STIX IDs. A galaxy is a MISP
// catalogue of actors, malware or techniques, and a cluster is one of its entries.
func (r *reader) readGalaxies(parent *node) (ids []string) {
	for _, n := range parent.All("Galaxy/GalaxyCluster") {
		galaxy := n.Text("type")
		name := n.Text("value")
		kind := "x-misp-galaxy-cluster"
		for suffix, known := range clusterTypes {
			if strings.HasSuffix("-"+galaxy, "-"+suffix) {
				kind = known
			}
		}
		// The ID is derived from the names, because older versions of MISP give all clusters of a galaxy the same UUID.
		o := threat.New(kind, galaxy+"="+name)
		o["name"] = name
		o[mispPropertyPrefix+"galaxy"] = galaxy
		o.Set("description", n.Text("description"))
		o.SetTime("modified", r.event.Time("modified"))
		o.Append("labels", n.Texts("tag_name")...)
		// In STIX, a course of action has no aliases.
		if kind != "course-of-action" {
			o.Append("aliases", n.Texts("meta/synonyms")...)
		}
		if kind == "malware" {
			o["is_family"] = true
		}
		o.Set(mispPropertyPrefix+"uuid", n.Text("uuid"))
		o.Set(threat.Source, n.Text("source"))
		o.Append(mispPropertyPrefix+"authors", n.Texts("authors")...)
		if meta := n.First("meta"); meta != nil {
			o[mispPropertyPrefix+"meta"] = meta.Value()
		}
		r.add(o)
		ids = append(ids, o.ID())
	}
	return ids
}
