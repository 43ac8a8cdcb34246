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
	name     string   // prefix of its ids in the legacy format
	idPrefix string   // prefix of its ids in the standard's examples
	list     string   // key of its list in the top-level JSON object
	aliases  string   // other names for name and list, separated by "|"
	types    []string // types in the model; the first is the default
	// fields lists its fields beyond commonFields and references. Each is a string, unless its name ends in "[]".
	fields string
	// references gives, by the name of another kind of component, the field that lists ids of that kind.
	references map[string]string
	// telltales are fields that no other kind has, separated by "|". They identify a component whose id does not.
	telltales string
}

// commonFields are the fields that every component may have, beside id and version.
const commonFields = "idref timestamp title description short_description"

// components has the standard's own spellings, odd as some are.
var components = []component{
	{
		name: "observation", idPrefix: "observation--", list: "observations", aliases: "observable|observables|可观测数据",
		types:     []string{"x-gbt-observation", "observed-data"},
		fields:    "object[]",
		telltales: "object",
	},
	{
		name: "indicator", idPrefix: "indicator--", list: "indicators", aliases: "攻击指标",
		types: []string{"indicator"},
		fields: "type aliases valid_from valid_to kill_chain_phases test_mechanisms likely_impact confidence " +
			"information_source",
		references: map[string]string{
			"ttp": "indicated_TTP", "coa": "suggested_of_coa", "indicator": "related_indicators",
		},
		telltales: "observable|indicated_TTP",
	},
	{
		name: "incident", idPrefix: "incident--", list: "incidents", aliases: "安全事件",
		types: []string{"incident"},
		fields: "url external_id valid_from valid_to categories[] participator[] affected_assets impact_assessment " +
			"status intended_effect security_compromise discovery_method confidence contact[] history[] info_source",
		references: map[string]string{"indicator": "related_indicators", "coa": "COA_requested"},
		telltales:  "affected_assets|impact_assessment|discovery_method",
	},
	{
		name: "campaign", idPrefix: "campaign--", list: "campaigns", aliases: "攻击活动",
		types:  []string{"campaign"},
		fields: "aliases intended_effect status confidence activity information_source",
		references: map[string]string{
			"incident": "related_incidents", "threatactor": "attributed_to", "ttp": "Related_TTPs",
			"campaign": "associated_campaigns",
		},
		telltales: "related_incidents|attributed_to",
	},
	{
		name: "ttp", idPrefix: "ttp-", list: "ttps", aliases: "attack method|attack methods|攻击方法",
		types: []string{"attack-pattern", "malware", "tool", "infrastructure"},
		fields: "intended_effect behavior resources[] victim_targeting[] kill_chain_phases kill_chains " +
			"information_source",
		references: map[string]string{"exploittarget": "exploit_targets", "ttp": "related_TTPs"},
		telltales:  "behavior|victim_targeting",
	},
	{
		name: "coa", idPrefix: "coa--", list: "courses_of_action", aliases: "course of action|coas|应对措施",
		types: []string{"course-of-action"},
		fields: "stage type[] objective[] parameter_observables structured_COA impact cost efficacy " +
			"information_source",
		references: map[string]string{"coa": "related_COAs"},
		telltales:  "structured_COA|efficacy",
	},
	{
		name: "threatactor", idPrefix: "threatactor-", list: "threat_actors", aliases: "威胁主体",
		types: []string{"threat-actor", "intrusion-set"},
		fields: "identity type motivation sophistication intended_effect planning_and_operational_support " +
			"confidence information_source",
		references: map[string]string{
			"ttp": "observed_TTPs", "campaign": "associated_campaigns", "threatactor": "associated_actors",
		},
		telltales: "motivation|observed_TTPs",
	},
	{
		name: "exploittarget", idPrefix: "target--", list: "exploit_targets", aliases: "target|attack target|攻击目标",
		types:      []string{"vulnerability"},
		fields:     "vulnerability[] weakness information_source",
		references: map[string]string{"coa": "potential_COAs", "exploittarget": "related_exploit_targets"},
		telltales:  "vulnerability|weakness",
	},
}

// findField returns the standard's spelling of the component's field that has one of names, which are separated by "|".
// It returns "" if the component has no such field.
func (c *component) findField(names string) (name string, isList bool) {
	for _, fields := range []string{commonFields, c.fields} {
		for field := range strings.FieldsSeq(fields) {
			if document.NameMatches(field, names) {
				return strings.CutSuffix(field, "[]")
			}
		}
	}
	return "", false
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

// sharedField is a field that both this format and the model have. names lists the names that are accepted, separated
// by "|"; the legacy format writes the first. property is the name in the model, where %s stands for the type of the
// object.
type sharedField struct {
	names, property string
	shape           fieldType
}

var sharedFields = []sharedField{
	{"title|name|名称|标题", "name", text},
	{"description|描述", "description", text},
	{"short_description|简要描述", customPrefix + "short_description", text},
	{"information_source|info_source|source|信息来源", threat.Source, text},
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
	customPrefix           = "x_gbt_"                         // prefix of the properties that only this format has
	indicatorExpressionKey = "composite_indicator_expression" // of a draft of the standard, and of the legacy format
)
