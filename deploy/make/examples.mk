# The examples for Compose and Kubernetes.
.PHONY: check-examples
CONTAINER_TOOLS := $(CURDIR)/.cache/container-tools

check-examples: build packers $(CONTAINER_TOOLS)/ready ## deploy/compose and deploy/kubernetes: their validators, and their commands in the unpacked image (root)
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 openssl"
	E2E_CONTAINER_TOOLS=$(CONTAINER_TOOLS)/bin $(ON_MACHINES) -v -run 'ComposeExample|KubernetesExample'

$(CONTAINER_TOOLS)/ready:
	@command -v micromamba >/dev/null || { echo "the validators come from conda-forge: install micromamba"; exit 1; }
	micromamba create -qy -p $(@D) -c conda-forge docker-compose=5 kubernetes-server=1.34 kubernetes-client=1.34 etcd
	touch $@
