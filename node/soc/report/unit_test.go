package report

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/auth/approval"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

var exportFormats = []string{printdoc.PDF, printdoc.DOCX, spreadsheet.XLSX}

// foreignMarkers are the texts that only the units other than health have.
var foreignMarkers = []string{
	education.name, education.marker, education.hosts, education.attackers,
	namesake.marker, namesake.attackers, "天河区", "白云区",
}

// renderedReport is a report in every form in which somebody can read it.
type renderedReport struct {
	view     View
	sections map[string]string // the text, charts and tables of each
	exports  map[string][]byte
}

// renderSeeded drafts a report at a site that has the data of some units. unitName is empty for the whole site.
func renderSeeded(t *testing.T, seed uint64, period, unitName string, units ...seededUnit) (out renderedReport) {
	inTree(t, func(t *testing.T, s, _ *site) {
		seedUnits(s, seed, units...)
		out.view = must(s.BeginForUnit(t.Context(), staff("chen"), period, unitName))
		out.exports = map[string][]byte{}
		for _, format := range exportFormats {
			out.exports[format] = must(s.Print(staff("chen"), out.view.ID, format))
		}
		out.sections = map[string]string{}
		section := -1
		for _, block := range must(s.loadOwn(out.view.ID)).sectionBlocks() {
			if block.Heading != "" {
				section++
			}
			out.sections[out.view.Sections[section].ID] += string(must(json.Marshal(block)))
		}
		if check := must(s.Check(t.Context(), out.view.ID)); !check.TotalsAgree || check.Differences != nil {
			t.Errorf("check: %+v", check)
		}
	})
	return out
}

// unpackedText returns the content of all files in an archive.
func unpackedText(file []byte) string {
	var text strings.Builder
	archive := must(zip.NewReader(bytes.NewReader(file), int64(len(file))))
	for _, f := range archive.File {
		text.Write(must(fs.ReadFile(archive, f.Name)))
	}
	return text.String()
}

func markersIn(text string) []string {
	return slices.DeleteFunc(slices.Clone(foreignMarkers), func(marker string) bool {
		return !strings.Contains(text, marker)
	})
}

func TestAUnitsReportHoldsNothingOfAnotherUnit(t *testing.T) {
	for i, period := range []string{"last-day", "last-week", "last-month"} {
		seed := uint64(i + 1)
		shared := renderSeeded(t, seed, period, health.name, education, health, namesake)
		alone := renderSeeded(t, seed, period, health.name, health)
		wholeSite := renderSeeded(t, seed, period, "", education, health, namesake)
		for _, def := range sectionDefinitions() {
			got := shared.sections[def.id]
			switch {
			case def.forUnit != restrictedToUnit && def.forUnit != leftOutForUnit:
				t.Errorf("the section %s does not say what a unit's report has of it", def.id)
			case got == "" || strings.Contains(got, leftOutText) != (def.forUnit == leftOutForUnit):
				t.Errorf("%s, %s is neither restricted nor said to be left out: %s", period, def.id, got)
			case len(markersIn(got)) > 0:
				t.Errorf("%s, %s names %q", period, def.id, markersIn(got))
			case got != alone.sections[def.id]:
				t.Errorf("%s, %s differs from that of a site with this unit alone:\n%s\n%s", period, def.id, got,
					alone.sections[def.id])
			case got == wholeSite.sections[def.id]:
				t.Errorf("%s, %s shows nothing of the other units even for the whole site: seed its source",
					period, def.id)
			}
		}
		compareExports(t, period, &shared, &alone, &wholeSite)
		compareViews(t, period, shared.view, alone.view)
	}
}

func compareExports(t *testing.T, period string, shared, alone, wholeSite *renderedReport) {
	t.Helper()
	for _, format := range exportFormats {
		if !bytes.Equal(shared.exports[format], alone.exports[format]) {
			t.Errorf("%s: the %s differs from that of a site with this unit alone", period, format)
		}
		// A PDF holds its text as glyph numbers, so only the comparison above applies to it.
		if format == printdoc.PDF {
			continue
		}
		text := unpackedText(shared.exports[format])
		if found := markersIn(text); len(found) > 0 || !strings.Contains(text, health.marker) {
			t.Errorf("%s: the %s names %q, or lacks the unit's own data", period, format, found)
		}
		if found := markersIn(unpackedText(wholeSite.exports[format])); len(found) != len(foreignMarkers) {
			t.Errorf("%s: the %s of the whole site names only %q", period, format, found)
		}
	}
}

// compareViews checks what the API returns, which includes statistics that no section prints.
func compareViews(t *testing.T, period string, shared, alone View) {
	t.Helper()
	if found := markersIn(string(must(json.Marshal(shared)))); len(found) > 0 {
		t.Errorf("%s: the API's answer names %q", period, found)
	}
	// Each site draws its own IDs.
	alone.ID, alone.Unit, alone.Stats.Unit = shared.ID, shared.Unit, shared.Stats.Unit
	if !reflect.DeepEqual(shared, alone) {
		t.Errorf("%s: the API's answer differs:\n%+v\n%+v", period, shared, alone)
	}
}

func TestAReportHasChartsHostsAttackersAndBlocks(t *testing.T) {
	for period, intervals := range map[string]int{"last-day": 24, "last-week": 7, "last-month": 31, "last-half": 6} {
		r := renderSeeded(t, 1, period, "", education, health, namesake)
		attacks := r.view.Stats.Attacks
		var total, high int64
		for _, interval := range attacks.Timeline {
			total += interval.Total()
			high += interval.Levels[0] + interval.Levels[1]
		}
		counts := r.view.Stats.Total
		if len(attacks.Timeline) != intervals || total == 0 ||
			total != counts[stats.Alerts] || high != counts[stats.High] {
			t.Errorf("%s: the timeline %v does not add up to %v", period, attacks.Timeline, counts)
		}
		for section, wanted := range map[string][]string{
			"overview": {"图 1　各级告警走势", "10.1.0.1", "青龙木马", "未处置"},
			"attacks":  {"图 2　较多的告警类型", "图 3　受外部攻击较多的主机", "天河区 10.1.0.", sharedAttacker, "属地233", "未封禁"},
			"blocks":   {education.attackers, "隔离", "已到期"},
			"next":     {"一是按紧急程度逐台核实并清理尚未处置的"},
		} {
			for _, want := range wanted {
				if !strings.Contains(r.sections[section], want) {
					t.Errorf("%s, %s lacks %q: %s", period, section, want, r.sections[section])
				}
			}
		}
		// The files are left to be looked at: go test -artifacts.
		for format, file := range r.exports {
			must(0, os.WriteFile(filepath.Join(t.ArtifactDir(), period+"."+format), file, 0o600))
		}
	}
}

func TestOrdersForOneAddressAreOneBlock(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		seedUnits(s, 1, health)
		now := time.Now()
		yesterday := now.Add(-24 * time.Hour)
		s.BlockOrders = func() ([]stats.BlockOrder, error) {
			return []stats.BlockOrder{
				{Site: city, Address: sharedAttacker, At: yesterday, Until: now.Add(9 * time.Hour), Lifted: true},
				{
					Site: city, Address: sharedAttacker, At: yesterday.Add(time.Hour), Until: now.Add(time.Hour),
					OnDevice: true,
				},
				{Site: city, Address: "192.0.2.1", At: yesterday.AddDate(0, 0, -1), Until: now.Add(time.Hour)},
				{Site: "440300", Address: "192.0.2.2", At: yesterday, Until: now.Add(time.Hour)},
			}, nil
		}
		attacks := must(s.Begin(t.Context(), staff("chen"), "last-day")).Stats.Attacks
		if len(attacks.Blocks) != 1 || attacks.Blocked != 1 {
			t.Fatalf("the blocks are %+v", attacks.Blocks)
		}
		b := attacks.Blocks[0]
		if b.State != stats.BlockActive || !b.OnDevice || !b.At.Equal(yesterday) || !b.Until.Equal(now.Add(time.Hour)) {
			t.Errorf("the block is %+v", b)
		}
		for _, a := range attacks.Attackers {
			if (a.Block == stats.BlockActive) != (a.Address == sharedAttacker) {
				t.Errorf("%s is %q", a.Address, a.Block)
			}
		}
	})
}

func TestAUnitsReportGoesToThatUnitAlone(t *testing.T) {
	inTree(t, func(t *testing.T, s, below *site) {
		seedUnits(s, 1, education, health)
		s.OnIssued = func(context.Context, Caller, Head) { t.Error("it is entered in the site's register") }
		userOf := func(name string) Caller {
			return Caller{Caller: cases.Caller{Units: []string{must(s.FindUnit(name)).ID}}}
		}
		own, other := userOf(health.name), userOf(education.name)
		v := must(s.BeginForUnit(t.Context(), staff("chen"), "last-week", health.name))
		if whole := must(s.Begin(t.Context(), staff("chen"), "last-week")); whole.ID == v.ID || whole.isForUnit() {
			t.Errorf("the site's report is %+v", whole.Head)
		}
		s.act(own, v, Read, "no such report")
		s.act(staff("chen"), v, Submit, "that unit alone")
		v = must(s.Act(t.Context(), staff("chen"), v.ID, recordRequest(v, approval.OfflineApproval{By: "许静", Via: approval.ByPhone})))
		settle()
		if len(v.Receivers) != 1 || v.Receivers[0].Name != health.name || slices.Contains(v.AllowedActions, Send) {
			t.Errorf("it goes to %+v, and staff may %v", v.Receivers, v.AllowedActions)
		}
		if len(must(s.List(own, false))) != 1 || len(must(s.List(other, false))) != 0 ||
			len(must(below.List(staff("zhou"), false))) != 0 {
			t.Error("it is not listed for its unit alone")
		}
		for _, format := range exportFormats {
			must(s.Print(own, v.ID, format))
			if _, err := s.Print(other, v.ID, format); !errors.Is(err, ErrUnknown) {
				t.Errorf("another unit prints it: %v", err)
			}
		}
		s.act(own, v, Read, "")
		if corrected := s.act(staff("chen"), v, Correct, ""); corrected.ID != v.ID+"-v2" ||
			corrected.Stats.Unit != v.Unit {
			t.Errorf("the correction is %+v", corrected.Head)
		}
		for _, name := range []string{education.name, "nobody"} {
			_, err := s.BeginForUnit(t.Context(), own, "last-week", name)
			if !strings.Contains(fmt.Sprint(err), "staff") {
				t.Errorf("a unit's user drafts for %s: %v", name, err)
			}
		}
		if _, err := s.BeginForUnit(t.Context(), staff("chen"), "last-week", "nobody"); !errors.Is(err, stats.ErrUnit) {
			t.Errorf("an unknown unit: %v", err)
		}
	})
}

func TestWhatPeopleWroteNamesNoOtherUnit(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		seedUnits(s, 1, education, health)
		s.Cases = func(_ context.Context, _ cases.Caller, _ cases.Filter, each func(*cases.Row) bool) error {
			each(&cases.Row{
				Kind:  cases.KindIncident,
				Site:  city,
				Unit:  must(s.FindUnit(health.name)).Unit,
				Title: "教育局的10.2.0.7:445攻击10.1.0.3",
			})
			return nil
		}
		v := must(s.BeginForUnit(t.Context(), staff("chen"), "last-week", health.name))
		if title := v.Stats.Incidents[0].Title; title != "其他单位的其他单位地址:445攻击10.1.0.3" {
			t.Errorf("the incident is %s", title)
		}
		if _, err := s.Write(t.Context(), staff("chen"), v.ID, "units", Edit{Body: "排名第一"}); err == nil {
			t.Error("a section that is left out takes a text")
		}
		for version, text := range []string{"参照教育局的做法。", "排查 10.2.0.7。"} {
			must(s.Write(t.Context(), staff("chen"), v.ID, "next", Edit{Body: text, BaseVersion: version}))
			_, err := s.Act(t.Context(), staff("chen"), v.ID, Request{Action: Submit})
			if !strings.Contains(fmt.Sprint(err), "names another unit") {
				t.Errorf("%s: %v", text, err)
			}
		}
	})
}
