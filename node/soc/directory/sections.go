package directory

import (
	"cmp"
	"fmt"
	"strings"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// This file finds the unit (the organisation) to which the rows of an imported table belong. Tables often name a unit
// only once for many rows: on the tab of a sheet, in its title, or in a section heading.

const skipsMax = 200 // skipped rows that a summary lists

var (
	// sheetSuffix matches the text that follows a unit's name on the tab of a sheet.
	sheetSuffix = lazyregexp.New(`(信息|网络|资产|设备|人员|联络员|联系人|通讯录|台账|台帐|清单|名单|登记|汇总|统计|明细|表|年|[-_ ()0-9])+$`)
	// titleUnit captures the unit's name from a title such as "填报单位: 教育局" (reporting unit: education bureau).
	titleUnit = lazyregexp.New(
		`(?:^| )(?:填报|填表|报送|所属)?单位(?:名称)?(?:\([^)]*\))? ?: ?([^ ]+?)(?:\([盖公签]章\))?(?: |$)`)
	// sectionNumberOrCount matches the number before a section heading, or the count after it.
	sectionNumberOrCount = lazyregexp.New(
		`^(?:[一二三四五六七八九十]{1,3}[、.]|\([一二三四五六七八九十]{1,3}\)) ?| ?\(共? ?\d+ ?[人名台个项家]\):?$`)
	// sectionNumber matches a section number, in Chinese numerals, that is in a cell of its own.
	sectionNumber = lazyregexp.New(`^\(?[一二三四五六七八九十]{1,3}[)、.]?$`)
	// unitLike matches text that ends like the name of a government body or a company.
	unitLike = lazyregexp.New(`^.{2,}(?:[局委办厅室处部院校所站队股]|中心|单位|街道|政府|公司|领导|班子)$`)
)

// loneCell returns the text of a multi-column row in which only one cell is filled, or "". If rows belong to units, a
// section number may be in a cell of its own.
func loneCell(tableRow table.Row, hasUnits bool) string {
	cells := filterSlice(tableRow.Cells, func(cell string) bool { return cell != "" })
	if hasUnits && len(cells) == 2 && sectionNumber.MatchString(usertext.Fold(cells[0])) {
		cells = []string{strings.Trim(usertext.Fold(cells[0]), "()、.") + "、" + cells[1]}
	}
	unit, _ := tableRow.Cell("unit") // a row that fills the unit column is not a section heading
	if len(cells) != 1 || len(tableRow.Headings) < 2 || unit != "" {
		return ""
	}
	return cells[0]
}

// applySections removes section headings, and gives each row that names no unit the unit of its section, sheet or
// title.
func (im *importer) applySections() {
	// Test an empty entry to learn whether this type of entry belongs to a unit.
	hasUnits := unitRef(im.list.newEntry()) != nil
	var rows []*row
	sheet := ""
	sheetUnit := ""
	currentUnit := ""
	sheetHasSections := false
	for i, row := range im.rows {
		if i == 0 || row.Sheet != sheet {
			sheet = row.Sheet
			sheetUnit = im.unitOfSheet(row.Sheet)
			sheetHasSections = false
			currentUnit = sheetUnit
		}
		// loneText is the result of loneCell for this row, so it is empty for an ordinary row. normalizeName normalizes
		// it for comparison.
		text := normalizeName(row.loneText)
		bareText := sectionNumberOrCount.ReplaceAllString(text, "")
		namedUnit := ""
		if hasUnits {
			namedUnit = cmp.Or(im.refs.unitNames[text], im.refs.unitNames[strings.Trim(bareText, "0123456789.、: ")])
		}
		_, isPerson := im.list.newEntry().(*Person)
		mayBeHeading := text != "" && row.fault == nil
		// A section heading names a unit, or has a section number or count. It is not kept as a row.
		if mayBeHeading && (namedUnit != "" || bareText != text) {
			currentUnit = cmp.Or(namedUnit, sheetUnit)
			sheetHasSections = true
			im.skipHeading(row)
			continue
		}
		// Report a row that looks like the heading of an unknown unit: its sheet has other sections, or it is in a
		// table of persons and ends like the name of a unit.
		followsSection := hasUnits && sheetHasSections
		if mayBeHeading && (followsSection || (isPerson && unitLike.MatchString(text))) {
			currentUnit = sheetUnit
			// A fault rejects the row. The arguments are the column (none), the value, an error code and the message.
			row.fault = faultf("", row.loneText,
				"unknown",
				"%.64q stands alone like the heading of a section, but is not a unit of the directory: add the unit, or fill a second cell",
				row.loneText)
		}
		// row.sheetUnit is the unit that the row inherits from its section or, outside a section, from its sheet.
		if hasUnits && row.cells["unit"] == "" {
			row.sheetUnit = currentUnit
		}
		rows = append(rows, row)
	}
	im.rows = rows
}

// skipHeading updates the summary, so that a section heading counts as skipped instead of as a data row. After skipsMax
// skipped rows, one SkipMore item stands for all further ones.
func (im *importer) skipHeading(row *row) {
	s := im.summary
	s.Rows--
	if len(s.Skipped) < skipsMax {
		s.Skipped = append(s.Skipped, table.Skip{
			Sheet: row.Sheet,
			Row:   row.Number,
			Code:  table.SkipHeading,
			Text:  fmt.Sprintf("%.60s", row.loneText),
		})
	} else if s.Skipped[len(s.Skipped)-1].Code != table.SkipMore {
		s.Skipped = append(s.Skipped, table.Skip{Code: table.SkipMore})
	}
}

// unitOfSheet returns the ID of the unit that a sheet is named after, or else that its title names.
func (im *importer) unitOfSheet(sheet string) string {
	name := normalizeName(sheet) // not by ID: a sheet called 1 does not name a unit
	withoutNumber := strings.TrimLeft(name, "0123456789.、-_ ")
	bareName := sheetSuffix.ReplaceAllString(withoutNumber, "")
	if id := cmp.Or(im.refs.unitNames[name], im.refs.unitNames[bareName]); id != "" {
		return id
	}
	// The table reader has listed the sheet's title among the skipped rows.
	for _, skip := range im.summary.Skipped {
		if skip.Sheet == sheet && skip.Code == table.SkipTitle {
			if m := titleUnit.FindStringSubmatch(usertext.Fold(skip.Text)); m != nil {
				return im.refs.unitNames[normalizeName(m[1])]
			}
		}
	}
	return ""
}
