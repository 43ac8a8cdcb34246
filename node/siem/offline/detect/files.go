package detect

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/override"
	"fengsui/analyze/signature"
	"fengsui/node/site/policy/rulefile"
)

// Size limits of input files.
const (
	ruleFileBytesMax = 256 << 20
	dataFileBytesMax = 64 << 20
)

// files holds the rule files of a run, and the data files that the rules may refer to.
type files struct {
	sources         []signature.Source
	classifications []signature.Source // from classification.config
	archivedData    map[string][]byte  // data files in archives, by archive:name
	archives        map[string]string  // the archive that each rule file came from
}

// readRules loads every path: a rule file, a folder of *.rules, an archive of them, or a classification.config.
func readRules(paths []string) (*files, error) {
	f := &files{archivedData: map[string][]byte{}, archives: map[string]string{}}
	for _, p := range paths {
		info, err := os.Stat(p)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, fmt.Errorf("rules: %s does not exist", p)
		case err != nil:
			return nil, fmt.Errorf("rules: %w", err)
		case info.IsDir():
			err = f.addFolder(p)
		default:
			err = f.addFile(p)
		}
		if err != nil {
			return nil, err
		}
	}
	return f, nil
}

func (f *files) addFile(name string) error {
	content, err := readLimited(name, ruleFileBytesMax)
	if err != nil {
		return fmt.Errorf("rules: %w", err)
	}
	inner, isArchive, err := rulefile.Unpack(rulefile.File{Name: name, Content: content})
	if err != nil {
		return fmt.Errorf("rules: %w", err)
	}
	if !isArchive {
		// For a file that is not an archive, Unpack returns exactly one file.
		return f.add(name, inner[0].Content)
	}
	before := len(f.sources)
	for _, file := range inner {
		full := name + ":" + file.Name
		// ConfKind recognizes a configuration file by its name. Class is the kind of a classification.config.
		isClassification := override.ConfKind(file.Name) == override.Class
		isDataFile := !strings.HasSuffix(full, ".rules") && !isClassification
		if isDataFile {
			f.archivedData[full] = file.Content
			continue
		}
		f.archives[full] = name
		if err := f.add(full, file.Content); err != nil {
			return err
		}
	}
	if len(f.sources) == before {
		return fmt.Errorf("rules: archive %s holds no *.rules file", name)
	}
	return nil
}

// add records a classification.config as such, after converting it to lines of a rule set. It records any other file as
// rules, which RuleText converts to UTF-8.
func (f *files) add(name string, content []byte) error {
	isClassification := override.ConfKind(name) == override.Class && !strings.HasSuffix(name, ".rules")
	if !isClassification {
		f.sources = append(f.sources, signature.Source{Name: name, Text: string(rulefile.RuleText(content))})
		return nil
	}
	lines, err := rulefile.ClassLines(rulefile.File{Name: name, Content: content})
	if err != nil {
		return fmt.Errorf("rules: %w", err)
	}
	f.classifications = append(f.classifications, signature.Source{Name: name, Text: lines})
	return nil
}

// isRulesOrClassification reports whether a file name is that of a rule file or of a classification.config.
func isRulesOrClassification(name string) bool {
	return strings.HasSuffix(name, ".rules") || override.ConfKind(name) == override.Class
}

func (f *files) addFolder(dir string) error {
	before := len(f.sources)
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !isRulesOrClassification(p) {
			return err
		}
		return f.addFile(p)
	})
	if err != nil {
		return fmt.Errorf("rules: %w", err)
	}
	if len(f.sources) == before {
		return fmt.Errorf("rules: folder %s holds no *.rules file", dir)
	}
	return nil
}

// readDataFile reads a file that a rule refers to. The name is relative to the rule's file.
func (f *files) readDataFile(ruleFile, name string) ([]byte, error) {
	if archive, ok := f.archives[ruleFile]; ok {
		// ruleFile has the form archive:path.
		full := archive + ":" + path.Join(path.Dir(ruleFile[len(archive)+1:]), name)
		if text, ok := f.archivedData[full]; ok {
			return usertext.PlainText(text), nil
		}
		return nil, fmt.Errorf("%s is not in the archive", name)
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(filepath.Dir(ruleFile), name)
	}
	return readText(name)
}

// readText reads a list or settings file, and converts it from the encoding in which it was saved.
func readText(name string) ([]byte, error) {
	raw, err := readLimited(name, dataFileBytesMax)
	return usertext.PlainText(raw), err
}

func readLimited(name string, limit int64) ([]byte, error) {
	in, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("reading: %w", err)
	}
	defer in.Close() //nolint:errcheck // opened for reading only
	text, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err != nil {
		return nil, fmt.Errorf("reading: %w", err)
	}
	if int64(len(text)) > limit {
		return nil, fmt.Errorf("reading %s: larger than %d MiB", name, limit>>20)
	}
	return text, nil
}
