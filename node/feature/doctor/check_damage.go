package doctor

import (
	"slices"
	"strings"

	"fengsui/node/api"
)

// damage has a finding for each kind of file that is lost, and one for all that were refilled.
func (f *facts) damage() []api.Finding {
	var kinds []string
	groups := map[string][]api.FileLoss{}
	for _, l := range f.Status.Damage {
		kind := l.Kind
		if !l.Refilled.IsZero() {
			kind = "refilled"
		}
		if groups[kind] = append(groups[kind], l); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	var checks []check
	for _, kind := range kinds {
		checks = append(checks, func(*facts) finding { return damaged(kind, groups[kind]) })
	}
	return f.find(checks...)
}

func damaged(kind string, list []api.FileLoss) finding {
	const namedMax = 5
	var files []string
	for _, l := range list[:min(len(list), namedMax)] {
		files = append(files, l.File)
	}
	if len(list) > namedMax {
		files = append(files, "…")
	}
	c, l, names := about("damage-"+kind, "文件损坏", "Damaged files"), list[0], strings.Join(files, ", ")
	if !l.Refilled.IsZero() {
		return c.unseen("%s 曾损坏，已恢复", "damaged and recovered: %s", names).otherwise("检查磁盘", "check the disk")
	}
	return c.lacks("%[1]s 已损坏，丢失：%[2]s", "%[1]s damaged; lost: %[3]s", names, l.Lost.ZH, l.Lost.EN).
		otherwise("%[1]s；确认接受损失：fengsui node acknowledge", "%[2]s; to accept the loss: fengsui node acknowledge", l.Remedy.ZH, l.Remedy.EN)
}
