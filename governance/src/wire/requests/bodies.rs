//! Request bodies for opening, reviewing, cancelling and claiming requests, and for reporting their results.

use crate::facts::Facts;
use crate::ids::{ClaimId, RequestId};
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use crate::payloads::payload::{BoundInputs, Digest, ExactJson, Payload};
use crate::request::{EmptyNames, Verdict};
use crate::support::fields::{FieldErrors, optional_text};
use crate::support::machine_text::{self, MAX_TEXT_CHARS};
use crate::timing::options::OptionsBody;
use crate::wire::credentials::Credential;
use serde::{Deserialize, Serialize};

/// `POST /requests`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OpenBody {
    #[cfg_attr(feature = "openapi", schema(value_type = crate::organization::action::Action))]
    pub action: String,
    #[serde(default)]
    pub target: TargetBody,
    /// The reason, shown to approvers. It's shortened if it's longer than 10,000 characters.
    #[serde(default, deserialize_with = "machine_text::reason")]
    pub reason: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub payload: Option<PayloadBody>,
    /// The id of an earlier request that this one repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resubmission_of: Option<RequestId>,
    /// With an API token: the member who started the job, who counts as the requester. An email address, an id, or a
    /// name at GitHub or GitLab, such as `github:octocat`. If you list several, separated by commas, the first known
    /// one is used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub triggered_by: Option<String>,
    /// Files, folders and a command line that the approval covers besides the payload. They're included in the digest
    /// that a claim must send.
    #[serde(default, skip_serializing_if = "BoundInputs::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub bound: BoundInputs,
    /// The planned start, up to 30 days ahead: a time such as `2027-01-04T08:00:00+01:00`, or `next-window` for the next
    /// time at which all schedules are open. A time without an offset is local to the organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_before: Option<String>,
    /// The time at which the request expires if it hasn't started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after: Option<String>,
    /// What is released, such as an image's digest or a commit, for policies with `requireSuccessIn`. Defaults to the
    /// request's digest, without `command`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub artifact: Option<String>,
    /// A ticket such as `CHG-1234`, or several separated by commas. Without it, policies look in the reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ticket: Option<String>,
    /// For a deployment by a job with an ID token: the output of `git cat-file --batch` in base64, for the job's commit,
    /// its first parents, and each merge's second parent. At most 200 objects and 512 KiB. Commits that can't be proved
    /// are ignored. An empty text says that the job deploys another commit than its ID token names. They aren't part of
    /// what an idempotency key stands for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commits: Option<String>,
    /// The program and the arguments that you will run. They become `bound.command`, but policies with
    /// `requireSuccessIn` don't compare them. They're ignored if an executor or Countersign runs the request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub command: Vec<String>,
}

impl OpenBody {
    /// Returns what an idempotency key stands for. Jobs that different people started share one request, and a re-run
    /// can have another depth of history. Stored fingerprints hash this JSON, so the fields must keep their order.
    #[must_use]
    pub fn identity(&self) -> Self {
        Self { triggered_by: None, commits: None, ..self.clone() }
    }

    #[must_use]
    pub fn with_options(self, OptionsBody { not_before, not_after, artifact, ticket }: OptionsBody) -> Self {
        Self { not_before, not_after, artifact, ticket, ..self }
    }

    pub fn options(&self) -> OptionsBody {
        let Self { not_before, not_after, artifact, ticket, .. } = self;
        OptionsBody {
            not_before: not_before.clone(),
            not_after: not_after.clone(),
            artifact: artifact.clone(),
            ticket: ticket.clone(),
        }
    }
}

/// A target, identified by ids or by the slugs of its project and cluster and the name of its environment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct TargetBody {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
}

impl TargetBody {
    /// Builds the target from form fields. An empty field means that nothing was chosen.
    pub fn from_form(project: &str, environment: &str, cluster: &str) -> Self {
        let chosen = |text: &str| Some(text.trim().to_owned()).filter(|text| !text.is_empty());
        Self { project: chosen(project), environment: chosen(environment), cluster: chosen(cluster) }
    }

    /// Refuses an empty name, such as from an unset variable, if leaving that part out of the target could evade a
    /// policy or a freeze. `target` is the result of [`Self::resolve`]. Errors are reported on the empty fields.
    pub fn check_empty_names(&self, action: Action, target: &Target, facts: &Facts) -> Result<(), FieldErrors> {
        let is_empty = |name: &Option<String>| name.as_ref().is_some_and(|name| name.trim().is_empty());
        let empty = EmptyNames {
            project: is_empty(&self.project),
            environment: is_empty(&self.environment),
            cluster: is_empty(&self.cluster),
        };
        empty.check(action, target, facts)
    }

    /// Resolves the names to a target, with an error for each part that doesn't exist. Empty strings count as absent.
    pub fn resolve(&self, resources: &Resources) -> Result<Target, FieldErrors> {
        let given =
            |text: &Option<String>| text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
        let mut errors = FieldErrors::default();
        let mut target = Target::default();
        if let Some(text) = given(&self.project) {
            target.project = resources.find_project(&text).map(|project| project.id);
            if target.project.is_none() {
                errors.add("target.project", resources.project_lookup_error(&text));
            }
        }
        if let Some(text) = given(&self.environment) {
            match resources.find_environment_or_path(target.project, &text) {
                Some(environment) => {
                    target.environment = Some(environment.id);
                    target.project = Some(environment.project);
                }
                None if target.project.is_none() && errors.is_empty() && text.contains('/') => {
                    errors.add("target.environment", resources.environment_path_lookup_error(&text));
                }
                None if target.project.is_none() && errors.is_empty() => {
                    errors.add("target.project", t!(requests.project_required));
                }
                // The project is unknown, so its environments can't be looked up.
                None if target.project.is_none() => {}
                None => errors.add("target.environment", resources.environment_lookup_error(target.project, &text)),
            }
        }
        if let Some(text) = given(&self.cluster) {
            target.cluster = resources.find_cluster(&text).map(|cluster| cluster.id);
            if target.cluster.is_none() {
                errors.add("target.cluster", resources.cluster_lookup_error(&text));
            }
        }
        errors.or(target)
    }
}

/// A payload: `json`, or `text` with its `mediaType`. `before` is the current version, in the same format. Each can be
/// up to 5 MiB.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct PayloadBody {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub media_type: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Numbers keep their digits. A key that appears twice in an object is refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<serde_json::Value>))]
    pub json: Option<ExactJson>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<serde_json::Value>))]
    pub before: Option<ExactJson>,
}

/// The maximum size of a payload as it's sent.
pub const MAX_PAYLOAD_BYTES: usize = 5 * 1024 * 1024;

impl PayloadBody {
    /// Validates the format, nesting depth and size, and returns the payload.
    pub fn check(self) -> Result<Payload, FieldErrors> {
        let mut errors = FieldErrors::default();
        let payload = match (self.json, self.text) {
            (Some(_), Some(_)) | (None, None) => {
                return Err(FieldErrors::one("payload", t!(requests.payload_needs_content)));
            }
            (Some(json), None) => {
                if self.media_type.as_deref().is_some_and(|kind| kind != "application/json") {
                    errors.add("payload.mediaType", t!(requests.media_type_not_json));
                }
                if [Some(&json), self.before.as_ref()].into_iter().flatten().any(|value| value.depth() > MAX_JSON_DEPTH)
                {
                    errors.add("payload.json", t!(payloads.too_deep, max = MAX_JSON_DEPTH));
                }
                Payload::Json { json, before: self.before }
            }
            (None, Some(text)) => {
                let media_type = self.media_type.unwrap_or_else(|| "text/plain".to_owned());
                if !is_media_type(&media_type) {
                    errors.add("payload.mediaType", t!(requests.media_type_invalid));
                }
                let before = self.before.map(|before| before.read::<Option<String>>()).transpose();
                let before = before.unwrap_or_else(|_| {
                    errors.add("payload.before", t!(requests.before_not_text));
                    None
                });
                let before = before.flatten();
                Payload::Text { media_type, text, before }
            }
        };
        let (size, size_before) = payload.sizes();
        for (field, size) in [("payload", size), ("payload.before", size_before)] {
            if size > MAX_PAYLOAD_BYTES {
                errors.add(field, t!(requests.payload_too_large, max = MAX_PAYLOAD_BYTES / 1024 / 1024));
            }
        }
        errors.or(payload)
    }
}

/// The maximum nesting of a JSON payload. Leaves room for the one or two levels that wrap a stored payload when it's
/// read back.
const MAX_JSON_DEPTH: usize = 64;

fn is_media_type(text: &str) -> bool {
    let part = |part: &str| {
        !part.is_empty()
            && part.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '+' | '.' | '_' | ';' | '=' | ' '))
    };
    text.len() <= 200 && text.split_once('/').is_some_and(|(kind, subtype)| part(kind) && part(subtype))
}

/// Trims a reason or comment, and checks its length.
pub fn check_text(field: &str, text: &str) -> Result<String, FieldErrors> {
    let mut errors = FieldErrors::default();
    let text = optional_text(&mut errors, field, text, MAX_TEXT_CHARS);
    errors.or(text)
}

/// `POST /requests/{id}/reviews`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReviewBody {
    pub verdict: Verdict,
    #[serde(default)]
    pub comment: String,
    /// To approve a superseded request, the number of the newer request that supersedes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub superseded_by: Option<u64>,
    /// The member in whose name you decide, by id, email address or name: yourself, or a member whose delegate you are.
    /// Defaults to yourself, unless the request can only use the approval of a member you're a delegate for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_behalf_of: Option<String>,
}

impl ReviewBody {
    pub fn new(verdict: Verdict, comment: impl Into<String>) -> Self {
        Self { verdict, comment: comment.into(), superseded_by: None, on_behalf_of: None }
    }
}

/// `POST /requests/{id}/comments`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewCommentBody {
    #[serde(default)]
    pub comment: String,
    /// Marks the comment as a request for changes. Only approvers can do this, and only while the request is pending.
    /// The request stays pending.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changes_requested: bool,
}

/// `POST /requests/{id}/cancellation`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CommentBody {
    #[serde(default)]
    pub comment: String,
}

/// `POST /requests/{id}/claim`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimBody {
    pub payload_digest: Digest,
    /// Allows the claim even if a newer request for the same action and target has already run. Otherwise, such a claim
    /// is refused as `newer-released`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_older: bool,
    /// Up to 5 audiences of at most 255 characters, such as `sts.amazonaws.com`. The claim returns a token for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audiences: Vec<String>,
}

impl ClaimBody {
    pub const fn new(payload_digest: Digest) -> Self {
        Self { payload_digest, allow_older: false, audiences: Vec::new() }
    }
}

/// The response to a successful claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ClaimView {
    pub claim_id: ClaimId,
    /// One for each of the `audiences`. A repeated claim has none once the run has ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub credentials: Vec<Credential>,
}

/// The outcome of an execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum ResultStatus {
    Succeeded,
    Failed,
}

/// `POST /requests/{id}/result`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ResultBody {
    pub claim_id: ClaimId,
    pub status: ResultStatus,
    /// Details, such as the end of a log. If it's longer than 10,000 characters, the middle is left out.
    #[serde(default, deserialize_with = "machine_text::result")]
    pub detail: String,
}
