package cases

import (
	"strings"
)

// officeName returns a role of the emergency plan, with the Chinese name that it has in this case. An office is a role
// that a government body holds. A plan names its offices for one tier of government (county, city or province), but may
// be used by a site at another tier. The names are then adapted to the site of the case. For example, the county office
// 县委网信办 becomes 区委网信办 in a district and 省委网信办 at the province. The English name is the stored one and does not change.
func (c *caseState) officeName(role string) Word {
	w := c.localize("role", role)
	planTier, rest := tierOf(w.ZH)
	if planTier == "" || !c.isOffice(role) {
		return w
	}
	// Replace the plan's tier with the actual one. The tier may occur again in the rest of the name: after an opening
	// parenthesis, and in the title of a deputy head such as 副县长. depthOf returns the depth, in the tree of sites, of
	// the site that holds the role.
	switch actualTier := c.tierName(c.depthOf(role)); actualTier {
	case "", planTier:
	// The plan's name is already correct.
	case "上级":
		// Above the province the offices have names of their own, which the plan does not give. A generic name is used:
		// 上级 (higher level), with 党委 (party committee) for 委, and 领导 (leader) for the deputy head.
		if strings.HasPrefix(rest, "委") {
			rest = "党" + rest
		}
		w.ZH = actualTier + strings.NewReplacer("("+planTier, "(", "副"+planTier+"长", "领导").Replace(rest)
	default:
		w.ZH = actualTier +
			strings.NewReplacer("("+planTier, "("+actualTier, "副"+planTier+"长", "副"+actualTier+"长").Replace(rest)
	}
	return w
}

func (c *caseState) officeNames(roles []string) (words []Word) {
	for _, role := range roles {
		words = append(words, c.officeName(role))
	}
	return words
}

// tierOf splits an office name into its tier, 县 (county), 市 (city) or 省 (province), and the rest: 县政府 becomes 县 and 政府.
// In 市场 (market) and 市政工 (municipal works), 市 is not a tier.
func tierOf(name string) (tier, rest string) {
	for _, tier := range []string{"县", "市", "省"} {
		rest, ok := strings.CutPrefix(name, tier)
		if ok && !strings.HasPrefix(name, "市场") && !strings.HasPrefix(name, "市政工") {
			return tier, rest
		}
	}
	return "", name
}

// tierName returns the prefix of office names at a depth in the tree of sites, where a province is at depth 1. The
// prefix is the ending of the name of the site at that depth, such as 区 for a district. Above the province it is 上级
// (higher level). Below the county it is "", which means that the plan's names are kept.
func (c *caseState) tierName(officeDepth int) string {
	if officeDepth < 1 {
		return "上级"
	}
	if officeDepth > countyDepth {
		return ""
	}
	var name string
	// The acting site is the one whose duties are shown. A name is available only for that site and its ancestors.
	if c.siteName != nil && officeDepth <= depth(c.actingSite()) {
		name = c.siteName(ancestor(c.actingSite(), officeDepth))
	}
	// a county-level city keeps its full name, because 市 alone would be mistaken for the city above it
	if officeDepth == countyDepth && strings.HasSuffix(name, "市") {
		return name
	}
	// The possible endings of a place name for a province, a city and a county. The first of each is the default.
	endingsByTier := [][]string{{"省", "自治区", "市"}, {"市", "州", "盟"}, {"县", "区", "旗"}}
	endings := endingsByTier[officeDepth-1]
	for _, ending := range endings {
		if strings.HasSuffix(name, ending) {
			return ending
		}
	}
	return endings[0]
}

// renameLeadingOffice adapts the office name at the start of a Chinese sentence of the plan, as officeName does.
func (c *caseState) renameLeadingOffice(w Word) Word {
	// Text that a user typed is the same in both languages, and is left unchanged.
	if role, ok := c.plan.Role(c.leadingRole(w.ZH)); ok && w.ZH != w.EN {
		w.ZH = c.officeName(role.EN).ZH + strings.TrimPrefix(w.ZH, role.ZH)
	}
	return w
}

// leadingRole returns the role with which a Chinese sentence of the plan begins, or "".
func (c *caseState) leadingRole(sentence string) string {
	var longest Word
	for _, r := range c.plan.Roles {
		if strings.HasPrefix(sentence, r.ZH) && len(r.ZH) > len(longest.ZH) {
			longest = Word(r.Word)
		}
	}
	return longest.EN
}

// storedRoleName returns the English name under which a role is stored. It tries the plan's own names first, and then
// the adapted Chinese names that the case displays.
func (c *caseState) storedRoleName(name string) string {
	if _, ok := c.plan.Role(name); !ok && name != "" {
		for _, r := range c.plan.Roles {
			if c.officeName(r.EN).ZH == name {
				return r.EN
			}
		}
	}
	return c.plan.StoredName("role", name)
}
