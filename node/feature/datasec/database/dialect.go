package database

import (
	"cmp"
	"fmt"
	"strings"

	"fengsui/capture/logs/sqltable"
)

// Oracle is the kind name for Oracle databases, which package sqltable does not define.
const Oracle = "oracle"

// dialect holds the SQL for one kind of database.
type dialect struct {
	// session holds the statements that are run before each query.
	session []string
	// catalogueQuery lists all columns, with those of one table adjacent. Each result row holds the schema, the table,
	// its estimated row count, and the column's name, type and comment.
	catalogueQuery string
	quotes         string // the opening and the closing identifier quote
	// textExpr maps a column type to an SQL expression for the first 500 characters or bytes of a value. "$" stands for
	// the column's name. The key "" is the default, and the expression NULL skips a type.
	textExpr     map[string]string
	selectFormat string // format of the query; its arguments are the columns, the table and the row limit
	sampleClause string // format of the clause after the table name that samples a percentage of its pages
}

// dialects holds the dialect of each kind. It is read-only.
var dialects = map[string]dialect{
	sqltable.PostgreSQL: {
		// With row_security off, a table that would hide rows is refused instead of appearing empty.
		session: []string{`SET default_transaction_read_only = on; SET lock_timeout = '1s'; SET statement_timeout = '25s'; SET search_path = pg_catalog;
			SET row_security = off; SET application_name = 'fengsui data'`},
		catalogueQuery: `SELECT n.nspname, c.relname, c.reltuples::float8, a.attname, format_type(a.atttypid, NULL), col_description(c.oid, a.attnum)
			FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
			WHERE c.relkind IN ('r', 'p', 'm') AND NOT c.relispartition AND a.attnum > 0 AND NOT a.attisdropped AND n.nspname !~ '^(pg_|information_schema$)'
			ORDER BY 1, 2, a.attnum`,
		// textExpr uses concat instead of a cast, because a cast could call a function that the table's owner defined.
		quotes: `""`, textExpr: map[string]string{"": "left(concat($), 500)", "bytea": "substr($, 1, 500)"},
		selectFormat: "SELECT %s FROM %s LIMIT %d", sampleClause: " TABLESAMPLE SYSTEM (%f)",
	},
	sqltable.MySQL: {
		session: []string{
			"SET SESSION TRANSACTION READ ONLY",
			"SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1",
		},
		catalogueQuery: `SELECT t.table_schema, t.table_name, t.table_rows, c.column_name, c.data_type, c.column_comment
			FROM information_schema.tables t JOIN information_schema.columns c ON c.table_schema = t.table_schema AND c.table_name = t.table_name
			WHERE t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND t.engine NOT IN ('FEDERATED', 'CONNECT', 'SPIDER')
			AND t.table_schema = COALESCE(DATABASE(), t.table_schema) AND t.table_schema NOT IN ('mysql', 'sys', 'performance_schema')
			ORDER BY 1, 2, c.ordinal_position`,
		quotes: "``", textExpr: map[string]string{"": "LEFT($, 500)"},
		selectFormat: "SELECT %s FROM %s LIMIT %d",
	},
	sqltable.SQLServer: {
		session: []string{
			"SET LOCK_TIMEOUT 1000; SET DEADLOCK_PRIORITY LOW; SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",
		},
		catalogueQuery: `SELECT SCHEMA_NAME(t.schema_id), t.name, (SELECT SUM(p.rows) FROM sys.partitions p WHERE p.object_id = t.object_id AND p.index_id < 2),
			c.name, COALESCE(TYPE_NAME(c.system_type_id), ''), CAST(e.value AS nvarchar(400))
			FROM sys.tables t JOIN sys.columns c ON c.object_id = t.object_id
			LEFT JOIN sys.extended_properties e ON e.class = 1 AND e.major_id = c.object_id AND e.minor_id = c.column_id AND e.name = 'MS_Description'
			WHERE t.is_ms_shipped = 0 ORDER BY 1, 2, c.column_id`,
		quotes: "[]",
		textExpr: map[string]string{
			"":          "LEFT(CAST($ AS nvarchar(max)), 500)",
			"image":     "SUBSTRING($, 1, 500)",
			"varbinary": "SUBSTRING($, 1, 500)",
			"timestamp": "NULL",
		},
		selectFormat: "SELECT TOP (%[3]d) %[1]s FROM %[2]s",
		sampleClause: " TABLESAMPLE (%f PERCENT)",
	},
	Oracle: { // needs no session statements, because Oracle's readers never wait for locks
		catalogueQuery: `SELECT t.owner, t.table_name, t.num_rows, c.column_name, NVL2(c.data_type_owner, 'OBJECT', c.data_type), m.comments
			FROM all_tables t JOIN all_users u ON u.username = t.owner JOIN all_tab_columns c ON c.owner = t.owner AND c.table_name = t.table_name
			LEFT JOIN all_col_comments m ON m.owner = c.owner AND m.table_name = c.table_name AND m.column_name = c.column_name
			WHERE u.oracle_maintained = 'N' AND t.temporary = 'N' AND t.nested = 'NO' ORDER BY 1, 2, c.column_id`,
		quotes: `""`,
		textExpr: map[string]string{
			"":         "TO_CHAR(SUBSTR($, 1, 500))",
			"BLOB":     "DBMS_LOB.SUBSTR($, 500)",
			"BFILE":    "NULL",
			"LONG":     "NULL",
			"LONG RAW": "NULL",
			"OBJECT":   "NULL",
		},
		selectFormat: "SELECT %s FROM %s WHERE ROWNUM <= %d",
		sampleClause: " SAMPLE BLOCK (%f)",
	},
}

func (d dialect) quote(name string) string {
	closing := d.quotes[1:]
	return d.quotes[:1] + strings.ReplaceAll(name, closing, closing+closing) + closing
}

// sampleQuery returns the query for the first rows of a table or, with spread, for rows from all over it.
func (d dialect) sampleQuery(t Table, spread bool) string {
	columns := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = strings.Replace(cmp.Or(d.textExpr[c.Type], d.textExpr[""]), "$", d.quote(c.Name), 1)
	}
	from := d.quote(t.Schema) + "." + d.quote(t.Name)
	if spread {
		// Sample the percentage that yields about rowsSampled rows. The lower bound keeps %f from printing it as zero.
		from += fmt.Sprintf(d.sampleClause, max(100*rowsSampled/float64(t.Rows), 0.000001))
	}
	return fmt.Sprintf(d.selectFormat, strings.Join(columns, ", "), from, rowsSampled)
}
