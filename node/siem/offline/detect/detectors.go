package detect

import (
	"crypto/md5"  //nolint:gosec // only identifies files, because lists of known files use this digest
	"crypto/sha1" //nolint:gosec // as above
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"maps"

	"fengsui/analyze/intel"
	"fengsui/analyze/webattack"
	"fengsui/analyze/yara"
	"fengsui/capture/file"
	"fengsui/gmcrypto"
)

// loadDetectors loads the detectors besides the signature rules: indicators, the web attack detector and YARA rules. It
// also selects the file digests that the rules, the indicators and the outputs need.
func (j *job) loadDetectors() error {
	wanted := maps.Clone(j.opts.digests) // digests needed by filemd5 and similar keywords
	if wanted == nil {
		wanted = map[string]bool{}
	}
	writesFileEvents := j.opts.eve != "" && j.opts.eveTypes.Has("fileinfo") // in Suricata's EVE JSON format
	if writesFileEvents || j.opts.extractDir != "" {
		wanted["md5"] = true
		wanted["sha256"] = true
	}
	if len(j.opts.indicators) > 0 {
		set, err := readIndicators(j.opts.indicators)
		if err != nil {
			return err
		}
		for _, name := range set.Digests() {
			wanted[name] = true
		}
		j.extraDetectors = append(j.extraDetectors, intel.NewDetector(set))
	}
	if j.opts.builtin {
		j.extraDetectors = append(j.extraDetectors, webattack.New(nil)) // nil leaves all its detections enabled
	}
	if len(j.opts.yara) > 0 {
		set, err := readYARA(j.opts.yara)
		if err != nil {
			return err
		}
		j.extraDetectors = append(j.extraDetectors, yara.NewDetector(set))
	}
	for _, d := range []file.Digest{
		{Name: "md5", New: md5.New},
		{Name: "sha1", New: sha1.New},
		{Name: "sha256", New: sha256.New},
		{Name: "sm3", New: newSM3},
	} {
		if wanted[d.Name] {
			j.digests = append(j.digests, d)
		}
	}
	return nil
}

func newSM3() hash.Hash { return gmcrypto.NewSM3() }

// readIndicators reads indicator lists with one indicator per line, the format of `fengsui policy issue indicators`. An
// invalid line is an error that gives its position.
func readIndicators(names []string) (*intel.Set, error) {
	var sets []*intel.Set
	for _, name := range names {
		text, err := readLimited(name, dataFileBytesMax)
		if err != nil {
			return nil, fmt.Errorf("indicators: %w", err)
		}
		set, problems := intel.Parse(name, string(text))
		if len(problems) > 0 {
			return nil, fmt.Errorf("indicators: %w%s", &problems[0], moreProblemsSuffix(len(problems)))
		}
		sets = append(sets, set)
	}
	return intel.Merge(sets...), nil
}

func moreProblemsSuffix(n int) string {
	if n < 2 {
		return ""
	}
	return fmt.Sprintf(" (and %d further lines)", n-1)
}

// readYARA compiles YARA rules. It returns an error in a build without YARA support.
func readYARA(names []string) (*yara.Set, error) {
	var sources []yara.Source
	for _, name := range names {
		text, err := readLimited(name, dataFileBytesMax)
		if err != nil {
			return nil, fmt.Errorf("yara: %w", err)
		}
		sources = append(sources, yara.Source{Name: name, Text: string(text)})
	}
	set, problems, err := yara.Compile(sources)
	switch {
	case errors.Is(err, yara.ErrNotBuilt):
		return nil, fmt.Errorf("--yara: %w", err)
	case err != nil:
		return nil, err
	case len(problems) > 0:
		return nil, fmt.Errorf("yara: %v%s", problems[0], moreProblemsSuffix(len(problems)))
	}
	return set, nil
}
