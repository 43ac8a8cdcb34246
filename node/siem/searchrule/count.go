package searchrule

import (
	"slices"
	"strconv"
	"strings"

	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

// count is a threshold on the number of events, or of distinct values, in a group.
type count struct {
	groupBy  []string
	distinct []string // the fields whose distinct values are counted; none to count events
	atLeast  uint64
}

// readCount reads the pipes "stats by (…) count() as n" and "filter n:>K". It returns nil if there are no pipes.
func readCount(pipes []logsql.ParsedPipe) (*count, error) {
	// The order of rows does not matter to a rule, unless their number is limited.
	pipes = slices.DeleteFunc(slices.Clone(pipes), func(pipe logsql.ParsedPipe) bool {
		return strings.HasPrefix(pipe.Text, "sort by (") && strings.HasSuffix(strings.TrimSuffix(pipe.Text, " desc"), ")")
	})
	if len(pipes) == 0 {
		return nil, nil
	}
	c, resultName := readStats(pipes[0])
	switch {
	case c == nil:
		return nil, unsupportedPipe(pipes[0])
	case len(pipes) == 1:
		return nil, api.Problemf(api.CodeBadRequest,
			"end the search like this: | stats by (source.ip) count() n | filter n:>20",
			"the statistics have no threshold at which a rule could fire")
	case len(pipes) > 2:
		return nil, unsupportedPipe(pipes[2])
	}
	threshold := pipes[1].Filter
	if threshold == nil || threshold.Kind != logsql.KindOrder || threshold.Field != resultName ||
		!strings.HasPrefix(threshold.Operator, ">") {
		return nil, unsupportedPipe(pipes[1])
	}
	limit, err := strconv.ParseUint(threshold.Text(), 10, 30)
	if err != nil {
		return nil, unsupportedPipe(pipes[1])
	}
	if threshold.Operator == ">" {
		limit++
	}
	c.atLeast = max(limit, 1)
	for _, field := range c.fields() {
		if err := checkField(field); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// fields returns the fields that the count reads.
func (c *count) fields() []string {
	if c == nil {
		return nil
	}
	return slices.Concat(c.groupBy, c.distinct)
}

// readStats reads a pipe that counts. It returns nil for any other pipe.
func readStats(pipe logsql.ParsedPipe) (c *count, resultName string) {
	if len(pipe.Functions) != 1 {
		return nil, ""
	}
	c = &count{}
	for _, key := range pipe.Keys {
		if key.Bucket != "" {
			return nil, ""
		}
		c.groupBy = append(c.groupBy, ruleField(key.Name))
	}
	f := pipe.Functions[0]
	switch {
	case f.Condition != "" || f.Limit != 0:
		return nil, ""
	case f.Name == "count_uniq" && len(f.Fields) == 1:
		c.distinct = []string{ruleField(f.Fields[0])}
	case f.Name != "count" || len(f.Fields) > 0:
		return nil, ""
	}
	return c, f.Result
}

func unsupportedPipe(pipe logsql.ParsedPipe) error {
	return api.Problemf(api.CodeBadRequest, "end the search like this: | stats by (source.ip) count() n | filter n:>20",
		"a rule cannot express the term %.200s", "| "+pipe.Text)
}
