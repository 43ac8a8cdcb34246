package plan

import (
	"cmp"
	"slices"
)

// escalationTitles holds the English names of the titles in the built-in escalation chains.
var escalationTitles = map[string]string{
	"技术负责人":  "technical lead",
	"技术支持中心": "technical support centre",
	"研发中心":   "development centre",
	"项目经理":   "project manager",
	"项目管理团队": "project management team",
	"项目领导小组": "project steering group",
}

// ListContactRoles returns the roles that people and units can hold in the directory: those of the plan, and the
// titles in its escalation chains. A title only receives notices, so cases stay readable for earlier releases.
func (p *Plan) ListContactRoles() []Role {
	roles := slices.Clone(p.Roles)
	for _, register := range p.Registers {
		for _, chain := range register.Escalate {
			for _, title := range chain.To {
				if _, known := findRole(roles, title); known {
					continue
				}
				english := cmp.Or(escalationTitles[title], title)
				if _, taken := findRole(roles, english); taken {
					english = title
				}
				roles = append(roles, Role{Word: Word{ZH: title, EN: english}, Tier: "outside"})
			}
		}
	}
	return roles
}

// FindContactRole looks up one of [Plan.ListContactRoles] by its Chinese or English name.
func (p *Plan) FindContactRole(name string) (Role, bool) { return findRole(p.ListContactRoles(), name) }
