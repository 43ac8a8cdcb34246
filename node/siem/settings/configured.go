package settings

import "fengsui/node/config"

// ListConfigured returns the sources and inputs that the configuration file and the stored settings name, as
// "source NAME" and "input NAME". It needs no running node.
func ListConfigured(file *config.Config) ([]string, error) {
	stored, err := readStored(file.Data)
	if err != nil {
		return nil, err
	}
	var labels []string
	for _, source := range file.Capture {
		labels = append(labels, kindSource+" "+source.Name)
	}
	for _, source := range stored.Sources {
		labels = append(labels, kindSource+" "+source.Name)
	}
	for _, input := range file.Inputs {
		labels = append(labels, kindInput+" "+input.Name)
	}
	for _, input := range stored.Inputs {
		labels = append(labels, kindInput+" "+input.Name)
	}
	return labels, nil
}
