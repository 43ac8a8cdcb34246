package directory_test

import (
	"strings"
	"testing"
)

func TestHeadingsOfSectionsAreNoPersons(t *testing.T) {
	for rows, want := range map[string]string{
		"一、教育局,,\n周一鸣,科长,\n二、卫健局,,\n周二宝,科长,": "2 0 0: 周一鸣,教育局 | 周二宝,卫健局",
		"教育局,,\n周一鸣,科长,\n卫健局（2人）,,\n周二宝,科长,": "2 0 0: 周一鸣,教育局 | 周二宝,卫健局",
		"1.教育局,,\n周一鸣,科长,\n（二）其他,,\n周二宝,科长,": "2 0 0: 周一鸣,教育局 | 周二宝,",
		"教育局,,\n周一鸣,科长,\n区卫生,,\n周二宝,科长,":     "2 0 0, 4  unknown: 周一鸣,教育局 | 周二宝,",
		"财政局,,\n周一鸣,科长,":                     "1 0 0, 2  unknown: 周一鸣,",
		"周一鸣,,\n周二宝,科长,":                     "2 0 0: 周一鸣, | 周二宝,",
	} {
		b := offices(t)
		same(t,
			rows+outcome(b.Persons.Import(t.Context(), csv("姓名,职务,手机", rows), false))+
				": "+stored(b.Persons, "name", "unit"),
			rows+want)
	}
	b := offices(t)
	sure(b.Persons.Import(t.Context(), csv("序号,姓名", "一,教育局", "1,周一鸣", "（二）,卫健局", "1,周二宝"), false))
	same(t, stored(b.Persons, "name", "unit"), "周一鸣,教育局 | 周二宝,卫健局")
	done := sure(b.Units.Import(t.Context(), csv("名称,上级单位", "一、区直单位,", "财政局,", "教育局,"), false))
	same(t, outcome(done, nil)+strings.Join(done.Table.Notes(), ""),
		`1 0 1row 2 was skipped: it has headings ("一、区直单位")`)
}

func TestATitleNamesTheUnit(t *testing.T) {
	for title, want := range map[string]string{
		"填报单位（盖章）：教育局,,填报日期：2026年12月1日": "教育局",
		"单位：卫健局（公章）":                    "卫健局",
		"抄送单位：教育局":                      "",
		"单位：台":                          "",
	} {
		b := offices(t)
		sure(b.Assets.Import(t.Context(), csv("资产台账", title, assetHead, "甲机,服务器,10.7.0.1,办公,机房,陈一"), false))
		same(t, title+stored(b.Assets, "unit"), title+want)
	}
}

func TestAnOfficesOwnExampleIsLeftOut(t *testing.T) {
	b := offices(t)
	done := sure(b.Persons.Import(t.Context(),
		csv("序号,姓名,单位,备注", "示例,张三,教育局", ",王五（示例）,教育局", ",赵六,教育局,示例，请删除", "例：,李四,某某局", "1,褚一,教育局,示例系统的管理员"), false))
	same(t, outcome(done, nil)+notes(done)+stored(b.Persons, "name"), "1 0 0example=4;褚一")
}

func TestASecondColumnCompletesTheFirst(t *testing.T) {
	b := offices(t)
	phones := csv("姓名,办公电话,手机", "乙,020-38621234,'13800138005", "甲,38621235,/")
	sure(b.Persons.Import(t.Context(), phones, false))
	same(t, stored(b.Persons, "phone"), "13800138005 | 38621235")
	b, phones.Columns = offices(t), map[string]string{"办公电话": ""}
	sure(b.Persons.Import(t.Context(), phones, false))
	same(t, stored(b.Persons, "phone"), " | 13800138005")
	networks := csv("名称,网段,子网掩码", "教育局,10.7.8.0,255.255.255.0", "卫健局,10.7.10.0,23", "甲局,10.7.3.1-10.7.3.254,",
		"乙局,10.7.4.1~254,", "丙局,10.7.5.100-1,")
	same(t, outcome(b.Units.Import(t.Context(), networks, false)), "2 2 0, 6 networks malformed")
	same(t, stored(b.Units, "networks"), "10.7.10.0/23 | 10.7.3.0/24 | 10.7.4.0/24 | 10.7.8.0/24")
}

func TestWrappedTextIsOneLine(t *testing.T) {
	b := offices(t)
	rows := csv(assetHead, "甲机,服务器,10.7.0.1,办公,\"机房\nA03柜\",陈一", "\"乙机\n丙机\",服务器,10.7.0.2,办公,机房,陈一")
	done := sure(b.Assets.Import(t.Context(), rows, false))
	same(t, stored(b.Assets, "place")+" "+done.Faults[0].Column, "机房 A03柜 name")
}
