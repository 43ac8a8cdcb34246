package directory

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

const manualEntryBytesMax = 32 << 10

// readRows returns the rows of a file and a summary of how it was read. The summary is also returned with
// table.ErrNoHeader.
func readRows(u Upload, fields []table.Field) (rows []*row, summary *table.Summary, err error) {
	if u.Manual {
		return readManualEntry(u.Content, fields)
	}
	t, err := readTable(u, fields)
	if t == nil {
		return nil, nil, err
	}
	// A unit is the organization that an entry belongs to.
	hasUnits := slices.ContainsFunc(fields, func(f table.Field) bool { return f.Name == "unit" })
	supplementary := supplementaryColumns(&t.Summary, u.Columns, fields)
	for _, in := range t.Rows {
		// loneText is the text of a row that fills only one cell, and so may be a section heading.
		row := &row{
			Sheet:    in.Sheet,
			Number:   in.Number,
			cells:    map[string]string{},
			loneText: loneCell(in, hasUnits),
			example:  isExample(in),
		}
		for _, f := range fields {
			if cell, has := in.Cell(f.Name); has {
				row.cells[f.Name] = cell
			}
		}
		mergeSupplementaryColumns(row.cells, in, supplementary)
		// A bare digit under a heading about classified protection (等保) is a protection level, so append 级 ("level").
		// Fold converts full-width characters to ASCII, and removes invisible marks and outer spaces.
		level := usertext.Fold(row.cells["importance"])
		isBareDigit := len(level) == 1 && level >= "1" && level <= "5"
		if isBareDigit && strings.Contains(in.Heading("importance"), "保") {
			row.cells["importance"] = level + "级"
		}
		if in.Fault != "" {
			// The fault concerns the whole row, so it names no column and no value.
			row.fault = faultf("", "", "unreadable", "%s", in.Fault)
		}
		rows = append(rows, row)
	}
	return rows, new(t.Summary), err
}

var (
	// These patterns match the Chinese words for "example": as a whole cell, beside a name, and at the start of a
	// remark.
	exampleMark   = lazyregexp.New(`^[(【]?(?:(?:填写|填报|填表)?[示样范]?例|例如|举例)\d?[)】:]?$`)
	exampleName   = lazyregexp.New(`^[示样]?例[:：]|[(（][示样]例[)）]`)
	exampleRemark = lazyregexp.New(`^(?:[此本]行[为是]?)?(?:填写)?[示样]例(?:行|数据)?(?:$|[,，;；。(（])`)
)

// isExample reports whether a row is the sample row of a form that an office has designed itself. Such a row is marked
// as an example in place of its row number, beside the name, or in the remarks column (备注).
func isExample(in table.Row) bool {
	name, _ := in.Cell("name")
	if at := slices.Index(in.Headings, "备注"); at >= 0 && at < len(in.Cells) && exampleRemark.MatchString(in.Cells[at]) {
		return true
	}
	if exampleName.MatchString(name) {
		return true
	}
	firstCell := in.Cells[0] // usually the row number
	return firstCell != name && exampleMark.MatchString(normalizeName(firstCell))
}

// supplementaryColumns finds the unmapped columns that supplement a field: a second phone number, and the mask of a
// network. It returns the field's name for each such heading. chosen is the user's own mapping of headings to fields.
func supplementaryColumns(s *table.Summary, chosen table.Mapping, fields []table.Field) map[string]string {
	supplementary := map[string]string{} // fields by heading
	for _, heading := range s.Ignored() {
		// Headings are compared in this normalized form: in lower case, without spaces and separators.
		key := usertext.Heading(heading)
		for _, f := range fields {
			isSecondPhone := f.Name == "phone" && slices.Contains(f.Aliases, key)
			isMask := f.Name == "networks" && slices.Contains(maskHeadings, key)
			if isSecondPhone || isMask {
				supplementary[key] = f.Name
			}
		}
	}
	// A column that the user has mapped explicitly is never supplementary.
	for heading := range chosen {
		delete(supplementary, usertext.Heading(heading))
	}
	return supplementary
}

var maskHeadings = strings.Fields("掩码 子网掩码 掩码长度 掩码位数 前缀长度 mask netmask")

// mergeSupplementaryColumns uses a second phone number if the first is empty, and appends a mask to a network that has
// none.
func mergeSupplementaryColumns(cells map[string]string, in table.Row, supplementary map[string]string) {
	if len(supplementary) == 0 {
		return
	}
	for i, heading := range in.Headings[:min(len(in.Headings), len(in.Cells))] {
		field, extra := supplementary[usertext.Heading(heading)], usertext.Fold(in.Cells[i])
		cell, has := cells[field]
		// placeholders lists the texts that people write in a cell that has no value.
		hasNoValue := cell == "" || slices.Contains(placeholders, usertext.Fold(cell))
		// Skip the column if the table lacks the field, or if the supplementary cell has no value.
		if !has || extra == "" || slices.Contains(placeholders, extra) {
			continue
		}
		switch {
		case field == "phone" && hasNoValue && normalizePhone(extra) != "":
			cells[field] = extra
		case field == "networks" && cell != "" && !strings.ContainsAny(usertext.Fold(cell), "/-~*"):
			// The cell is a plain address: it has no mask ("/"), range ("-" or "~") or wildcard ("*").
			cells[field] = cell + "/" + strings.TrimPrefix(extra, "/")
		}
	}
}

// readTable reads the uploaded table. Some aliases of headings (ambiguousAliases) also occur as cell values, so the
// first attempt does not use them. If that attempt ignores a column whose heading is such an alias, the table is read
// again with that alias.
func readTable(u Upload, fields []table.Field) (*table.Table, error) {
	o := table.Options{Fields: slices.Clone(fields), Mapping: u.Columns, RowsMax: RowsMax}
	for i, f := range fields {
		o.Fields[i].Aliases = filterSlice(f.Aliases, func(alias string) bool {
			return !slices.Contains(ambiguousAliases, alias)
		})
	}
	t, err := table.Read(u.Content, o)
	if t == nil {
		return nil, err
	}
	needsReread := false
	for _, heading := range t.Summary.Ignored() {
		for i, f := range fields {
			alias := usertext.Heading(heading)
			wasWithheld := slices.Contains(f.Aliases, alias) && !slices.Contains(o.Fields[i].Aliases, alias)
			if wasWithheld {
				o.Fields[i].Aliases = append(o.Fields[i].Aliases, alias)
				needsReread = true
			}
		}
	}
	if needsReread {
		return table.Read(u.Content, o)
	}
	return t, err
}

// readManualEntry reads a single entry that a user has typed in. It takes the headings and the one row literally,
// because a typed name may look like a heading or a total.
func readManualEntry(content []byte, fields []table.Field) ([]*row, *table.Summary, error) {
	if len(content) > manualEntryBytesMax {
		return nil, nil, fmt.Errorf("a manual entry may have at most %d KiB", manualEntryBytesMax>>10)
	}
	lines, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(content, []byte("\ufeff")))).ReadAll()
	if err != nil || len(lines) != 2 {
		return nil, nil, errors.New("a manual entry must be CSV in UTF-8, with one row of headings and one of values")
	}
	typed := &row{Number: 2, cells: map[string]string{}}
	summary := &table.Summary{}
	for i, heading := range lines[0] {
		column := table.Column{Heading: fmt.Sprintf("%.64s", heading)}
		key := usertext.Heading(heading)
		matchesHeading := func(name string) bool { return usertext.Heading(name) == key }
		for _, f := range fields {
			names := append([]string{f.Name, f.ZH}, f.Aliases...) // ZH is the field's Chinese name
			if slices.ContainsFunc(names, matchesHeading) {
				if _, twice := typed.cells[f.Name]; twice {
					return nil, nil, fmt.Errorf("%s is given twice", f.Name)
				}
				column.Field = f.Name
				// Remove the apostrophe that keeps a spreadsheet from running a CSV cell as a formula.
				typed.cells[f.Name] = usertext.UnescapeFormula(lines[1][i])
			}
		}
		summary.Columns = append(summary.Columns, column)
	}
	if len(typed.cells) == 0 {
		return nil, nil, fmt.Errorf("no column matches %s or %s", fields[0].ZH, fields[0].Name)
	}
	return []*row{typed}, summary, nil
}

// addRows adds rows to the import. It replaces ditto marks (同上, 〃) with the value from the row above, and skips example
// rows. Manual entries are added unchanged.
func (im *importer) addRows(rows []*row, fields []table.Field) {
	if im.Manual {
		im.rows = rows
		return
	}
	var above *row
	for _, row := range rows {
		// A row is the example from this program's own template if every cell equals its field's example value. In
		// contrast, row.example marks the sample row of an office's own form.
		isTemplateExample := row.fault == nil
		for _, f := range fields {
			cell, has := row.cells[f.Name]
			if !has {
				isTemplateExample = isTemplateExample && !f.Required
				continue
			}
			switch folded := usertext.Fold(cell); {
			case folded == "":
				cell = ""
			case (folded == "同上" || folded == "〃") && above != nil && above.Sheet == row.Sheet:
				cell = above.cells[f.Name]
			}
			row.cells[f.Name] = cell
			isTemplateExample = isTemplateExample && cell == f.Example
		}
		if isTemplateExample || row.example {
			im.notes[noteExample]++ // counted for the report on the import
		} else {
			im.rows = append(im.rows, row)
			above = row
		}
	}
	// Remove section headings, and give each row that names no unit the unit of its section.
	im.applySections()
	if im.hasRowNumbersAsIDs(len(fields)) {
		im.dropRowNumbers()
	}
}

var rowNumberPattern = lazyregexp.New(`^[0-9]{1,11}$`)

// hasRowNumbersAsIDs reports whether the column mapped to IDs holds only the table's own row numbers. These cannot
// serve as IDs, because every office's table starts at 1.
func (im *importer) hasRowNumbersAsIDs(fieldCount int) bool {
	// The IDs are real if the user mapped the column to id, or if its heading is exactly "id".
	for _, field := range im.Columns {
		if field == "id" {
			return false
		}
	}
	if slices.ContainsFunc(im.summary.Columns, func(c table.Column) bool {
		return c.Field == "id" && strings.TrimSpace(c.Heading) == "id"
	}) {
		return false
	}
	// The first key of the entry type is the column by which rows without an ID are matched to stored entries.
	keyColumn := im.list.newEntry().keys()[0].column
	realIDs := 0
	rowNumbers := map[string]bool{}
	for _, row := range im.rows {
		id := usertext.Fold(row.cells["id"])
		if id == "" {
			continue
		}
		// The IDs are also real if the table lacks that column, because its rows could not be matched otherwise. They
		// are real in an export from this program too, which has every column and IDs that are already stored.
		_, hasKeyColumn := row.cells[keyColumn]
		isExport := len(row.cells) == fieldCount && im.stored[id] != nil
		if !hasKeyColumn || isExport {
			return false
		}
		// Text that is not a valid ID also counts as a row number.
		if rowNumberPattern.MatchString(id) || !idPattern.MatchString(id) {
			rowNumbers[id] = true
		} else {
			realIDs++
		}
	}
	// Numbers that other rows refer to are real IDs.
	refersToRowNumber := func(row *row) bool {
		return rowNumbers[row.cells["parent"]] || rowNumbers[row.cells["deputy"]]
	}
	return len(rowNumbers) > realIDs && !slices.ContainsFunc(im.rows, refersToRowNumber)
}

// dropRowNumbers discards the ID column, and counts its values for the report on the import.
func (im *importer) dropRowNumbers() {
	for _, row := range im.rows {
		if row.cells["id"] != "" {
			im.notes[noteNumbering]++
		}
		delete(row.cells, "id")
	}
	for i, c := range im.summary.Columns {
		if c.Field == "id" {
			im.summary.Columns[i].Field = ""
		}
	}
}
