//! One request to perform one action on one target with one payload.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "requests")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub number: i64,
    pub action: String,
    /// The action's definition when the request was opened, as JSON. `None` for built-in actions, except for access.
    pub action_definition: Option<String>,
    /// The action's category, used by the inbox's type filter.
    pub kind: String,
    /// The rank of the action's risk, where 1 is the highest risk.
    pub risk_rank: i32,
    pub project_id: Option<Uuid>,
    pub environment_id: Option<Uuid>,
    pub cluster_id: Option<Uuid>,
    /// The cluster that the target names, or else the one that hosted its environment when the request was opened.
    pub place_cluster_id: Option<Uuid>,
    /// The targets that the request affects, if it affects more than its own target, as JSON.
    pub touches: String,
    pub target_name: String,
    pub requester_id: Uuid,
    pub token_id: Option<Uuid>,
    pub reason: String,
    /// The payload's digest.
    pub digest: String,
    /// The decision when the request was opened: allowed, pending, blocked or bypassed.
    pub gate: String,
    /// The break-glass session through which the request bypassed approval.
    pub session_id: Option<Uuid>,
    /// The policies that apply to the request, as JSON. Saving a new policy version doesn't change this copy.
    pub matched: String,
    pub state: String,
    /// The full state with its data, as JSON.
    pub state_detail: String,
    pub deadline: Option<DateTimeUtc>,
    pub opened_at: DateTimeUtc,
    /// The id of the earlier request that this one resubmits.
    pub resubmission_of: Option<Uuid>,
    /// The number of that earlier request.
    pub resubmission_number: Option<i64>,
    /// The supersede key, made of the action and the target. A newer request supersedes older ones with the same key.
    #[sea_orm(column_name = "aim")]
    pub supersede_key: Option<String>,
    pub nudged_at: Option<DateTimeUtc>,
    /// The time when the request last returned to pending.
    pub reopened_at: Option<DateTimeUtc>,
    /// The earliest time at which a reminder can be due.
    pub next_reminder_at: Option<DateTimeUtc>,
    /// Increases with each update, to detect concurrent changes.
    pub version: i32,
    /// The owner of the API token, if a CI job opened the request and the job's starter is the requester.
    pub opened_by_id: Option<Uuid>,
    /// The dangers in the payload, as JSON. `None` if an earlier release opened the request.
    pub assessment: Option<String>,
    /// Set if a cluster's gate opened the request, as JSON.
    pub admission: Option<String>,
    /// The planned start and end, the artifact and the tickets, as JSON. `None` if there are none.
    pub options: Option<String>,
    /// The named artifact, or else `content_digest`.
    pub artifact: Option<String>,
    /// The digest without the command, if staging first doesn't compare that.
    pub content_digest: Option<String>,
    /// The tickets, the named artifact and the commit, separated by spaces, for the search.
    #[sea_orm(column_name = "tickets")]
    pub keywords: Option<String>,
    /// The versions in the payload, for the search. They go when the payload is removed.
    pub versions: Option<String>,
    /// The wait of an approved request, as JSON.
    pub wait_state: Option<String>,
    /// The time at which to check whether an approved request begins or stops to wait.
    pub wake_at: Option<DateTimeUtc>,
    /// The basis of the approval. It stays when an approved request ends.
    pub basis: Option<String>,
    /// The approvers' teams and roles when the request was claimed or ended, as JSON. `None` if no policy matched.
    pub quorum_snapshot: Option<String>,
    /// The end of the request's last wait, or its deadline while it waits. `None` if it never waited.
    pub waited_until: Option<DateTimeUtc>,
    /// The time at which someone let the request run without waiting for its turn.
    pub skipped_turn_at: Option<DateTimeUtc>,
    /// The first newer release that succeeded while this one was open.
    pub overtaken_by_id: Option<Uuid>,
    pub overtaken_by_number: Option<i64>,
    /// The URL of the verified pipeline run that opened the request, copied from its origin.
    pub run: Option<String>,
    /// The break-glass session for which the request opened despite a freeze.
    pub awaited_session_id: Option<Uuid>,
    /// The service account's secret that opened the request.
    pub secret_id: Option<Uuid>,
    /// The request that last recorded an outage on this one's target while this one was open.
    pub outage_record_id: Option<Uuid>,
    /// The leg, such as a Terraform stack, if a verified run opened the request. Before 0.7.0, only for own actions.
    pub leg: Option<String>,
    /// A recent poll by the token that opened the request.
    pub polled_at: Option<DateTimeUtc>,
    /// The repository and ref of the verified run. `None` if the request ranks by its opening.
    pub branch: Option<String>,
    pub run_id: Option<i64>,
    /// The number of the first request from a later run, if that had asked before this one.
    pub late_behind: Option<i64>,
    /// The number of its job's earlier success, if the request is a rollback by a re-run.
    pub rolls_back_to: Option<i64>,
    /// Whether the request only records that its run found nothing to change.
    pub is_empty_plan: bool,
    /// The digest by which plans are compared, if the payload is a verified run's plan.
    pub plan_digest: Option<String>,
    /// Whether the request only records a plan that was refused.
    pub is_refused_plan: bool,
    /// The number of the newer request that a plan's last approver confirmed.
    pub confirmed_newer: Option<i64>,
    /// Whether it's a rejected release of a verified job, whose commit no deployment has included yet.
    pub is_remembered_rejection: bool,
    /// Whether another branch has deployed since the rejection, so that only its own branch remembers it.
    pub is_rejection_of_branch: bool,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
