package doctormod

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/doctor"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
)

// Diagnose diagnoses this node.
func (m *Module) Diagnose(ctx context.Context) (api.Diagnosis, error) { return m.Service.Diagnose(ctx) }

// diagnoseSite is like diagnose, for every node of a site below.
func (r doctorRun) diagnoseSite(ctx context.Context, c *api.Client, site string, modules bool) error {
	findingsOf := func(report remotemgmt.NodeReport) []api.Finding {
		switch {
		case report.Diagnosis == nil:
			return nil
		case modules:
			return report.Diagnosis.Modules
		}
		return report.Diagnosis.Findings
	}
	in := remotemgmtmod.SiteReportInput{Site: site, Section: remotemgmt.SectionDoctor}
	all, err := remotemgmtmod.PrintReports(ctx, r.flags, c, in, func(report remotemgmt.NodeReport) error {
		for _, f := range findingsOf(report) {
			r.printLine(f.State, f.ID, f.Evidence)
			r.printAdvice(f)
		}
		return nil
	})
	for _, report := range all.Reports {
		if err == nil && slices.ContainsFunc(findingsOf(report), func(f api.Finding) bool { return f.State == api.Missing }) {
			return command.Exit(1)
		}
	}
	return err
}

func nodeSupportCommand() command.Command {
	return command.ForNode("node support", "[FILE] [--site SITE] [--heap-profile FILE] [--cpu-profile FILE] [--seconds N]", 0, 1,
		"collect what support needs, here or from a site below",
		`Writes one JSON file with the version, status, diagnosis, settings, configuration and last 100 logged warnings of each live node
of the site. If the node is not running, the file has the checks of the machine and the configuration.
FILE "-" is standard output; no file is overwritten.
It has no alerts, events, accounts or keys. Passwords, tokens, mail addresses, and phone, identity and card numbers are removed
from its texts. The names and addresses of machines stay, so read it before you send it.

  --heap-profile FILE  also write where this node's memory goes, for "go tool pprof"; it holds no data of the node
  --cpu-profile FILE   the same for its processor time
  --seconds N          how long the CPU profile takes: 1 to 60, by default 10

    fengsui node support --site 440106`,
		func(f *command.Flags) command.Action {
			site := remotemgmtmod.SiteFlag(f)
			profiles := addProfileFlags(f)
			return func(ctx context.Context, c *api.Client) error {
				if err := profiles.saveProfiles(ctx, c, *site); err != nil {
					return err
				}
				in := remotemgmtmod.SiteReportInput{Site: *site, Section: remotemgmt.SectionSupport}
				report, err := remotemgmtmod.GetSiteReport.Call(ctx, c, in)
				if api.CodeOf(err) == api.CodeNotRunning && *site == "" {
					report, err = reportStoppedNode(f, err)
				}
				if err != nil {
					return err
				}
				return writeSupportFile(f, report)
			}
		})
}

// reportStoppedNode returns what can be learned without the node. It returns notRunning if there is no data directory.
func reportStoppedNode(f *command.Flags, notRunning error) (site remotemgmt.SiteReport, err error) {
	dir, _ := f.DataDir() // a remote node has no local directory
	if !command.IsDir(dir) {
		return site, notRunning
	}
	site.Missing = "the node is not running; add its log from: journalctl -u fengsui"
	report := remotemgmt.NodeReport{Version: f.Env.Version, Diagnosis: &api.Diagnosis{Findings: doctor.DiagnoseMachine(dir)}}
	cfg, err := f.LoadConfig(command.ConfigFlags{})
	if err == nil {
		site.Site = cfg.Site
		report.Node = cfg.Node
		report.Configuration, err = remotemgmt.ConfigurationLines(cfg)
	}
	if err != nil {
		report.Errors = []string{err.Error()}
	}
	cleaned, err := report.Encode()
	if err != nil {
		return site, err
	}
	site.Reports = make([]remotemgmt.NodeReport, 1)
	return site, json.Unmarshal(cleaned, &site.Reports[0])
}

func writeSupportFile(f *command.Flags, report remotemgmt.SiteReport) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(report); err != nil {
		return err
	}
	if report.Missing != "" {
		f.Env.Notef("warning: %s\n", f.Env.Message(report.Missing))
	}
	name := "fengsui-support-" + report.Site + beijing.Format(time.Now(), "-20060102-150405") + ".json"
	if len(f.Args) == 1 {
		name = f.Args[0]
	}
	if name == "-" {
		_, err := f.Env.Stdout.Write(text.Bytes())
		return err
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(text.Bytes())
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	f.Env.Notef("the report is in %s\n", name)
	return nil
}
