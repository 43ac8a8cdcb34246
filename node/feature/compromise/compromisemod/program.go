package compromisemod

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel"
	"fengsui/deploy/upgrade"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/machinecheck/collect/winautostart"
	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
	"fengsui/node/feature/machinecheck/filecheck"
	"fengsui/node/feature/threatintel"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

const routeCheckPrograms = api.Prefix + "/check-programs"

// onlyRules is the target that stands for the site's rules without a program.
const onlyRules = "rules"

var programTargets = []string{"windows-amd64", "windows-arm64", "linux-amd64", "linux-arm64"}

// CheckProgramList names the builds of fengsui-check that a node can hand out.
type CheckProgramList struct {
	Targets []string `json:"targets" doc:"such as windows-amd64"`
}

// CheckPrograms lists the builds of fengsui-check that are installed with the node.
var CheckPrograms = api.Endpoint[api.NoInput, CheckProgramList]{
	Method:  "GET",
	Path:    routeCheckPrograms,
	ID:      "list-check-programs",
	Need:    user.RightTriage,
	Summary: "The systems for which this node has the program that checks a machine",
}

type programInput struct {
	Target string `path:"target" enum:"windows-amd64,windows-arm64,linux-amd64,linux-arm64,rules"`
}

func (m *Module) programRoutes(r *api.Router) {
	api.Handle(r, tag, CheckPrograms, func(context.Context, *api.NoInput) (CheckProgramList, error) {
		isMissing := func(target string) bool { return findProgram(target) == "" }
		return CheckProgramList{Targets: slices.DeleteFunc(slices.Clone(programTargets), isMissing)}, nil
	})
	api.Handle(r, tag, OpenEvidenceKey, func(_ context.Context, in *api.Body[EvidenceKeyRequest]) (EvidenceKey, error) {
		key, err := m.openEvidenceKey(in.Body.Head)
		return EvidenceKey{Key: key}, err
	})
	download := api.Operation{
		Path:    routeCheckPrograms + "/{target}",
		ID:      "download-check-program",
		Need:    user.RightTriage,
		Summary: "A zip file with the program that checks a machine, and with this site's indicators and rules",
	}
	casesmod.HandleFile(r, m.cases.Port(), download, func(ctx context.Context, _ cases.Caller, in *programInput) (string, []byte, error) {
		return m.packProgram(ctx, in.Target)
	})
}

func executableSuffix(target string) string {
	if strings.HasPrefix(target, "windows") {
		return ".exe"
	}
	return ""
}

// findProgram returns the path of the build for a target, or "" if it is not installed.
func findProgram(target string) string {
	self, _ := os.Executable() // without it, only the package's folder is found
	return upgrade.FindCheckProgram(self, "fengsui-check-"+target+executableSuffix(target))
}

// nameDownload returns the name of the file that is handed out for a target.
func nameDownload(target string) string {
	if target == onlyRules {
		return filecheck.RulesFileName
	}
	return "fengsui-check-" + target + ".zip"
}

func (m *Module) packProgram(ctx context.Context, target string) (name string, content []byte, err error) {
	path := findProgram(target)
	if path == "" && target != onlyRules {
		return "", nil, api.Problemf(api.CodeNotFound, "install the package of this release, or copy its builds to /usr/share/fengsui/check",
			"this node has no fengsui-check for %s", target)
	}
	rules, err := m.collectRules(ctx)
	if err != nil {
		return "", nil, err
	}
	rules.Recipient, err = encrypted.NewRecipient(rules.Site, m.Cred.Sealer)
	if err != nil {
		return "", nil, err
	}
	content, err = json.Marshal(rules)
	if err != nil || target == onlyRules {
		return nameDownload(target), content, err
	}
	program, err := os.ReadFile(path)
	if err != nil {
		return "", nil, err
	}
	files := []packedFile{{"fengsui-check" + executableSuffix(target), 0o755, program}, {filecheck.RulesFileName, 0o600, content}}
	if strings.HasPrefix(target, "windows-") {
		files = append(files, packedFile{winautostart.CopyScriptName, 0o644, winautostart.CopyScript})
	}
	content, err = packFiles(rules.Made, files...)
	return nameDownload(target), content, err
}

type packedFile struct {
	name    string
	mode    fs.FileMode
	content []byte
}

func packFiles(modified time.Time, files ...packedFile) ([]byte, error) {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, file := range files {
		header := &zip.FileHeader{Name: file.name, Method: zip.Deflate, Modified: modified}
		header.SetMode(file.mode)
		w, err := archive.CreateHeader(header)
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(file.content); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return packed.Bytes(), err
}

// collectRules returns what this site adds to the built-in detection of logs.
func (m *Module) collectRules(ctx context.Context) (*filecheck.SiteRules, error) {
	engine := m.detection.Rules
	rules := &filecheck.SiteRules{
		Format:  filecheck.RulesFormat,
		Site:    m.Site.String(),
		Made:    time.Now().UTC().Truncate(time.Second),
		HomeNet: m.policy.Hooks.Trials.CurrentOptions().HomeNet,
		Vars:    m.Config.Vars,
		Values:  engine.Values,
	}
	files, overrides := engine.SigmaSet.Issued()
	for _, f := range files {
		rules.Sigma = append(rules.Sigma, filecheck.SigmaFile{Name: f.Name, Text: string(f.Text)})
	}
	for _, change := range overrides {
		if change.ForSigma() {
			rules.Overrides = append(rules.Overrides, change.String())
		}
	}
	isAdded := map[[2]string]bool{}
	add := func(i filecheck.SiteIndicator) (wantsMore bool) {
		if key := [2]string{i.Kind, i.Value}; !isAdded[key] && i.Kind != intel.Pattern.String() {
			isAdded[key] = true
			rules.IsCut = len(rules.Indicators) == filecheck.MaxIndicators
			if !rules.IsCut {
				rules.Indicators = append(rules.Indicators, i)
			}
		}
		return !rules.IsCut
	}
	for _, i := range engine.ListIndicators() {
		add(filecheck.SiteIndicator{Kind: i.Kind.String(), Value: i.Value, Severity: i.Severity, Name: i.Name, Source: i.Source})
	}
	err := m.intel.Service.EachPortable(ctx, func(e *threatintel.Entry) bool {
		name := cmp.Or(e.Name, e.Family)
		return add(filecheck.SiteIndicator{Kind: e.Kind, Value: e.Value, Severity: e.Severity, Name: name, Threat: e.Type})
	})
	return rules, err
}

func programCommand() command.Command {
	const usage = "[windows-amd64|windows-arm64|linux-amd64|linux-arm64|rules] [--out FILE] [--json]"
	const help = `Saves a zip file with fengsui-check, which checks a machine where it stands, and with this site's indicators and rules.
"rules" saves only those. Without an argument, it lists the systems for which this node has the program.

    fengsui compromised program windows-amd64`
	return command.ForNode("compromised program", usage, 0, 1, "get the program that checks a machine, with this site's rules", help,
		func(f *command.Flags) command.Action {
			out := f.String("out", "", "the file to write")
			return func(ctx context.Context, c *api.Client) error {
				if len(f.Args) == 0 {
					list, err := CheckPrograms.Call(ctx, c, api.NoInput{})
					return command.Present(f, list, err, func(list CheckProgramList) string {
						return strings.Join(append(list.Targets, onlyRules), "\n") + "\n"
					})
				}
				return saveProgram(ctx, c, f, *out)
			}
		})
}

func saveProgram(ctx context.Context, c *api.Client, f *command.Flags, out string) error {
	target := f.Args[0]
	if !slices.Contains(programTargets, target) && target != onlyRules {
		return command.Usagef("choose one of %s", strings.Join(programTargets, ", ")+", "+onlyRules)
	}
	content, err := c.File(ctx, routeCheckPrograms+"/"+target, nil)
	if err != nil {
		return err
	}
	path := cmp.Or(out, nameDownload(target))
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, nameDownload(target))
	}
	err = os.WriteFile(path, content, 0o600)
	return command.Present(f, map[string]string{"file": path}, err, func(map[string]string) string { return fmt.Sprintln(path) })
}
