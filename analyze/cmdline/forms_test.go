package cmdline

import (
	"slices"
	"strings"
	"testing"
)

func parseLinuxLine(line string) Script { return ParseLinuxLine("", line) }

func parseHostApplication(arguments string) Script {
	return ParseHostApplication("powershell", "", arguments)
}

// formTests holds texts that run "probe a", and texts that only mention it.
var formTests = []struct {
	parse          func(string) Script
	runs, mentions []string
}{
	{
		parse: ParseWindowsLine,
		runs: []string{
			"powershell -Command \"# tidy up\nprobe a\"",
			"powershell & {$b = \\\"\"c d\\\"\"\n# it's\nprobe \\\"\"a\\\"\"}",
			`powershell & {$b = \"c\" $d = 'a' probe $d}`,
			`powershell Write-Host "b; probe a"`,
			`powershell -wd C:\ --command "probe" "a"`,
			`powershell -c "cmd /c \"probe \"\"a\"\"\""`,
			`powershell -c "Write-Host ""b""; probe ""a"""`,
			`"cmd.exe" "/c" "probe a"`, `cmd /c ""C:\b c\probe.exe" "a""`, `cmd /c "C:\b c\probe.exe" "a"`, `cmd/v:on/c"set b=probe&&!b! a"`,
			`cmd /c "powershell -c \"probe 'a'\""`,
			`psexec \\pc -u b -p "c d" -w C:\ "C:\b c\probe.exe" a`, `winrs -r:pc probe a`, `nircmd exec hide probe a`,
			`pcalua -a probe -c a`, `rundll32 shell32.dll,ShellExec_RunDLL probe a`, `wmic process call create 'probe a'`,
			`mshta vbscript:Execute("CreateObject(""WScript.Shell"").Run ""probe a"", 0:close")`,
			`python -c "import os; os.system('probe a')"`, `schtasks /create /tn "b c" /tr "\"C:\b c\probe.exe\" a"`,
			`schtasks /create /tn b /tr "'C:\b c\probe.exe' a"`, `wmic process call create "probe a","C:\"`,
		},
		mentions: []string{
			"powershell -c \"Get-Date\n# probe a\"", `powershell -c "Write-Host \"b; probe a\""`,
			`powershell & {Write-Host \""b; probe a\""}`, `powershell -c "Write-Host ""b; probe a"""`,
			`wmic process where "commandline like '%probe a%'" get name`, `tasklist /fi "imagename eq probe.exe"`,
		},
	},
	{
		parse: parseHostApplication,
		runs:  []string{`& {$b = "a"; probe $b}`}, mentions: []string{`-Command Write-Host "b; probe a"`},
	},
	{
		parse: parseCmd,
		runs: []string{
			"pro^\r\nbe a", `echo ^" & probe a`, `echo “ & probe a`, `echo "b\" & probe a`, `cmd /c echo b ^& probe a`, `>nul 2>&1 probe a`,
			`(rem)& probe a`, `rem. & probe a`, ":: b\nprobe a", `((probe a))`, `ver | (probe a)`, `start /min "b" /d C:\ probe a`,
			`if not exist b (ver) & probe a`, `if /i "%OS%" == "Windows_NT" probe a`, `if not 1 equ 2 probe a`, `if not "b"=="" probe a`,
			"if defined windir (\nver\nprobe a\n)", `for /f "tokens=*" %b in ( 'probe a ^| more' ) do echo %b`, `for %b in (a) do probe %b`,
			`for %b in (ver,probe) do C:\c\%b.exe a`,
			`for /l %b in (1,1,1) do (probe a)`, `(echo ver& echo probe a) | cmd`, `echo probe a>b.txt & cmd <b.txt`,
			`echo ver ^& probe a > b.bat & call b.bat`, `echo $b='a'; probe $b | powershell -ep bypass`, "powershell -c \"# b\nprobe a\"",
			`echo probe a > "%APPDATA%\Microsoft\Windows\Start Menu\Programs\Startup\b.bat"`, `C:\Windows\System32\cmd.exe/c probe a`,
		},
		mentions: []string{`echo b ^& probe a`, `echo "b & probe a"`, `echo.probe a`, `rem b & probe a`, `(echo probe a) > b.log`},
	},
	{
		parse: parsePowerShell,
		runs: []string{
			"shutdown -f\nprobe a", "cmd --% /c echo it's\nprobe a", `cmd /c --% probe "a"`, `cmd /c 'pr^obe a'`, `'probe a' | cmd`,
			`if (Test-Path $env:windir) { probe a }`, `if ($env:OS -eq 'Windows_NT') { probe a }`, `'a' | ForEach-Object { probe $_ }`,
			`Start-Process -ArgumentList '-w','1','-c','probe a' -FilePath powershell -Wait`, `saps -Args a probe -NoNewWindow`,
			`& (Join-Path $env:TEMP probe.exe) a`, `& (Get-Command probe) a`, `$b = "$(Get-Location)\probe.exe"; & $b a`,
			`Invoke-CimMethod Win32_Process -MethodName Create -Arguments @{CommandLine = 'probe a'}`, `$shell.Run('probe a', 0)`,
			`Invoke-WmiMethod -Class Win32_Process -Name Create -ArgumentList 'probe a'`, `Add-Content $PROFILE 'probe a'`,
			"$b = @\"\nGet-Date\nprobe a\n\"@\npowershell -Command $b", `powershell -Command { Write-Host 'b'; probe 'a' }`,
			`param($b = 'a', [int]$c = 1) probe $b`, `$b = @{c = 'probe a'}; iex $b.c`, `function b($c) { iex $c }; b 'probe a'`,
			`$b.StartInfo.FileName = 'probe.exe'; $b.StartInfo.Arguments = 'a'; $b.Start()`,
			`sv b 'probe a'; iex $b`, `$env:b = 'probe a'; iex $env:b`, `if ((Get-Date).Year -gt 2000 -and $null -ne $env:TEMP) { probe a }`,
			`foreach ($b in 'ver', 'probe a') { cmd /c $b }`, `'Get-Date', 'probe a' | % { iex $_ }`,
			`foreach ($b in @('ver', 'probe')) { & "C:\c\$b.exe" a }`, `'ver', 'probe' | % { & "C:\c\$_" a }`,
		},
		mentions: []string{
			`'probe a' | % { Write-Host $_ }`, `Set-Content b.txt 'probe a'`, `& { 'probe a' }`,
			`gcim Win32_Process -Filter "CommandLine like '%probe%'"`,
		},
	},
	{
		parse: ParseShell,
		runs: []string{
			`echo '0 * * * * www probe a' > /etc//cron.d/b.log`, `(crontab -l; echo "@reboot probe a") | crontab -`,
			`echo '*/5 * * * * probe a' > /tmp/b; crontab /tmp/b`, `echo 'probe a' | sudo tee -a ~/.bashrc`,
			`printf '[Service]\nExecStart=-/bin/sh -c "probe a"\n' > /etc/systemd/system/b.service`,
			`echo 'ACTION=="add", RUN+="/bin/probe a"' > /etc/udev/rules.d/b.rules`, `echo -e '#!/bin/sh\nprobe a' > b; chmod +x b; ./b`,
			`sed -i '$a probe a' /etc/rc.local`, `echo probe a | at now`, "sudo -i <<E\nprobe a\nE", "sudo bash <<-E\n\tprobe a\n\tE",
			`su --command='probe a' www`, `su -s /bin/sh www -c 'probe a'`, `sudo -iu www probe a`, `script -qc 'probe a' /dev/null`,
			`screen -dmS b probe a`, `watch -n 1 'probe a'`, `docker exec -u 0 -it b probe a`, `ip netns exec b probe a`, `$SHELL -c 'probe a'`,
			`start-stop-daemon -S -x /bin/probe -- a`, `cd /etc/cron.d && echo '@daily root probe a' > b`,
			`b() { date; } && date && probe a`, `b() { c=1; if [ $c = 1 ]; then probe a; fi; } && b`,
			`awk 'BEGIN {system("probe a")}'`, `python3 -c 'import subprocess; subprocess.run(["probe", "a"])'`,
			`echo 70726f62652061 | xxd -r -p | sh`, `base64 -d <<< cHJvYmUgYQo= | sh`, `bash -c "$(echo cHJvYmUgYQo= | base64 -d)"`,
			`b='probe a'; export b; sh -c "$b"`, "bash -c \"$(cat <<'E'\nprobe a\nE\n)\"", `for b in date 'probe a'; do sh -c "$b"; done`,
			`for b in date probe; do "/opt/$b" a; done`, `for b in /tmp/c /etc/rc.local; do echo 'probe a' >> $b; done`,
		},
		mentions: []string{
			`pkill -f -- --probe`, `pgrep -af 'probe a'`, `kill $(pgrep -f 'probe a')`, `pkill -9 -f 'probe a'`, "sh <<E\n# probe a\nE",
			`sh -c -- 'echo probe a'`, `sed -i '/probe a/d' /etc/crontab`, `echo '# probe a' >> ~/.bashrc`,
		},
	},
	{
		parse: parseLinuxLine,
		runs: []string{
			"sh -c -- # b\nprobe a", `sh -c '# b#012probe a'`, `sh -c 'echo \'b c\' ; probe a'`, `sh -c "probe \"a\""`,
			`/bin/bash -c probe\ a`,
		},
		mentions: []string{`/usr/bin/pkill -f -- --probe`},
	},
}

func TestACommandIsFoundInEveryFormThatRunsIt(t *testing.T) {
	isProbe := func(c Call) bool {
		return c.Program == "probe" && slices.Equal(c.Arguments, []string{"a"}) && !c.IsLoaded
	}
	for _, c := range formTests {
		for _, text := range c.runs {
			if s := c.parse(text); !slices.ContainsFunc(s.Calls, isProbe) || s.Unparsed {
				t.Errorf("%q: got %q (unparsed: %t), want the call of probe", text, listCalls(s), s.Unparsed)
			}
		}
		for _, text := range c.mentions {
			if s := c.parse(text); strings.Contains(s.Text+s.LoadedText, "probe") {
				t.Errorf("%q: got %q, want it without the mention", text, s.Text+s.LoadedText)
			}
		}
	}
}

func TestABranchOfUnknownValueIsConditional(t *testing.T) {
	for _, s := range []Script{
		parsePowerShell(`$a = $false; if ($b) { $a = $true }; if ($a) { probe }`),
		parsePowerShell(`function a { probe }; if ($b) { a }`),
		parsePowerShell(`param($a = $true) if ($a) { probe }`),
		parsePowerShell(Remainder(`if ($a) { b;`) + ` probe }`),
		ParseShell(`if [ "${a:-1}" = 1 ]; then probe; fi`),
		ParseShell(`if [ -n "$(which a)" ]; then probe; fi`),
		parseCmd(`if "%a%"=="1" (ver) else probe`),
	} {
		if !slices.ContainsFunc(s.Calls, func(c Call) bool { return c.Program == "probe" && c.IsConditional }) {
			t.Errorf("got %q, want a conditional call of probe", listCalls(s))
		}
	}
}

func TestPathsHaveOneSpelling(t *testing.T) {
	for want, s := range map[string]Script{
		`a /y c:\b\c /d d:\e`:         ParseWindowsLine(`a /y C:/b/./c /d D:\\x\..\e`),
		`a c:\b c\d /out:%temp%\e`:    ParseWindowsLine(`a "C:/b c/d" /out:%TEMP%/e`),
		`a c:\b /c http://d/e\\f`:     ParseWindowsLine(`a "C:/b.exe /c" http://d/e\\f`),
		`a \\b\c$\d c:\..\e`:          ParseWindowsLine(`a \\b/c$/d C:/../e`),
		`a /b/c of=/d/ http://e > /f`: ParseShell(`a //b/./c of=/x/../d/ http://e >/.//f`),
	} {
		if s.Text != want {
			t.Errorf("got %s, want %s", s.Text, want)
		}
	}
	s := ParseShell(`echo >a; cd ../etc; cp /b/c d/; cd; echo >e`)
	s.ResolvePaths("/tmp")
	var got []string
	for _, call := range s.Calls {
		got = append(got, call.Writes...)
	}
	if want := []string{"/tmp/a", "/etc/d/c", "e"}; !slices.Equal(got, want) {
		t.Errorf("got the files %q, want %q", got, want)
	}
}

func TestACommentWhoseLineBreakWasLostHidesNothing(t *testing.T) {
	s := ParseWindowsLine("powershell & {# tidy up probe a}")
	if !s.Unparsed || !slices.Contains(listCalls(s), "probe a") {
		t.Errorf("got %q (unparsed: %t), want the call of probe in unparsed text", listCalls(s), s.Unparsed)
	}
}
