package plan

import (
	"strings"
	"testing"
)

func TestMistakesInActsAreAllNamed(t *testing.T) {
	_, err := Read("own.yaml", []byte(`
id: own
plan: own
based_on: default
take: all
linkage:
  - {id: a, alert: {level: 5}, do: 重启, for: 91天, approve: 门卫}
  - {id: b, do: 封禁, logs: 确认}
  - {id: c, alert: {level: 1}, do: 封禁, for: 1小时, logs: 也许}
procedures:
  - {id: own, if: {code: OI}, steps: [{do: one, act: {do: 隔离, for: 1小时, until: 4}}, two, three]}
`), Load)
	for _, want := range []string{
		"from 1 to 4", "封禁 (block) or", "up to 90天", "门卫 is no role",
		"either alert or by_hand", "an act wants for", "from 2 to 3", "logs belongs to", "信任 (trust) or",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q in: %v", want, err)
		}
	}
}
