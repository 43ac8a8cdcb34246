package cmdline

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/program"
)

// listCommands prints the commands that PowerShell's own parser finds in each script below a folder.
const listCommands = `
$found = @{}
Get-ChildItem $env:SCRIPTS -Recurse -Include *.ps1,*.psm1 | Where-Object Length -lt 60000 | ForEach-Object {
  $faults = $null
  $tree = [Management.Automation.Language.Parser]::ParseFile($_.FullName, [ref]$null, [ref]$faults)
  $calls = $tree.FindAll({ $args[0] -is [Management.Automation.Language.CommandAst] }, $true)
  if (-not $faults) { $found[$_.FullName] = @($calls | ForEach-Object { $_.GetCommandName() } | Where-Object { $_ } | Sort-Object -Unique) }
}
$found | ConvertTo-Json -Compress`

// TestPowerShellFindsTheSameCommands compares the parser with PowerShell's, on the scripts that come with PowerShell or on
// those in the folder E2E_SCRIPTS.
func TestPowerShellFindsTheSameCommands(t *testing.T) {
	pwsh := os.Getenv("E2E_PWSH")
	if pwsh == "" {
		t.Skip("run make e2e-powershell")
	}
	folder := os.Getenv("E2E_SCRIPTS")
	if folder == "" {
		folder = filepath.Join(filepath.Dir(pwsh), "..")
	}
	command := exec.CommandContext(t.Context(), pwsh, "-NoProfile", "-Command", listCommands)
	command.Env = append(os.Environ(), "SCRIPTS="+folder, "DOTNET_ROOT="+filepath.Join(filepath.Dir(pwsh), "../lib/dotnet"))
	output, err := command.Output()
	var namesByFile map[string][]string
	if err != nil || json.Unmarshal(output, &namesByFile) != nil || len(namesByFile) == 0 {
		t.Fatalf("%v: %s", err, output)
	}
	commands, missed, unparsed := 0, 0, 0
	for file, names := range namesByFile {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		code := strings.TrimPrefix(string(text), "\ufeff")
		if wide, isUTF16 := bytes.CutPrefix(text, []byte{0xff, 0xfe}); isUTF16 {
			code = string(bytes.ReplaceAll(wide, []byte{0}, nil))
		}
		script := ParsePowerShell(code, false)
		if script.Unparsed {
			t.Logf("%s is not parsed", file)
			unparsed++
		}
		for _, name := range names {
			commands++
			if !slices.ContainsFunc(script.Calls, func(c Call) bool { return isCallOf(c, name) }) {
				t.Logf("%s: %s is missed", file, name)
				missed++
			}
		}
	}
	t.Logf("%d scripts, %d not parsed; %d commands, %d missed", len(namesByFile), unparsed, commands, missed)
	if missed*100 > commands || unparsed*20 > len(namesByFile) {
		t.Error("more than 1 % of the commands are missed, or more than 5 % of the scripts are not parsed")
	}
}

func isCallOf(c Call, name string) bool {
	name = program.Name(name)
	return c.Program == name || c.Program == cmdletsByAlias[name] || program.Name(c.Path) == name
}
