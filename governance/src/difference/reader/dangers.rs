//! The rules that find dangers in objects and fields. docs/changes.md lists them: change both together.

use super::harmless::is_listed;
use super::model::ChangeAction;
use super::tree::{COMPUTED, Node};
use crate::danger::Danger::{Destroy, Exposure, Privilege, Secret};
use crate::danger::Dangers;

const RBAC_KINDS: &[&str] =
    &["Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding", "PodSecurityPolicy", "SecurityContextConstraints"];
const ROUTE_KINDS: &[&str] = &[
    "Ingress",
    "IngressRoute",
    "IngressRouteTCP",
    "Gateway",
    "Route",
    "HTTPRoute",
    "GRPCRoute",
    "TCPRoute",
    "TLSRoute",
    "UDPRoute",
    "HTTPProxy",
];
const SECRET_KINDS: &[&str] = &["Secret", "SealedSecret", "ExternalSecret"];

/// Parts of the types of Terraform resources. `_` also matches the start and the end of a type.
const PRIVILEGE_TYPES: &[&str] = &[
    "_iam_",
    "_role_",
    "_grant_",
    "_permission_",
    "_permissions_",
    "_membership_",
    "_access_policy_",
    "_access_entry_",
    "_bucket_policy_",
    "_key_policy_",
    "_queue_policy_",
    "_topic_policy_",
    "_repository_policy_",
    "_vault_policy_",
];
const EXPOSURE_TYPES: &[&str] = &[
    "_lb_",
    "_alb_",
    "_elb_",
    "_load_balancer_",
    "_loadbalancer_",
    "_kubernetes_ingress_",
    "_network_policy_",
    "_public_ip_",
    "_eip_",
    "_forwarding_rule_",
    "_public_access_block_",
    "_security_group_rule_",
    "_ingress_rule_",
    "_security_rule_",
    "_firewall_",
    "_network_acl_",
];
const SECRET_TYPES: &[&str] = &["_secret_", "_access_key_", "_service_account_key_", "_password_", "_private_key_"];

/// Keys are compared without case, dashes and underscores.
const SIZE_KEYS: &[&str] = &[
    "replicas",
    "replicacount",
    "maxreplicas",
    "desiredcapacity",
    "desiredcount",
    "desiredsize",
    "nodecount",
    "instancecount",
];
const PRIVILEGE_FLAGS: &[&str] =
    &["privileged", "allowprivilegeescalation", "hostnetwork", "hostpid", "hostipc", "hostprocess"];
const PUBLIC_FLAGS: &[&str] =
    &["publiclyaccessible", "associatepublicipaddress", "assignpublicip", "publicnetworkaccessenabled"];
const HOST_CAPABILITIES: &[&str] = &["SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE", "SYS_MODULE", "DAC_READ_SEARCH"];

/// The traits of an object's kind that decide the dangers of its fields.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ObjectKind {
    /// The dangers of any change to the object, except to its labels.
    pub inherent: Dangers,
    pub is_network_policy: bool,
    /// Whether the object's `data` is known not to be secret.
    pub is_config_map: bool,
    /// Whether the object restricts network access, so that removing it exposes something.
    restricts_network: bool,
    /// Whether the object has `ingress` rules that let traffic in, like a security group.
    is_firewall: bool,
    /// Whether the object is a Service whose ports are reachable from outside of the cluster.
    is_public_service: bool,
    is_terraform: bool,
}

impl ObjectKind {
    pub fn from_kubernetes(kind: &str) -> Self {
        let is_network_policy = kind.ends_with("NetworkPolicy");
        Self {
            inherent: Dangers::when(RBAC_KINDS.contains(&kind), Privilege)
                | Dangers::when(ROUTE_KINDS.contains(&kind), Exposure)
                | Dangers::when(SECRET_KINDS.contains(&kind), Secret),
            is_network_policy,
            is_config_map: kind == "ConfigMap",
            restricts_network: is_network_policy,
            ..Self::default()
        }
    }

    /// Adds what the object's unchanged fields say about it.
    pub fn with_manifest(self, manifest: &Node<'_>) -> Self {
        let service_type = manifest.get("spec").and_then(|spec| spec.text_of("type"));
        Self { is_public_service: matches!(service_type, Some("LoadBalancer" | "NodePort")), ..self }
    }

    pub fn from_terraform(resource_type: &str) -> Self {
        let padded = format!("_{resource_type}_");
        let has = |parts: &[&str]| parts.iter().any(|part| padded.contains(part));
        Self {
            inherent: Dangers::when(has(PRIVILEGE_TYPES), Privilege)
                | Dangers::when(has(EXPOSURE_TYPES) && !has(&["_target_group_"]), Exposure)
                | Dangers::when(has(SECRET_TYPES), Secret),
            restricts_network: has(&["_network_policy_", "_public_access_block_"]),
            is_firewall: has(&["_security_group_"]),
            is_terraform: true,
            ..Self::default()
        }
    }

    /// Returns the dangers of the action itself.
    pub fn action_dangers(self, action: ChangeAction) -> Dangers {
        match action {
            // A removed IAM policy can be one that denies.
            ChangeAction::Destroy => {
                Dangers::from(Destroy)
                    | self.inherent & Privilege.into()
                    | Dangers::when(self.restricts_network, Exposure)
            }
            ChangeAction::Replace => self.inherent | Destroy.into(),
            ChangeAction::Create | ChangeAction::Apply => self.inherent,
            _ => Dangers::NONE,
        }
    }
}

/// The dangers and traits that a field inherits from its parent keys.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Scope {
    /// The dangers of any change below these keys.
    inherent: Dangers,
    /// The dangers of any value that is added or changed below these keys.
    on_set: Dangers,
    pub is_label: bool,
    is_metadata: bool,
    is_traffic_rule: bool,
    is_ingress_rule: bool,
    /// Whether the field belongs to an `ingress` or `egress` rule that is removed as a whole.
    is_removed_rule: bool,
}

/// Removes case, dashes and underscores, so that `hostPath` equals `host_path`.
pub(super) fn normalize_key(key: &str) -> String {
    key.chars().filter(|character| !"-_".contains(*character)).map(|character| character.to_ascii_lowercase()).collect()
}

impl Scope {
    /// Returns the scope below `key`. `normalized` and `parent` are results of [`normalize_key`].
    pub fn below_key(mut self, key: &str, normalized: &str, parent: &str) -> Self {
        match (parent, normalized) {
            (_, "verbs" | "apigroups" | "nonresourceurls" | "resourcenames" | "roleref")
            | ("subjects", "kind" | "name")
            | ("rules", "resources")
            | (_, "assumerolepolicy" | "managedpolicyarns" | "iaminstanceprofile") => self.inherent |= Privilege.into(),
            (_, "hostpath") | ("capabilities", "add") => self.on_set |= Privilege.into(),
            (_, "externalips" | "hostport") => self.on_set |= Exposure.into(),
            (_, "loadbalancersourceranges") => self.inherent |= Exposure.into(),
            (_, "labels" | "tags" | "tagsall") => self.is_label |= self.is_metadata || parent.is_empty(),
            (_, "metadata") => self.is_metadata = true,
            (_, "ingress" | "egress") => {
                self.is_traffic_rule = true;
                self.is_ingress_rule |= normalized == "ingress";
            }
            _ => {}
        }
        let granting_labels = ["/aggregate-to-", "pod-security.kubernetes.io/enforce", "/role-arn", "iam.gke.io/"];
        let scope_annotations = ["load-balancer-internal", "load-balancer-scheme", "load-balancer-type"];
        self.inherent |= Dangers::when(scope_annotations.iter().any(|end| key.ends_with(end)), Exposure);
        let is_iam = matches!(key, "Statement" | "Effect" | "Action" | "NotAction" | "Principal" | "NotPrincipal");
        self.inherent |= Dangers::when(
            is_iam || self.is_metadata && granting_labels.iter().any(|part| key.contains(part)),
            Privilege,
        );
        self
    }

    /// Returns the scope of an item of the list `key`.
    pub fn below_item(mut self, key: &str, is_removed: bool) -> Self {
        self.is_removed_rule |= is_removed && matches!(key, "ingress" | "egress");
        self
    }
}

/// A changed value without children. Its keys are results of [`normalize_key`].
pub(super) struct Leaf<'n> {
    pub key: &'n str,
    pub parent: &'n str,
    pub old: Option<&'n Node<'n>>,
    pub new: Option<&'n Node<'n>>,
}

/// Returns the dangers of a changed field, except for those of a secret value.
pub(super) fn field_dangers(kind: ObjectKind, action: ChangeAction, scope: Scope, leaf: &Leaf<'_>) -> Dangers {
    let Leaf { key, parent, .. } = *leaf;
    let (old, new) = (leaf.old.filter(|node| !node.is_null()), leaf.new.filter(|node| !node.is_null()));
    if old.is_none() && new.is_none() {
        return Dangers::NONE;
    }
    let (old_text, text) = (old.and_then(Node::text).unwrap_or_default(), new.and_then(Node::text).unwrap_or_default());
    // Kubernetes reads YAML 1.1, in which these are booleans too.
    let is_on = |text: &str| is_listed(&["true", "yes", "on", "y"], text);
    let is_off = |text: &str| is_listed(&["false", "no", "off", "n"], text);
    let is_zero = text.replacen("0x", "0", 1).replacen("0o", "0", 1).parse::<f64>() == Ok(0.0);
    let is_update = action == ChangeAction::Update;
    let is_newly_in = |part: &str| text.matches(part).count() > old_text.matches(part).count();

    let is_size = SIZE_KEYS.contains(&key) && parent != "status" || kind.is_terraform && key == "maxsize";
    let is_removed_from_stack = key == "type" && old_text.starts_with("AWS::");
    let destroys = is_zero && is_size && action != ChangeAction::Create || is_removed_from_stack;
    let grants = match key {
        "runasuser" => is_zero,
        "runasnonroot" => is_on(old_text) || is_off(text),
        "allowprivilegeescalation" => is_off(old_text) || is_on(text),
        "serviceaccountname" => is_update || action == ChangeAction::Replace,
        // Many resources compute a default policy when they're created.
        "policy" if kind.is_terraform && parent.is_empty() => is_update || new.is_some() && text != COMPUTED,
        "drop" => parent == "capabilities" && new.is_none(),
        _ => {
            PRIVILEGE_FLAGS.contains(&key) && is_on(text)
                || HOST_CAPABILITIES.contains(&text)
                || is_newly_in("system:masters")
        }
    };
    let exposes = match key {
        "type" | "servicetype" => matches!(text, "LoadBalancer" | "NodePort"),
        "enabled" => parent == "ingress" && is_on(text),
        "port" if kind.is_public_service => is_update && new.is_some(),
        "acl" => text.starts_with("public-"),
        _ => PUBLIC_FLAGS.contains(&key) && is_on(text) || matches!(text, "allUsers" | "allAuthenticatedUsers"),
    };
    let is_open_to_all = is_newly_in("0.0.0.0/0") || is_newly_in("::/0");
    let is_empty_list = new.is_some_and(|node| node.text().is_none() && !node.is_map());
    let opens_policy = kind.is_network_policy
        && !scope.is_metadata
        && !scope.is_removed_rule
        && match is_update {
            true => !(is_empty_list && old.is_none() && matches!(key, "ingress" | "egress")),
            false => scope.is_traffic_rule && !is_empty_list,
        };
    let is_set = new.is_some() && !is_empty_list && !text.is_empty() && text != COMPUTED;
    let opens_rule = is_set && kind.is_firewall && scope.is_ingress_rule && key != "description";
    let is_identity = !is_update && (scope.is_metadata || parent.is_empty() && matches!(key, "apiversion" | "kind"));
    let of_object = if scope.is_label || is_identity { Dangers::NONE } else { kind.inherent };
    of_object
        | scope.inherent
        | if new.is_some() && !is_empty_list { scope.on_set } else { Dangers::NONE }
        | Dangers::when(destroys, Destroy)
        | Dangers::when(grants, Privilege)
        | Dangers::when(exposes || opens_policy || opens_rule || is_open_to_all, Exposure)
}
