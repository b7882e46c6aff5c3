//! Bulk-inserts many requests for query plan tests and benchmarks.

use chrono::TimeDelta;
use governance::event::EventKind;
use governance::gate::Gate;
use governance::ids::{MemberId, OrganizationId};
use governance::organization::resources::Target;
use governance::policy::PolicyMatch;
use governance::request::State;
use governance::{Action, Timestamp};
use sea_orm::{EntityTrait, Set};
use service::store::entities::{events, pending_policies, request_places, request_policies, requests, reviews};
use service::store::requests::search::risk_rank;
use service::store::{Store, Tx};
use uuid::Uuid;

/// The parameters of a generated request history.
pub struct History<'a> {
    pub organization: OrganizationId,
    pub requesters: &'a [MemberId],
    /// The targets, assigned round-robin.
    pub targets: &'a [Target],
    /// The policies that apply to every second request and to all pending ones. Other requests need no approval.
    pub matched: &'a [PolicyMatch],
    pub count: u32,
    /// Decides whether a request is still pending, given the number of newer requests.
    pub is_pending: fn(u32) -> bool,
    /// The time at which the newest request was opened. Requests are opened in groups of three, ten minutes apart.
    pub until: Timestamp,
}

/// Requests per `INSERT`. PostgreSQL allows 65,535 parameters in a statement.
const INSERT_BATCH_SIZE: usize = 500;

impl History<'_> {
    /// Inserts the requests. Those that needed approval and aren't pending were approved an hour after opening. A
    /// pending request has a review if its index is a multiple of eight.
    pub async fn write(&self, store: &Store) {
        let tx = store.write().await.unwrap();
        let matched = serde_json::to_string(self.matched).unwrap();
        let numbers: Vec<u32> = (0..self.count).collect();
        for chunk in numbers.chunks(INSERT_BATCH_SIZE) {
            let mut rows = RequestBatch::default();
            for number in chunk {
                self.add_request_rows(*number, &matched, &mut rows);
            }
            rows.write(&tx).await;
        }
        tx.commit().await.unwrap();
    }

    fn add_request_rows(&self, number: u32, matched: &str, rows: &mut RequestBatch) {
        let pending = (self.is_pending)(self.count - 1 - number);
        let gated = pending || number.is_multiple_of(2);
        let row = self.request_row(number, gated, pending, matched);
        let (id, opened_at, request_number) =
            (row.id.clone().unwrap(), *row.opened_at.as_ref(), i64::from(number) + 1_000);
        let target = self.target(number);
        let places = [target.project.map(|id| id.0), target.environment.map(|id| id.0), target.cluster.map(|id| id.0)];
        rows.places.extend(places.into_iter().flatten().map(|resource| request_places::ActiveModel {
            request_id: Set(id),
            resource_id: Set(resource),
            number: Set(request_number),
        }));
        rows.requests.push(row);
        if gated {
            rows.policies.extend(self.matched.iter().map(|matched| request_policies::ActiveModel {
                request_id: Set(id),
                policy_id: Set(matched.policy.id.0),
                number: Set(request_number),
            }));
        }
        if pending {
            rows.pending_policies.extend(self.matched.iter().map(|matched| pending_policies::ActiveModel {
                request_id: Set(id),
                policy_id: Set(matched.policy.id.0),
                version: Set(i32::try_from(matched.policy.version).unwrap()),
                organization_id: Set(self.organization.0),
            }));
        } else if gated {
            rows.events.push(self.approval_event_row(number, id, opened_at));
        }
        if gated && (!pending || number.is_multiple_of(8)) {
            rows.reviews.push(reviews::ActiveModel {
                request_id: Set(id),
                member_id: Set(self.requesters[(number as usize + 1) % self.requesters.len()].0),
                verdict: Set("approve".to_owned()),
                comment: Set(String::new()),
                at: Set(opened_at + TimeDelta::hours(1)),
                confirmed: Set(None),
                on_behalf_of: Set(None),
                via: Set(None),
            });
        }
    }

    fn target(&self, number: u32) -> Target {
        self.targets[number as usize % self.targets.len()]
    }

    fn request_row(&self, number: u32, gated: bool, pending: bool, matched: &str) -> requests::ActiveModel {
        let opened_at = self.until - TimeDelta::minutes(10) * i32::try_from((self.count - 1 - number) / 3).unwrap();
        let state = if pending {
            State::Pending { expires_at: self.until + TimeDelta::days(7) }
        } else {
            State::Cancelled { at: opened_at, by: self.requesters[0] }
        };
        let target = self.target(number);
        requests::ActiveModel {
            assessment: Set(None),
            admission: Set(None),
            options: Set(None),
            artifact: Set(None),
            keywords: Set(None),
            versions: Set(None),
            wait_state: Set(None),
            wake_at: Set(None),
            basis: Set(None),
            quorum_snapshot: Set(None),
            waited_until: Set(None),
            skipped_turn_at: Set(None),
            overtaken_by_id: Set(None),
            overtaken_by_number: Set(None),
            run: Set(None),
            id: Set(Uuid::now_v7()),
            organization_id: Set(self.organization.0),
            number: Set(i64::from(number) + 1_000),
            action: Set(Action::ReleaseDeploy.key().to_owned()),
            action_definition: Set(None),
            kind: Set(governance::ActionType::Release.into_str().to_owned()),
            risk_rank: Set(risk_rank(governance::Risk::High)),
            project_id: Set(target.project.map(|id| id.0)),
            environment_id: Set(target.environment.map(|id| id.0)),
            cluster_id: Set(target.cluster.map(|id| id.0)),
            place_cluster_id: Set(None),
            touches: Set("[]".to_owned()),
            target_name: Set("api / production".to_owned()),
            requester_id: Set(self.requesters[number as usize % self.requesters.len()].0),
            token_id: Set(None),
            reason: Set(format!("Fix checkout, part {} of it", number % 97)),
            digest: Set(governance::payloads::payload::digest(None).to_string()),
            session_id: Set(None),
            gate: Set(if gated { Gate::Pending } else { Gate::Allowed }.into_str().to_owned()),
            matched: Set(if gated { matched.to_owned() } else { "[]".to_owned() }),
            state: Set(state.name().into_str().to_owned()),
            state_detail: Set(serde_json::to_string(&state).unwrap()),
            deadline: Set(state.deadline()),
            opened_at: Set(opened_at),
            resubmission_of: Set(None),
            resubmission_number: Set(None),
            supersede_key: Set(None),
            nudged_at: Set(None),
            reopened_at: Set(None),
            next_reminder_at: Set(None),
            version: Set(1),
            opened_by_id: Set(None),
            awaited_session_id: Set(None),
            secret_id: Set(None),
            content_digest: Set(None),
            outage_record_id: Set(None),
            leg: Set(None),
            polled_at: Set(None),
            branch: Set(None),
            run_id: Set(None),
            late_behind: Set(None),
            is_empty_plan: Set(false),
            rolls_back_to: Set(None),
            plan_digest: Set(None),
            is_refused_plan: Set(false),
            confirmed_newer: Set(None),
            is_remembered_rejection: Set(false),
            is_rejection_of_branch: Set(false),
        }
    }

    fn approval_event_row(&self, number: u32, request: Uuid, opened_at: Timestamp) -> events::ActiveModel {
        events::ActiveModel {
            id: Set(Uuid::now_v7()),
            organization_id: Set(self.organization.0),
            sequence: Set(i64::from(number) + 1_000_000),
            at: Set(opened_at + TimeDelta::hours(1)),
            actor_id: Set(None),
            token_id: Set(None),
            kind: Set(EventKind::RequestApproved.key().to_owned()),
            subject: Set("a request".to_owned()),
            request_id: Set(Some(request)),
            session_id: Set(None),
            project_id: Set(None),
            environment_id: Set(None),
            cluster_id: Set(None),
            happening: Set("{}".to_owned()),
            prominent: Set(false),
            // Generated events are never verified, so they need no hash.
            hash: Set(String::new()),
            salt: Set(None),
            erased: Set(None),
        }
    }
}

#[derive(Default)]
struct RequestBatch {
    requests: Vec<requests::ActiveModel>,
    /// The lookup rows that link each request to its project, environment and cluster.
    places: Vec<request_places::ActiveModel>,
    policies: Vec<request_policies::ActiveModel>,
    pending_policies: Vec<pending_policies::ActiveModel>,
    reviews: Vec<reviews::ActiveModel>,
    events: Vec<events::ActiveModel>,
}

impl RequestBatch {
    async fn write(self, tx: &Tx) {
        requests::Entity::insert_many(self.requests).exec_without_returning(&**tx).await.unwrap();
        request_places::Entity::insert_many(self.places).exec_without_returning(&**tx).await.unwrap();
        if !self.policies.is_empty() {
            request_policies::Entity::insert_many(self.policies).exec_without_returning(&**tx).await.unwrap();
        }
        if !self.pending_policies.is_empty() {
            pending_policies::Entity::insert_many(self.pending_policies).exec_without_returning(&**tx).await.unwrap();
        }
        if !self.reviews.is_empty() {
            reviews::Entity::insert_many(self.reviews).exec_without_returning(&**tx).await.unwrap();
        }
        if !self.events.is_empty() {
            events::Entity::insert_many(self.events).exec_without_returning(&**tx).await.unwrap();
        }
    }
}
