//! Writes the ValidatingWebhookConfiguration that makes a cluster ask its gate.

use crate::argocd::{FIELD_MANAGER, REMOTE_USER, TRACKING_ID};
use crate::routine::IS_ROUTINE;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use governance::gate::is_guarded;
use governance::ids::ClusterId;
use governance::organization::resources::{ClusterGateMode, ClusterGateSettings};
use governance::{Digest, Facts, FieldErrors};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;
use serde_json::{Value, json};
use url::Url;

/// The path of all gates, below the server's URL. A key and a revision follow.
pub const PATH: &str = "/api/admission";

const TIMEOUT_SECONDS: u8 = 10;
/// A gate that has nothing to deny must not use up a caller's own time limit if it hangs.
const SHORT_TIMEOUT_SECONDS: u8 = 2;

const MAX_CERTIFICATE_BYTES: usize = 256 << 10;

/// The same resources as `classify` exempts. They're frequent, and must work while Countersign is down.
const IS_CHANGE: &str = "!(request.resource.group in ['authentication.k8s.io', 'authorization.k8s.io']) \
    && !(request.resource.group + '/' + request.resource.resource \
    in ['/events', 'events.k8s.io/events', 'coordination.k8s.io/leases'])";

const CHANGES_OPERATION: &str = "has(object.operation) \
    ? (oldObject == null || !has(oldObject.operation) || object.operation != oldObject.operation) \
    : (oldObject != null && has(oldObject.operation))";

const HEALS: &str = "has(object.operation.sync) && has(object.operation.sync.autoHealAttemptsCount)";

/// After a dry run of a new commit, the controller takes that commit for synced, and heals towards it.
const REPEATS_LAST_SYNC: &str = "oldObject != null && size(oldObject.?status.?history.orValue([])) > 0 \
    && [oldObject.status.history[size(oldObject.status.history) - 1]].all(last, \
    last.?revision == object.operation.sync.?revision && last.?revisions == object.operation.sync.?revisions \
    && (has(object.spec.sources) ? last.?sources == object.spec.?sources : last.?source == object.spec.?source))";

/// After a commit that changed none of its objects, Argo CD heals an Application with an ordinary sync. The conditions are
/// those of `argocd::uncompared_parts`.
const RESTORES: &str = "oldObject != null && oldObject.?status.?sync.?status == optional.of('Synced') \
    && oldObject.status.sync.?revision == object.operation.?sync.?revision \
    && oldObject.status.sync.?revisions == object.operation.?sync.?revisions \
    && size(oldObject.status.?history.orValue([])) > 0 \
    && 'RespectIgnoreDifferences=true' in object.operation.?sync.?syncOptions.orValue([]) \
    && size(object.spec.?ignoreDifferences.orValue([])) == 0 \
    && !(object.operation.?sync.?prune.orValue(false) && oldObject.status.?resources.orValue([]) \
    .exists(one, one.?requiresPruning.orValue(false) && !one.?hook.orValue(false))) \
    && (object.operation.?sync.?autoHealAttemptsCount.orValue(0) > 0 \
    || !(oldObject.status.?resources.orValue([]).exists(one, one.?hook.orValue(false)) \
    || oldObject.status.?operationState.?syncResult.?resources.orValue([]).exists(one, has(one.hookType)))) \
    && [has(object.spec.sources) ? 'sources' : 'source', 'destination', 'ignoreDifferences'].all(key, \
    oldObject.status.sync.?comparedTo[?key] == object.spec[?key])";

/// An Application reaches other namespaces and clusters.
const IS_APPLICATION: &str = "request.resource.group == 'argoproj.io' && request.resource.resource == 'applications'";

/// A CRD takes its custom resources with it, in every namespace.
const DELETES_DEFINITION: &str = "request.operation == 'DELETE' && request.resource.group == 'apiextensions.k8s.io'";

/// Helm's last updates of a release's Secrets. If they fail, the release stays pending and blocks the next one.
const ENDS_RELEASE: &str = "request.operation == 'UPDATE' && request.resource.group == '' \
    && request.resource.resource == 'secrets' && request.name.startsWith('sh.helm.release.v1.') \
    && (oldObject.metadata.?labels.?status.orValue('').startsWith('pending-') \
    ? object.metadata.?labels.?status.orValue('') in ['deployed', 'failed'] \
    : oldObject.metadata.?labels.?status.orValue('') in ['deployed', 'failed'] \
    && object.metadata.?labels.?status.orValue('') == 'superseded')";

/// The length of the part of a revision that stands for the settings. The rest stands for the guarded namespaces.
const SETTINGS_REVISION_CHARS: usize = 8;

/// The place at which a cluster's API server reaches Countersign.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    url: String,
    ca_certificate: String,
}

impl Endpoint {
    /// Validates the URL, and the optional PEM certificates of its authority.
    pub fn new(url: &str, ca_certificate: &str) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        let is_plain = |url: &Url| {
            url.username().is_empty() && url.password().is_none() && url.query().is_none() && url.fragment().is_none()
        };
        let parsed = Url::parse(url.trim()).ok().filter(|url| url.scheme() == "https" && is_plain(url));
        if parsed.is_none() {
            errors.add("gateUrl", t!(configuration.url_invalid));
        }
        let pem = ca_certificate.trim().trim_start_matches('\u{feff}').replace("\r\n", "\n");
        if pem.contains("PRIVATE KEY") {
            errors.add("caCertificate", t!(configuration.certificate_has_key));
        } else if !pem.is_empty() && (pem.len() > MAX_CERTIFICATE_BYTES || !has_certificates(&pem)) {
            errors.add("caCertificate", t!(configuration.certificate_invalid));
        }
        let url =
            parsed.map(|url| url.as_str().trim_end_matches('/').trim_end_matches(PATH).to_owned()).unwrap_or_default();
        errors.or(Self { url, ca_certificate: pem })
    }
}

/// Whether the text has a certificate, and each is complete.
fn has_certificates(pem: &str) -> bool {
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    certificates.is_ok_and(|all| !all.is_empty() && all.iter().all(|bytes| bytes.starts_with(&[0x30])))
}

/// The webhooks for a gate's settings, and for what is protected in its cluster.
#[derive(Clone, Debug)]
pub struct Configuration<'a> {
    settings: &'a ClusterGateSettings,
    /// A CEL expression for the calls that fail closed. `None` if all webhooks of the gate fail in the same way.
    is_guarded: Option<String>,
}

/// The reason why a cluster must be connected again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outdated {
    /// The settings or the key have changed.
    Settings,
    /// Other namespaces are protected now, so an outage would stop the wrong changes.
    Guarded,
}

impl<'a> Configuration<'a> {
    pub fn new(settings: &'a ClusterGateSettings, cluster: ClusterId, facts: &Facts) -> Self {
        let describe = || {
            let has_guarded = facts.resources.gate_targets(cluster).iter().any(|target| is_guarded(facts, target));
            let is_guarded = |namespace: &str| is_guarded(facts, &facts.resources.namespace_target(cluster, namespace));
            let elsewhere = is_guarded("");
            let others = Vec::from_iter(settings.namespaces.keys().filter(|name| is_guarded(name) != elsewhere));
            let negation = if elsewhere { "!" } else { "" };
            let definitions =
                if has_guarded && !elsewhere { format!("({DELETES_DEFINITION}) || ") } else { String::new() };
            format!(
                "({IS_APPLICATION}) || {definitions}{negation}(has(request.namespace) && request.namespace in {})",
                json!(others)
            )
        };
        Self {
            settings,
            is_guarded: (settings.has_tolerances && settings.mode == ClusterGateMode::Enforce).then(describe),
        }
    }

    /// Returns a short hash of all that the configuration takes from Countersign. The cluster sends it with each call,
    /// so the gate can tell when the configuration is outdated.
    pub fn revision(&self, key: &str) -> String {
        let short = |value: Value| {
            let digest = Digest::compute(value.to_string()).to_string();
            digest[digest.len() - SETTINGS_REVISION_CHARS..].to_owned()
        };
        let anywhere = self.is_guarded.as_ref().map(|_| "true");
        let settings = short(json!([webhooks(self.settings, anywhere), self.settings.require_token, key]));
        settings + &self.is_guarded.as_ref().map(|guarded| short(json!(guarded))).unwrap_or_default()
    }

    /// Says whether a call with this revision came through another configuration.
    pub fn compare(&self, key: &str, revision: &str) -> Option<Outdated> {
        let own = self.revision(key);
        let has_settings = revision.starts_with(&own[..SETTINGS_REVISION_CHARS]);
        (revision != own).then_some(if has_settings { Outdated::Guarded } else { Outdated::Settings })
    }

    /// Returns the configuration as YAML. `url_key` is the part of the URL that identifies the gate.
    pub fn to_yaml(&self, endpoint: &Endpoint, key: &str, url_key: &str) -> String {
        let mut client = json!({ "url": format!("{}{PATH}/{url_key}/{}", endpoint.url, self.revision(key)) });
        if !endpoint.ca_certificate.is_empty() {
            client["caBundle"] = STANDARD.encode(format!("{}\n", endpoint.ca_certificate)).into();
        }
        let mut webhooks = webhooks(self.settings, self.is_guarded.as_deref());
        for webhook in &mut webhooks {
            webhook["clientConfig"] = client.clone();
        }
        let mut configuration = json!({
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingWebhookConfiguration",
            "metadata": { "name": "countersign" },
            "webhooks": webhooks,
        });
        configuration.sort_all_objects();
        governance::support::yaml::write(&configuration)
    }
}

/// The API server's reaction if the gate doesn't answer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    Deny,
    /// Lets the change pass after the whole time-out, so that a slow answer still counts.
    Pass,
    PassSoon,
}

fn webhooks(settings: &ClusterGateSettings, is_guarded: Option<&str>) -> Vec<Value> {
    let is_trusted = format!(
        "{} || (has(request.userInfo.groups) && request.userInfo.groups.exists(name, {}))",
        is_listed("request.userInfo.username", settings.all_trusted_users()),
        is_listed("name", settings.all_trusted_groups()),
    );
    let is_controller =
        format!("request.userInfo.username == {}", json!(settings.argocd_account("argocd-application-controller")));
    let (has_argocd, has_tolerances) = (!settings.argocd_namespace.is_empty(), settings.has_tolerances);
    let mut untrusted = vec![("not-trusted", format!("!({is_trusted})")), ("is-change", IS_CHANGE.to_owned())];
    if settings.sees_hooks() {
        let (is_hook, was_hook) = (is_hook("object"), is_hook("oldObject"));
        let is_argocd = format!(
            "{is_controller} || request.userInfo.username == '{REMOTE_USER}' \
            || dyn(request).?options.?fieldManager.orValue('') == '{FIELD_MANAGER}' \
            || object.metadata.annotations[?'{TRACKING_ID}'].orValue('').contains('/' + request.kind.kind + ':')"
        );
        untrusted[0].1 = format!("!({is_trusted}) || ({is_hook} && !{was_hook} && ({is_argocd}))");
    }
    untrusted.extend(has_tolerances.then(|| ("not-routine", format!("!({IS_ROUTINE})"))));
    // `*` alone would miss scale, exec and tokens.
    let everything = json!({ "apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*/*"], "operations": ["*"] });
    let for_untrusted = |name, condition: Option<String>, failure| {
        let conditions = Vec::from_iter(untrusted.iter().cloned().chain(condition.map(|condition| (name, condition))));
        webhook(name, &everything, &conditions, failure, settings)
    };
    let mut webhooks = match is_guarded {
        None => vec![for_untrusted("changes", None, Failure::Deny)],
        Some(is_guarded) => vec![
            for_untrusted("changes", Some(format!("({is_guarded}) && !({ENDS_RELEASE})")), Failure::Deny),
            for_untrusted("release-ends", Some(format!("({is_guarded}) && {ENDS_RELEASE}")), Failure::Pass),
            for_untrusted("unprotected", Some(format!("!({is_guarded})")), Failure::PassSoon),
        ],
    };
    if has_argocd {
        // The controller's other writes are trusted, but it starts automatic syncs and reports the end of all.
        let applications = json!({
            "apiGroups": ["argoproj.io"],
            "apiVersions": ["*"],
            "resources": ["applications"],
            "operations": ["CREATE", "UPDATE"],
        });
        let heals =
            if has_tolerances { format!("({HEALS} && {REPEATS_LAST_SYNC}) || ({RESTORES})") } else { HEALS.to_owned() };
        let is_upkeep = format!("{is_controller} && (!has(object.operation) || ({heals}))");
        let conditions = |name, expression: String| {
            [("trusted", is_trusted.clone()), ("changes-operation", CHANGES_OPERATION.to_owned()), (name, expression)]
        };
        let syncs = conditions("not-upkeep", format!("!({is_upkeep})"));
        webhooks.push(webhook("syncs", &applications, &syncs, Failure::Deny, settings));
        // Ending a sync and self-healing must work while Countersign is down.
        webhooks.push(webhook("upkeep", &applications, &conditions("upkeep", is_upkeep), Failure::Pass, settings));
    }
    webhooks
}

/// Returns a CEL expression that tests whether an object is a hook of Argo CD.
fn is_hook(object: &str) -> String {
    let annotations = format!("{object}.?metadata.?annotations.orValue({{}})");
    format!("({object} != null && ['argocd.argoproj.io/hook', 'helm.sh/hook'].exists(key, key in {annotations}))")
}

/// Returns a CEL expression that tests whether `subject` is one of the names, or matches one of the patterns.
fn is_listed(subject: &str, entries: Vec<String>) -> String {
    let (patterns, names): (Vec<_>, Vec<_>) = entries.into_iter().partition(|entry| entry.contains('*'));
    // Strings and lists in JSON are the same in CEL.
    let is_named = format!("{subject} in {}", json!(names));
    if patterns.is_empty() {
        return is_named;
    }
    let to_regex = |letter: char| match letter {
        '*' => ".*".to_owned(),
        _ if letter.is_ascii_punctuation() => format!("\\{letter}"),
        _ => letter.to_string(),
    };
    let alternatives: Vec<String> = patterns.iter().map(|pattern| pattern.chars().map(to_regex).collect()).collect();
    format!("{is_named} || {subject}.matches({})", json!(format!("(?s)^(?:{})$", alternatives.join("|"))))
}

fn webhook(
    name: &str,
    rule: &Value,
    conditions: &[(&str, String)],
    failure: Failure,
    settings: &ClusterGateSettings,
) -> Value {
    let failure = if settings.mode == ClusterGateMode::Enforce { failure } else { Failure::PassSoon };
    let conditions = conditions.iter().map(|(name, expression)| json!({ "name": name, "expression": expression }));
    let exempt =
        json!({ "key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": settings.exempt_namespaces });
    json!({
        "name": format!("{name}.gate.countersign"),
        "admissionReviewVersions": ["v1"],
        "failurePolicy": if failure == Failure::Deny { "Fail" } else { "Ignore" },
        "sideEffects": "NoneOnDryRun",
        "timeoutSeconds": if failure == Failure::PassSoon { SHORT_TIMEOUT_SECONDS } else { TIMEOUT_SECONDS },
        "rules": [rule],
        "matchConditions": Vec::from_iter(conditions),
        "namespaceSelector": { "matchExpressions": Vec::from_iter((!settings.exempt_namespaces.is_empty()).then_some(exempt)) },
    })
}
