package datasec

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/analyze/personal/personaltest"
	"fengsui/capture/logs/sqltable/sqltest"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// fill makes a table of people, partly under names that say nothing, and one of random digits under names that say
// much.
func fill(t *testing.T, db *sqltest.Server) {
	var people, digits []string
	r := rand.New(rand.NewPCG(5, 6))
	for i := range 60 {
		p := personaltest.Nth(i)
		people = append(people, fmt.Sprintf("(%d, '%s', '%s', %s, 'DA%04d')", i, p.Name, p.Identity, p.Phone, i))
		digits = append(digits, fmt.Sprintf("('%s', '%s', '62%s')", personaltest.Digits(r, 18),
			personaltest.Digits(r, 11), personaltest.Digits(r, 17)))
	}
	db.Exec(t, "CREATE TABLE insured (id int, xm varchar(20), order_no char(18), c3 bigint, da text)",
		"INSERT INTO insured VALUES "+strings.Join(people, ","),
		"CREATE TABLE lottery (id_card text, phone text, c2 text)",
		"INSERT INTO lottery VALUES "+strings.Join(digits, ","))
}

// whileLocked searches while another session holds the table of people.
func (s *site) whileLocked(t *testing.T, db *sqltest.Server, lock, unlock string) {
	conn, err := db.DB.Conn(t.Context())
	check(t, err)
	defer conn.Close()
	_, err = conn.ExecContext(t.Context(), lock)
	check(t, err)
	s.again(t, "social")
	_, err = conn.ExecContext(t.Context(), unlock)
	check(t, err)
}

func TestPostgreSQLIsSearchedAndGraded(t *testing.T) {
	t.Parallel()
	db, s := sqltest.PostgreSQL(t, "log_connections=on", "autovacuum=off"), start(t, "440106")
	fill(t, db)
	db.Exec(t, "CREATE USER reader IN ROLE pg_read_all_data")
	check(t, s.Save(t.Context(), Source{
		Head:     docstore.Head{ID: "social"},
		Kind:     "postgresql",
		Address:  db.Address,
		Database: db.Database,
		User:     "reader",
		MaxGrade: 3,
	}))
	insured := hashID("social", "public.insured")

	t.Run("not without an authorisation", func(t *testing.T) {
		s.await(t, Unauthorised)
		said, err := os.ReadFile(db.Log)
		check(t, err)
		if err := s.StartScan(t.Context(),
			"social"); !errors.Is(err, scanpermit.ErrRefused) || strings.Contains(string(said), "user=reader") {
			t.Errorf("%v\n%s", err, said)
		}
	})
	t.Run("people are found, random digits are not", func(t *testing.T) {
		s.authorise(t)
		s.again(t, "social")
		same(t, s.listed(t, ""), "public.insured 3 [identity phone name]\npublic.lottery 0 []")
		same(t, s.raised(), "")
		until(t, "the table to be known by its short name", func() bool {
			_, grade, _ := s.Table("postgres", "INSURED")
			return grade == 3
		})
		if kept, _ := json.Marshal(s.storedAsset(insured)); strings.Contains(string(kept),
			personaltest.Nth(0).Identity) {
			t.Errorf("a value is kept: %s", kept)
		}
	})
	t.Run("a locked table keeps its grade", func(t *testing.T) {
		s.whileLocked(t, db, "BEGIN; LOCK insured", "ROLLBACK")
		same(t, s.listed(t, ""), "public.insured 3 [identity phone name] locked\npublic.lottery 0 []")
	})
	t.Run("the schema lies", func(t *testing.T) {
		db.Exec(t,
			`CREATE SCHEMA odd; CREATE TABLE odd."x""; DROP TABLE insured; --" AS SELECT order_no::bytea AS "a""$%s", repeat('x', 20000) AS wide FROM insured`,
			"CREATE VIEW odd.endless AS SELECT pg_sleep(3600)::text",
			"CREATE MATERIALIZED VIEW odd.hollow AS SELECT 1 AS n WITH NO DATA",
			"CREATE TABLE odd.hidden AS TABLE insured; ALTER TABLE odd.hidden ENABLE ROW LEVEL SECURITY",
			"CREATE TABLE odd.boastful AS TABLE insured; UPDATE pg_class SET reltuples = 1e30 WHERE relname = 'boastful'",
			"CREATE TABLE odd.late AS SELECT CASE WHEN n > 9 THEN order_no END AS c, repeat('x', 400) FROM generate_series(1, 30) n, insured ORDER BY n; ANALYZE odd.late")
		s.again(t, "social")
		same(t, s.listed(t, "odd."), `odd.boastful 3 [identity phone name]
odd.hidden 0 [] denied
odd.hollow 0 [] unlike
odd.late 3 [identity]
odd.x"; DROP TABLE insured; -- 3 [identity]`)
		db.Exec(t, "DROP SCHEMA odd CASCADE")
	})
	t.Run("corrections are remembered", func(t *testing.T) {
		check(t, s.Correct(t.Context(), Correction{Asset: insured, Field: "c3", Reason: "the office's own phones"}))
		check(t, s.Correct(t.Context(), Correction{
			Field:  "BZ9",
			Class:  "health",
			Reason: "the vendor's name for a diagnosis",
		}))
		db.Exec(t, "CREATE TABLE later (bz9 text)")
		s.again(t, "social")
		same(t, s.listed(t, ""), "public.insured 3 [identity name]\npublic.later 4 [health]\npublic.lottery 0 []")
		same(t, s.raised(), "misplaced high")
		check(t, s.Withdraw(t.Context(), hashID(insured, "c3")))
		same(t, s.listed(t, "insured"), "public.insured 3 [identity phone name]")
	})
	t.Run("classes come from above", func(t *testing.T) {
		install, refused := s.Build([]policy.Document{
			{
				Key:  policy.Key{Issuer: "440000"},
				Body: []byte(`{bulk: 50, classes: [{id: dossier, category: government, grade: 2, columns: [da]}]}`),
			},
			{Key: policy.Key{Issuer: "440106"}, Body: []byte(`bulk: 1000000`)},
		})
		if _, err := install(t.Context()); err != nil || len(refused) > 0 {
			t.Fatal(err, refused)
		}
		s.again(t, "social")
		same(t, s.listed(t, "insured"), "public.insured 4 [identity phone dossier name]")
	})
}

func TestMariaDBIsSearchedAndGraded(t *testing.T) {
	t.Parallel()
	db, s := sqltest.MariaDB(t), start(t, "440106")
	fill(t, db)
	db.Exec(t, "CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'p@ss/w:rd'",
		"GRANT SELECT ON test.* TO reader@'127.0.0.1'",
		"CREATE TABLE `a``b` (`c``?` text COMMENT '出院诊断', d varchar(9), g point) CHARACTER SET gbk",
		"INSERT INTO `a``b` SELECT '', xm, point(1, 2) FROM insured")
	s.authorise(t)
	source := Source{
		Head:     docstore.Head{ID: "social"},
		Kind:     "mysql",
		Address:  db.Address,
		User:     "reader",
		Password: "wrong",
	}
	check(t, s.Save(t.Context(), source))
	if sum := s.await(t, Failed); !strings.Contains(sum.Error, "Access denied") {
		t.Error(sum.Error)
	}
	source.Version, source.Password = 1, "p@ss/w:rd"
	check(t, s.Save(t.Context(), source))
	s.await(t, Scanned)
	same(t, s.listed(t, ""), "test.a`b 4 [health name]\ntest.insured 3 [identity phone name]\ntest.lottery 0 []")
	s.whileLocked(t, db, "LOCK TABLES insured WRITE", "UNLOCK TABLES")
	same(t, s.listed(t, "insured"), "test.insured 3 [identity phone name] locked")
}

func TestAFolderIsSearchedAndOnlyCountsClimb(t *testing.T) {
	county, city, p := start(t, "440106"), start(t, "440100"), personaltest.Nth(1)
	lwwstoretest.Join(t, county.cfg.Observations, city.cfg.Observations)
	old, dir := simplifiedchinese.GB18030.NewEncoder(), filepath.Join(county.cfg.Mounts[0], "public")
	for name, text := range map[string]string{
		"低保/" + p.Identity + ".csv": "类别,身份证号\n低保," + p.Identity,
		"通知.txt":                    "联系电话：" + p.Phone,
		"纪要.txt":                    "机密★5年",
		"old/纪要.txt":                "机密★5年",
		"backup":                    "Salted__1234",
		"cut.docx":                  "PK\x03\x04",
		"setup.exe":                 "MZ\x00",
		"../outside.txt":            "机密★5年",
	} {
		name, _ = old.String(name)
		text, _ = old.String(text)
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	check(t, errors.Join(os.Symlink(".", dir+"/loop"), os.Symlink("../outside.txt", dir+"/out"),
		syscall.Mkfifo(dir+"/pipe", 0o600)))
	check(t, county.Save(t.Context(), Source{
		Head:     docstore.Head{ID: "public"},
		Kind:     Folder,
		Address:  dir,
		MaxGrade: 2,
		Exclude:  []string{"old"},
	}))
	county.await(t, Scanned)
	rest := "cut.docx 0 [] damaged\n低保/440***********" + p.Identity[14:] + ".csv 3 [identity]\n纪要.txt 4 [marked]"
	same(t, county.listed(t, ""), "backup 0 [] encrypted\n"+rest)
	same(t, county.raised(), "misplaced high")

	check(t, os.Remove(dir+"/backup"))
	county.again(t, "public")
	same(t, county.listed(t, ""), rest)
	until(t, "the city to count them", func() bool { return city.posture(t).Grades == [5]int{1, 0, 0, 1, 1} })
	if _, climbed, err := city.assets.Get("440106", hashID("public", "cut.docx")); climbed || err != nil {
		t.Errorf("the name of a file has climbed (%v)", err)
	}
	check(t, county.Remove(t.Context(), "public"))
	until(t, "both to forget it", func() bool {
		return len(city.posture(t).Sources) == 0 && county.storedAsset(hashID("public", "cut.docx")) == nil
	})
}
