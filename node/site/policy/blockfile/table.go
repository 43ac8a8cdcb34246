package blockfile

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
	"fengsui/node/site/policy/listfile"
)

const (
	chooseColumnHint = "name the column to block with --column HEADING=address"
	roleCellBytesMax = 24 // longest cell that checkRole reads as a label, such as "victim"; longer ones are prose
)

// Patterns for the words in a status column.
var (
	// retractionWords matches words that withdraw a block. It is applied to columns other than the status too, so it
	// omits words that may describe how a device reacted to the attack, such as 放行 ("allowed").
	retractionWords = lazyregexp.New(
		`(?i)(?:^|[^未非不])(?:解[封禁除]|白名单|加白|误报)|(?:勿|不[要予需用]?|无需)(?:封|阻断|拦截)|unblock|whitelist|false positive`)
	enforcedStatusWords = lazyregexp.New(`(?i)封|阻断|拦截|屏蔽|拉黑|黑名单|生效|有效|启用|block|deny|drop|active`)
)

// addressHeadings returns every heading that combines one of the words with a term for an address.
func addressHeadings(words ...string) (list []string) {
	for _, word := range words {
		for _, address := range []string{"IP", "IP地址", "地址", "网段", "IP段", "IP/网段", "_ip", "address"} {
			list = append(list, word+address)
		}
	}
	return list
}

// fields lists the fields of a block list table. A field is the meaning of a column, such as "attacker" or "status". A
// column is mapped to a field if its heading is one of the field's names, or if the user maps it with --column.
func fields() []table.Field {
	return []table.Field{
		{
			Name:    "address",
			ZH:      "封禁IP",
			Example: "198.51.100.0/24",
			Aliases: append(addressHeadings("封禁", "封堵", "阻断", "拦截", "屏蔽", "黑名单", "待封禁", "需封禁", "建议封禁", "block",
				"blocked"),
				"封禁对象", "封堵对象", "黑名单", "blocklist", "blacklist"),
		},
		{
			Name: "attacker",
			ZH:   "攻击源",
			Aliases: append(addressHeadings("攻击", "攻击源", "攻击者", "攻击方", "攻击来源", "恶意", "威胁", "可疑", "扫描源", "C2",
				"attacker", "malicious"), "攻击者", "攻击来源"),
		},
		{Name: "source", ZH: "源IP", Aliases: append(addressHeadings("源", "来源", "source", "src"), "src", "sip")},
		{
			Name: "ip",
			ZH:   "IP地址",
			Aliases: []string{
				"地址", "网段", "IP段", "IP/网段", "IP地址段", "IP地址/段", "地址段", "IP范围",
				"IPv4", "IPv6", "IPv4地址", "IPv6地址", "ip address", "ip_address", "cidr", "prefix", "network",
			},
		},
		{Name: "first", ZH: "起始IP", Aliases: addressHeadings("起始", "开始", "start", "first")},
		{Name: "last", ZH: "结束IP", Aliases: addressHeadings("结束", "终止", "截止", "end", "last")},
		{Name: "mask", ZH: "掩码", Aliases: []string{"子网掩码", "掩码长度", "掩码位数", "前缀长度", "netmask", "prefix length"}},
		{
			Name: "victim",
			ZH:   "受害IP",
			Aliases: append(addressHeadings("受害", "受害者", "受害主机", "受害资产", "被攻击", "受攻击", "受影响", "资产", "攻击目标", "victim"),
				"受害者", "受害主机", "受害资产", "攻击目标"),
		},
		{
			Name: "destination",
			ZH:   "目的IP",
			Aliases: append(addressHeadings("目的", "目标", "destination", "dest", "dst", "target"), "dst", "dip",
				"target"),
		},
		table.NewStatusField(),
		{Name: "blocked", ZH: "是否封禁", Aliases: []string{"是否封堵", "是否阻断", "是否需要封禁"}},
		{
			Name: "until",
			ZH:   "解封时间",
			Aliases: []string{
				"解封日期", "到期时间", "到期日期", "失效时间", "过期时间", "有效期至", "expires", "解除时间", "解除日期",
				"计划解封时间", "预计解封时间", "封禁截止时间", "封禁截止日期", "封禁结束时间", "封禁截止", "封禁至",
			},
		},
		{Name: "duration", ZH: "封禁时长", Aliases: []string{"封禁期限", "封禁天数", "封堵时长", "封堵期限", "有效期"}},
		{Name: "since", ZH: "封禁时间", Aliases: []string{"封禁日期", "封堵时间", "封禁开始时间"}},
		{Name: "remark", ZH: "备注", Example: "scanner", Aliases: []string{"说明", "note", "comment"}},
		{Name: "reason", ZH: "封禁原因", Aliases: []string{"原因", "攻击类型", "攻击行为", "威胁类型"}},
	}
}

// fieldToBlock returns the field of a row that holds the addresses to block, or "" if there is none. The fields are
// tried from the most explicit heading to the vaguest.
func fieldToBlock(row table.Row) string {
	for _, field := range []string{"address", "attacker", "source", "first", "ip"} {
		if _, has := row.Cell(field); has {
			return field
		}
	}
	return ""
}

func hasAddress(text string) bool {
	parsed, _ := parseLine(normalizeLine(text))
	return parsed.addressCount > 0
}

// convertTable adds the addresses of a table to the block list. It reports an error for each row that might block an
// address by mistake.
func (l *listBuilder) convertTable(t *table.Table) {
	rows := l.ValidRows(t) // also records an error for each invalid row
	victims := victimsOf(t)
	if err := l.checkUnambiguous(t); err != nil {
		l.AddError("", "%v", err)
		return
	}
	unknownHeadings := l.unknownColumns(t)
	for row := range rows {
		place := row.Place()
		field := fieldToBlock(row)
		// A non-empty row with no address anywhere is treated as a title.
		rowText := strings.Join(row.Cells, "")
		if listfile.Cell(row, field) == "" && !addressLike.MatchString(rowText) && rowText != "" {
			l.handleLineWithoutAddress(place, normalizeLine(rowText)) // it may be the title of a second table
			continue
		}
		if reason := l.skipReason(row, field); reason != "" {
			l.Skip(place, "%s", reason)
			continue
		}
		end, err := l.readEnd(row, unknownHeadings)
		if err != nil {
			l.RefuseRow(place, "%.40q is left out, because its end is not understood: %v", listfile.Cell(row, field), err)
			continue
		}
		if !end.IsZero() && !end.After(l.now) {
			l.Skip(place, "it expired on %s", end.Add(-time.Second).In(chinatime.Zone()).Format(time.DateOnly))
			continue
		}
		cell, _ := row.Cell(field)
		parsed, err := entriesOf(row, cell)
		if err != nil {
			parsed, err = entriesOf(row, l.dropUnreadableEntries(place, cell))
		}
		if err != nil {
			l.refuseLine(place, normalizeLine(cell), err)
			continue
		}
		err = cmp.Or(checkNoVictim(row, field, parsed, victims), checkRole(row, field), checkNotRetracted(row, field, unknownHeadings))
		switch {
		case err != nil:
			l.AddError(place, "%v", err)
		case parsed.addressCount == 0:
			l.handleLineWithoutAddress(place, listfile.Cell(row, field))
		default:
			l.addEntries(place, parsed, listfile.Cell(row, "reason")+" "+listfile.Cell(row, "remark"), end)
		}
	}
}

// checkUnambiguous refuses a table in which it is not clear which addresses are to be blocked.
func (l *listBuilder) checkUnambiguous(t *table.Table) error {
	fieldsToBlock := map[string]bool{}
	for _, row := range t.Rows {
		fieldsToBlock[fieldToBlock(row)] = true
	}
	// The empty field name stands for rows that have no column to block.
	vagueHeading := fieldsToBlock["ip"] || fieldsToBlock[""] || fieldsToBlock["source"]
	// chosen collects the headings of the columns that would be blocked. competing collects the headings of other
	// columns of addresses that might have been meant instead.
	var chosen, competing []string
	for _, c := range t.Summary.Columns {
		// l.Columns holds the user's --column options, by heading.
		_, mappedByUser := l.Columns[c.Heading]
		isChosen := c.Field != "" && fieldsToBlock[c.Field]
		namesVictims := victimWords.MatchString(c.Heading)
		switch {
		case isChosen && !mappedByUser && (namesVictims || doNotBlockWords.MatchString(c.Heading)):
			return fmt.Errorf("the column %q does not seem meant for blocking: %s", c.Heading, chooseColumnHint)
		case isChosen:
			chosen = append(chosen, c.Heading)
		case mappedByUser || !slices.ContainsFunc(c.Examples, hasAddress):
			// A column that the user has mapped, or that holds no addresses, does not compete with the chosen one.
			continue
		// An unrecognized column of addresses competes with the chosen one if the chosen heading is vague, or if its
		// own heading reads like a label for blocking. A column of victims or targets does not compete.
		case c.Field == "" && !namesVictims && !destinationWords.MatchString(c.Heading):
			if vagueHeading || labelPattern.MatchString(normalizeLine(c.Heading)) {
				competing = append(competing, c.Heading)
			}
		}
	}
	userChoseColumn := slices.Contains(slices.Collect(maps.Values(l.Columns)), "address")
	switch {
	// Some row has no column that could be blocked.
	case fieldsToBlock[""]:
		return fmt.Errorf("no heading says which addresses are to be blocked: %s", chooseColumnHint)
	case len(competing) > 0 && !userChoseColumn:
		return fmt.Errorf("the columns %.200q all hold addresses: %s", append(chosen, competing...), chooseColumnHint)
	}
	// Check the rows that are not part of the table, such as titles above the headings.
	for _, skip := range t.Summary.Skipped {
		if skip.Code == table.SkipStruck {
			continue
		}
		text := normalizeLine(skip.Text)
		// A row that holds only addresses is data, not a title, and must not be skipped silently.
		if parsed, err := parseLine(text); err == nil && parsed.addressCount > 0 && len(parsed.words) == 0 {
			// Row is 0 if a whole sheet was skipped. The message then names only the sheet.
			return fmt.Errorf("%s has an address, but no known heading above it",
				strings.TrimSuffix(table.Place(skip.Sheet, skip.Row), ", row 0"))
		}
		// A title that mentions victims or exemptions casts doubt on a column that is headed only "IP".
		word := cmp.Or(doNotBlockWords.FindString(text), victimWords.FindString(text))
		if word != "" && fieldsToBlock["ip"] && skip.Row > 0 {
			return fmt.Errorf("row %d speaks of %q, and the heading does not say whose addresses these are: %s",
				skip.Row, word, chooseColumnHint)
		}
	}
	return nil
}

// checkRole refuses a row whose heading says only "IP", if another cell says that the address is not an attacker's, or
// asks for an action other than a block.
func checkRole(row table.Row, field string) error {
	if field != "ip" {
		return nil
	}
	if status := listfile.Cell(row, "status"); !listfile.Blank(status) && !enforcedStatusWords.MatchString(status) {
		return fmt.Errorf("the status %.20q does not say whether to block it: write 封禁 or 解封, or %s", status,
			chooseColumnHint)
	}
	for _, cell := range row.Cells {
		if len(cell) <= roleCellBytesMax &&
			(victimWords.MatchString(cell) || destinationWords.MatchString(cell) || doNotBlockWords.MatchString(cell)) {
			return fmt.Errorf("%.40q is marked %q: remove the row, or %s", listfile.Cell(row, field), cell,
				chooseColumnHint)
		}
	}
	return nil
}

// unknownColumns returns the normalized headings of the columns that map to no field, except those that the user has
// left out.
func (l *listBuilder) unknownColumns(t *table.Table) map[string]bool {
	unknown := map[string]bool{}
	for _, heading := range t.Summary.Ignored() {
		unknown[usertext.Heading(heading)] = true
	}
	for heading := range l.Columns {
		delete(unknown, usertext.Heading(heading))
	}
	return unknown
}

// checkNotRetracted refuses a row if an unrecognized column withdraws its block. The cell may say so itself, or may
// answer yes to a heading such as 是否解封 ("unblocked?").
func checkNotRetracted(row table.Row, field string, unknownHeadings map[string]bool) error {
	if len(unknownHeadings) == 0 {
		return nil
	}
	for i, cell := range row.Cells[:min(len(row.Cells), len(row.Headings))] {
		heading := row.Headings[i]
		text := cell
		if slices.Contains([]string{"是", "√", "y", "yes", "true", "1"}, strings.ToLower(cell)) {
			text = heading
		}
		// A longer text is prose, which may mention these words without withdrawing the block.
		const retractionBytesMax = 2 * roleCellBytesMax
		retractsBlock := len(text) <= retractionBytesMax && retractionWords.MatchString(text)
		if retractsBlock && unknownHeadings[usertext.Heading(heading)] {
			return fmt.Errorf(
				"%.40q has %q in the column %.40q: remove the row, or leave that column out with --column HEADING=",
				listfile.Cell(row, field), cell, heading)
		}
	}
	return nil
}

// skipReason returns the reason to leave a row out of the block list. It returns "" if the row is to be blocked.
func (l *listBuilder) skipReason(row table.Row, field string) string {
	status := listfile.Cell(row, "status")
	blocked := strings.ToLower(listfile.Cell(row, "blocked"))
	sheetOfVictims := field == "ip" && victimWords.MatchString(row.Sheet)
	switch {
	case listfile.Blank(listfile.Cell(row, field)):
		return "it has no address to block"
	case field != "address" && (doNotBlockWords.MatchString(row.Sheet) || sheetOfVictims):
		return "the name of its sheet says that it is not to be blocked"
	case row.IsHidden(field):
		return "it is hidden"
	case table.IsLifted(status):
		return fmt.Sprintf("its status is %.20q", status)
	case slices.Contains([]string{"否", "no", "n", "false", "0", "×"}, blocked):
		return fmt.Sprintf("it is marked %q for blocking", blocked)
	case listfile.Cell(row, "until") == "已解封" || listfile.Cell(row, "until") == "已解除":
		return fmt.Sprintf("its status is %.20q", listfile.Cell(row, "until"))
	}
	return ""
}

// entriesOf parses the addresses in a cell of the row, which may have several lines. If the cell holds a single
// address, the row's "last" cell extends it to a range, or else the row's "mask" cell extends it to a network.
func entriesOf(row table.Row, cell string) (combined parsedLine, err error) {
	for line := range strings.Lines(cell) {
		parsed, err := parseLine(normalizeLine(line))
		if err != nil {
			return combined, err
		}
		combined.prefixes = append(combined.prefixes, parsed.prefixes...)
		combined.addressCount = combined.addressCount + parsed.addressCount
		combined.hasPort = combined.hasPort || parsed.hasPort
		if remark := parsed.allText(); remark != "" {
			combined.remarks = append(combined.remarks, remark)
		}
	}
	mask := listfile.Cell(row, "mask")
	last := normalizeLine(listfile.Cell(row, "last"))
	if combined.addressCount == 0 || (listfile.Blank(mask) && listfile.Blank(last)) {
		return combined, nil // there is nothing to extend, or nothing to extend it with
	}
	single := len(combined.prefixes) == 1 && combined.prefixes[0].IsSingleIP()
	switch {
	case !listfile.Blank(last):
		end, n := addressAt(last)
		if n != len(last) || !single {
			return combined, fmt.Errorf("%.40q to %.40q is not a range", cell, last)
		}
		combined.prefixes, err = rangeToPrefixes(combined.prefixes[0].Addr(), end)
	case single:
		combined.prefixes[0], err = applyMask(combined.prefixes[0].Addr(), mask)
	}
	return combined, err
}

// victimsOf lists the victims' addresses of all rows, sorted.
func victimsOf(t *table.Table) (list []netip.Addr) {
	for _, row := range t.Rows {
		list = append(list, addressesIn(listfile.Cell(row, "victim"))...)
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return list
}

// addressesIn finds the addresses in any text.
func addressesIn(text string) (list []netip.Addr) {
	for word := range strings.FieldsFuncSeq(normalizeLine(text), func(r rune) bool {
		return !strings.ContainsRune("0123456789abcdefABCDEF:.", r)
	}) {
		// A label such as "IP:" leaves its colon at the start of the word.
		if a, n := addressAt(strings.TrimPrefix(word, ":")); n > 0 {
			list = append(list, a)
		}
	}
	return list
}

// checkNoVictim refuses a row that might block a victim. victims must be sorted. A row is refused if its remark or
// reason advises against a block, or if its addresses include one of the victims. A row is also refused if it names an
// internal address that connected to a public one, and its heading says only "source" or "IP".
func checkNoVictim(row table.Row, field string, line parsedLine, victims []netip.Addr) error {
	word := cmp.Or(
		doNotBlockWords.FindString(listfile.Cell(row, "remark")),
		retractionWords.FindString(listfile.Cell(row, "reason")),
	)
	if word != "" && line.addressCount > 0 {
		return fmt.Errorf("%s is marked %q: remove the row, or leave that column out with --column HEADING=",
			netrange.Format(line.prefixes[0]), word)
	}
	for _, p := range line.prefixes {
		i, _ := slices.BinarySearchFunc(victims, p.Addr(), netip.Addr.Compare)
		if i < len(victims) && p.Contains(victims[i]) {
			return fmt.Errorf(
				"%s would block the victim %s: remove the row, or leave the victims' column out with --column HEADING=",
				netrange.Format(p), victims[i])
		}
		if (field == "source" || field == "ip") && p.Addr().IsPrivate() {
			for _, to := range addressesIn(listfile.Cell(row, "destination")) {
				if !to.IsPrivate() {
					return fmt.Errorf("%s is an internal address that connected to %s, so it may be the victim: %s",
						netrange.Format(p), to, chooseColumnHint)
				}
			}
		}
	}
	return nil
}
