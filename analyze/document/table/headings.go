package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/strutil"
)

const headingBytesMax = 200

// match is the field to which a heading maps. A lower penalty means a more certain match.
type match struct {
	field   string
	penalty int
}

// vocabulary finds fields by their headings.
type vocabulary struct {
	// Both maps are keyed by headings that usertext.Heading has normalized. known holds the names and aliases of the
	// fields. userMapping holds the field that the user chose for a heading; an empty field leaves the column out.
	known       map[string]match
	userMapping map[string]string
}

func newVocabulary(o Options) (*vocabulary, error) {
	v := &vocabulary{known: map[string]match{}, userMapping: map[string]string{}}
	var fieldNames []string
	for _, f := range o.Fields {
		fieldNames = append(fieldNames, f.Name)
		for i, heading := range slices.Concat([]string{f.Name, f.ZH}, f.Aliases) {
			key := usertext.Heading(heading)
			// The name (i = 0) and the Chinese heading (i = 1) both get penalty 1. Each alias gets a higher penalty
			// than the one before. Penalty 0 is reserved for the user's mapping.
			penalty := max(i, 1)
			old, taken := v.known[key]
			isBestSoFar := !taken || penalty < old.penalty
			if key != "" && isBestSoFar {
				v.known[key] = match{f.Name, penalty}
			}
		}
	}
	if len(o.Mapping) > ColumnsMax {
		return nil, fmt.Errorf("%w: a mapping has at most %d columns", ErrTooLarge, ColumnsMax)
	}
	for _, heading := range slices.Sorted(maps.Keys(o.Mapping)) {
		field := o.Mapping[heading]
		// The user may name the field by any of its headings. An unknown field is an error, unless it is empty or the
		// options define no fields at all.
		if m, ok := v.known[usertext.Heading(field)]; ok {
			field = m.field
		} else if field != "" && fieldNames != nil {
			return nil, fmt.Errorf("column %.60q is mapped to %.60q, which is none of %s", heading, field,
				strings.Join(fieldNames, ", "))
		}
		v.userMapping[usertext.Heading(heading)] = field
	}
	return v, nil
}

// find returns the match for a heading, or an empty match if it is unknown. If a heading with a remark in brackets is
// unknown, it is looked up without the remark.
func (v *vocabulary) find(heading string) match {
	if len(heading) > headingBytesMax {
		return match{}
	}
	key := usertext.Heading(heading)
	if field, ok := v.userMapping[key]; ok {
		return match{field: field}
	}
	if m, ok := v.known[key]; ok {
		return m
	}
	if at := strings.IndexAny(key, "(【["); at > 0 {
		m := v.known[key[:at]]
		// The added penalty ranks this match below every exact one.
		return match{m.field, m.penalty + 1000}
	}
	return match{}
}

// score counts the distinct fields that the cells name.
func (v *vocabulary) score(cells []string) int {
	fields := map[string]bool{}
	for _, cell := range cells[:min(len(cells), ColumnsMax)] {
		if m := v.find(cell); m.field != "" {
			fields[m.field] = true
		}
	}
	return len(fields)
}

// mergeRows merges two rows of headings into one. A heading in the upper row may span several columns, as when 联系人
// (contact) stands above 姓名 (name) and 电话 (phone). The further cells of such a span are empty.
func (v *vocabulary) mergeRows(upper, lower []string) []string {
	joined := make([]string, max(len(upper), len(lower)))
	spanning := ""
	copy(joined, upper)
	for i, above := range joined {
		if above != "" {
			spanning = above
		}
		if i >= len(lower) || lower[i] == "" {
			continue
		}
		joined[i] = lower[i]
		// Keep the spanning heading as a prefix if the two together name a field.
		if spanning != lower[i] && v.find(spanning+lower[i]).field != "" {
			joined[i] = spanning + lower[i]
		}
	}
	return joined
}

// assignColumns maps each field to the index of the column whose heading matches best. If two columns match a field
// equally well, it returns an error together with the map, which then holds the first of them.
func (v *vocabulary) assignColumns(headings []string) (columns map[string]int, err error) {
	columns = map[string]int{}
	// ties maps a field to a later column that matches as well as the chosen one.
	ties := map[string]int{}
	for i, heading := range headings {
		m := v.find(heading)
		if m.field == "" {
			continue
		}
		best, taken := columns[m.field]
		if !taken {
			columns[m.field] = i
			continue
		}
		bestPenalty := v.find(headings[best]).penalty
		if m.penalty < bestPenalty {
			columns[m.field] = i
			delete(ties, m.field)
		} else if m.penalty == bestPenalty {
			ties[m.field] = i
		}
	}
	for _, field := range slices.Sorted(maps.Keys(ties)) {
		a, b := columns[field], ties[field]
		if headings[a] == headings[b] {
			err = fmt.Errorf("columns %s and %s are both headed %q: rename one, or put tables that stand side by side below each other",
				strutil.ColumnName(a), strutil.ColumnName(b), headings[a])
			continue
		}
		err = fmt.Errorf(
			"columns %s (%q) and %s (%q) both stand for %s: rename one, or leave one out with --column HEADING=",
			strutil.ColumnName(a), headings[a], strutil.ColumnName(b), headings[b], field)
	}
	return columns, err
}
