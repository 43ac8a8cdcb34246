package logsql

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/correlate"
	"fengsui/capture/event"
	"fengsui/node/infra/alertkind"
)

// newRandomAlert returns an alert with the kind and the stage that pages show for it.
func newRandomAlert(random *rand.Rand) (_ *Row, kind string, stage correlate.Stage) {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	signs := slices.Sorted(maps.Keys(maps.Collect(correlate.ListStageSigns())))
	metadata := map[string][]string{}
	for range random.IntN(4) {
		technique := pick(pick(signs...), pick(signs...)+".001", pick("T1056.002", "T1110.003", "T1496", "T1499", "T1999", "T1002.001", "T0800"))
		if correlate.IsTechnique(technique) {
			metadata[correlate.LabelTechnique] = append(metadata[correlate.LabelTechnique], technique)
		}
	}
	for range random.IntN(3) {
		metadata[correlate.LabelTactic] = append(metadata[correlate.LabelTactic], pick("Credential_Access", "stealth", "impact", "discovery"))
	}
	if random.IntN(3) == 0 {
		metadata[correlate.LabelStage] = []string{pick(string(correlate.Stages[random.IntN(len(correlate.Stages))]), "foothold", "none", "x")}
	}
	detector := pick("sigma", "sigma", "scenario", "signature")
	class := map[string]string{
		"sigma": "windows process_creation", "scenario": "scenario",
		"signature": pick("", "Misc Attack", "Web Application Attack", alertkind.Mining, "Detection of a Network Scan"),
	}[detector]
	e := new(event.Event)
	e.Reset("alert", alertTime)
	e.Str(event.RuleRuleset, detector)
	e.Str(event.RuleCategory, class)
	for key, values := range metadata {
		e.Strs(e.Name(metadataPrefix+key), values)
	}
	row := new(Row)
	row.Set(e, "440106/n1")
	stage = correlate.StageOf(class, metadata)
	return row, alertkind.Of(detector, class, stage, strings.Join(metadata[correlate.LabelTechnique], " ")), stage
}

func TestKindsAndStagesAreFoundAsPagesShowThem(t *testing.T) {
	kindNames := strings.Fields("扫描探测 入侵尝试 可疑程序执行 驻留 提升权限 规避防御 对外攻击 凭据窃取 内网探测 远程控制 横向移动 数据窃取 " +
		"勒索或破坏 挖矿 拒绝服务 口令猜测 可疑操作 异常或违规行为 未分类 网页应用攻击 其他攻击")
	stageNames := strings.Fields("侦察 尝试入侵 执行 驻留 提升权限 规避防御 窃取凭据 内网探测 远程控制 横向移动 对外攻击 窃取数据 破坏")
	type shownAlert struct {
		row   *Row
		kind  string
		stage correlate.Stage
	}
	random, alerts := rand.New(rand.NewPCG(1, 2)), make([]shownAlert, 500)
	for i := range alerts {
		alerts[i].row, alerts[i].kind, alerts[i].stage = newRandomAlert(random)
	}
	// Each search is compiled as another site gets it.
	check := func(store, typed string, isWanted func(kind string, stage correlate.Stage) bool) {
		t.Helper()
		encoded, err := Encode(store, typed, 16<<10)
		if err != nil {
			t.Fatalf("Encode(%s, %s) = %v, want no error", store, typed, err)
		}
		sent := encoded.Text
		if store == AllStores {
			sent = ExpandPart(Alerts, sent)
		}
		filter, err := ParseFilter(sent, alertTime)
		if err != nil {
			t.Fatalf("%s: %v", typed, err)
		}
		found := 0
		for _, a := range alerts {
			row, kind, stage := a.row, a.kind, a.stage
			want := isWanted(kind, stage)
			if filter.Match(row) != want {
				t.Fatalf("%s in %s: want a match: %t, for the kind %q, the stage %q and %v", typed, store, want, kind, stage, row.fields)
			}
			if want {
				found++
			}
		}
		if found == 0 {
			t.Errorf("%s: no alert of the test has it", typed)
		}
	}
	for i, name := range kindNames {
		hasName := func(kind string, _ correlate.Stage) bool { return alertkind.ChineseName(kind) == name }
		check(Alerts, name, hasName)
		check(AllStores, []string{"", "告警类型：", "规则分类=", "category="}[i%4]+name, hasName)
	}
	for _, name := range stageNames {
		for _, store := range []string{Alerts, AllStores} {
			check(store, "攻击阶段："+name, func(_ string, stage correlate.Stage) bool { return stage == alertkind.FindStage(name) })
		}
	}
}

func TestShownWordsOfAlertsAreFound(t *testing.T) {
	scan := func(inside string) *Row {
		return newRow("alert", detectorField, "scenario", stageField, "movement", insideField, inside, "source.ip", "10.0.0.1",
			victimField, "10.0.0.1", unitField, "财政局", "rule.metadata.author", "Li Si", "fengsui.alert.outcome", "attempt")
	}
	for _, store := range []string{Alerts, AllStores} {
		checkMatches(t, store, scan("src_ip"), true,
			"对外攻击", "阶段=对外攻击", `"Attack on outside hosts"`, "非 横向移动", "攻击尝试", "所属单位：财政局", "单位=财政局", "规则作者：Li")
		checkMatches(t, store, scan("src_ip"), false, "横向移动", "类型!=对外攻击", "攻击失败", "高危", "单位=财政", "执行")
		checkMatches(t, store, scan("dest_ip"), true, "横向移动")
		checkMatches(t, store, scan("dest_ip"), false, `rule.category="Detection of a Network Scan"`)
	}
	checkMatches(t, AllStores, newRow("app"), false, "未分类")
}

func TestAKindIsFoundInASearchOfTheLedger(t *testing.T) {
	row := newRow("alert", detectorField, "sigma", techniqueField, "T1003")
	checkMatches(t, Alerts, row, true, "凭据窃取 severity=0")
	checkMatches(t, Alerts, row, false, "凭据窃取 severity=1", "横向移动 severity=0")
}

func TestAnEmptyResultNamesWhatWasMisread(t *testing.T) {
	for typed, want := range map[string]string{
		"host.name:(web01 gw1)": "host.name:web01 OR host.name:gw1", "状态：待处置": "triage list", "已办结 sshd": "triage list",
	} {
		if got := ExpandFor(Alerts, typed).Search.ListDoubts(Alerts); len(got) != 1 || !strings.Contains(got[0].Text, want) {
			t.Errorf("%s: got the warnings %v, want one with %q", typed, got, want)
		}
	}
}

func TestASiteIsFoundByItsCodeAndItsName(t *testing.T) {
	findCodes := func(name string) []string {
		return map[string][]string{"天河区": {"440106"}, "白云区": {"440111"}}[name]
	}
	for store, row := range map[string]*Row{Logs: newRow("app"), AllStores: newRow("app"), Alerts: newRow("alert", siteField, "440106")} {
		for typed, want := range map[string]bool{
			"站点：440106": true, "fengsui.site:=440106": true, "站点：天河区": true, "天河区": true, "站点 in (白云区, 天河区)": true,
			"站点：44010": false, "站点：白云区": false, "白云区": false, "站点!=天河区": false,
		} {
			checkMatches(t, store, row, want, ResolveSites(store, typed, findCodes))
		}
	}
	checkMatches(t, AllStores, newRow("alert", siteField, "440111"), false, "站点：440106")
}

func TestAFuzzySearchGetsASpellingThatFindsTheRow(t *testing.T) {
	for _, typed := range []string{
		"passwrod~", "(passwrod~)", "passwrod~ AND sshd", "passwrod~ url.path:admin", `"Failed twice"~`, `message:"Failed twice"~3`,
	} {
		var refusal *Error
		if err := ExpandFor(Logs, typed).Err; !errors.As(err, &refusal) || !strings.Contains(refusal.Reason, "did you mean ") {
			t.Errorf("%s: got %v, want a spelling", typed, err)
			continue
		}
		_, spelling, _ := strings.Cut(refusal.Reason, "did you mean ")
		checkMatches(t, Logs, newRequestRow(), true, strings.TrimSuffix(spelling, "?"))
	}
	for _, typed := range []string{"passwrod~2", "passwrod~0.8", `"Failed twice"~5`} {
		warnings := ExpandFor(Logs, typed).Search.ListDoubts(Logs)
		if len(warnings) != 1 {
			t.Fatalf("%s: got the warnings %v, want one", typed, warnings)
		}
		checkMatches(t, Logs, newRequestRow(), true, warnings[0].Suggestion)
	}
	checkMatches(t, Logs, newRow("app", "own", "a2b"), true, "own~2", "own~ 2b")
}
