# Runs a temporary Kubernetes API server with its controllers, for tests. Sourced after common.sh, tools.sh and postgres.sh.

KUBERNETES_VERSION=1.34.3
HELM_VERSION=4.2.0
KUBERNETES="$CACHE/tools/kubernetes-$KUBERNETES_VERSION-helm-$HELM_VERSION"

# The cluster's folder. It's empty until the cluster starts.
CLUSTER_DIR=

# install_kubernetes: installs the programs from conda-forge, once. Fails without a conda client.
install_kubernetes() {
  [ ! -e "$KUBERNETES/installed" ] || return 0
  rm -rf "$KUBERNETES"
  conda_tool "Kubernetes and Helm" "$KUBERNETES" \
    "kubernetes-server=$KUBERNETES_VERSION" "kubernetes-client=$KUBERNETES_VERSION" "kubernetes-helm=$HELM_VERSION" etcd &&
    touch "$KUBERNETES/installed"
}

# start_cluster FOLDER: starts the cluster below FOLDER.
start_cluster() {
  CLUSTER_DIR="$(mktemp -d "$1/countersign-cluster.XXXXXX")"
  PORT="$(free_port)" ETCD_PORT="$(free_port)" ETCD_PEER_PORT="$(free_port)" CONTROLLERS=1 \
    step "Starting a temporary Kubernetes" "$ROOT/script/lib/start-cluster" "$KUBERNETES/bin" "$CLUSTER_DIR"
}

# in_cluster COMMAND…: runs the command with kubectl and helm set up for the temporary cluster. Their variables could name
# another cluster, so the command gets none of the user's.
in_cluster() {
  env -i PATH="$KUBERNETES/bin:$PATH" HOME="$CLUSTER_DIR" KUBECONFIG="$CLUSTER_DIR/kubeconfig" "$@"
}

# for_cluster COMMAND…: runs a command that uses end2end/support/cluster.ts.
for_cluster() { CLUSTER_DIR="$CLUSTER_DIR" CLUSTER_PROGRAMS="$KUBERNETES/bin" "$@"; }

stop_cluster() {
  [ -n "$CLUSTER_DIR" ] || return 0
  "$ROOT/script/lib/start-cluster" --stop "$CLUSTER_DIR" || true
  rm -rf "$CLUSTER_DIR"
  CLUSTER_DIR=
}
