package logsql

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
)

// NamedValue is one named value of a row.
type NamedValue struct{ Name, Value string }

// Input supplies the rows for RunPipes.
type Input struct {
	Columns []string
	// Feed calls add for each row, with one value for each column. add copies the slice, but keeps the strings.
	Feed func(add func(values []string)) error
}

// localPipesPrefix begins a query whose further pipes all run in this process. The engine's cluster mode sends the pipes
// up to the first limit to its storage nodes, and evaluates the others itself. The delete keeps the optimizer from
// joining that limit with a following offset or limit.
const localPipesPrefix = "* | limit 1000000000000 | delete _stream_none"

// inputBlockRows is how many rows are passed to the pipes at once.
const inputBlockRows = 1024

// configureEngine sets the global flags that the engine's pipes read. They panic unless the flags count as parsed.
var configureEngine = sync.OnceValue(func() error {
	err := errors.Join(flag.Set("loggerLevel", "ERROR"), flag.Set("memory.allowedPercent", "10"))
	if err != nil || flag.Parsed() {
		return err
	}
	return flag.CommandLine.Parse(nil)
})

// RunPipes evaluates pipes over rows in memory, with the engine's own code. It calls yield for each resulting row,
// without its empty fields. Subqueries are refused.
func RunPipes(ctx context.Context, pipes []string, input Input, yield func([]NamedValue)) error {
	var mu sync.Mutex
	write := func(_ uint, block *logstorage.DataBlock) {
		mu.Lock()
		defer mu.Unlock()
		columns := block.GetColumns(false)
		for i := range block.RowsCount() {
			row := make([]NamedValue, 0, len(columns))
			for _, c := range columns {
				if c.Values[i] != "" { // the engine reuses the block's memory
					row = append(row, NamedValue{strings.Clone(c.Name), strings.Clone(c.Values[i])})
				}
			}
			yield(row)
		}
	}
	err := runLocally(ctx, pipes, write, func(_ *logstorage.Query, next logstorage.WriteDataBlockFunc) error {
		return input.writeBlocks(next)
	})
	if err != nil {
		return err
	}
	return ctx.Err() // cancelled pipes end without an error
}

func (in Input) writeBlocks(next logstorage.WriteDataBlockFunc) error {
	// A block without columns has no rows, so there is always one column more.
	columns := make([]logstorage.BlockColumn, len(in.Columns)+1)
	for i, name := range in.Columns {
		columns[i].Name = name
	}
	filler := &columns[len(in.Columns)]
	filler.Name = "_stream_none"
	flush := func() {
		var block logstorage.DataBlock
		block.SetColumns(columns)
		next(0, &block)
		for i := range columns {
			columns[i].Values = nil
		}
	}
	err := in.Feed(func(values []string) {
		for i, v := range values {
			columns[i].Values = append(columns[i].Values, v)
		}
		filler.Values = append(filler.Values, "")
		if len(filler.Values) == inputBlockRows {
			flush()
		}
	})
	flush()
	return err
}

// runLocally runs pipes in this process. search gets the query that the engine would send to its storage nodes, and
// supplies the rows.
func runLocally(
	ctx context.Context, pipes []string, write logstorage.WriteDataBlockFunc,
	search func(*logstorage.Query, logstorage.WriteDataBlockFunc) error,
) (err error) {
	if err := configureEngine(); err != nil {
		return fmt.Errorf("evaluate the pipes: %w", err)
	}
	// The engine panics at a query that it cannot print and parse again.
	defer func() {
		if cause := recover(); cause != nil {
			err = &Error{Column: 1, Reason: fmt.Sprint(cause)}
		}
	}()
	q, err := logstorage.ParseQuery(JoinPipes(localPipesPrefix, pipes))
	if err != nil {
		return fmt.Errorf("evaluate the pipes: %w", err)
	}
	refuseSubquery := func(*logstorage.QueryContext, logstorage.WriteDataBlockFunc) error {
		return &NotMergeableError{Part: subqueryPart}
	}
	queryCtx := logstorage.NewQueryContext(ctx, &logstorage.QueryStats{}, nil, q, false, nil)
	runner, err := logstorage.NewNetQueryRunner(queryCtx, refuseSubquery, write)
	if err != nil {
		return fmt.Errorf("evaluate the pipes: %w", err)
	}
	return runner.Run(ctx, 1, func(_ <-chan struct{}, remote *logstorage.Query, next logstorage.WriteDataBlockFunc) error {
		return search(remote, next)
	})
}

// inputFields returns the fields of stored rows on which the result of pipes depends, as the engine determines them. A
// name that ends in "*" stands for all fields with that prefix.
func inputFields(pipes []string) ([]string, error) {
	var remote string
	err := runLocally(context.Background(), pipes, func(uint, *logstorage.DataBlock) {},
		func(q *logstorage.Query, _ logstorage.WriteDataBlockFunc) error {
			remote = q.String()
			return nil
		})
	if err != nil {
		return nil, err
	}
	// The storage nodes would be told to keep the needed fields, or to delete all if none is needed.
	_, remotePipes := SplitPipes(remote)
	last := newPhrase(remotePipes[len(remotePipes)-1])
	switch {
	case last.src == "delete *":
		return nil, nil
	case last.startsWith("fields"):
		return last.from(1).fieldNames(), nil
	}
	return []string{"*"}, nil
}

// PipeFields returns the stored fields that the pipes of a valid query name, except those that every record has.
func PipeFields(query string) []string {
	_, pipes := SplitPipes(query)
	if len(pipes) == 0 {
		return nil
	}
	names, err := inputFields(pipes)
	if err != nil { // the pipes have a subquery, whose fields are not known
		return nil
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return strings.HasSuffix(name, "*") || slices.Contains(builtinFields, name)
	})
}

// SplitPipes splits a query into its filter and its pipes.
func SplitPipes(query string) (filter string, pipes []string) {
	parts := newPhrase(query).split("|")
	if len(parts) <= 1 {
		return query, nil
	}
	for _, p := range parts[1:] {
		pipes = append(pipes, p.text())
	}
	// The filter keeps its leading comment, in which Expand records the user's input.
	if n := len(parts[0].tokens); n > 0 {
		filter = query[:parts[0].tokens[n-1].end]
	}
	return filter, pipes
}

// DropEmptyRows adds a pipe that drops the rows without any value, if the query can yield some. The engine does not
// return such a row, but counts it, also towards a limit.
func DropEmptyRows(query string) string {
	_, pipes := SplitPipes(query)
	mayEmptyRow := func(text string) bool {
		pipe, err := normalizePipe(text)
		return err == nil && pipe.startsWith("fields", "uniq", "stats")
	}
	if !slices.ContainsFunc(pipes, mayEmptyRow) {
		return query
	}
	return JoinPipes(query, []string{`filter *:~"(?s)."`})
}

// JoinPipes appends pipes to a query.
func JoinPipes(query string, pipes []string) string {
	return strings.Join(append([]string{query}, pipes...), "\n| ")
}
