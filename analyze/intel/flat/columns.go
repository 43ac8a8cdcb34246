package flat

import (
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// Each constant lists the headings that are accepted for one field of an indicator, separated by "|". The first heading
// is also the field's name. A sharing mark, such as a TLP colour, says with whom an indicator may be shared.
const (
	valueColumns       = "value|ioc|iocs|ioc_value|indicator_value|observable|indicator|artifact|data|值|指标|指标值|情报值|情报|情报内容|ioc值|ioc内容|威胁指标|失陷指标"
	typeColumns        = "type|indicator_type|ioc_type|类型|情报类型|指标类型|ioc类型|类别"
	commonNameColumns  = "name|title|malware_printable|malware|threat|signature|名称|病毒家族|家族|威胁类型|攻击类型|listing_reason"
	nameColumns        = commonNameColumns + "|alertName|intel_type|maliciousType" // with those of GB/T 42583
	descriptionColumns = "description|comment|note|notes|remark|描述|备注|说明"
	severityColumns    = "severity|级别|等级|威胁等级|危害等级|风险等级|risk"
	confidenceColumns  = "confidence|confidence_level|置信度|可信度"
	sourceColumns      = "source|source_name|reporter|来源|情报来源"
	tagColumns         = "tags|tag|labels|attribute_tag|event_tag|标签"
	sharingMarkColumns = "tlp|marking|handling|sharing|classification|" +
		"密级|保密级别|保密等级|共享范围|共享级别|共享等级|共享标记|共享属性|共享要求|知悉范围|是否共享|是否可共享|可否共享|是否公开|是否涉密"
	fromColumns  = "valid_from|first_seen|date|发现时间|发现日期|首次发现|首次发现时间|生效时间|生效日期|timestamp"
	untilColumns = "valid_until|valid_to|expires|expiration|expiry|expiration_date|" +
		"失效时间|失效日期|过期时间|过期日期|到期时间|到期日期|有效期|有效期至|截止时间|截止日期|解封时间|解封日期|有效期限|有效截止日期|" +
		"封禁截止时间|封禁截止日期|封禁到期时间|封禁到期日期|封禁结束时间|封禁结束日期|封堵截止时间|封堵截止日期|封堵到期时间|封堵到期日期|封堵结束时间|封堵结束日期"
	// An address range is given by a start column, together with an end column or a mask column.
	startColumns = "start|start_ip|ip_start|起始ip|开始ip|起始地址|起始ip地址"
	endColumns   = "end|end_ip|ip_end|结束ip|终止ip|结束地址|结束ip地址"
	maskColumns  = "netmask|mask|掩码|子网掩码"
	// utcColumns are those of abuse.ch, whose times are UTC.
	utcColumns = "first_seen_utc|dateadded|listing_date"
)

// Fields returns the fields that a column can be mapped to. The fields that have an example are the columns of the
// import template.
func Fields() []table.Field {
	field := func(names, zh, example string) table.Field {
		all := strings.Split(names, "|")
		return table.Field{Name: all[0], ZH: zh, Aliases: all[1:], Required: names == valueColumns, Example: example}
	}
	return []table.Field{
		field(valueColumns, "情报值", "bad.example"),
		field(typeColumns, "类型", "domain"),
		field(nameColumns, "名称", "C2"),
		field(descriptionColumns, "备注", ""),
		field(severityColumns, "威胁等级", "high"),
		field(confidenceColumns, "置信度", "80"),
		field(sourceColumns, "来源", ""),
		field(tagColumns, "标签", ""),
		field(sharingMarkColumns, "共享范围", "TLP:GREEN"), field(fromColumns, "发现时间", ""), field(untilColumns, "失效时间", ""),
	}
}

func matchesHeading(heading, names string) bool {
	if document.NameMatches(heading, names) {
		return true
	}
	// A Chinese heading is tried again in its normalized form, which has no separators and no marks such as "*" or
	// （必填） ("required").
	return !strutil.IsASCII(heading) && document.NameMatches(usertext.Heading(heading), names)
}

func hasHeading(header document.Header, names string) bool {
	return slices.ContainsFunc(header, func(heading string) bool { return matchesHeading(heading, names) })
}

var (
	// valueFragment matches text that looks like part of an address, a digest or a URL, even a mistyped one.
	valueFragment = lazyregexp.New(`\d\.\d{1,3}\.\d|[0-9A-Fa-f]{12}|://|\[\.\]`)
	// titleSuffix matches the ending of a list's title.
	titleSuffix = lazyregexp.New(`(?:清单|列表|名单|如下)[:：]?$`)
	// addressHeading matches a heading that announces an address, without saying which kind of address.
	addressHeading = lazyregexp.New(`(?:地址|链接|网站|address|^攻击源|^c2|^attacker)$`)
)

// headingLabel interprets a column heading. It returns the zero label if the heading is too long, looks like a title,
// or names no value.
//
// A label consists of a kind of value, such as an IP address, and a role. The role is hostile if the heading names the
// attacker, and bystander if it names a victim or a contact. It is neutral if the heading names only the kind.
func headingLabel(heading string) label {
	const headingBytesMax = 40
	if threat.IsKind(heading) {
		return label{role: neutral, kind: heading}
	}
	heading = usertext.Heading(heading)
	if len(heading) > headingBytesMax || titleSuffix.MatchString(heading) {
		return label{}
	}
	if l := labelOf(heading); l.kind != "" || addressHeading.MatchString(heading) {
		return l
	}
	return label{}
}

// IsHeader reports whether a CSV line names a column of values, and holds no value itself, not even a mistyped one.
func IsHeader(header document.Header) bool {
	if len(header) > table.ColumnsMax || slices.ContainsFunc(header, cannotBeHeading) {
		return false
	}
	return len(selectValueColumns(header).values) > 0
}

// cannotBeHeading reports whether a cell holds a value, even a mistyped one, or ends like a sentence.
func cannotBeHeading(cell string) bool {
	if _, isValue := threat.ParseObservable("", cell); isValue && strutil.IsASCII(cell) {
		return true
	}
	// 如下 means "as follows".
	return valueFragment.MatchString(cell) || strings.HasSuffix(cell, "如下") || strings.HasSuffix(cell, "。")
}

// columnSelection lists the columns of a table that hold indicators. The columns are chosen once, from the header. If
// they were chosen for each row, an empty cell in the attacker's column could cause the victim's address to be read
// instead.
type columnSelection struct {
	header           document.Header
	values           []valueColumn
	hasGenericValues bool // the value columns have generic headings; the type column gives their kind
}

// valueColumn is one column that holds indicator values.
type valueColumn struct {
	heading string
	label
	fallback bool // used only if the columns before it are empty
}

// selectValueColumns selects the value columns of a header. It prefers a column named "value", and then columns with
// other generic headings, such as "ioc". A separate type column gives the kind of their values. If there is no generic
// heading, it selects columns whose heading names a kind of value.
func selectValueColumns(header document.Header) *columnSelection {
	p := &columnSelection{header: header}
	genericHeadings := strings.Replace(valueColumns, "|data", "", 1) // a data column has its own rule below
	for _, names := range []string{"value", genericHeadings} {
		for _, heading := range header {
			if matchesHeading(heading, names) && !p.hasColumn(heading) {
				p.values = append(p.values, valueColumn{heading: heading, fallback: names != "value"})
				p.hasGenericValues = true
			}
		}
	}
	for _, heading := range header {
		// A generic data column is a fallback, but only in a table that has a value or type column and no column for
		// the attacker.
		if matchesHeading(heading, "data|content|内容") && (p.hasGenericValues || hasHeading(header, typeColumns)) &&
			!slices.ContainsFunc(header, namesAttackerHost) {
			p.values = append(p.values, valueColumn{heading: heading, fallback: true})
			p.hasGenericValues = true
		}
	}
	if !p.hasGenericValues {
		p.selectByKind()
	}
	return p
}

func (s *columnSelection) hasColumn(heading string) bool {
	return slices.ContainsFunc(s.values, func(v valueColumn) bool { return v.heading == heading })
}

// namesAttackerHost reports whether a heading names the attacker, other than by a digest.
func namesAttackerHost(heading string) bool {
	l := headingLabel(heading)
	return l.role == hostile && !isDigest(l.kind)
}

// selectByKind selects the value columns of a table without generic headings.
//
// It always selects the columns that name the attacker or a file digest. If no column names the attacker, it also
// selects the neutral columns, such as "IP" or "URL". Of those, only the first filled one in a row is read, because an
// address next to a URL is just the URL's host. Mail columns are a last resort, because a mail address next to other
// values belongs to a contact.
func (s *columnSelection) selectByKind() {
	header := s.header
	hasRange := hasHeading(header, startColumns) && hasHeading(header, endColumns+"|"+maskColumns)
	hasAttacker := hasRange || slices.ContainsFunc(header, namesAttackerHost)
	// If a table has both a source and a destination address, either may be the victim's.
	hasSourceAndDestination := hasHeading(header, "src_ip|ip-src") && hasHeading(header, "dst_ip|ip-dst")
	var mailColumns []valueColumn
	for _, heading := range header {
		switch l := headingLabel(heading); {
		// Skip a column that is already selected.
		case s.hasColumn(heading):
		// A range is selected by its start column. Its end or mask is added when a row is read.
		case hasRange && matchesHeading(heading, startColumns):
			s.values = append(s.values, valueColumn{heading: heading})
		// Always read a column that names the attacker, or a file digest. Fingerprints such as JA3 do not count as file
		// digests.
		case l.role == hostile, l.role == neutral && isDigest(l.kind) && !fingerprintKind.MatchString(l.kind):
			s.values = append(s.values, valueColumn{heading: heading, label: l})
		// Skip a column that is not neutral. Also skip a neutral column if another column names the attacker, or if the
		// table has both a source and a destination address.
		case l.role != neutral, hasAttacker, hasSourceAndDestination:
		case isMail(l.kind):
			mailColumns = append(mailColumns, valueColumn{heading: heading, label: l, fallback: true})
		default:
			s.values = append(s.values, valueColumn{heading: heading, label: l, fallback: true})
		}
	}
	// With no other values, use the first mail column if only row numbers, IDs and dates precede it.
	if s.values != nil || mailColumns == nil {
		return
	}
	preceding := header[:slices.Index(header, mailColumns[0].heading)]
	hasOtherContent := func(heading string) bool {
		return heading != "" && !matchesHeading(heading, "序号|编号|no|id|"+fromColumns)
	}
	if !slices.ContainsFunc(preceding, hasOtherContent) {
		s.values = mailColumns[:1]
	}
}

var fingerprintKind = lazyregexp.New(`(?i)ja3|hassh`)

// isMail reports whether kind names mail addresses, by parsing a sample address as that kind.
func isMail(kind string) bool {
	x, _ := threat.ParseObservable(kind, "a@b.example")
	return x.Kind == "email"
}

var (
	// sharingMarkHeading matches further headings of a sharing mark: TLP, a secrecy level, a scope of sharing, or a
	// yes-or-no heading such as 是否共享 ("shared or not").
	sharingMarkHeading = lazyregexp.New(`tlp|traffic.?light|交通灯|密级|涉密$|(?:共享|分享|分发|发布|公开|知悉|保密|敏感)(?:范围|级别|等级|属性|程度|要求|标[记识]|限制|类型)$|` +
		`(?:否|允许|禁止).*(?:共享|分享|外传|外发|公开|保密)$`)
	// These interpret the cell 是 (yes) in a yes-or-no column. Under a heading that matches yesForbidsSharing, such as
	// 是否保密 ("confidential or not"), yes forbids sharing. Under any other heading that matches yesAllowsSharing, yes
	// allows it. The 否 in both patterns comes from 是否 ("whether or not"), and is no negation.
	yesForbidsSharing = lazyregexp.New(`涉密|否.*保密|禁止|不[得可予宜]`)
	yesAllowsSharing  = lazyregexp.New(`否|允许`)
)

func isSharingMarkColumn(heading string) bool {
	return matchesHeading(heading, sharingMarkColumns) || sharingMarkHeading.MatchString(usertext.Heading(heading))
}

// fieldOf returns the name of the field that a column is read as, or "" for none. A column that the user has listed in
// mapping keeps the field that was assigned to it.
func (r *Reader) fieldOf(column table.Column, mapping table.Mapping) string {
	heading := usertext.Heading(column.Heading)
	for mapped := range mapping {
		if usertext.Heading(mapped) == heading {
			return column.Field
		}
	}
	// r.plans holds one columnSelection for each distinct header in the file.
	for _, p := range r.plans {
		at := slices.IndexFunc(p.values, func(v valueColumn) bool { return usertext.Heading(v.heading) == heading })
		// A column with a generic heading may turn out to hold the types instead of the values.
		if at >= 0 && p.hasGenericValues && len(column.Examples) > 0 && r.isTypeWord(column.Examples[0]) {
			return "type"
		} else if at >= 0 {
			return "value"
		}
	}
	if isSharingMarkColumn(heading) {
		return "tlp"
	}
	// The first field is "value", which was handled above.
	for _, f := range Fields()[1:] {
		if matchesHeading(heading, strings.Join(append(f.Aliases, f.Name), "|")) {
			return f.Name
		}
	}
	return ""
}
