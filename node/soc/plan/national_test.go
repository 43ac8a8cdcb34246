package plan

import "testing"

func TestClassesHaveTheirNationalCodes(t *testing.T) {
	p, err := Load("l@2")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"勒索软件事件": "01007", "其他恶意程序事件": "01999", "网页篡改事件": "02009", "失陷主机事件": "02018",
		"数据泄露事件": "03003", "自然灾害事件": "09001", "其他事件": "99999", "没有的类别": "",
	} {
		class, _ := p.Class(name)
		if got := class.NationalCode(); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOnlyCorrectedPlansAreShippedAsCurrent(t *testing.T) {
	for _, id := range Shipped() {
		p, err := Load(id)
		if err != nil {
			t.Fatal(err)
		}
		if c := p.FindCorrection(); c != nil {
			t.Errorf("%s: got the correction %s, want none", id, c.New.VersionedName())
		}
	}
	if _, err := Load("default@1"); err == nil {
		t.Error("default@1: got a plan, want an error")
	}
}
