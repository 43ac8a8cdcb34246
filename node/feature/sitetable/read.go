package sitetable

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/siem/settings"
	"fengsui/node/site/policy/listfile"
)

// Limits of a table.
const (
	MaxFileBytes = 4 << 20
	MaxSites     = 4096
	maxNameChars = 64 // as for the configuration key name
	maxAddresses = 8  // as for uplink address
)

const defaultPort = "7400"

var (
	// spreadsheetNumber matches a code that a spreadsheet has formatted as a number.
	spreadsheetNumber = lazyregexp.New(`^(\d+|\d{1,3}([, ]\d{3})+)(\.0+)?$`)
	// splitCode matches six digits with a point for thousands, or in scientific notation. With fewer digits, the
	// spreadsheet may have rounded the code.
	splitCode = lazyregexp.New(`^(?:(\d{3})\.(\d{3})|(\d)\.(\d{5})0*[eE]\+?0*5)$`)
	// paddedCode matches the codes of nine and twelve digits that the statistical bureau uses for the same divisions.
	paddedCode = lazyregexp.New(`^\d{6}(000|000000)$`)
	// townCode matches the bureau's two forms of a town's code.
	townCode = lazyregexp.New(`^(\d{9})(?:000)?$`)
	hostName = lazyregexp.New(`^(?i)([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)*[a-z]([a-z0-9-]*[a-z0-9])?\.?$`)
	// settingLine matches one setting of a cell. A semicolon within double quotes ends none.
	settingLine = lazyregexp.New(`(?:[^;；\r\n"]|"[^"\r\n]*"?)+`)
)

func listFields() []table.Field {
	return []table.Field{
		{Name: "code", ZH: "行政区划代码", Required: true, Aliases: []string{
			"区划代码", "行政区划编码", "区划编码", "行政区划码", "区划码", "行政代码", "站点代码", "站点编码", "区县代码",
			"统计用区划代码", "地区代码", "单位代码", "代码", "编码", "site code", "division code", "site",
		}},
		{Name: "name", ZH: "名称", Required: true, Aliases: []string{
			"站点名称", "行政区划名称", "区划名称", "区县名称", "地区名称", "单位名称", "site name",
		}},
		{Name: "parent", ZH: "上级", Aliases: []string{
			"上级代码", "上级站点", "上级区划代码", "上级名称", "上级单位", "所属地市", "所属市", "parent code", "parent site",
		}},
		{Name: "address", ZH: "接入地址", Aliases: []string{
			"节点地址", "平台地址", "服务器地址", "节点IP", "服务器IP", "IP地址", "IP", "地址", "addresses", "ip address", "host",
		}},
		{Name: "ranges", ZH: "网段", Aliases: []string{
			"本地网段", "IP网段", "地址段", "IP地址段", "IP段", "地址范围", "IP范围", "内网网段",
			"range", "networks", "network", "home networks", "home", "ip ranges", "subnets", "cidr",
		}},
		{Name: "settings", ZH: "设置", Aliases: []string{"配置", "下发设置", "其他设置", "setting"}},
		{Name: "allow", ZH: "申请权限", Aliases: []string{"上级权限", "管理权限", "权限", "access"}},
	}
}

// Template returns the headings of a table, and two examples, which an import leaves out.
func Template(inChinese bool) [][]string {
	city, county := "Example city", "Example county"
	if inChinese {
		city, county = "示例市", "示例县"
	}
	return append(table.Template(listFields(), inChinese),
		[]string{"990100", city, "", "10.20.0.1", "10.20.0.0/16", "", ""},
		[]string{
			"990101", county, "", "", "10.21.0.0/16, 10.22.1.0/24",
			"input syslog name=devices listen=0.0.0.0:514", "",
		},
	)
}

// row is a site as the table describes it. A faulty row keeps what could be read, because its children may need that.
type row struct {
	sheet  string
	number int
	fault  error

	site   identity.Site
	name   string
	parent string // a code or a name; "" = by the codes
	// If the table has no such column, the site keeps what an earlier table has set.
	hasAddresses, hasRanges, hasSettings bool
	addresses                            []string
	ranges                               []string
	settings                             []string
	access                               remotemgmt.Access // "" = what the settings need
	scopes                               []remotemgmt.Scope
}

func (r *row) describePlace() string { return table.Place(r.sheet, r.number) }

// readRows reads a table. A file that is no table of sites gives an error and, if possible, its summary.
func readRows(content []byte, columns table.Mapping) ([]*row, *table.Summary, error) {
	t, err := table.Read(content, table.Options{Fields: listFields(), Mapping: columns, RowsMax: MaxSites})
	if t == nil {
		return nil, nil, err
	}
	for _, field := range []string{"code", "name"} {
		if !slices.ContainsFunc(t.Summary.Columns, func(c table.Column) bool { return c.Field == field }) {
			return nil, &t.Summary, errors.New("the table needs columns for the code and the name: " +
				"use the headings of `fengsui site template`, or --column HEADING=code and --column HEADING=name")
		}
	}
	var rows []*row
	firstBySite := map[identity.Site]*row{}
	for _, cells := range t.Rows {
		r := readRow(cells)
		if isExample(r) {
			continue
		}
		rows = append(rows, r)
		// Nothing tells which of two rows has the mistyped code, so neither is invited.
		if first := firstBySite[r.site]; first != nil {
			r.fault = fmt.Errorf("%s is also the code in %v", r.site, first.describePlace())
			first.fault = fmt.Errorf("%s is also the code in %v", r.site, r.describePlace())
		} else if r.site != "" {
			firstBySite[r.site] = r
		}
	}
	if err == nil && len(rows) == 0 {
		err = errors.New("the table lists no site")
	}
	return rows, &t.Summary, err
}

func isExample(r *row) bool {
	return slices.ContainsFunc(slices.Concat(Template(true), Template(false)), func(example []string) bool {
		return example[0] == r.site.String() && example[1] == r.name
	})
}

// readCell returns the text of a field, or "" for a placeholder such as "-".
func readCell(cells table.Row, field string) string {
	text, _ := cells.Cell(field)
	if listfile.Blank(usertext.Fold(text)) {
		return ""
	}
	return text
}

func readRow(cells table.Row) *row {
	r := &row{sheet: cells.Sheet, number: cells.Number}
	if cells.Fault != "" {
		r.fault = errors.New(cells.Fault)
	}
	if cells.Fault == table.QuoteFault {
		return r
	}
	check := func(field string, err error) {
		if err != nil && r.fault == nil {
			r.fault = fmt.Errorf("in the column %q: %w", cells.Heading(field), err)
		}
	}
	var err error
	r.site, err = ParseCode(readCell(cells, "code"))
	check("code", err)
	r.name, err = parseName(readCell(cells, "name"))
	check("name", err)
	r.parent = usertext.FoldName(readCell(cells, "parent"))
	if !hasStreetAddress(cells) {
		_, r.hasAddresses = cells.Cell("address")
		r.addresses, err = parseAddresses(readCell(cells, "address"))
		check("address", err)
	}
	_, r.hasRanges = cells.Cell("ranges")
	r.ranges, err = settings.ParseNetworks(strings.Split(readCell(cells, "ranges"), "\n"))
	check("ranges", err)
	_, r.hasSettings = cells.Cell("settings")
	r.settings, err = parseSettings(readCell(cells, "settings"))
	check("settings", err)
	r.access, r.scopes, err = parseAccess(readCell(cells, "allow"))
	check("allow", err)
	return r
}

var streetWords = lazyregexp.New(`\p{Han}{2}`)

// hasStreetAddress reports whether the column 地址 holds the address of an office, and not that of a node.
func hasStreetAddress(cells table.Row) bool {
	return usertext.Heading(cells.Heading("address")) == "地址" && streetWords.MatchString(readCell(cells, "address"))
}

// ParseCode reads a site's code as people and spreadsheets write it.
func ParseCode(text string) (identity.Site, error) {
	text = strings.TrimPrefix(usertext.Fold(text), "'")
	if text == "" {
		return "", errors.New("the cell is empty")
	}
	text = splitCode.ReplaceAllString(text, "${1}${2}${3}${4}")
	if spreadsheetNumber.MatchString(text) {
		whole, _, _ := strings.Cut(text, ".")
		text = strings.NewReplacer(",", "", " ", "").Replace(whole)
	}
	if paddedCode.MatchString(text) {
		text = text[:6]
	}
	// A site's digits come in pairs, and the last pair is never 00.
	text = townCode.ReplaceAllString(text, "${1}1")
	return identity.ParseSite(text)
}

func parseName(text string) (string, error) {
	name := usertext.FoldName(text)
	switch {
	case name == "":
		return "", errors.New("the cell is empty")
	case utf8.RuneCountInString(name) > maxNameChars || len(name) > wire.NameBytesMax:
		return "", fmt.Errorf("a name has at most %d bytes and %d characters", wire.NameBytesMax, maxNameChars)
	case strings.ContainsFunc(name, usertext.IsControl):
		return "", errors.New("the name has a control character")
	}
	return name, nil
}

func splitList(text string) []string {
	return strings.Fields(strings.NewReplacer(",", " ", ";", " ", "、", " ", "+", " ").Replace(usertext.Fold(text)))
}

// parseAddresses reads the addresses at which a site's children reach it.
func parseAddresses(text string) (addresses []string, err error) {
	for _, word := range splitList(strings.ReplaceAll(text, "。", ".")) {
		host, port, err := net.SplitHostPort(word)
		if err != nil {
			host, port = strings.TrimSuffix(strings.TrimPrefix(word, "["), "]"), defaultPort
		}
		ip, ipErr := netip.ParseAddr(host)
		isIP := ipErr == nil && (ip.IsGlobalUnicast() || ip.IsLoopback()) && ip.Zone() == ""
		number, portErr := strconv.ParseUint(port, 10, 16)
		address := net.JoinHostPort(host, strconv.FormatUint(number, 10))
		if !isIP && !hostName.MatchString(host) || portErr != nil || number == 0 || len(address) > wire.AddressBytesMax {
			return nil, fmt.Errorf(
				"%.60q is no address of a machine; write such as 10.20.0.1, 10.20.0.1:7400 or a host name", word)
		}
		if !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	if len(addresses) > maxAddresses {
		return nil, fmt.Errorf("a site has at most %d addresses", maxAddresses)
	}
	return addresses, nil
}

// parseSettings reads settings in the words of `site configure`, on separate lines or with semicolons between them.
func parseSettings(text string) (lines []string, err error) {
	for _, line := range settingLine.FindAllString(text, -1) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
			continue
		case words[0] == "home":
			return nil, errors.New("home networks belong in the column of ranges")
		case words[0] == "channel":
			return nil, errors.New("a channel has secrets, which belong in no table: use fengsui site configure")
		}
		lines = append(lines, remotemgmt.Normalize(strings.TrimSpace(line)))
	}
	_, err = remotemgmt.Parse([]byte(strings.Join(lines, "\n")))
	return lines, err
}

// parseAccess reads what the site is asked to allow.
func parseAccess(text string) (access remotemgmt.Access, scopes []remotemgmt.Scope, err error) {
	for i, word := range splitList(strings.ToLower(text)) {
		switch word {
		case "不允许", "不申请":
			word = string(remotemgmt.AccessNone)
		case "只读", "读取", "查看":
			word = string(remotemgmt.AccessRead)
		case "修改", "更改", "读写":
			word = string(remotemgmt.AccessChange)
		case "保留期限", "留存期限", "保存期限":
			word = remotemgmt.ScopeRetention
		case "备份":
			word = remotemgmt.ScopeBackups
		case "通知渠道", "渠道":
			word = remotemgmt.ScopeChannels
		}
		if i > 0 {
			scopes = append(scopes, word)
			continue
		}
		access = remotemgmt.Access(word)
		if err := remotemgmt.CheckAccess(access); err != nil {
			return "", nil, err
		}
	}
	return access, scopes, remotemgmt.CheckScopes(access, scopes)
}
