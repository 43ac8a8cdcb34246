package duty

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// Limits of a roster table.
const (
	TableBytesMax = 2 << 20
	RowsMax       = 10_000
	// A roster may reach 400 days before and after today.
	daysMax     = 2*400 + 1
	cellDaysMax = 200_000 // limit on the cells with names, where a cell counts once for each day that it applies to
	rotationMax = 62      // limit on the persons who take turns in one Assignment
	shiftsMax   = 6
)

const dayShift, nightShift = "day_shift", "night_shift"

// Fields returns the fields to which the columns of a roster table can be mapped. The fields that have an example form
// the template. A post is a duty role: Leader, Officer, Analyst or Backup.
func Fields() []table.Field {
	words := strings.Fields
	return []table.Field{
		{
			Name:    "date",
			ZH:      "日期",
			Aliases: words("值班日期 值守日期 起止日期 开始日期 起始日期 dates day from"),
			Example: formatDate(time.Now().Add(day)),
		},
		{Name: "until", ZH: "结束日期", Aliases: words("截止日期 终止日期 to")},
		{Name: "weekday", ZH: "星期", Aliases: words("星期几 周几 weekdays")},
		{Name: "shift", ZH: "班次", Aliases: words("班别 值班班次 班次名称"), Example: "全天"},
		{Name: "hours", ZH: "时间", Aliases: words("值班时间 值守时间 时段 时间段 值班时段 起止时间 time"), Example: "08:00-08:00"},
		{Name: "start", ZH: "开始时间", Aliases: words("起始时间 上班时间 接班时间")},
		{Name: "end", ZH: "结束时间", Aliases: words("截止时间 下班时间 交班时间")},
		{Name: "post", ZH: "岗位", Aliases: words("值班岗位 角色 role")},
		{Name: Leader, ZH: "带班领导", Aliases: words("值班领导 带班人员 带班人 带班 领导 值班长 带班负责人 值班组长"), Example: "罗文斌"},
		{Name: Officer, ZH: "值班员", Aliases: words("值班人员 值班人 值班干部 值守人员 主班 正班 人员 name person persons"), Example: "陈志远"},
		{Name: Analyst, ZH: "分析员", Aliases: words("分析人员 研判人员 研判员 技术人员 技术值班 技术支撑"), Example: "林楚珊"},
		{Name: Backup, ZH: "备班", Aliases: words("备班人员 备勤 备勤人员 副班 替班 替班人员"), Example: "郑凯"},
		{Name: dayShift, ZH: "白班"},
		{Name: nightShift, ZH: "夜班"},
	}
}

// Template returns the headings and an example row.
func Template(zh bool) [][]string {
	return table.Template(slices.DeleteFunc(Fields(), func(f table.Field) bool { return f.Example == "" }), zh)
}

// personColumn is a column of names, with the information from its heading.
type personColumn struct {
	post     string // the post that the heading names; "" means the post in the row's post column, or else Officer
	hours    shiftHours
	weekdays weekdays
	dates    string
}

// nameHeading means "name". It is not an alias of any field, because it also appears in a second row of headings, below
// the heading of a post.
const nameHeading = "姓名"

// postWords maps each word for a post to that post. Generic words such as "persons" map to Officer.
var postWords = func() map[string]string {
	all := map[string]string{nameHeading: Officer}
	for _, f := range Fields() {
		if slices.Contains(Posts(), f.Name) {
			for _, word := range append(f.Aliases, f.Name, f.ZH) {
				all[word] = f.Name
			}
		}
	}
	return all
}()

var (
	// postWord matches the longest word for a post, optionally followed by 姓名 (name) and a numbering such as 2 or (a).
	postWord = lazyregexp.New(`(?i)(` + strings.Join(postWordsLongestFirst(), "|") +
		`)(?:姓名)?(?: ?\(?[1-9一二三四ab]\)?$)?`)
	// shiftWord matches the usual names of shifts, such as day, night or morning.
	shiftWord = lazyregexp.New(`^((白|日|早|中|晚|[大小]?夜|全天)班?|上午|下午|晚上|白天|夜间|(day|night)( shift)?)(值班)?$`)
)

// cutPost removes the word for a post from text, and returns that post and the rest.
func cutPost(text string) (post, rest string) {
	// Fold converts full-width forms to ASCII, and FoldName removes the spaces that pad Chinese characters.
	text = usertext.FoldName(usertext.Fold(strings.ReplaceAll(text, "\n", " ")))
	m := postWord.FindStringSubmatch(text)
	if m == nil {
		return "", text
	}
	post = postWords[strings.ToLower(m[1])]
	rest = strings.Replace(text, m[0], "", 1)
	return post, strings.TrimSpace(emptyParens.ReplaceAllString(rest, ""))
}

// postWordsLongestFirst returns the keys of postWords, ordered so that a regular expression prefers the longest match.
func postWordsLongestFirst() []string {
	return slices.SortedFunc(maps.Keys(postWords), func(a, b string) int {
		return cmp.Or(len(b)-len(a), cmp.Compare(a, b))
	})
}

// headingFieldPrefix begins the name of a derived field, which is a field that is made up for one column of names. Such
// a column can have almost any heading, and the table reader maps only one column to each field. Each such column
// therefore gets its own field, named after its heading.
const headingFieldPrefix = "persons:"

// parseColumnHeading parses the heading of a column of names. The heading may give a post (值班员2), a shift and a post
// (夜班带班领导), a shift with its hours (白班（8:30-17:30）), a weekday (周一) or a date (1月4日).
func parseColumnHeading(heading string) (c personColumn, ok bool) {
	post, rest := cutPost(heading)
	c = personColumn{post: post, hours: noHours}
	if rest == "" {
		return c, post != ""
	}
	c.weekdays = parseNamedWeekdays(rest)
	if c.weekdays != 0 {
		return c, true
	}
	if _, err := parseDays(rest, time.Now()); err == nil {
		c.dates = rest
		return c, true
	}
	var err error
	c.hours, err = parseHours(rest)
	// The heading must name a usual shift, or give hours without mentioning a telephone (电话).
	namesShift := shiftWord.MatchString(c.hours.name)
	givesHours := c.hours.start != noTime && !strings.ContainsAny(c.hours.name, "电话")
	return c, err == nil && (namesShift || givesHours)
}

// withTwoRowHeadings adds a derived field for each combination of a shift and a post, such as 白班 (day shift) above 值班员
// (duty officer). The table reader joins two rows of headings only if the joined text is the alias of a field.
func withTwoRowHeadings(fields []table.Field) []table.Field {
	for _, f := range fields {
		if !slices.Contains(Posts(), f.Name) {
			continue
		}
		words := append([]string{f.ZH}, f.Aliases...)
		for _, shift := range []string{"白班", "夜班", "早班", "中班", "晚班"} {
			combined := table.Field{Name: headingFieldPrefix + shift + f.ZH}
			for _, word := range words {
				combined.Aliases = append(combined.Aliases, shift+word)
			}
			fields = append(fields, combined)
		}
	}
	return fields
}

// scanColumns returns the columns of a file, and ignores errors. Two headings may still map to one field at this stage,
// which the table reader reports as an error. readTable resolves that by giving each heading its own field. Its final
// read reports any error that remains.
func scanColumns(source *table.Source, o table.Options) []table.Column {
	summary, _ := source.Scan(table.Scanner{Options: o}, func(table.Row) error { return nil })
	return summary.Columns
}

// readTable reads a file and finds its columns of names, keyed by normalized heading. mapping holds the fields that the
// user has chosen for some headings.
func readTable(content []byte, mapping table.Mapping) (*table.Table, map[string]personColumn, error) {
	source, err := table.Open(content, RowsMax)
	if err != nil {
		return nil, nil, err
	}
	options := table.Options{Fields: withTwoRowHeadings(Fields()), Mapping: table.Mapping{}, RowsMax: RowsMax}
	userFields := map[string]string{}
	for heading, userField := range mapping {
		// Skip derived fields. They appear in mapping only because a client sends back the result of a preview.
		if !strings.HasPrefix(userField, headingFieldPrefix) {
			options.Mapping[heading] = userField
			userFields[usertext.Heading(heading)] = userField
		}
	}
	// Scan the headings first, give each column of names a field of its own, and then read the table with those fields.
	scannedColumns := scanColumns(source, options)
	if slices.ContainsFunc(scannedColumns, func(column table.Column) bool { return column.Field == "shift" }) {
		// The table has a shift column, so 白班 (day shift) and 夜班 (night shift) are cell values here. Drop them as
		// fields, so that they do not make their row look like headings.
		options.Fields = slices.DeleteFunc(options.Fields, func(f table.Field) bool {
			return f.Name == dayShift || f.Name == nightShift
		})
		scannedColumns = scanColumns(source, options)
	}
	columns := map[string]personColumn{}
	// summaryFields holds the field that the summary shows to the user for each column of names, by normalized heading.
	summaryFields := map[string]string{}
	for _, column := range scannedColumns {
		headingKey := usertext.Heading(column.Heading)
		userField, userMapped := userFields[headingKey]
		parsed, ok := classifyColumn(column.Heading, cmp.Or(column.Field, userField), userMapped)
		if !ok {
			continue
		}
		// Remove any mapping of this heading, in whatever spelling. It is replaced below.
		maps.DeleteFunc(options.Mapping, func(heading, _ string) bool {
			return usertext.Heading(heading) == headingKey
		})
		// Two columns with exactly the same heading would share a derived field, but the table reader maps only one
		// column to a field.
		_, seenBefore := columns[headingKey]
		hasSameHeading := func(other table.Column) bool {
			return other.Heading == column.Heading && other.Field != column.Field
		}
		if seenBefore && slices.ContainsFunc(scannedColumns, hasSameHeading) {
			// Leave the heading unmapped. The cells of both columns are still read, by their position.
			options.Mapping[column.Heading] = ""
			continue
		}
		columns[headingKey] = parsed
		summaryFields[headingKey] = cmp.Or(userField, headingFieldPrefix+column.Heading)
		options.Mapping[column.Heading] = headingFieldPrefix + column.Heading
		// A column whose heading names only a post is shown as that post's field.
		if parsed.hours == noHours && parsed.weekdays == 0 && parsed.dates == "" && !userMapped {
			summaryFields[headingKey] = parsed.post
		}
		options.Fields = append(options.Fields, table.Field{Name: headingFieldPrefix + column.Heading})
	}
	t, err := table.Read(content, options)
	if err != nil && !errors.Is(err, table.ErrNoHeader) {
		// The message may list the fields, with the derived ones last. Cut those off, because the user does not know
		// them.
		message, _, _ := strings.Cut(err.Error(), ", "+headingFieldPrefix)
		return nil, nil, errors.New(message)
	}
	// A 姓名 (name) column is ambiguous if a row of headings above it was skipped, because that row may have given its
	// post.
	_, hasNameColumn := columns[nameHeading]
	isHeadingAbove := func(skip table.Skip) bool {
		return skip.Code == table.SkipHeading && skip.Sheet == t.Rows[0].Sheet && skip.Row < t.Rows[0].Number
	}
	if hasNameColumn && len(t.Rows) > 0 && slices.ContainsFunc(t.Summary.Skipped, isHeadingAbove) {
		return nil, nil, errors.New(
			"the headings take two rows, so the post of the column 姓名 is not clear: write them in one row")
	}
	// Rewrite the summary with the field names that the user knows.
	t.Summary.Fields = Fields()
	for i, column := range t.Summary.Columns {
		userField := cmp.Or(summaryFields[usertext.Heading(column.Heading)], column.Field)
		t.Summary.Columns[i].Field = userField
		if strings.HasPrefix(userField, headingFieldPrefix) {
			t.Summary.Fields = append(t.Summary.Fields, table.Field{Name: userField, ZH: column.Heading})
		}
	}
	return t, columns, err
}

// classifyColumn reports whether a column holds names, and returns its post, hours and days. field is the field to
// which the column is mapped, if any. The post or shift in the heading takes precedence over that field, unless the
// user has chosen the field.
func classifyColumn(heading, field string, userMapped bool) (personColumn, bool) {
	c, parsed := parseColumnHeading(heading)
	if !parsed {
		c = personColumn{hours: noHours}
	}
	switch {
	case slices.Contains(Posts(), field):
		if userMapped || !parsed {
			c.post = field
		}
	case field == dayShift || field == nightShift:
		if userMapped || !parsed {
			c.hours.name = map[string]string{dayShift: "白班", nightShift: "夜班"}[field]
		}
	default:
		// The column is not mapped to a post or a shift. It is a column of names only if its heading parses as one, and
		// neither the user nor the table reader has mapped it to another field.
		return c, parsed && !userMapped && (field == "" || strings.HasPrefix(field, headingFieldPrefix))
	}
	return c, true
}
