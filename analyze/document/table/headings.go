package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/analyze/document/internal/text"
)

const headingBytesMax = 200

// match is the field that a heading stands for. The lower its doubt, the more certain that is.
type match struct {
	field   string
	penalty int
}

// vocabulary finds fields by their headings.
type vocabulary struct {
	known  map[string]match
	mapped map[string]string
}

func newVocabulary(o Options) (*vocabulary, error) {
	v := &vocabulary{known: map[string]match{}, mapped: map[string]string{}}
	var names []string
	for _, f := range o.Fields {
		names = append(names, f.Name)
		for i, heading := range slices.Concat([]string{f.Name, f.ZH}, f.Aliases) {
			key, penalty := text.Heading(heading), max(i, 1)
			if old, taken := v.known[key]; key != "" && (!taken || penalty < old.penalty) {
				v.known[key] = match{f.Name, penalty}
			}
		}
	}
	if len(o.Mapping) > ColumnsMax {
		return nil, fmt.Errorf("%w: a mapping has at most %d columns", ErrTooLarge, ColumnsMax)
	}
	for _, heading := range slices.Sorted(maps.Keys(o.Mapping)) {
		field := o.Mapping[heading]
		if m, ok := v.known[text.Heading(field)]; ok {
			field = m.field
		} else if field != "" && names != nil {
			return nil, fmt.Errorf("column %.60q is mapped to %.60q, which is none of %s", heading, field, strings.Join(names, ", "))
		}
		v.mapped[text.Heading(heading)] = field
	}
	return v, nil
}

// find returns an empty match for an unknown heading. A remark in brackets is ignored if the heading is unknown with it.
func (v *vocabulary) find(heading string) match {
	if len(heading) > headingBytesMax {
		return match{}
	}
	key := text.Heading(heading)
	if field, ok := v.mapped[key]; ok {
		return match{field: field}
	}
	if m, ok := v.known[key]; ok {
		return m
	}
	if at := strings.IndexAny(key, "(【["); at > 0 {
		m := v.known[key[:at]]
		return match{m.field, m.penalty + 1000}
	}
	return match{}
}

// score counts the different fields that cells name.
func (v *vocabulary) score(cells []string) int {
	fields := map[string]bool{}
	for _, cell := range cells[:min(len(cells), ColumnsMax)] {
		if m := v.find(cell); m.field != "" {
			fields[m.field] = true
		}
	}
	return len(fields)
}

// join makes one row of headings from two, as where 联系人 stands above 姓名 and 电话.
func (v *vocabulary) join(upper, lower []string) []string {
	joined, group := make([]string, max(len(upper), len(lower))), ""
	copy(joined, upper)
	for i, above := range joined {
		if above != "" {
			group = above
		}
		if i >= len(lower) || lower[i] == "" {
			continue
		}
		if joined[i] = lower[i]; group != lower[i] && v.find(group+lower[i]).field != "" {
			joined[i] = group + lower[i]
		}
	}
	return joined
}

// assignColumns gives each field the column whose heading is the most certain. Two that are equally certain are an error, which comes with the first's place.
func (v *vocabulary) assignColumns(headings []string) (places map[string]int, err error) {
	places = map[string]int{}
	ties := map[string]int{}
	for i, heading := range headings {
		m := v.find(heading)
		if m.field == "" {
			continue
		}
		at, taken := places[m.field]
		if penalty := v.find(headings[at]).penalty; !taken || m.penalty < penalty {
			places[m.field] = i
			delete(ties, m.field)
		} else if m.penalty == penalty {
			ties[m.field] = i
		}
	}
	for _, field := range slices.Sorted(maps.Keys(ties)) {
		a, b := places[field], ties[field]
		if headings[a] == headings[b] {
			err = fmt.Errorf("columns %s and %s are both headed %q: rename one, or put tables that stand side by side below each other", columnName(a), columnName(b), headings[a])
			continue
		}
		err = fmt.Errorf("columns %s (%q) and %s (%q) both stand for %s: rename one, or leave one out with --column HEADING=",
			columnName(a), headings[a], columnName(b), headings[b], field)
	}
	return places, err
}
