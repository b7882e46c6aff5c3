//! Bulk-inserts a long audit log for query plan tests and benchmarks.
#![allow(dead_code, reason = "each test binary uses a part")]

use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::{EventDetail, EventKind};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::resources::Target;
use governance::request::{Basis, Verdict};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, QueryFilter, Set};
use serde_json::json;
use service::store::entities::{events, organizations};
use service::store::{Store, Tx};
use uuid::Uuid;

/// The parameters of a generated audit log. Logs of different lengths have the same newest events.
pub struct Timeline<'a> {
    pub organization: OrganizationId,
    /// The actors, assigned round-robin. The first one acts only three times, all within the newest 10,000 events.
    pub actors: &'a [MemberId],
    /// The targets, assigned round-robin to each request's events.
    pub places: &'a [Target],
    pub count: i64,
    /// The time of the newest event. Events are one minute apart.
    pub until: Timestamp,
}

/// The sequence number of the first generated event. Existing events have lower numbers.
pub const FIRST_SEQUENCE: i64 = 1_001;

const EVENTS_PER_REQUEST: i64 = 5;

const EVENTS_PER_SESSION: i64 = 20;
const EVENTS_BETWEEN_SESSION_STARTS: i64 = 2_000;

/// Rows per `INSERT`. PostgreSQL allows 65,535 parameters in a statement.
const INSERT_BATCH_SIZE: usize = 1_000;

/// An event kind that occurs only three times, all within the newest 10,000 events.
pub const RARE_EVENT_KIND: EventKind = EventKind::OrganizationChanged;

impl Timeline<'_> {
    /// Inserts the events and updates the planner statistics.
    pub async fn write(&self, store: &Store) {
        let tx = store.write().await.unwrap();
        let newer: Vec<i64> = (0..self.count).rev().collect();
        for chunk in newer.chunks(INSERT_BATCH_SIZE) {
            let rows = chunk.iter().map(|newer| self.event_row(*newer));
            events::Entity::insert_many(rows).exec_without_returning(&*tx).await.unwrap();
        }
        let last = organizations::Column::EventSequence;
        organizations::Entity::update_many()
            .col_expr(last, Expr::value(FIRST_SEQUENCE + self.count - 1))
            .filter(organizations::Column::Id.eq(self.organization.0))
            .exec(&*tx)
            .await
            .unwrap();
        analyze(&tx).await;
        tx.commit().await.unwrap();
    }

    /// Returns the request id of the event that has `newer_count` newer events.
    pub fn request_id(newer_count: i64) -> Uuid {
        Uuid::from_u128(0x1_0000_0000 + u128::try_from(newer_count / EVENTS_PER_REQUEST).unwrap())
    }

    /// Returns the break-glass session id, if any, of the event that has `newer_count` newer events.
    pub fn session_id(newer_count: i64) -> Option<Uuid> {
        (newer_count % EVENTS_BETWEEN_SESSION_STARTS < EVENTS_PER_SESSION).then(|| {
            Uuid::from_u128(0x2_0000_0000 + u128::try_from(newer_count / EVENTS_BETWEEN_SESSION_STARTS).unwrap())
        })
    }

    fn event_row(&self, newer_count: i64) -> events::ActiveModel {
        let rare = [100, 5_000, 9_900].contains(&newer_count);
        let turn = usize::try_from(newer_count).unwrap();
        let actor = if rare { self.actors[0] } else { self.actors[1 + turn % (self.actors.len() - 1)] };
        let (place, detail) = match organization_wide_event(newer_count) {
            Some(detail) => (Target::ORGANIZATION, detail),
            None => (self.places[turn / 5 % self.places.len()], sample_event(newer_count)),
        };
        let detail = if rare { EventDetail::OrganizationChanged { change: "rare".into() } } else { detail };
        let session = Self::session_id(newer_count);
        events::ActiveModel {
            id: Set(Uuid::now_v7()),
            organization_id: Set(self.organization.0),
            sequence: Set(FIRST_SEQUENCE + self.count - 1 - newer_count),
            at: Set(self.until - TimeDelta::minutes(newer_count)),
            actor_id: Set(Some(actor.0)),
            token_id: Set(None),
            kind: Set(detail.kind().key().to_owned()),
            subject: Set(format!("#{} release.deploy to api / production", newer_count / EVENTS_PER_REQUEST)),
            request_id: Set(Some(Self::request_id(newer_count))),
            session_id: Set(session),
            project_id: Set(place.project.map(|id| id.0)),
            environment_id: Set(place.environment.map(|id| id.0)),
            cluster_id: Set(place.cluster.map(|id| id.0)),
            happening: Set(serde_json::to_string(&detail).unwrap()),
            prominent: Set(session.is_some()),
            hash: Set(String::new()),
            salt: Set(None),
            erased: Set(None),
        }
    }
}

/// Returns the events that every target's log has, although they name none: a session's start and end, and a binding's change.
fn organization_wide_event(newer_count: i64) -> Option<EventDetail> {
    let (kind, detail) = match newer_count % EVENTS_BETWEEN_SESSION_STARTS {
        1 => ("break_glass.expired", json!({ "seconds": 1_200 })),
        19 => {
            let (actions, until) = (["release.deploy"], governance::samples::noon());
            let scope = "the organization";
            (
                "break_glass.started",
                json!({ "reason": "Outage", "actions": actions, "scope": scope, "tokens": 0, "until": until, "number": 1 }),
            )
        }
        1_001 => ("binding.changed", json!({ "place": "the organization", "mode": "enforce" })),
        _ => return None,
    };
    Some(serde_json::from_value(json!({ "kind": kind, "detail": detail })).unwrap())
}

fn sample_event(newer_count: i64) -> EventDetail {
    match newer_count % 6 {
        0 => EventDetail::RequestCommented {
            comment: format!("Part {} of it", newer_count % 97),
            changes_requested: false,
        },
        1 | 2 => EventDetail::RequestReviewed {
            verdict: Verdict::Approve,
            comment: "Looks right".into(),
            on_behalf_of: None,
            confirmed: None,
            via: None,
        },
        3 => EventDetail::RequestApproved { basis: Basis::Quorum },
        4 => EventDetail::RequestSucceeded { detail: "rolled out".into(), executor: None },
        _ => EventDetail::RequestExpired { approved: false, session_over: false },
    }
}

/// Updates PostgreSQL's planner statistics, as autovacuum eventually would.
async fn analyze(tx: &Tx) {
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE").await.unwrap();
    }
}
