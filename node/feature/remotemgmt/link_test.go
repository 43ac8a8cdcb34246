package remotemgmt

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/config"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/settings"
	"fengsui/node/site/policy"
)

func TestSettingsThatCutTheLinkAreTakenBack(t *testing.T) {
	for _, tc := range []struct {
		name           string
		downFrom, upAt time.Duration
		// The second pass is the one that Rebuild asks for.
		wantReasons [2]string
	}{
		{name: "the link stays up"},
		{name: "a short outage", downFrom: 10 * time.Second, upAt: 40 * time.Second},
		{"the link is cut", 10 * time.Second, time.Hour, [2]string{errLinkCut.Error(), errLinkCut.Error()}},
		{"the link was down before", 0, 3 * time.Minute, [2]string{errLinkDown.Error(), ""}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				builder, blocker := newTestBuilder(t)
				started := time.Now()
				builder.IsLinkUp = func() bool { return time.Since(started) < tc.downFrom || time.Since(started) >= tc.upAt }
				applier := policy.New(map[string]policy.Builder{policy.KindSettings: builder}, nil)
				docs := []policy.DocumentVersions{{
					Key:      policy.Key{Issuer: "440000", Kind: policy.KindSettings, Name: "a"},
					Versions: []uint64{1},
					Load: func(context.Context, uint64) ([]byte, error) {
						return []byte("home 10.1.0.0/16\nblocking machine"), nil
					},
				}}
				for pass, want := range tc.wantReasons {
					verdicts, err := applier.ApplyKind(t.Context(), policy.KindSettings, docs)
					if err != nil || verdicts[0].Reason != want {
						t.Fatalf("pass %d: got %+v and %v, want the reason %q", pass+1, verdicts, err, want)
					}
					for setting, isInForce := range map[string]bool{
						"blocking method": blocker.choice.Method == blocking.Machine,
						"home network":    builder.Settings.HomeNet() == "[10.1.0.0/16]",
						"stored policy":   len(builder.Settings.Issued()) == 1,
					} {
						if isInForce != (want == "") {
							t.Errorf("pass %d: the %s is in force: %t, want the opposite", pass+1, setting, isInForce)
						}
					}
				}
			})
		})
	}
}

func TestOnlyNewSourcesAndBlockingMethodsRiskTheLink(t *testing.T) {
	mirror := settings.Issued{Policy: "mirror", Sources: []config.Values{{"interface": "eth1"}}}
	block := settings.Issued{Policy: "block", BlockingMethod: "machine"}
	harmless := settings.Issued{Policy: "logs", BlockingMethod: "none", Inputs: []config.Values{{"type": "syslog"}}}
	for _, tc := range []struct {
		earlier, next []settings.Issued
		want          string
	}{
		{[]settings.Issued{block}, []settings.Issued{block, mirror}, "mirror"},
		{[]settings.Issued{mirror}, []settings.Issued{block, mirror}, "block"},
		{[]settings.Issued{mirror}, []settings.Issued{harmless, mirror}, ""},
		{[]settings.Issued{block, mirror}, nil, ""},
	} {
		if got := findLinkRisk(tc.earlier, tc.next); got != tc.want {
			t.Errorf("findLinkRisk(%v, %v) = %q, want %q", tc.earlier, tc.next, got, tc.want)
		}
	}
}

func TestSettingsThatWereTakenBackAreNotTriedAfterARestart(t *testing.T) {
	dir := t.TempDir()
	key := policy.Key{Issuer: "440000", Kind: policy.KindSettings, Name: "a"}
	buildAfterRestart := func(version uint64) (func(context.Context) (int, error), map[policy.Key]string) {
		builder, _ := openTestBuilder(t, dir)
		return builder.Build([]policy.Document{{Key: key, Version: version, Body: []byte("blocking device border")}})
	}
	for _, version := range []uint64{1, 2} {
		install, refused := buildAfterRestart(version)
		if _, err := install(t.Context()); len(refused) > 0 || err == nil {
			t.Fatalf("new version %d: got %v and %v, want a trial that fails", version, refused, err)
		}
	}
	for _, version := range []uint64{1, 2} {
		if _, refused := buildAfterRestart(version); refused[key] != "the device does not answer" {
			t.Errorf("version %d is refused with %q, want the reason from its trial", version, refused[key])
		}
	}
}
