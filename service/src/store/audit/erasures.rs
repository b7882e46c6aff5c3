//! Erases a person's data.
//!
//! Account data is erased immediately. The audit log can be long, so it's scanned in batches, each in its own
//! transaction. Until the scan is finished, the erasure's row holds the names and addresses to search for.
//!
//! No other module updates rows of `events`, and the database rejects any other kind of update.

use crate::store::audit;
use crate::store::database::json;
use crate::store::entities::{
    account_links, account_mails, break_glass_sessions, delegations, environments, erasures as rows, events, factors,
    invitations, known_browsers, logins, mails, members, muted_notifications, organizations, pipeline_sessions,
    provider_links, quiet_hours, recovery_codes, requests, reviews, tokens, unmailed_notifications,
};
use crate::store::identity::logins::Login;
use crate::store::identity::{code_host_ids, scim, sessions};
use crate::store::organization::facts::snapshot;
use crate::store::outgoing::{deliveries, slack};
use crate::store::{Tx, cluster_gates};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Seal, SigningKey};
use governance::delivery::pipelines::VerifiedJob;
use governance::event::{EventDetail, EventKind};
use governance::ids::{EventId, LoginId, MemberId, OrganizationId};
use governance::organization::people::{Member, Roster};
use governance::reporting::erasure::{ERASED_TEXT, Person};
use governance::request::State;
use governance::support::names;
use sea_orm::sea_query::{CaseStatement, Expr, ExprTrait, LockType, Query};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, FromQueryResult, IntoActiveModel,
    PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
};
use serde_json::Value;
use std::collections::BTreeSet;
use uuid::Uuid;

/// The number of events per batch.
const SCAN_BATCH_SIZE: i64 = 1_000;

/// The tables and columns that refer to events by id.
const EVENT_ID_REFERENCES: [(&str, &str); 7] = [
    ("alerts", "event_id"),
    ("deliveries", "event_id"),
    ("late_notifications", "event_id"),
    ("mails", "event_id"),
    ("notifications", "event_id"),
    ("notifications", "handled_by"),
    ("slack_messages", "event_id"),
];

/// An unfinished erasure: the audit log can still contain the person's data.
#[derive(Clone, Debug)]
pub struct OpenErasure {
    pub organization: OrganizationId,
    pub person: Person,
    /// The sequence of the last event scanned.
    scanned_through: i64,
}

/// The result of scanning one batch of the audit log.
#[derive(Clone, Debug)]
pub struct ErasureScanResult {
    /// The ids of the events that contain the person's data.
    events: Vec<Uuid>,
    /// The sequence of the last event scanned.
    scanned_through: i64,
    /// Whether the scan reached the newest event.
    pub is_complete: bool,
}

/// Whether a member's personal data was erased.
pub async fn is_erased(tx: &Tx, member: MemberId) -> Result<bool, Error> {
    Ok(rows::Entity::find().filter(rows::Column::MemberId.eq(member.0)).count(&**tx).await? > 0)
}

/// Replaces the reasons, comments and results that a member wrote.
pub async fn erase_texts(tx: &Tx, member: MemberId) -> Result<(), Error> {
    use break_glass_sessions::{Column as S, Entity as Sessions};
    let erased = || Expr::value(ERASED_TEXT);
    requests::Entity::update_many()
        .col_expr(requests::Column::Reason, erased())
        .filter(requests::Column::RequesterId.eq(member.0))
        .filter(requests::Column::Reason.ne(""))
        .exec(&**tx)
        .await?;
    erase_results(tx, member).await?;
    reviews::Entity::update_many()
        .col_expr(reviews::Column::Comment, erased())
        .filter(reviews::Column::MemberId.eq(member.0))
        .filter(reviews::Column::Comment.ne(""))
        .exec(&**tx)
        .await?;
    environments::Entity::update_many()
        .col_expr(environments::Column::FreezeReason, erased())
        .filter(environments::Column::FrozenBy.eq(member.0))
        .exec(&**tx)
        .await?;
    for (text, by) in [(S::Reason, S::HolderId), (S::RevokedBecause, S::RevokedBy), (S::Account, S::ReviewedBy)] {
        Sessions::update_many()
            .col_expr(text, erased())
            .filter(by.eq(member.0))
            .filter(text.ne(""))
            .exec(&**tx)
            .await?;
    }
    Ok(())
}

/// Replaces the result messages that a member reported. The messages are stored in each request's state, but only the
/// audit log says who reported them.
async fn erase_results(tx: &Tx, member: MemberId) -> Result<(), Error> {
    let reported = events::Entity::find()
        .select_only()
        .column(events::Column::RequestId)
        .filter(events::Column::ActorId.eq(member.0))
        .filter(events::Column::Kind.is_in([EventKind::RequestSucceeded.key(), EventKind::RequestFailed.key()]));
    let states = requests::Entity::find().select_only().columns([requests::Column::Id, requests::Column::StateDetail]);
    let states = states.filter(requests::Column::Id.in_subquery(reported.into_query()));
    for (id, state) in states.into_tuple::<(Uuid, String)>().all(&**tx).await? {
        let mut state: State = json::deserialize(&state)?;
        if let State::Succeeded { detail, .. } | State::Failed { detail, .. } = &mut state
            && !detail.is_empty()
        {
            ERASED_TEXT.clone_into(detail);
            let erased = requests::Entity::update_many()
                .col_expr(requests::Column::StateDetail, json::serialize(&state)?.into());
            erased.filter(requests::Column::Id.eq(id)).exec(&**tx).await?;
        }
    }
    Ok(())
}

/// Starts an erasure: anonymizes the member, erases their account data, and inserts the row for the scan of the log.
/// The organization must be locked.
pub async fn begin(
    tx: &Tx,
    organization: OrganizationId,
    member: &Member,
    roster: &Roster,
    includes_texts: bool,
    now: Timestamp,
) -> Result<Person, Error> {
    let mut person = Person {
        member: member.id,
        number: next_erasure_number(tx, organization).await?,
        names: vec![member.name.clone()],
        emails: vec![member.email.clone()],
        accounts: BTreeSet::new(),
        others: Vec::new(),
        texts: includes_texts,
    };
    for (actor, change) in load_member_changes(tx, organization).await? {
        person.collect_former_name(&change);
        if actor == Some(member.id.0) {
            person.collect_former_identities(&change);
        } else if actor.is_none() {
            person.collect_former_email(&change);
        }
    }
    let others = roster.members().filter(|other| other.id != member.id).map(|other| &other.name);
    let others = others.chain(roster.service_accounts().map(|account| &account.name));
    let similar = |other: &&String| person.names.iter().any(|name| names::key(other).contains(&names::key(name)));
    person.others = others.filter(similar).cloned().collect();
    erase_login(tx, member.id, now).await?;
    members::Entity::update_many()
        .col_expr(members::Column::Name, Expr::value(person.alias()))
        .col_expr(members::Column::Email, Expr::value(person.alias_email()))
        .col_expr(members::Column::GithubName, Expr::value(None::<String>))
        .col_expr(members::Column::GitlabName, Expr::value(None::<String>))
        .filter(members::Column::Id.eq(member.id.0))
        .exec(&**tx)
        .await?;
    tx.evidence().save_member(member.id, &person.alias(), member.active);
    erase_invitations(tx, organization, &person, now).await?;
    erase_tokens(tx, &person, now).await?;
    erase_jobs(tx, organization, &person).await?;
    code_host_ids::erase(tx, organization, &person).await?;
    cluster_gates::erase(tx, organization, &person).await?;
    // A link to a duplicate member would reveal the person's identity.
    for (duplicate, _) in roster.duplicates().filter(|(duplicate, counted)| [*duplicate, *counted].contains(&member.id))
    {
        crate::store::organization::members::set_duplicate_of(tx, duplicate, None).await?;
    }
    erase_delegations(tx, member.id).await?;
    erase_session_end_reasons(tx, &person).await?;
    erase_settings(tx, member.id).await?;
    scim::users::erase(tx, member.id).await?;
    slack::erase(tx, member.id).await?;
    let row = rows::Model {
        organization_id: organization.0,
        number: i64::try_from(person.number).or_internal()?,
        member_id: member.id.0,
        at: now,
        person: Some(json::serialize(&person)?),
        searched: 0,
    };
    row.into_active_model().insert(&**tx).await?;
    Ok(person)
}

/// Increments the organization's count of erased people and returns the new value.
async fn next_erasure_number(tx: &Tx, organization: OrganizationId) -> Result<u64, Error> {
    let counter = organizations::Column::ErasedPeople;
    let update = organizations::Entity::update_many()
        .col_expr(counter, Expr::col(counter).add(1))
        .filter(organizations::Column::Id.eq(organization.0));
    let row =
        update.exec_with_returning(&**tx).await?.into_iter().next().ok_or(Error::NotFound(t!(errors.organization)))?;
    u64::try_from(row.erased_people).or_internal()
}

/// Returns the actor and description of each member change in the audit log, newest first.
async fn load_member_changes(tx: &Tx, organization: OrganizationId) -> Result<Vec<(Option<Uuid>, String)>, Error> {
    let happenings: Vec<(Option<Uuid>, String)> = events::Entity::find()
        .select_only()
        .columns([events::Column::ActorId, events::Column::Happening])
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Kind.is_in([EventKind::MemberChanged.key(), EventKind::MemberSynced.key()]))
        .order_by_desc(events::Column::Sequence)
        .into_tuple()
        .all(&**tx)
        .await?;
    let change = |(actor, happening): (Option<Uuid>, String)| match json::deserialize(&happening) {
        Ok(EventDetail::MemberChanged { change } | EventDetail::MemberSynced { change, .. }) => Some((actor, change)),
        _ => None,
    };
    Ok(happenings.into_iter().filter_map(change).collect())
}

/// Erases a member's login and everything attached to it. If another organization shares the login, it stays, and the
/// member gets a new placeholder login, because the shared one would reveal their identity.
async fn erase_login(tx: &Tx, member: MemberId, now: Timestamp) -> Result<(), Error> {
    let row = members::Entity::find_by_id(member.0).one(&**tx).await?.ok_or(Error::NotFound(t!(errors.member)))?;
    // Service accounts have no login and can't be erased.
    let current_login = row.login_id.ok_or(Error::NotFound(t!(errors.member)))?;
    let other_memberships = members::Entity::find()
        .filter(members::Column::LoginId.eq(current_login))
        .filter(members::Column::Id.ne(row.id))
        .count(&**tx)
        .await?;
    let id = if other_memberships > 0 { Uuid::now_v7() } else { current_login };
    // No one can log in with an empty password hash.
    let login = Login {
        id: LoginId(id),
        email: format!("{id}@erased.invalid"),
        name: t!(accounts.erased_name).to_owned(),
        password_hash: String::new(),
    };
    if other_memberships > 0 {
        crate::store::identity::logins::insert(tx, &login, now).await?;
        let update = members::Entity::update_many().col_expr(members::Column::LoginId, Expr::value(id));
        update.filter(members::Column::Id.eq(row.id)).exec(&**tx).await?;
        return Ok(());
    }
    logins::Entity::update_many()
        .col_expr(logins::Column::Name, Expr::value(login.name))
        .col_expr(logins::Column::Email, Expr::value(login.email))
        .col_expr(logins::Column::PasswordHash, Expr::value(login.password_hash))
        .col_expr(logins::Column::VerifiedAt, Expr::value(None::<Timestamp>))
        .filter(logins::Column::Id.eq(id))
        .exec(&**tx)
        .await?;
    erase_sign_in_data(tx, login.id, &row.email).await
}

/// Deletes a login's second factors, provider links, one-time links, known browsers, queued account mails and browser
/// sessions, including their IP addresses.
async fn erase_sign_in_data(tx: &Tx, login: LoginId, email: &str) -> Result<(), Error> {
    let id = login.0;
    factors::Entity::delete_many().filter(factors::Column::LoginId.eq(id)).exec(&**tx).await?;
    recovery_codes::Entity::delete_many().filter(recovery_codes::Column::LoginId.eq(id)).exec(&**tx).await?;
    provider_links::Entity::delete_many().filter(provider_links::Column::LoginId.eq(id)).exec(&**tx).await?;
    account_links::Entity::delete_many().filter(account_links::Column::LoginId.eq(id)).exec(&**tx).await?;
    known_browsers::Entity::delete_many().filter(known_browsers::Column::LoginId.eq(id)).exec(&**tx).await?;
    let for_login = account_mails::Column::LoginId.eq(id).or(account_mails::Column::Address.eq(email));
    account_mails::Entity::delete_many().filter(for_login).exec(&**tx).await?;
    sessions::delete_all_for_login(tx, login, None).await
}

async fn erase_invitations(
    tx: &Tx,
    organization: OrganizationId,
    person: &Person,
    now: Timestamp,
) -> Result<(), Error> {
    use invitations::{Column as C, Entity};
    let for_person =
        || C::OrganizationId.eq(organization.0).and(C::Email.is_in(person.emails.iter().map(String::as_str)));
    let waiting = C::AcceptedAt.is_null().and(C::RevokedAt.is_null());
    Entity::update_many()
        .col_expr(C::RevokedAt, Expr::value(now))
        .filter(for_person())
        .filter(waiting)
        .exec(&**tx)
        .await?;
    Entity::update_many()
        .col_expr(C::Email, Expr::value(person.alias_email()))
        .filter(for_person())
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Revokes the person's API tokens and removes their name from token names.
async fn erase_tokens(tx: &Tx, person: &Person, now: Timestamp) -> Result<(), Error> {
    use tokens::{Column as C, Entity};
    let owned = || C::OwnerId.eq(person.member.0);
    let valid = owned().and(C::RevokedAt.is_null());
    Entity::update_many().col_expr(C::RevokedAt, Expr::value(now)).filter(valid).exec(&**tx).await?;
    for token in Entity::find().filter(owned()).all(&**tx).await? {
        let name = person.redact_names(&token.name);
        if name != token.name {
            let update = Entity::update_many().col_expr(C::Name, Expr::value(name));
            update.filter(C::Id.eq(token.id)).exec(&**tx).await?;
        }
    }
    Ok(())
}

/// Replaces the person's name with their alias in the pipeline sessions of CI jobs that they started.
async fn erase_jobs(tx: &Tx, organization: OrganizationId, person: &Person) -> Result<(), Error> {
    use pipeline_sessions::{Column as C, Entity};
    for session in Entity::find().filter(C::OrganizationId.eq(organization.0)).all(&**tx).await? {
        let started_by: Vec<String> = json::deserialize(&session.started_by)?;
        let job: VerifiedJob = session.job.as_deref().map(json::deserialize).transpose()?.unwrap_or_default();
        if started_by.iter().chain(&job.starter).chain(&job.rerun_by).any(|name| person.is_job_starter(name)) {
            let erased = json::serialize(&[person.alias()])?;
            let update = Entity::update_many()
                .col_expr(C::StartedBy, Expr::value(erased))
                .col_expr(C::Job, Expr::value(None::<String>));
            update.filter(C::Id.eq(session.id)).exec(&**tx).await?;
        }
    }
    Ok(())
}

/// Deletes the delegations from or to the member. All have ended by now, and the audit log still records them.
async fn erase_delegations(tx: &Tx, member: MemberId) -> Result<(), Error> {
    use delegations::{Column as C, Entity};
    let involves_member = C::MemberId.eq(member.0).or(C::DelegateId.eq(member.0));
    Entity::delete_many().filter(involves_member).exec(&**tx).await?;
    Ok(())
}

/// Removes the person's name from the reasons for ending their break-glass sessions.
async fn erase_session_end_reasons(tx: &Tx, person: &Person) -> Result<(), Error> {
    use break_glass_sessions::{Column as C, Entity};
    let ended = Entity::find().filter(C::HolderId.eq(person.member.0)).filter(C::RevokedBecause.ne(""));
    for session in ended.all(&**tx).await? {
        let reason = person.redact_session_end_reason(&session.revoked_because);
        if reason != session.revoked_because {
            let update = Entity::update_many().col_expr(C::RevokedBecause, Expr::value(reason));
            update.filter(C::Id.eq(session.id)).exec(&**tx).await?;
        }
    }
    Ok(())
}

/// Deletes the member's notification settings, and clears mail server errors, which can contain their address.
async fn erase_settings(tx: &Tx, member: MemberId) -> Result<(), Error> {
    let muted = muted_notifications::Column::MemberId.eq(member.0);
    muted_notifications::Entity::delete_many().filter(muted).exec(&**tx).await?;
    let unmailed = unmailed_notifications::Column::MemberId.eq(member.0);
    unmailed_notifications::Entity::delete_many().filter(unmailed).exec(&**tx).await?;
    quiet_hours::Entity::delete_many().filter(quiet_hours::Column::MemberId.eq(member.0)).exec(&**tx).await?;
    mails::Entity::update_many()
        .col_expr(mails::Column::LastError, Expr::value(None::<String>))
        .filter(mails::Column::MemberId.eq(member.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Returns the unfinished erasures of all organizations.
pub async fn list_open(tx: &Tx) -> Result<Vec<OpenErasure>, Error> {
    let begun = rows::Entity::find().filter(rows::Column::Person.is_not_null()).all(&**tx).await?;
    let read = |row: rows::Model| {
        let person = json::deserialize(row.person.as_deref().unwrap_or_default())?;
        Ok(OpenErasure { organization: OrganizationId(row.organization_id), person, scanned_through: row.searched })
    };
    begun.into_iter().map(read).collect()
}

/// Scans the next batch of the audit log for the person's data. Skips unreadable events.
pub async fn scan_next_batch(tx: &Tx, erasure: &OpenErasure) -> Result<ErasureScanResult, Error> {
    let newest = snapshot(tx, erasure.organization).await?.row.event_sequence;
    let searched = std::cmp::min(newest, erasure.scanned_through + SCAN_BATCH_SIZE);
    let batch = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(erasure.organization.0))
        .filter(events::Column::Sequence.gt(erasure.scanned_through))
        .filter(events::Column::Sequence.lte(searched));
    let found = tx.query_all(batch.as_query()).await?;
    let readable = found.iter().filter_map(|row| events::Model::from_query_result(row, "").ok());
    let matching = readable.filter(|row| redacted_content(&erasure.person, row).is_some());
    Ok(ErasureScanResult {
        events: matching.map(|row| row.id).collect(),
        scanned_through: searched,
        is_complete: searched == newest,
    })
}

/// Returns an event's subject and detail without the person's data, or `None` if they contain none.
fn redacted_content(person: &Person, row: &events::Model) -> Option<(String, Value)> {
    let entry = audit::parse_entry(row).ok()?;
    person.erase(&entry.subject, &entry.detail, entry.actor)
}

/// Erases the person's data from the scanned events. Reloads each event, because another erasure can have changed it
/// since the scan.
pub async fn erase_from_events(
    tx: &Tx,
    pending: &mut OpenErasure,
    scan: &ErasureScanResult,
    key: &SigningKey,
) -> Result<(), Error> {
    let ids = scan.events.iter().copied();
    // Don't lock with `FOR UPDATE`: a webhook worker locks its delivery and then checks the foreign key to the event,
    // which would deadlock.
    let matching = events::Entity::find().filter(events::Column::Id.is_in(ids)).lock(LockType::NoKeyUpdate);
    let matching = matching.all(&**tx).await?;
    let changes_ids = matching.iter().any(|row| row.salt.is_none() && row.erased.is_none());
    if changes_ids {
        let postgres = tx.get_database_backend() == DatabaseBackend::Postgres;
        let defer_constraints =
            if postgres { "SET CONSTRAINTS ALL DEFERRED" } else { "PRAGMA defer_foreign_keys = ON" };
        tx.execute_unprepared(defer_constraints).await?;
    }
    let keys = audit::known_keys(tx).await?;
    let mut ids = Vec::new();
    for row in matching {
        let Some((subject, detail)) = redacted_content(&pending.person, &row) else { continue };
        let entry = audit::parse_entry(&row).or_internal()?;
        // Never sign text that someone has tampered with. Leave it in place, so that verification finds it.
        if keys.verify_erasure(&entry).is_err() {
            continue;
        }
        let entry = entry.erased(subject, detail, EventId(Uuid::now_v7()), key);
        let Seal::Erased(erasure) = &entry.seal else { continue };
        let mut happening = serde_json::json!({ "kind": entry.kind });
        if entry.detail != Value::Null {
            happening["detail"].clone_from(&entry.detail);
        }
        let mut update = events::Entity::update_many();
        // SQLite checks all references to an event whenever its id is set, even to the same value.
        if entry.id.0 != row.id {
            ids.push((row.id, entry.id.0));
            update = update.col_expr(events::Column::Id, Expr::value(entry.id.0));
        }
        update
            .col_expr(events::Column::Subject, Expr::value(entry.subject.as_str()))
            .col_expr(events::Column::Happening, Expr::value(happening.to_string()))
            .col_expr(events::Column::Salt, Expr::value(None::<String>))
            .col_expr(events::Column::Erased, Expr::value(json::serialize(erasure)?))
            .filter(events::Column::Id.eq(row.id))
            .exec(&**tx)
            .await?;
    }
    update_event_references(tx, &ids).await?;
    pending.scanned_through = scan.scanned_through;
    let searched = rows::Entity::update_many().col_expr(rows::Column::Searched, Expr::value(scan.scanned_through));
    searched.filter(rows::Column::MemberId.eq(pending.person.member.0)).exec(&**tx).await?;
    Ok(())
}

/// Updates all references to events, given pairs of old and new ids.
async fn update_event_references(tx: &Tx, ids: &[(Uuid, Uuid)]) -> Result<(), Error> {
    if ids.is_empty() {
        return Ok(());
    }
    for (table, column) in EVENT_ID_REFERENCES {
        let renamed = |case: CaseStatement, (old, new): &(Uuid, Uuid)| {
            case.case(Expr::col(column).eq(Expr::value(*old)), Expr::value(*new))
        };
        let id: Expr = ids.iter().fold(CaseStatement::new(), renamed).finally(Expr::col(column)).into();
        let mut update = Query::update();
        update.table(table).value(column, id);
        update.and_where(Expr::col(column).is_in(ids.iter().map(|(old, _)| *old)));
        tx.execute(&update).await?;
    }
    Ok(())
}

/// Finishes an erasure after the whole log is scanned: clears delivery bodies and deletes the search terms.
pub async fn finish(tx: &Tx, erasure: &OpenErasure) -> Result<(), Error> {
    let OpenErasure { organization, person, .. } = erasure;
    deliveries::erase(tx, *organization, person).await?;
    let update = rows::Entity::update_many().col_expr(rows::Column::Person, Expr::value(None::<String>));
    update.filter(rows::Column::MemberId.eq(person.member.0)).exec(&**tx).await?;
    Ok(())
}

/// The value of the `searched` column once the database file holds no copy of the erased data.
const SCRUBBED: i64 = -1;

/// Returns the members whose erasure is finished, but whose data can remain in unused parts of the database file.
pub async fn unscrubbed(tx: &Tx) -> Result<Vec<Uuid>, Error> {
    let finished =
        rows::Entity::find().filter(rows::Column::Person.is_null()).filter(rows::Column::Searched.ne(SCRUBBED));
    Ok(finished.select_only().column(rows::Column::MemberId).into_tuple().all(&**tx).await?)
}

pub async fn mark_scrubbed(tx: &Tx, member: Uuid) -> Result<(), Error> {
    let marked = rows::Entity::update_many().col_expr(rows::Column::Searched, Expr::value(SCRUBBED));
    marked.filter(rows::Column::MemberId.eq(member)).exec(&**tx).await?;
    Ok(())
}
