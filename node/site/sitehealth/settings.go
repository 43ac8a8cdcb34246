package sitehealth

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/cascade/wire"
)

// CompareSettings describes the settings in which the nodes of a site differ, or returns "". It passes over a node that
// does not report a setting, as an earlier release does not.
func CompareSettings(byNode map[string][]*wire.NodeSetting) string {
	nodesByKeyAndValue := map[string]map[string][]string{}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		for _, s := range byNode[node] {
			if nodesByKeyAndValue[s.Key] == nil {
				nodesByKeyAndValue[s.Key] = map[string][]string{}
			}
			nodesByKeyAndValue[s.Key][s.Value] = append(nodesByKeyAndValue[s.Key][s.Value], node)
		}
	}
	var differences []string
	for _, key := range slices.Sorted(maps.Keys(nodesByKeyAndValue)) {
		if nodesByValue := nodesByKeyAndValue[key]; len(nodesByValue) > 1 {
			differences = append(differences, describeDifference(key, nodesByValue))
		}
	}
	return strings.Join(differences, "; ")
}

func describeDifference(key string, nodesByValue map[string][]string) string {
	if lacking := nodesByValue[""]; len(lacking) > 0 {
		return fmt.Sprintf("%s is set at other nodes, but not at %s", key, strings.Join(lacking, " "))
	}
	var values []string
	for value, nodes := range nodesByValue {
		values = append(values, strings.Join(nodes, ",")+"="+value)
	}
	slices.Sort(values)
	return fmt.Sprintf("%s differs between the nodes (%s)", key, strings.Join(values, " "))
}
