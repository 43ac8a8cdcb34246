package gbt

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// Write converts a collection of STIX objects to the components of GB/T 36643, ready for encoding/json.
//
// The standard defines no outer object, so Write uses one with a list for each kind of component. It adds two fields to
// a component: "handling" has its TLP label, and "extension" the STIX properties that the standard cannot express.
// Objects that are no components, such as relationships, go unchanged into the list "extensions".
func Write(c *threat.Collection) any {
	lists := map[string][]threat.Object{}
	written := map[string]threat.Object{} // by the id of the STIX object
	for _, o := range c.Objects {
		kind := componentOf(o)
		if kind == nil {
			lists["extensions"] = append(lists["extensions"], o)
			continue
		}
		out := writeComponent(o, kind)
		out.Set("handling", c.TLP(o))
		lists[kind.list] = append(lists[kind.list], out)
		written[o.ID()] = out
		if observation := deriveObservation(o); observation != nil {
			observation.Set("handling", c.TLP(o))
			lists["observations"] = append(lists["observations"], observation)
			out["observable"] = observation.ID()
		}
	}
	referred := map[[2]string]bool{}
	for _, o := range c.Objects {
		from := c.Get(o.Text("source_ref"))
		to := c.Get(o.Text("target_ref"))
		if o.Type() != "relationship" || written[from.ID()] == nil || written[to.ID()] == nil {
			continue
		}
		// The standard may have a field for the reference at only one of the two ends.
		if referenceField(from, to) == "" {
			from, to = to, from
		}
		pair := [2]string{from.ID(), to.ID()}
		if field := referenceField(from, to); field != "" && !referred[pair] {
			referred[pair] = true
			written[from.ID()].Append(field, written[to.ID()].ID())
		}
	}
	return wrapLists(lists)
}

func wrapLists(lists map[string][]threat.Object) map[string]any {
	envelope := map[string]any{"standard": standard, "version": "1.0"}
	for name, list := range lists {
		envelope[name] = list
	}
	return envelope
}

// referenceField returns the field in which the component of from refers to that of to, or "" if it has none.
func referenceField(from, to threat.Object) string {
	return componentOf(from).references[componentOf(to).name]
}

// deriveObservation returns the observation that holds an indicator's values, or nil. A revoked or benign indicator
// gets none: the standard has no field for either, so other products would raise alerts for its values.
func deriveObservation(indicator threat.Object) threat.Object {
	values, _ := indicator.Observables()
	if values == nil || indicator.Bool("revoked") || slices.Contains(indicator.Texts("indicator_types"), "benign") {
		return nil
	}
	return threat.Object{
		"id":      threat.ID("observation", indicator.ID()),
		"version": "1.0",
		"object":  writeGroups(values...),
	}
}

// writeComponent converts a STIX object to a component, without its references to other components.
func writeComponent(o threat.Object, kind *component) threat.Object {
	extension := maps.Clone(o)
	delete(extension, "spec_version")
	out := threat.Object{"id": kind.idPrefix + threat.UUID(o.ID()), "version": "1.0", "extension": extension}
	for _, f := range sharedFields {
		name, isList := kind.findField(f.names)
		value := f.valueIn(o)
		if name == "" || value == nil {
			continue
		}
		out[name] = value
		switch {
		case f.shape == percent:
			out[name] = gradeConfidence(o)
		case f.shape == texts && !isList:
			out[name] = strings.Join(out.Texts(name), ", ")
		}
		f.dropIfEqual(extension, out[name])
	}
	writeDerivedFields(o, kind, out)
	// Read keeps the fields that the model lacks. Restore those that have the name and the type of a standard field.
	kept, _ := o[customPrefix+"fields"].(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(kept)) {
		name, wantsList := kind.findField(key)
		_, isText := kept[key].(string)
		_, isList := kept[key].([]any)
		hasRightType := isList && wantsList || isText && !wantsList
		if name != "" && hasRightType && !isSharedField(name) {
			out[name] = kept[key]
		}
	}
	return out
}

func isSharedField(name string) bool {
	return slices.ContainsFunc(sharedFields, func(f sharedField) bool { return document.NameMatches(name, f.names) })
}

// writeDerivedFields sets the fields whose content the model holds in another form.
func writeDerivedFields(o threat.Object, kind *component, out threat.Object) {
	if name, _ := kind.findField("kill_chain_phases"); name != "" {
		out.Set(name, cmp.Or(o.Text("x_stage"), strings.Join(memberTexts(o, name, "phase_name"), ", ")))
	}
	if name, _ := kind.findField("vulnerability"); name != "" {
		candidates := append(memberTexts(o, "external_references", "external_id"), o.Text("name"))
		numbers := vulnerabilityNumber.FindAllString(strings.Join(candidates, " "), -1)
		slices.Sort(numbers)
		out.Append(name, slices.Compact(numbers)...)
	}
	if x, ok := threat.ParseObservable(o.Type(), o.Text("value")); ok && kind.name == "observation" {
		out["object"] = writeGroups(x)
	}
}

// memberTexts returns the text under key of each object in the list property of o.
func memberTexts(o threat.Object, property, key string) (all []string) {
	list, _ := o[property].([]any)
	for _, member := range list {
		object, _ := member.(map[string]any)
		if text := threat.Object(object).Text(key); text != "" {
			all = append(all, text)
		}
	}
	return all
}

// gradeConfidence returns an object's confidence as a word. "median" is the spelling of the standard's examples.
func gradeConfidence(o threat.Object) string {
	const high, medium = 75, 40 // the same bounds as in package claim
	switch n, _ := threat.ParseConfidence(o.Text("confidence")); {
	case n >= high:
		return "high"
	case n >= medium:
		return "median"
	}
	return "low"
}

// valueIn returns the field's value in the model's object o, in the form in which Read would store it, or nil.
func (f sharedField) valueIn(o threat.Object) any {
	property := propertyOf(o, f.property)
	out := threat.Object{}
	switch f.shape {
	case text:
		out.Set(property, strings.TrimSpace(o.Text(property)))
	case texts:
		out.Append(property, slices.DeleteFunc(o.Texts(property), func(s string) bool {
			return s == "" || s != strings.TrimSpace(s)
		})...)
	case timestamp:
		out.SetTime(property, o.Time(property))
	case percent:
		if n, ok := threat.ParseConfidence(o.Text(property)); ok {
			out.SetInt(property, n)
		}
	}
	return out[property]
}

// dropIfEqual deletes the field's property from an extension if the value that was written reproduces it exactly.
func (f sharedField) dropIfEqual(extension threat.Object, written any) {
	property := propertyOf(extension, f.property)
	if reflect.DeepEqual(written, extension[property]) {
		delete(extension, property)
	}
}
