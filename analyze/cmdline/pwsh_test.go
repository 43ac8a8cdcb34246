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
	"fengsui/internal/testenv"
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
	command := preparePowerShell(t, listCommands)
	folder := os.Getenv("E2E_SCRIPTS")
	if folder == "" {
		folder = filepath.Join(filepath.Dir(command.Path), "..")
	}
	command.Env = append(command.Env, "SCRIPTS="+folder)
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

func preparePowerShell(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	pwsh := os.Getenv("E2E_PWSH")
	if pwsh == "" {
		t.Skip("run make e2e NAME=powershell")
	}
	command := exec.CommandContext(t.Context(), pwsh, "-NoProfile", "-Command", script)
	command.Dir = t.TempDir()
	command.Env = append(os.Environ(), "DOTNET_ROOT="+filepath.Join(filepath.Dir(pwsh), "../lib/dotnet"), "POWERSHELL_TELEMETRY_OPTOUT=1")
	return command
}

// runScripts parses and runs each script of its input, and prints the arguments with which they have called probe.
const runScripts = `
function probe { $global:calls.Add($args -join '¦') }
$results = foreach ($text in [Console]::In.ReadToEnd() | ConvertFrom-Json) {
  $global:calls = [Collections.Generic.List[string]]::new()
  try { & ([scriptblock]::Create($text)) *>$null } catch { $global:calls.Add("error: $_") }
  ,$global:calls.ToArray()
}
ConvertTo-Json $results -Compress -EscapeHandling EscapeNonAscii`

var powerShellGrammar = grammar{
	programs: []string{"probe", "PROBE", "& probe", "& 'probe'", `."probe"`, "pr`obe", "&('pro'+'be')", "$null = probe"},
	arguments: []string{
		"a", "-f", "-eq", "+", "b=", "a#b", "a=#b", `a"b c"#d`, "a<#b", `'a b'`, `"a;b"`, `'it''s'`, `"a""b"`, "\"a`\"b\"", "a` b", "a`;b",
		`'#'`, `"}"`, `'$(probe no)'`, "`\n c", "<# probe no #> d", `c:\a\`, `"c:\a b\"`, "/s", "a>b", "“a b”", "中文", `('a'+'b')`, "a@b",
	},
	separators: []string{";", "; ", "\n", "\r\n", "\r", "\n\n  ", " # it's {\n", ";# a `\n", "\n<#\nprobe no\n#>\n"},
	forms: []string{
		"& {CODE}", ".{\nCODE\n}", "$(CODE)", "$vN = @(CODE)", "[void]$(CODE)", "try {CODE} catch {probe no}", "try {}\nfinally {CODE}",
		"try {throw 1} catch {CODE}", "if ($true) {CODE}", "if(1+1 -eq 2)\n{CODE}\nelse {probe no}", "if ($false) {probe no} else {CODE}",
		"if (0) {probe no}\nelseif (-not $null -and 2 -gt 1) {CODE}", "if (!$true) # a\n{CODE}", "$vN = $true\nif ($vN) {CODE}",
		"switch (2) {1 {probe no} 2 {CODE} default {probe no}}", "foreach ($iN in 1) {CODE}", "1 | % {CODE}", "do {CODE} while ($false)",
		"function fN {CODE}; fN", "function fN($a)\n{CODE}", "$bN = {CODE}\n& $bN", "$bN = {CODE}; $bN.Invoke()", "$bN = {CODE}",
		"$bN = {CODE}; icm -ScriptBlock $bN", "Invoke-Command {CODE}", "$hN = @{a = 1\nb = $(CODE)}",
		"iex SINGLE", "Invoke-Expression -Command DOUBLE", "SINGLE | iex", "echo DOUBLE | iex", "$变量N = SINGLE\niex $变量N",
		"& ([scriptblock]::Create(SINGLE))", "SINGLE | % {iex $_}", "Set-Content sN.ps1 SINGLE; ./sN.ps1", "sal aN iex; aN SINGLE",
		"Write-Host SINGLE", "$vN = DOUBLE", "'a' -eq\nSINGLE", "$vN = @'\nprobe no ' \"\n'@\nCODE", "$vN = 1,\n2\nCODE",
	},
	quoteSingle: strings.NewReplacer("'", "''"),
	quoteDouble: strings.NewReplacer("`", "``", `"`, "`\"", "$", "`$", "“", "`“", "”", "`”"),
}

func TestPowerShellRunsTheCallsThatWeFind(t *testing.T) {
	command := preparePowerShell(t, runScripts)
	scripts := powerShellGrammar.generate(testenv.Random(t), 1000)
	input, err := json.Marshal(scripts)
	if err != nil {
		t.Fatal(err)
	}
	command.Stdin = bytes.NewReader(input)
	output, err := command.Output()
	var calls [][]string
	if err != nil || json.Unmarshal(output, &calls) != nil || len(calls) != len(scripts) {
		t.Fatalf("got %.500s (%v), want the calls of %d scripts", output, err, len(scripts))
	}
	for i, script := range scripts {
		compareProbes(t, script, ParsePowerShell(script, false), calls[i])
		line := "-NoProfile -Command " + quoteForWindows(script)
		compareProbes(t, line, ParseWindowsProcess("powershell", "", line), calls[i])
	}
}
