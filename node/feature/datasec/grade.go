package datasec

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/dataclass"
	"fengsui/node/storage/docstore"
)

// Correction is a user's override of the classification. A class is a type of data, and a grade is a level of
// sensitivity.
//
// With Asset and Field set, the correction applies to that field. With only Asset set, it sets the grade of the whole
// asset. With only Field set, it applies to all columns of that name, including those found later.
//
// An empty Class removes the field's class. A zero Grade selects the grade of the class.
type Correction struct {
	docstore.Head
	Asset  string `json:"asset,omitempty" maxLength:"64" doc:"its ID; none: wherever there is such a column"`
	Field  string `json:"field,omitempty" maxLength:"400" doc:"none: the grade of the whole asset"`
	Class  string `json:"class,omitempty" maxLength:"40" doc:"none: the field is of no class"`
	Grade  int    `json:"grade,omitempty" minimum:"0" maximum:"4" doc:"none: that of the class"`
	Reason string `json:"reason" maxLength:"500"`
}

// Correct stores a correction, replacing any earlier one for the same target.
func (c *Catalog) Correct(ctx context.Context, correction Correction) error {
	switch {
	case strings.TrimSpace(correction.Reason) == "":
		return docstore.Invalidf("give a reason, for future reference")
	// A correction of a whole asset needs an asset and a grade, and cannot set a class.
	case correction.Field == "" && (correction.Asset == "" || correction.Grade == 0 || correction.Class != ""):
		return docstore.Invalidf("name a field, or give an asset a grade")
	case correction.Class != "" && c.Scheme().Class(correction.Class) == nil:
		return docstore.Invalidf("there is no class %q: see fengsui data classes", correction.Class)
	// A correction for all columns of one name ignores case.
	case correction.Asset == "":
		correction.Field = strings.ToLower(correction.Field)
	default:
		a, err := c.Asset(correction.Asset)
		if err != nil {
			return err
		}
		if correction.Field != "" &&
			!slices.ContainsFunc(a.Fields, func(element Element) bool { return element.Name == correction.Field }) {
			return docstore.Invalidf("asset %s has no field %q", a.ID, correction.Field)
		}
	}
	// Head holds a document's ID and version. Replacing an earlier correction requires its version, so Retry reads it
	// again if it was changed concurrently.
	return docstore.Retry(func() error {
		correction.Head = docstore.Head{ID: hashID(correction.Asset, correction.Field)}
		if old, err := c.corrections.Get(correction.ID); err == nil {
			correction.Head = old.Head
		}
		return c.cfg.Docs.Commit(ctx, correction.auditObject(),
			fmt.Sprintf("corrected: class %q, grade %d", correction.Class, correction.Grade),
			c.corrections.Put(&correction))
	})
}

// Withdraw deletes a correction.
func (c *Catalog) Withdraw(ctx context.Context, id string) error {
	correction, err := c.corrections.Get(id)
	if err != nil {
		return err
	}
	return c.cfg.Docs.Commit(ctx, correction.auditObject(), "correction withdrawn", c.corrections.Remove(correction))
}

func (c *Correction) auditObject() string {
	return strings.TrimSpace(fmt.Sprintf("data asset %s %.40s", cmp.Or(c.Asset, "*"), c.Field))
}

type fieldKey struct{ asset, field string }

// grader combines scan results with the classification scheme and users' corrections.
type grader struct {
	scheme      *dataclass.Scheme
	corrections map[fieldKey]*Correction
}

func newGrader(scheme *dataclass.Scheme, corrections map[string]*Correction) grader {
	g := grader{scheme, make(map[fieldKey]*Correction, len(corrections))}
	for _, correction := range corrections {
		g.corrections[fieldKey{correction.Asset, correction.Field}] = correction
	}
	return g
}

// grade returns the asset with the grades (sensitivity levels) of its fields and its own grade filled in. The asset
// gets the highest grade of its fields, unless a correction sets its grade. An asset that holds personal data about
// many people is raised by one grade. That happens only if the personal data has the asset's highest grade, and that
// grade is neither the lowest nor the highest of the scale.
func (g grader) grade(a Asset) Asset {
	a.Fields = slices.Clone(a.Fields)
	personalGrade := 0
	for i := range a.Fields {
		f := &a.Fields[i]
		f.Correction = g.corrections[fieldKey{a.ID, f.Name}]
		// Fall back to a correction for all columns of this name. The fields of a file are classes of data, not
		// columns.
		if f.Correction == nil && a.Kind != File {
			f.Correction = g.corrections[fieldKey{"", strings.ToLower(f.Name)}]
		}
		if f.Correction != nil {
			f.Class = f.Correction.Class
			f.Grade = f.Correction.Grade
		}
		if class := g.scheme.Class(f.Class); class != nil {
			f.Grade = cmp.Or(f.Grade, class.Grade)
			if class.Category == dataclass.Personal {
				personalGrade = max(personalGrade, f.Grade)
			}
			a.Classes = append(a.Classes, f.Class)
		}
		a.Grade = max(a.Grade, f.Grade)
	}
	// List the classes with the highest grade first.
	slices.SortFunc(a.Classes, func(x, y string) int {
		return cmp.Or(g.scheme.Class(y).Grade-g.scheme.Class(x).Grade, cmp.Compare(x, y))
	})
	a.Classes = slices.Compact(a.Classes)
	a.Correction = g.corrections[fieldKey{a.ID, ""}]
	if a.Correction != nil {
		a.Grade = a.Correction.Grade
		return a
	}
	// scheme.Bulk is the number of people from which personal data is graded higher.
	coversManyPeople := a.Rows >= g.scheme.Bulk
	canBeRaised := personalGrade > dataclass.Public && personalGrade < dataclass.HighlySensitive
	if coversManyPeople && personalGrade == a.Grade && canBeRaised {
		a.Grade = a.Grade + 1
		a.Bulk = true
	}
	return a
}
