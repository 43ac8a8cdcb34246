package gbt

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// component is one of the eight kinds of threat information that the standard, GB/T 36643-2018, defines. "The model" is
// this program's own representation, threat.Object, which has the types and properties of STIX 2.1.
type component struct {
	name    string   // prefix of its ids
	list    string   // key of its list in the top-level JSON object
	aliases string   // other names for name and list, separated by "|"
	types   []string // types in the model; the first is the default
}

var components = []component{
	{"observation", "observations", "observable|observables|可观测数据", []string{"x-gbt-observation", "observed-data"}},
	{"indicator", "indicators", "攻击指标", []string{"indicator"}},
	{"incident", "incidents", "安全事件", []string{"incident"}},
	{"campaign", "campaigns", "攻击活动", []string{"campaign"}},
	{
		"ttp",
		"ttps",
		"attack method|attack methods|攻击方法",
		[]string{"attack-pattern", "malware", "tool", "infrastructure"},
	},
	{"coa", "courses_of_action", "course of action|coas|应对措施", []string{"course-of-action"}},
	{"threatactor", "threat_actors", "威胁主体", []string{"threat-actor", "intrusion-set"}},
	{"exploittarget", "exploit_targets", "attack target|攻击目标", []string{"vulnerability"}},
}

func componentNamed(name string) *component {
	for i, c := range components {
		if document.NameMatches(name, c.name) || document.NameMatches(name, c.list) ||
			document.NameMatches(name, c.aliases) {
			return &components[i]
		}
	}
	return nil
}

// componentOf returns the component that an object belongs to, or nil. Every STIX cyber observable belongs to the first
// component, observation.
func componentOf(o threat.Object) *component {
	for i, c := range components {
		if slices.Contains(c.types, o.Type()) || o.IsCyberObservable() {
			return &components[i]
		}
	}
	return nil
}

type fieldType int

const (
	text fieldType = iota
	texts
	timestamp
	percent
)

// sharedFields are the fields that both the standard and the model have. names lists the names accepted in the
// standard's format, separated by "|"; the first is used for writing. property is the name in the model, where %s
// stands for the type of the object.
var sharedFields = []struct {
	names, property string
	shape           fieldType
}{
	{"title|name|名称|标题", "name", text},
	{"description|描述", "description", text},
	{"short_description|简要描述", customPrefix + "short_description", text},
	{"information_source|source|信息来源", threat.Source, text},
	{"timestamp|时间戳", "modified", timestamp},
	{"valid_from|生效时间", "valid_from", timestamp},
	{"valid_to|valid_until|失效时间", "valid_until", timestamp},
	{"type|类型", "%s_types", texts},
	{"aliases|别名", "aliases", texts},
	{"tags|labels|标签", "labels", texts},
	{"confidence|可信度|置信度", "confidence", percent},
}

// typesWithSubtypes are the model's types that have a list of subtypes. The others keep the standard's "type" in a
// custom property.
var typesWithSubtypes = []string{"indicator", "malware", "tool", "infrastructure", "threat-actor"}

// propertyOf resolves the %s in a property of sharedFields for the object o.
func propertyOf(o threat.Object, property string) string {
	switch {
	case !strings.Contains(property, "%s"):
		return property
	case slices.Contains(typesWithSubtypes, o.Type()):
		return fmt.Sprintf(property, strings.ReplaceAll(o.Type(), "-", "_"))
	}
	return customPrefix + "types"
}

const (
	standard               = "GB/T 36643-2018"
	customPrefix           = "x_gbt_" // prefix of the properties that only this format has
	indicatorExpressionKey = "composite_indicator_expression"
)
