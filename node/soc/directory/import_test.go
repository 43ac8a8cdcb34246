package directory_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

const assetHead = "名称,类型,IP地址,业务系统,部署位置,责任人"

var csv = directorytest.Rows

// offices returns a directory with two units.
func offices(t testing.TB) *directory.Service {
	b := directorytest.Empty(docstoretest.New(t), "440106")
	same(t, outcome(b.Units.Import(t.Context(), csv("名称", "教育局", "卫健局"), false)), "2 0 0")
	return b
}

// stored writes some columns of all entries.
func stored[E any, P directory.Pointer[E]](l *directory.List[E, P], columns ...string) string {
	rows := sure(l.Export("", false))
	var lines []string
	for _, row := range rows[1:] {
		var cells []string
		for i, name := range rows[0] {
			if slices.Contains(columns, name) || columns == nil && name != "id" {
				cells = append(cells, row[i])
			}
		}
		lines = append(lines, strings.Join(cells, ","))
	}
	slices.Sort(lines)
	return strings.Join(lines, " | ")
}

func notes(done directory.Imported) (text string) {
	for _, n := range done.Notes {
		text += fmt.Sprintf("%s=%d;", n.Code, n.Count)
	}
	return text
}

type sheet struct {
	name  string
	rows  []string
	merge [2]string
}

func workbook(sheets ...sheet) directory.Upload {
	f := excelize.NewFile()
	for i, s := range sheets {
		if i == 0 {
			sure(0, f.SetSheetName("Sheet1", s.name))
		} else {
			sure(f.NewSheet(s.name))
		}
		for j, row := range split(s.rows...) {
			sure(0, f.SetSheetRow(s.name, fmt.Sprint("A", j+1), &row))
		}
		if s.merge[0] != "" {
			sure(0, f.MergeCell(s.name, s.merge[0], s.merge[1]))
		}
	}
	return directory.Upload{Content: sure(f.WriteToBuffer()).Bytes()}
}

func TestRunningNumbersAreNoIDs(t *testing.T) {
	b, ctx := offices(t), t.Context()
	first := csv("编号,"+assetHead, "1,教育门户,服务器,10.9.0.1,门户,一号机房,陈一", "2,学籍库,数据库,10.9.0.2,学籍,一号机房,陈一")
	same(t, outcome(b.Assets.Import(ctx, first, false)), "2 0 0")
	done := sure(b.Assets.Import(ctx,
		csv("编号,"+assetHead, "1,挂号机,服务器,10.9.1.1,挂号,政务云,郑二", "卫-2,病案库,数据库,10.9.1.2,病案,政务云,郑二"), false))
	same(t, outcome(done, nil)+notes(done)+done.Table.Columns[0].Field, "2 0 0numbering=2;no_unit=2;")
	renumbered := csv("编号,"+assetHead, "1,邮件,服务器,10.9.0.3,邮件,一号机房,陈一", "2,教育门户,服务器,10.9.0.1,门户,一号机房,陈一")
	same(t, outcome(b.Assets.Import(ctx, renumbered, false)), "1 0 1")
	same(t, stored(b.Assets, "name"), "学籍库 | 挂号机 | 教育门户 | 病案库 | 邮件")
	for _, name := range []string{"甲", "乙"} {
		same(t, outcome(b.Units.Import(ctx, csv("编号,名称", "1,"+name+"局"), false)), "1 0 0")
		same(t, outcome(b.Persons.Import(ctx, csv("编号,姓名", "001,"+name), false)), "1 0 0")
	}

	first.Columns = map[string]string{"编号": "id"}
	b = offices(t)
	same(t, outcome(b.Assets.Import(ctx, first, false))+stored(b.Assets, "id"), "2 0 01 | 2")
	export := sure(b.Assets.Export("", true))
	export[1][2] = "10.9.0.9"
	same(t, outcome(b.Assets.Import(ctx, through("xlsx", export), false)), "0 1 1")
	same(t, outcome(b.Assets.Import(ctx, csv("编号,责任人", "2,李四"), false)), "0 1 0")
	same(t, outcome(b.Assets.Import(ctx, csv("编号,"+assetHead, "1,挂号机,服务器,10.9.1.1,挂号,政务云,郑二"), false)), "1 0 0")
	same(t, outcome(b.Units.Import(ctx, csv("编号,名称,上级单位", "1,公安局", "2,网安大队,1"), false)), "2 0 0")
}

func TestARowTurnsNoEntryIntoADifferentThing(t *testing.T) {
	b, ctx := offices(t), t.Context()
	sure(b.Assets.Import(ctx, csv("编号,"+assetHead+",单位", "ZC-1,门户,服务器,192.168.1.10,门户,一号机房,陈一,教育局"), false))
	sure(b.Units.Import(ctx, csv("编号,名称,上级单位", "U-1,办公室,教育局"), false))
	sure(b.Persons.Import(ctx, csv("编号,姓名,单位,电话", "P-1,张伟,教育局,13800138000"), false))
	for _, c := range []struct{ kind, head, row, want string }{
		{"asset", "编号," + assetHead, "ZC-1,挂号机,服务器,10.9.1.1,门户,一号机房,陈一", "0 0 0, 2 name conflict"},
		{"asset", "编号," + assetHead, "ZC-1,门户,服务器,10.9.1.1,门户,政务云,郑二", "0 0 0, 2 ip conflict"},
		{"asset", assetHead + ",单位", "门户,服务器,192.168.1.10,门户,一号机房,陈一,卫健局", "0 0 0, 2 unit conflict"},
		{"asset", assetHead, "挂号机,服务器,192.168.1.10,挂号,一号机房,陈一", "0 0 0, 2 name conflict"},
		{"asset", assetHead, "门户,服务器,192.168.1.10,卫生门户,政务云,郑二", "0 0 0, 2 system conflict"},
		{"asset", assetHead + ",单位", "门户,服务器,10.9.1.1,门户,政务云,郑二,卫健局", "1 0 0"},
		{"asset", assetHead, "新门户,服务器,192.168.1.10,门户,一号机房,陈一", "0 1 0"},
		{"asset", assetHead, "门户,服务器,192.168.1.10,门户,政务云,郑二", "0 1 0"},
		{"asset", "编号,单位", "ZC-1,卫健局", "0 1 0"},
		{"unit", "名称,上级单位", "办公室,卫健局", "0 0 0, 2 parent conflict"},
		{"unit", "编号,名称", "U-1,医政科", "0 0 0, 2 name conflict"},
		{"unit", "编号,上级单位", "U-1,卫健局", "0 1 0"},
		{"person", "编号,姓名", "P-1,王芳", "0 0 0, 2 name conflict"},
		{"person", "编号,姓名,单位", "P-1,张伟,卫健局", "0 0 0, 2 unit conflict"},
		{"person", "姓名,电话", "张伟,13900139000", "0 0 0, 2 phone conflict"},
		{"person", "姓名,单位,电话", "张伟,卫健局,13900139000", "1 0 0"},
		{"person", "姓名,单位,电话", "张伟,教育局,13900139000", "0 1 0"},
		{"person", "姓名,单位,电话", "张伟,/,13900139000", "0 0 0, 2 phone conflict"},
		{"person", "姓名,单位,电话", "张伟,教育局,\"83331234\n83335678\"", "0 0 0, 2 phone malformed"},
		{"person", "姓名,职务", "张伟,科长\n张伟,局长", "0 1 0, 3 name twice"},
		{"person", "姓名,职务", "张伟,科长", "0 1 0"},
	} {
		try := map[string]func(directory.Upload) string{
			"asset":  func(u directory.Upload) string { return outcome(b.Assets.Import(ctx, u, true)) },
			"unit":   func(u directory.Upload) string { return outcome(b.Units.Import(ctx, u, true)) },
			"person": func(u directory.Upload) string { return outcome(b.Persons.Import(ctx, u, true)) },
		}[c.kind]
		u := csv(c.head, c.row)
		same(t, c.row+": "+try(u), c.row+": "+c.want)
		if u.Overwrite = true; strings.HasSuffix(c.want, "conflict") {
			same(t, c.row+": "+try(u), c.row+": 0 1 0")
		}
	}
	same(t, sure(b.Assets.Import(ctx, csv("ip,单位,责任人", "192.168.1.10,教育局,郑二"), true)).Changes, "[{ 2 门户 owner 陈一 郑二}]")
}

func TestEmptyCellsKeepWhatIsStored(t *testing.T) {
	b, ctx := directorytest.County(t, docstoretest.New(t)), t.Context()
	sure(b.Assets.Import(ctx, csv(assetHead+",单位,重要性,关基,标签", "门户,服务器,10.9.0.1,门户,机房,陈一,教育局,重要,是,外网"), false))
	before := stored(b.Assets) + stored(b.Persons)
	done := sure(b.Assets.Import(ctx, csv(assetHead+",单位,重要性,关基,标签", "门户,,10.9.0.1,/,\u200b,暂无,,-,,无"), false))
	same(t, outcome(done, nil)+notes(done), "0 0 1kept=8;")
	done = sure(b.Persons.Import(ctx, csv("姓名,单位,电话,代理人", "陈志远,,,新人", "新人,教育局,12"), false))
	same(t, outcome(done, nil)+notes(done), "0 0 1, 3 phone malformedkept=2;reference=1;")
	same(t, stored(b.Assets)+stored(b.Persons), before)
	clearing := csv("ip,单位,重要性,关基,标签", "10.9.0.1,,,,/")
	clearing.ClearEmpty = true
	same(t, outcome(b.Assets.Import(ctx, clearing, false))+stored(b.Assets, "unit", "importance", "cii", "tags"),
		"0 1 0,general,no,")
}

func TestWorkbooksAsOfficesMakeThem(t *testing.T) {
	const a, b = "甲机,服务器,10.7.0.1,办公,机房,陈一", "乙机,服务器,10.7.0.2,办公,机房,陈一"
	for name, c := range map[string]struct {
		file directory.Upload
		want string
	}{
		"merged unit": {
			workbook(sheet{"资产", []string{assetHead + ",单位", a + ",教育局", b}, [2]string{"G2", "G3"}}),
			"2 0 0: 乙机,教育局 | 甲机,教育局",
		},
		"ditto": {csv(assetHead+",单位", a+",教育局", b+",同上"), "2 0 0: 乙机,教育局 | 甲机,教育局"},
		"sheet for each unit": {
			workbook(sheet{name: "教育局", rows: []string{assetHead, a}}, sheet{
				name: "2.卫健局资产台账（2026）",
				rows: []string{assetHead, b},
			}),
			"2 0 0: 乙机,卫健局 | 甲机,教育局",
		},
		"column before sheet": {
			workbook(sheet{name: "教育局", rows: []string{assetHead + ",单位", a + ",卫健局", b}},
				sheet{name: "说明", rows: []string{"请如实填写"}}),
			"2 0 0: 乙机,教育局 | 甲机,卫健局",
		},
		"sheet of no unit": {
			workbook(sheet{name: "教育局下属学校", rows: []string{assetHead, a}},
				sheet{name: "卫健局", rows: []string{assetHead, b}}),
			"2 0 0: 乙机,卫健局 | 甲机,",
		},
		"title": {
			workbook(sheet{"表", []string{"资产登记表", "填报日期：2026年12月1日", assetHead, a}, [2]string{"A1", "F1"}}),
			"1 0 0: 甲机,",
		},
		"error value": {
			workbook(sheet{name: "表", rows: []string{assetHead, a, strings.Replace(b, "陈一", "#N/A", 1)}}),
			"1 0 0, 3  unreadable: 甲机,",
		},
		"error value in CSV": {csv(assetHead, strings.Replace(a, "办公", "#REF!", 1)), "0 0 0, 2  unreadable: "},
		"CR":                 {csv(assetHead + "\r" + a + "\r" + b), "2 0 0: 乙机, | 甲机,"},
		"semicolons in GBK": {
			directory.Upload{
				Content: sure(simplifiedchinese.GBK.NewEncoder().Bytes([]byte(strings.ReplaceAll(assetHead+"\r\n"+a,
					",", ";")))),
			},
			"1 0 0: 甲机,",
		},
		"Unicode text": {
			directory.Upload{
				Content: sure(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(strings.ReplaceAll(assetHead+"\r\n"+a, ",", "\t")))),
			},
			"1 0 0: 甲机,",
		},
	} {
		d := offices(t)
		same(t, name+": "+outcome(d.Assets.Import(t.Context(), c.file, false))+": "+stored(d.Assets, "name", "unit"),
			name+": "+c.want)
	}
	twice := workbook(sheet{name: "教育局", rows: []string{assetHead, a}},
		sheet{name: "卫健局", rows: []string{assetHead, a}})
	f := sure(offices(t).Assets.Import(t.Context(), twice, true)).Faults[0]
	same(t, f.Place()+": "+f.Error(), `sheet 卫健局, row 2: ip: "10.7.0.1" stands in sheet 教育局, row 2 already`)
}

func TestUsualHeadings(t *testing.T) {
	ctx := t.Context()
	for _, head := range []string{
		"资产名称,资产类型,资产 IP,所属业务系统,部署位置,资产负责人,所属单位",
		"*设备名称,设备类型（必填）,ＩＰ地址*,所属系统,存放地点,负责人,使用单位",
		"主机名,类别,内网IP,信息系统名称,机房,安全责任人,部门",
		"Asset Name,Asset Type,IP Address,Business System,Location,Asset Owner,Organization",
	} {
		b := offices(t)
		sure(b.Assets.Import(ctx, csv(head, "辛机,服务器,10.7.5.1,办公,东楼,陈一,教育局"), false))
		same(t, head+stored(b.Assets), head+"辛机,服务器,10.7.5.1,办公,东楼,陈一,教育局,general,no,,")
	}
	for head, row := range map[string]string{
		"姓名,工作单位,职位,联系电话,电子邮箱":                         "王三,教育局,科长,13800138000,w@example.cn",
		"Full Name,Department,Job Title,Mobile,E-mail": "王三,教育局,科长,13800138000,w@example.cn",
		"序号,联系人,部门,单位名称,职务,办公电话,手机号码,邮箱地址":             "1,王三,办公室,教育局,科长,83123456,13800138000,w@example.cn",
	} {
		b := offices(t)
		same(t,
			outcome(b.Persons.Import(ctx, csv(head, row), false))+
				stored(b.Persons, "name", "unit", "title", "phone", "mail"),
			"1 0 0王三,教育局,科长,13800138000,w@example.cn")
	}
	b := offices(t)
	same(t, outcome(b.Units.Import(ctx, csv("单位名称,主管部门,IP地址段", "一中,教 育 局,10.3.0.0/16"), false)), "1 0 0")
	odd := csv("名称,类型,IP地址,业务系统,部署位置,看护者,单位", "辛机,服务器,10.7.5.1,办公,东楼,陈一,没有的局")
	same(t, sure(b.Assets.Import(ctx, odd, true)).Ignored, "[看护者]")
	odd.Columns = map[string]string{"看护者": "owner", "单位": ""}
	same(t, outcome(b.Assets.Import(ctx, odd, false))+stored(b.Assets, "owner", "unit"), "1 0 0陈一,")
	if _, err := b.Assets.Import(ctx, csv("甲,乙", "1,2"), false); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("a table without a known heading: %v", err)
	}
	preview := sure(b.Assets.Import(ctx, csv("甲,乙", "1,2"), true))
	same(t, fmt.Sprint(preview.Bad, preview.Table.Ignored()), "1 [甲 乙]")
	same(t, outcome(b.Assets.Import(ctx, csv(assetHead, "合计,3"), false)), "0 0 0, 0  unreadable")
}

func TestValuesThatLookLikeHeadingsAreValues(t *testing.T) {
	b, ctx := offices(t), t.Context()
	same(t, outcome(b.Assets.Import(ctx, csv(assetHead, "app,设备,10.0.0.1,业务,机房,管理员"), false)), "1 0 0")
	same(t, outcome(b.Persons.Import(ctx, csv("姓名,职务,备案为", "王三,负责人,联络员", "李四,负责人,负责人"), false)), "2 0 0")
	same(t, outcome(b.Persons.Import(ctx, csv("单位,联络员,备案为", "教育局,赵六,联络员"), false)), "1 0 0")
	for _, name := range []string{"name", "合计", "同上", "示例单位", "无"} {
		typed := csv("name", name)
		typed.Manual = true
		same(t, outcome(b.Units.Import(ctx, typed, false)), "1 0 0")
	}
}

// cellsOf imports each cell by itself, and compares what is stored. "" stands for a bad row.
func cellsOf[E any, P directory.Pointer[E]](
	t *testing.T, l *directory.List[E, P], head, row, column string, cells map[string]string,
) {
	t.Helper()
	for cell, want := range cells {
		done := sure(l.Import(t.Context(), csv(head, row+`,"`+cell+`"`), false))
		if got := stored(l, column); got != want || (want == "") != (done.Bad == 1) {
			t.Errorf("%s %q: stored %q, want %q; %v", column, cell, got, want, done.Faults)
		}
		if done.Undo != "" {
			sure(l.Undo(t.Context(), done.Undo))
		}
	}
}

func TestCellsAreRepairedOrRefused(t *testing.T) {
	b := directorytest.Empty(docstoretest.New(t), "440106")
	cellsOf(t, b.Persons, "姓名,电话", "王三", "phone", map[string]string{
		"138 0013 8000": "13800138000",
		"\u202d１３８００１３８０００\u202c":  "13800138000",
		"138\u00a00013\u00a08000":  "13800138000",
		"+86 138-0013-8000":        "+86138-0013-8000",
		"（020）83123456":            "020-83123456",
		"020—83123456转801":         "020-83123456-801",
		"0751-8123456-12":          "0751-8123456-12",
		"8312 3456":                "83123456",
		"12345":                    "12345",
		"13800138000（微信同号）":        "13800138000",
		"400-810-1234":             "400-810-1234",
		"+852 2123 4567":           "+85221234567",
		"13800138000 13900139000":  "",
		"1380013800013900139000":   "",
		"13800138000/13900139000":  "",
		"13800138000-13900139000":  "",
		"13800138000\n13900139000": "",
		"020-83123456 801":         "",
		"83123456 801":             "",
		"83123456 83123457":        "",
		"1380013800":               "",
		"138001380001":             "",
		"138-0013-800":             "",
		"1.38E+10":                 "",
		"138****8000":              "",
		"138-0013-80001":           "",
		"020-8312345":              "",
	})
	cellsOf(t, b.Persons, "姓名,邮箱", "王三", "mail", map[string]string{
		"w＠example。cn":              "w@example.cn",
		"a@example.cn b@example.cn": "",
	})
	cellsOf(t, b.Assets, "名称,类型,业务系统,部署位置,责任人,IP", "甲,服务器,办公,机房,陈一", "ip", map[string]string{
		"１０．７．６．１":             "10.7.6.1",
		"10。7。6。2":             "10.7.6.2",
		"\u200e10.7.6.3\u00a0": "10.7.6.3",
		"10. 7. 6. 4":          "10.7.6.4",
		"10.7.6.5/24":          "10.7.6.5",
		"10.7.6.6（内网）":         "10.7.6.6",
		"２００１：DB8：：１":          "2001:db8::1",
		"10.7.6.0/24":          "",
		"10.7.6.1 10.7.6.2":    "",
		"10.7.6.1、10.7.6.2":    "",
		"10.7.6.1-9":           "",
		"10.7.6.1 0":           "",
		"10.7.6.1(10.7.6.2)":   "",
		"10.7.6.1/10.7.6.2":    "",
	})
	cellsOf(t, b.Units, "名称,网段", "甲局", "networks", map[string]string{
		"10.1.0.0/255.255.0.0":    "10.1.0.0/16",
		"10.1.0.0 255.255.0.0":    "10.1.0.0/16",
		"10.1.2.*":                "10.1.2.0/24",
		"10.1.2.0～10.1.3.255":     "10.1.2.0/23",
		"１０.1.0.0／16；10.2.0.0/16": "10.1.0.0/16; 10.2.0.0/16",
		"10.1.2.1-254":            "10.1.2.0/24",
		"10.1.2.1-10.1.2.9":       "10.1.2.1/32; 10.1.2.2/31; 10.1.2.4/30; 10.1.2.8/31",
		"10.1.2.255-10.1.2.0":     "",
		"10.1.0.0/255.0.255.0":    "",
		"10.1.0.0":                "",
	})
	const row = "甲,服务器,10.7.6.1,办公,机房,陈一"
	cellsOf(t, b.Assets, assetHead+",是否关基", row, "cii", map[string]string{
		"√":    "yes",
		"是":    "yes",
		"Ｙ":    "yes",
		"TRUE": "yes",
		"×":    "no",
		"否":    "no",
		"/":    "no",
		"也许":   "",
		"三级":   "",
	})
	cellsOf(t, b.Assets, assetHead+",等保级别", row, "importance", map[string]string{
		"三级":    "important",
		"3级":    "important",
		"等保 三级": "important",
		"3":     "important",
		"第二级":   "general",
		"四级":    "especially_important",
		"六级":    "",
	})
	cellsOf(t, b.Assets, assetHead+",重要程度", row, "importance", map[string]string{
		"核心":                   "especially_important",
		"重 要":                  "important",
		"Especially Important": "especially_important",
		"1":                    "",
	})
}

func TestPaddedNamesAreOnePerson(t *testing.T) {
	b, ctx := offices(t), t.Context()
	done := sure(b.Persons.Import(ctx, csv("姓名,单位,代理人", "李四,教育局", "李\u3000四,教育局", "王  五,教育局,李 四", "Li Si,教育局"), false))
	same(t, outcome(done, nil)+": "+done.Faults[0].Text, `3 0 0, 3 name twice: "李四" stands in row 2 already`)
	same(t, stored(b.Persons, "name", "deputy"), "Li Si, | 李四, | 王五,李四")
	same(t, outcome(b.Persons.Import(ctx, csv("姓名,单位", "李\u200b 四,教　育　局"), false)), "0 0 1")
	same(t, outcome(b.Units.Import(ctx, csv("名称", "卫 健 局", "一中（东区）", "一中(东区)"), false)), "1 0 1, 4 name twice")
	for _, p := range []directory.Person{{Name: "李　四", Unit: "教育局"}, {Name: "赵六", Phone: "13800138000 13900139000"}} {
		if _, err := b.Persons.Save(ctx, p); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("saving %v: %v", p, err)
		}
	}
}

func TestTemplatesAreReadWithoutTheirExample(t *testing.T) {
	b, ctx := offices(t), t.Context()
	for _, zh := range []bool{true, false} {
		filled := func(rows [][]string) directory.Upload {
			own := slices.Clone(rows[1])
			own[0] = "甲"
			return through("xlsx", append(rows, own))
		}
		same(t, outcome(b.Units.Import(ctx, filled(b.Units.Template(zh)), true)), "1 0 0")
		same(t, outcome(b.Persons.Import(ctx, filled(b.Persons.Template(zh)), true)), "1 0 0")
		same(t, outcome(b.Assets.Import(ctx, filled(b.Assets.Template(zh)), true)), "1 0 0")
		same(t, outcome(b.Assets.Import(ctx, through("csv", b.Assets.Template(zh)), false)), "0 0 0, 0  unreadable")
	}
}

func TestATableBeyondALimitChangesNothing(t *testing.T) {
	b, lines := offices(t), []string{"名称"}
	for i := range directory.RowsMax + 1 {
		lines = append(lines, fmt.Sprint("单位", i))
	}
	for rows, want := range map[int]error{4999: docstore.ErrFull, directory.RowsMax + 1: docstore.ErrInvalid} {
		if _, err := b.Units.Import(t.Context(), csv(lines[:rows+1]...),
			false); !errors.Is(err, want) || len(sure(b.View()).Units) != 2 {
			t.Errorf("%d rows: %v", rows, err)
		}
	}
}

// inAnyForm imports a clean table as offices might save it.
func inAnyForm[E any, P directory.Pointer[E]](t *testing.T, l *directory.List[E, P], folded []int, lines ...string) {
	t.Helper()
	const seeds = 100
	result := func(u directory.Upload) (string, bool) {
		done, err := l.Import(t.Context(), u, false)
		got := stored(l)
		if done.Undo != "" {
			same(t, sure(l.Undo(t.Context(), done.Undo)).Refused, "0")
		}
		return got, err == nil && done.Bad == 0
	}
	want, ok := result(csv(lines...))
	if !ok {
		t.Fatal("the clean table is refused")
	}
	refused, fields := 0, sure(l.Import(t.Context(), csv(lines...), true)).Table.Fields
	for seed := range uint64(seeds) {
		file, form := tabletest.Table(seed, split(lines...), tabletest.Options{Fields: fields, Folded: folded})
		if got, ok := result(directory.Upload{Content: file}); !ok {
			refused++
			t.Logf("seed %d, %s: refused", seed, form)
		} else if got != want {
			t.Errorf("seed %d, %s:\ngot  %s\nwant %s", seed, form, got, want)
		}
	}
	if t.Logf("%s: %d forms, %d refused", lines[0], seeds, refused); refused > seeds/20 {
		t.Errorf("%d of %d are refused", refused, seeds)
	}
}

func TestTablesInAnyFormGiveTheSameEntries(t *testing.T) {
	b := offices(t)
	inAnyForm(t, b.Units, []int{1, 3}, "名称,上级单位,预案角色,网段", "一中,教育局,成员单位,10.1.0.0/16", "二中,教育局,,10.2.0.0/16、10.3.0.0/16",
		"疾控中心,卫健局,成员单位,")
	inAnyForm(t, b.Persons, []int{1, 2, 3, 4}, "姓名,单位,电话,邮箱,备案为", "李四,教育局,13800138000,li@example.cn,联络员",
		"王小五,教育局,020-83123456,,负责人", "赵六,卫健局,13900139000,,")
	inAnyForm(t, b.Assets, []int{2, 6, 7}, assetHead+",单位,重要性", "门户,服务器,10.9.0.1,门户,一号机房,陈一,教育局,重要",
		"学籍库,数据库,10.9.0.2,学籍,一号机房,陈一,教育局,一般",
		"挂号机,服务器,10.9.1.1,挂号,政务云,郑二,卫健局,")
}

func TestFilingsOfEarlierReleasesKeepTheirTelephones(t *testing.T) {
	city := directorytest.Empty(docstoretest.New(t), "440100")
	sure(0, city.Collect(t.Context(),
		(&line{records: [][]byte{[]byte(`{"person":{"id":"p","name":"王三","phone":"1380013800013900139000"}}`)}}).read))
	same(t, len(sure(city.Below("440106")).Persons), "1")
}

func BenchmarkImportAssets(b *testing.B) {
	for _, format := range []string{"csv", "xlsx"} {
		for _, n := range []int{2000, 20_000} {
			b.Run(fmt.Sprint(format, "/", n), func(b *testing.B) {
				var lines []string
				for _, row := range assets(n) {
					lines = append(lines, strings.Join(row, ","))
				}
				file := csv(lines...)
				if format == "xlsx" {
					file = workbook(sheet{name: "资产", rows: lines})
				}
				for b.Loop() {
					b.StopTimer()
					d := offices(b)
					b.StartTimer()
					same(b, outcome(d.Assets.Import(b.Context(), file, false)), fmt.Sprint(n, 0, 0))
				}
			})
		}
	}
}
