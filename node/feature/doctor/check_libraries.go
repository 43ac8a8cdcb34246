package doctor

import (
	"os"
	"time"

	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// maxLibraryAge is the month within which LD/T 04-2022, chapter 10, wants every library of signatures renewed.
const maxLibraryAge = 31 * day

// ReadProgramTime returns the time of the program's file, which dates its built-in detection, or zero.
func ReadProgramTime() time.Time {
	path, err := os.Executable()
	if err != nil {
		return time.Time{}
	}
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// findNewestPolicy returns the newest policy of a kind that is in force. Its name is empty if there is none.
func (f *facts) findNewestPolicy(kind string) (newest api.Policy) {
	for _, p := range f.Policies {
		if p.Kind == kind && !p.Withdrawn && p.Created.After(newest.Created) {
			newest = p
		}
	}
	return newest
}

func (f *facts) checkPolicyAge(result finding, p api.Policy) finding {
	result = result.metIf(f.now.Sub(p.Created) <= maxLibraryAge, "上次 %s，规则集 %s v%d", "last at %s: rule set %s v%d",
		formatMinute(p.Created), p.Name, p.Version)
	if p.Name == "" {
		result = result.notMet("尚未下发规则集；内置检测只随程序升级而更新",
			"no rule set has been issued; built-in detection changes only with the program")
	}
	return result.withAdvice("启用更新源（fengsui updates enable），或导入离线更新包（fengsui updates import）",
		"turn a source on (fengsui updates enable), or import an offline package (fengsui updates import)")
}

func (f *facts) checkProgramAge(result finding) finding {
	return result.metIf(f.now.Sub(f.programTime) <= maxLibraryAge, "使用内置规则，程序文件的日期为 %s",
		"the built-in rules are used, and the program's file dates from %s", formatMinute(f.programTime)).
		withAdvice("升级程序，或下发较新的规则", "upgrade the program, or issue newer rules")
}

// checkLibraryAge dates a library by its newest policy, or else by the program that has its built-in content.
func (f *facts) checkLibraryAge(result finding, kind string) finding {
	if p := f.findNewestPolicy(kind); p.Name != "" {
		return f.checkPolicyAge(result, p)
	}
	return f.checkProgramAge(result)
}

func checkRuleFreshness(f *facts) finding {
	result := newFinding("fresh-rules", "规则每月更新", "Rules renewed monthly")
	return f.checkPolicyAge(result, f.findNewestPolicy(policy.KindRuleset))
}

func checkLogRuleFreshness(f *facts) finding {
	return f.checkLibraryAge(newFinding("fresh-sigma", "日志规则每月更新", "Log rules renewed monthly"), policy.KindSigma)
}

func checkMalwareRuleFreshness(f *facts) finding {
	return f.checkLibraryAge(newFinding("fresh-traits", "恶意文件特征每月更新", "Malware rules renewed monthly"), policy.KindTraits)
}
