package windows

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

// readBeat reads a document of Winlogbeat with the values, and with the XML if that is not "".
func readBeat(t testing.TB, id int, values map[string]any, xml string) *event.Event {
	t.Helper()
	text, err := json.Marshal(map[string]any{
		"event":  map[string]any{"original": xml},
		"winlog": map[string]any{"event_id": strconv.Itoa(id), "provider_name": auditProvider, "event_data": values},
	})
	if err != nil {
		t.Fatal(err)
	}
	e := &event.Event{}
	if !Object(e, fastjson.MustParseBytes(text)) {
		t.Fatalf("%s is no Windows event", text)
	}
	return e
}

func readWords(e *event.Event, key string) string {
	return strings.Join(strings.Fields(readText(e, key)), " ")
}

func TestTranslatedTextsBecomeCodes(t *testing.T) {
	for _, c := range []struct {
		id   int
		key  string
		text any
		want string
	}{
		{5136, "OperationType", "Value Added\r\n", "%%14674"},
		{5136, "OperationType", "值已删除", "%%14675"},
		{5136, "OperationType", "新增了值", "%%14674"},
		{5136, "OperationType", "Value Added With Expiration Time", "%%14680"},
		{5136, "OperationType", "Wert hinzugefügt", "Wert hinzugefügt"},
		{5136, "AttributeValue", "Value Added", "Value Added"},
		{4657, "OperationType", "已删除注册表值", "%%1906"},
		{4657, "NewValueType", "REG_DWORD", "%%1876"},
		{4624, "ElevatedToken", "否", "%%1843"},
		{4624, "TargetUserName", "No", "No"},
		{4625, "FailureReason", "未知用户名或密码错误。", "%%2313"},
		{4719, "AuditPolicyChanges", "Success removed, Failure Added", "%%8448, %%8451"},
		{4719, "AuditPolicyChanges", "已添加成功, 已删除失败", "%%8449, %%8450"},
		{4738, "UserAccountControl", "Account Enabled 'Don't Require Preauth' - Enabled", "%%2048 %%2096"},
		{4738, "UserAccountControl", "\r\n\t\t已禁用帐户\r\n\t\t'不要求密码' - 已启用\r\n\t\t'普通帐户' - 已禁用", "%%2080 %%2082 %%2052"},
		{4738, "UserAccountControl", []string{"2080", "2082"}, "%%2080 %%2082"},
		{4738, "PasswordLastSet", "<never>", "%%1794"},
		{4656, "AccessList", "READ_CONTROL\r\n\t\t\t\tWriteData (或 AddFile)", "%%1538 %%4417"},
		{4663, "AccessList", "Delete Child DELETE Lesen", "%%7681 %%1537 Lesen"},
		{4662, "Properties", "Control Access\r\n\t\t{1131f6ad-9c07}", "%%7688 {1131f6ad-9c07}"},
		{7045, "OperationType", "Value Added", "Value Added"},
	} {
		if got := readWords(readBeat(t, c.id, map[string]any{c.key: c.text}, ""), c.key); got != c.want {
			t.Errorf("%d %s=%q: got %q, want %q", c.id, c.key, c.text, got, c.want)
		}
	}
}

func TestBitsGiveTheCodesInAnyLanguage(t *testing.T) {
	for want, e := range map[string]*event.Event{
		"%%2048 %%2050 %%2089": readBeat(t, 4738,
			map[string]any{"OldUacValue": "0x15", "NewUacValue": "0x210", "UserAccountControl": "Konto aktiviert"}, ""),
		"%%2093": readBeat(t, 4742, map[string]any{"OldUacValue": "0x80", "NewUacValue": "0x2080"}, ""),
		"%%1538 %%1541 %%4417": readBeat(t, 4656,
			map[string]any{"ObjectType": "File", "AccessMask": "0x120002", "AccessList": "Daten schreiben"}, ""),
		"%%7688": readBeat(t, 4662, map[string]any{"ObjectServer": "DS", "AccessMask": "256", "AccessList": "x"}, ""),
	} {
		if got := readWords(e, "UserAccountControl") + readWords(e, "AccessList"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheMessageTextGivesTheCodes(t *testing.T) {
	var e event.Event
	e.Uint(event.WinlogEventID, 4738)
	Text(&e, 4738, auditProvider, "已更改用户帐户。 旧 UAC 值: 0x10 新 UAC 值: 0x10010 用户帐户控制: '其他' - 已启用")
	Complete(&e)
	if got := readWords(&e, "UserAccountControl"); got != "%%2096" {
		t.Errorf("got %q, want %%%%2096", got)
	}
}

func TestXMLGoesBeforeTheMembers(t *testing.T) {
	const start = "<Event><System><EventID>5136</EventID></System><EventData><Data Name='OperationType'>%%146"
	for xml, want := range map[string]string{
		start + "74</Data></EventData></Event>":               "%%14674",
		start + "74</Data></EventData><RenderingInfo><Messag": "%%14674",
		start:      "Ajout",
		"a phrase": "Ajout",
	} {
		e := readBeat(t, 5136, map[string]any{"OperationType": "Ajout"}, xml)
		if got := e.TextOf(dataPrefix + "OperationType"); got != want {
			t.Errorf("%s: got %q, want %q", xml, got, want)
		}
	}
}

func TestInspectCodesTellsWhatWasNotRecovered(t *testing.T) {
	changes := LookupCodeSet("audit-changes")
	for text, want := range map[string][2]CodeSet{
		"%%8448, %%8450":                   {changes, 0},
		"Success removed":                  {changes, 0},
		"Success removed, Fehler entfernt": {0, changes},
		"-":                                {0, 0},
	} {
		readable, translated := InspectCodes(readBeat(t, 4719, map[string]any{"AuditPolicyChanges": text}, ""))
		if got := [2]CodeSet{readable, translated}; got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}

func TestAnUntranslatedEventCostsNoAllocation(t *testing.T) {
	e := readBeat(t, 4624, map[string]any{"ElevatedToken": "%%1842", "RestrictedAdminMode": "-"}, "")
	if got := testing.AllocsPerRun(10, func() {
		Complete(e)
		InspectCodes(e)
	}); got != 0 {
		t.Errorf("got %v allocations, want 0", got)
	}
}

func TestDerivedAndInspectedValuesComeFirst(t *testing.T) {
	if len(codedValues) > 64 {
		t.Error("a CodeSet cannot hold all values")
	}
	for id, fields := range codedFieldsByID {
		for _, f := range fields[1:] {
			if f.derive != nil || f.set != 0 && fields[0].set == 0 {
				t.Errorf("event %d: %s must be its first entry in codedValues", id, f.name)
			}
		}
	}
}

func TestRandomListsOfTextsBecomeTheirCodes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, v := range []vocabulary{accessRights, accountChanges, auditChanges} {
		whole := slices.DeleteFunc(slices.Clone(v), func(m message) bool { return m.keywords != nil })
		for range 200 {
			var texts, codes []string
			for range 1 + random.IntN(6) {
				m := whole[random.IntN(len(whole))]
				texts, codes = append(texts, m.text), append(codes, m.code)
			}
			separator := []string{" ", ", ", "\r\n\t\t"}[random.IntN(3)]
			if got, want := v.replaceTexts(strings.Join(texts, separator)), strings.Join(codes, separator); got != want {
				t.Fatalf("%q: got %q, want %q", texts, got, want)
			}
		}
	}
}

func FuzzRestoreCodes(f *testing.F) {
	f.Add("'不要求密码' - 已启用 Account Locked, 2080 '")
	f.Fuzz(func(t *testing.T, text string) {
		e := readBeat(t, 4738, map[string]any{"UserAccountControl": text, "HomePath": text}, "")
		if readable, translated := InspectCodes(e); readable&translated != 0 || !json.Valid(e.AppendJSON(nil)) {
			t.Errorf("%q gives %s", text, e.AppendJSON(nil))
		}
	})
}
