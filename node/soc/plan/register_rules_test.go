package plan

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestEveryBuiltInRuleFitsItsShippedRegister(t *testing.T) {
	all, err := builtinRules()
	if err != nil {
		t.Fatal(err)
	}
	p, err := Load("default")
	if err != nil {
		t.Fatal(err)
	}
	j2, err := Load("j2")
	if err != nil {
		t.Fatal(err)
	}
	j1, err := Load("j1")
	if err != nil {
		t.Fatal(err)
	}
	registers := slices.Concat(p.Registers, j2.Registers, j1.Registers)
	for id, x := range all {
		i := slices.IndexFunc(registers, func(r RecordList) bool { return r.ID == id })
		if i < 0 || !reflect.DeepEqual(registers[i].RecordRules, x.rules) {
			t.Errorf("no shipped plan has a register %s with the fields of its rules", id)
		}
	}
	for _, r := range registers {
		if r.at.get("rules") != nil {
			t.Errorf("%s has rules in the plan's text, which release e345e9c0 cannot read", r.ID)
		}
	}
}

func TestRulesOfARegisterAreChecked(t *testing.T) {
	read := func(register string) (*Plan, error) {
		return Read("own.yaml",
			[]byte("id: own\nplan: 预案 | plan\nbased_on: default\ntake: all\nregisters:\n  - {what: 表 | list, clause: X, fields: [甲, 乙], "+
				register+"}\n"),
			Load)
	}
	for rules, want := range map[string]string{
		"{key: 丙}":                                "own.yaml:6:",
		"{keys: 甲}":                               `rules knows no "keys"`,
		"{checklist: [甲, 丙]}":                     "丙 is none of the register's fields",
		"{columns: {甲: 颜色}}":                      "write 数 (number) or",
		"{columns: [甲]}":                          "fields with their values",
		"{deadlines: {after: 甲, within: 1天}}":     "甲 must stand under columns as 日期",
		"{deadlines: {fill: 甲, within: 立即}}":      "no length of time",
		"{sums: {by: 甲, above: 3}}":               "sums wants of",
		"{escalate: {name: 升级, to: [领导]}}":        "escalate wants every",
		"{attach: {to: 季报}}":                      "write 日报 (daily) or",
		"{units: 甲}":                              "wants a column of the kind 单位",
		"{approve: {if: {甲: 是}, filled: [丙, 乙]}}": "丙 is none",
	} {
		if _, err := read("id: own, rules: " + rules); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", rules, err, want)
		}
	}
	for register, key := range map[string][]string{"id: product, rules: {key: 甲}": {"甲"}, "id: product": nil} {
		if p, err := read(register); err != nil || !slices.Equal(p.Registers[0].Key, key) {
			t.Errorf("%s: %v, want the key %v", register, err, key)
		}
	}
}
