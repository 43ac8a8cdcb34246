package doctor

import (
	"slices"
	"strings"

	"fengsui/node/api"
)

// damageFindings returns one finding for each kind of lost file, and one for all files that were recovered.
func (f *facts) damageFindings() []api.Finding {
	var kinds []string
	groups := map[string][]api.FileLoss{}
	for _, loss := range f.Status.Damage {
		kind := loss.Kind
		// Refilled is the time at which the file's data was recovered.
		if !loss.Refilled.IsZero() {
			kind = "refilled"
		}
		groups[kind] = append(groups[kind], loss)
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	var checks []check
	for _, kind := range kinds {
		checks = append(checks, func(*facts) finding { return damageFinding(kind, groups[kind]) })
	}
	return f.runChecks(checks...)
}

// damageFinding describes one group of damaged files. Each text is given in Chinese and then in English. Both formats
// get the same arguments, and select their own by index.
func damageFinding(kind string, list []api.FileLoss) finding {
	const namedMax = 5
	var files []string
	for _, loss := range list[:min(len(list), namedMax)] {
		files = append(files, loss.File)
	}
	if len(list) > namedMax {
		files = append(files, "…")
	}
	result := newFinding("damage-"+kind, "文件损坏", "Damaged files")
	first := list[0]
	names := strings.Join(files, ", ")
	if !first.Refilled.IsZero() {
		return result.unknown("%s 曾损坏，已恢复", "damaged and recovered: %s", names).withAdvice("检查磁盘", "check the disk")
	}
	return result.notMet("%[1]s 已损坏，丢失：%[2]s", "%[1]s damaged; lost: %[3]s", names, first.Lost.ZH, first.Lost.EN).
		withAdvice("%[1]s；确认接受损失：fengsui node acknowledge", "%[2]s; to accept the loss: fengsui node acknowledge",
			first.Remedy.ZH, first.Remedy.EN)
}
