package privacy

import "fengsui/capture/event"

// Row is a row of the event store: field names and text values, with lists as JSON.
type Row interface {
	Len() int
	Name(i int) string
	Text(i int) string
}

// MaskRow returns a function that gives the masked text of the row's column i. ok is false for an omitted column.
func (m *Masker) MaskRow(row Row) func(i int) (text string, ok bool) {
	// First give the Masker the values of the row's sensitive columns, so that it also hides them where they recur in
	// other columns, such as a user name within a log line.
	m.reset()
	names := make([]event.Name, row.Len())
	for i := range names {
		n, _ := event.Lookup(row.Name(i))
		transform := m.transformFor(n, row.Name(i))
		names[i] = n
		if transform == nil && !isSourceOfCopies(n) {
			continue
		}
		values, isList := parseColumn(n, row.Text(i))
		if !isList {
			values = []string{row.Text(i)}
		}
		for _, value := range values {
			if transform != nil {
				m.addField(n, row.Name(i), []byte(value), transform)
			}
			if isSourceOfCopies(n) {
				m.collectSecrets(n, []byte(value))
			}
		}
	}
	m.collectArguments()
	mask := func(name event.Name, value string) string { return string(m.Text(nil, name, []byte(value))) }
	return func(i int) (string, bool) {
		if m.transforms.Drops(names[i]) {
			return "", false
		}
		if list, isList := parseColumn(names[i], row.Text(i)); isList {
			for j, s := range list {
				list[j] = mask(names[i], s)
			}
			return formatList(list), true
		}
		return mask(names[i], row.Text(i)), true
	}
}

// parseColumn is parseList for a column of field n. A log line is one text, even if it looks like a list.
func parseColumn(n event.Name, text string) (list []string, ok bool) {
	if n == event.EventOriginal || n == event.Message {
		return nil, false
	}
	return parseList(text)
}

// MaskMap returns a masked copy of an event that is given as a map from field names to values.
func (t *Transforms) MaskMap(e map[string]string) map[string]string {
	row := make(pairs, 0, len(e))
	for name, text := range e {
		row = append(row, [2]string{name, text})
	}
	maskedText := NewMasker(t).MaskRow(row)
	out := make(map[string]string, len(e))
	for i := range row {
		if text, ok := maskedText(i); ok {
			out[row.Name(i)] = text
		}
	}
	return out
}

// pairs is a Row made of name and value pairs.
type pairs [][2]string

func (p pairs) Len() int          { return len(p) }
func (p pairs) Name(i int) string { return p[i][0] }
func (p pairs) Text(i int) string { return p[i][1] }
