package threat

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/pattern"
)

// ObjectsMax is the maximum number of objects in a collection.
const ObjectsMax = 1_000_000

// ErrTooMany is the error for more than ObjectsMax. It wraps document.ErrTooLarge.
var ErrTooMany = fmt.Errorf("%w: more than %d objects; import them in parts", document.ErrTooLarge, ObjectsMax)

// Collection holds STIX objects in insertion order, with unique ids.
type Collection struct {
	Objects []Object
	Now     time.Time // the default for a time that a source omits, and the reference for expiry

	indexByID map[string]int
	err       error
	skipped   int
}

// NewCollection returns an empty collection.
func NewCollection(now time.Time) *Collection {
	return &Collection{Objects: []Object{}, Now: now.UTC().Truncate(time.Second), indexByID: map[string]int{}}
}

// Get returns the object with the given id, or nil.
func (c *Collection) Get(id string) Object {
	if i, ok := c.indexByID[id]; ok {
		return c.Objects[i]
	}
	return nil
}

// Err returns ErrTooMany if objects were dropped because the collection was full.
func (c *Collection) Err() error { return c.err }

// Skip records that a part of a file could not be read and may hold an indicator. It counts the part in Skipped and
// adds it to losses, the report of data that a conversion dropped.
func (c *Collection) Skip(losses *document.Losses, what, reason, example string) {
	c.CountSkipped()
	losses.Add(what, reason, example)
}

// CountSkipped is like Skip, for a part whose loss is already recorded.
func (c *Collection) CountSkipped() { c.skipped++ }

// Skipped returns the number of parts passed to Skip or CountSkipped. If it is not zero, a value that is missing here
// may still be in the source.
func (c *Collection) Skipped() int { return c.skipped }

// SourceOf returns the name of an object's source, short enough to be repeated on every line of a list.
func (c *Collection) SourceOf(o Object) string {
	return Truncate(cmp.Or(o.Text(Source), c.Get(o.Text("created_by_ref")).Text("name")))
}

// Truncate shortens a text that many objects will repeat, so that a small file cannot expand hugely.
func Truncate(text string) string { return fmt.Sprintf("%.200s", text) }

// isID reports whether s has the form type--UUID, with a valid STIX type name.
func isID(s string) bool {
	kind, ok := strings.CutSuffix(s, "--"+UUID(s))
	const typeNameBytesMax = 250
	if !ok || kind == "" || len(kind) > typeNameBytesMax {
		return false
	}
	hasOnlyAllowedChars := strings.Trim(kind, "abcdefghijklmnopqrstuvwxyz0123456789-_") == ""
	return hasOnlyAllowedChars && uuid.Validate(UUID(s)) == nil
}

// Add validates an object and fills in the properties that STIX 2.1 requires. If the collection already has an object
// with the same id, the one that was modified later is kept. Add reports whether the object was valid and the
// collection has its id afterwards.
func (c *Collection) Add(o Object, losses *document.Losses) bool {
	if !isID(o.ID()) || o.ID() != o.Type()+"--"+UUID(o.ID()) {
		c.Skip(losses, "object", "has no id of the form type--UUID", o.ID())
		return false
	}
	// An invalid relationship is a loss, but does not count in Skipped, because it holds no indicator.
	if o.Type() == "relationship" && (!isID(o.Text("source_ref")) || !isID(o.Text("target_ref"))) {
		losses.Add("relationship", "does not name both its ends", o.ID())
		return false
	}
	c.fillDefaults(o)
	if err := o.checkPattern(); err != nil {
		c.Skip(losses, "indicator", "its pattern cannot be read", o.ID()+": "+err.Error())
		return false
	}
	switch old := c.Get(o.ID()); {
	case old == nil && len(c.Objects) == ObjectsMax:
		c.err = ErrTooMany
		return false
	case old == nil:
		c.indexByID[o.ID()] = len(c.Objects)
		c.Objects = append(c.Objects, o)
	case !reflect.DeepEqual(old, o):
		losses.Add(o.Type(), "stands more than once; the latest version is kept", o.ID())
		if !o.Time("modified").Before(old.Time("modified")) {
			c.Objects[c.indexByID[o.ID()]] = o
		}
	}
	return true
}

// checkPattern returns an error if o is an indicator whose pattern is missing, or is a STIX pattern that does not
// parse.
func (o Object) checkPattern() (err error) {
	if o.Type() == "indicator" && (o.Text("pattern_type") == "stix" || o.Text("pattern") == "") {
		_, err = pattern.Parse(o.Text("pattern"))
	}
	return err
}

var observableTypes = strings.Fields(`artifact autonomous-system directory domain-name email-addr email-message file ipv4-addr ipv6-addr mac-addr mutex
	network-traffic process software url user-account windows-registry-key x509-certificate`)

// IsCyberObservable reports whether the object is a STIX cyber-observable, which has no versions, rather than an
// assertion by an author.
func (o Object) IsCyberObservable() bool { return slices.Contains(observableTypes, o.Type()) }

func (c *Collection) fillDefaults(o Object) {
	setDefault := func(key string, value any) {
		if o[key] == nil {
			o[key] = value
		}
	}
	o["spec_version"] = "2.1"
	if o.IsCyberObservable() || o.Type() == "marking-definition" {
		return
	}
	if o["created"] == nil {
		o.SetTime("created", cmp.Or(o.Time("modified"), c.Now))
	}
	setDefault("modified", o["created"])
	switch o.Type() {
	case "indicator":
		// valid_from defaults to the creation time, but it must be earlier than valid_until. An indicator that had
		// already expired when it was created is therefore made valid for one second.
		until := o.Time("valid_until")
		hasOnlyEnd := o["valid_from"] == nil && !until.IsZero()
		if hasOnlyEnd && !until.After(o.Time("created")) {
			o.SetTime("valid_from", until.Add(-time.Second))
		}
		setDefault("valid_from", o["created"])
		setDefault("pattern_type", "stix")
	case "malware":
		setDefault("is_family", false)
	case "report":
		setDefault("published", o["created"])
	}
}

// Compare checks how well c survives conversion to another format and back. roundTripped is the result of that
// conversion. Each object or property that is missing or different in it is added to losses.
func (c *Collection) Compare(roundTripped *Collection, losses *document.Losses) {
	for _, o := range c.Objects {
		other := roundTripped.Get(o.ID())
		if other == nil {
			losses.Add(o.Type(), "not carried", o.ID())
			continue
		}
		for key, value := range o {
			if o.propertyEquals(other, key) {
				continue
			}
			switch {
			case other[key] == nil && value != nil:
				losses.Add(o.Type()+"."+key, "not carried", o.ID())
			default:
				losses.Add(o.Type()+"."+key, "changed", o.ID())
			}
		}
	}
}

// propertyEquals compares one property of two objects, ignoring the formatting of times and patterns and the order of
// references.
func (o Object) propertyEquals(other Object, key string) bool {
	switch {
	case reflect.DeepEqual(o[key], other[key]):
		return true
	case key == "pattern":
		// Compare the values that the patterns match. That is conclusive only if each list represents its pattern
		// exactly.
		ours, oursExact := o.Observables()
		theirs, theirsExact := other.Observables()
		return oursExact && theirsExact && slices.Equal(ours, theirs)
	case strings.HasSuffix(key, "_refs"):
		ours := slices.Sorted(slices.Values(o.Texts(key)))
		return ours != nil && slices.Equal(ours, slices.Sorted(slices.Values(other.Texts(key))))
	}
	return !o.Time(key).IsZero() && o.Time(key).Equal(other.Time(key))
}
