package directory

import "fengsui/gmcrypto/identity"

// tableColumns returns the columns of an entry, followed by a column for its ID. Each column has an English and a
// Chinese heading.
func tableColumns(e Entry) []column {
	return append(e.columns(), column{"id", "编号", &e.Heading().ID, freeText})
}

func (l *entryList) export(site identity.Site, inChinese bool) ([][]string, error) {
	refs, err := l.service.loadReferences()
	if err == nil {
		// Below returns the directory of the given site, which may be this site.
		refs.View, err = l.service.Below(site)
	}
	if err != nil {
		return nil, err
	}
	rows := [][]string{nil}
	// An empty entry supplies the headings.
	for _, c := range tableColumns(l.newEntry()) {
		rows[0] = append(rows[0], c.name)
		if inChinese {
			rows[0][len(rows[0])-1] = c.zh
		}
	}
	for _, e := range l.entriesOf(refs.View) {
		var row []string
		for _, c := range tableColumns(e) {
			row = append(row, c.formatCell(refs, inChinese))
		}
		rows = append(rows, row)
	}
	return rows, nil
}
