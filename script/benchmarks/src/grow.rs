//! Grows an organization to a given size by inserting rows directly into its database.

use anyhow::{Context, Result};
use governance::audit::{Hash, Seal, SealedEntry, link};
use governance::ids::{ClusterId, EnvironmentId, EventId, MemberId, OrganizationId, ProjectId, RequestId, TokenId};
use governance::{Target, Timestamp};
use rusqlite::{Connection, Row, params};
use serde_json::Value;
use std::collections::HashMap;
use std::fs::File;
use std::path::Path;
use std::time::Duration;
use uuid::Uuid;

/// The number of members, requests and events in an organization.
#[derive(Clone, Copy, Debug)]
pub struct Size {
    pub members: i64,
    pub pending: i64,
    pub decided: i64,
    pub events: i64,
}

/// The tables with rows for a request, each with the column that holds the request's id.
const REQUEST_TABLES: [(&str, &str); 6] = [
    ("requests", "id"),
    ("payloads", "request_id"),
    ("request_places", "request_id"),
    ("request_policies", "request_id"),
    ("pending_policies", "request_id"),
    ("reviews", "request_id"),
];

/// Columns that are NULL in copies: the key by which requests supersede each other (`aim`), the next reminder, and the
/// link to a resubmitted request.
const CLEARED_COLUMNS: [&str; 4] = ["aim", "next_reminder_at", "resubmission_number", "resubmission_of"];

/// SQL conditions for the requests to copy: decided without break-glass, or pending for at least three more days.
const DECIDED: &str = "state IN ('succeeded', 'rejected', 'cancelled', 'failed') AND session_id IS NULL";
const PENDING: &str = "state = 'pending' AND deadline > strftime('%Y-%m-%dT%H:%M:%S', 'now', '+3 days')";

/// Grows a copy of the demo database to `size`. No server must be using the file.
pub fn grow(database: &Path, size: Size) -> Result<()> {
    let connection = Connection::open(database)?;
    // The file is a disposable copy, so durability doesn't matter.
    connection.execute_batch("PRAGMA journal_mode = OFF")?;
    connection
        .execute_batch("PRAGMA synchronous = OFF; PRAGMA foreign_keys = OFF; PRAGMA cache_size = -500000; BEGIN")?;
    let organization: Uuid =
        connection.query_row("SELECT id FROM organizations WHERE slug = 'northwind-cloud'", [], |row| row.get(0))?;
    let count = |what: &str| -> Result<i64> {
        let statement = format!("SELECT count(*) FROM {what} AND organization_id = ?1");
        Ok(connection.query_row(&statement, [organization], |row| row.get(0))?)
    };
    let members = size.members - count("members WHERE active")?;
    let pending = size.pending - count("requests WHERE state = 'pending'")?;
    let decided = size.decided - count("requests WHERE state <> 'pending'")?;
    let events = size.events - count("events WHERE TRUE")?;

    // Rebuilding the indexes at the end is faster than updating them for each row.
    let indexes = indexes(&connection)?;
    for (name, _) in &indexes {
        connection.execute_batch(&format!("DROP INDEX \"{name}\""))?;
    }
    let max_count = members.max(pending).max(decided).max(1);
    connection.execute_batch(&format!(
        "CREATE TEMP TABLE numbers AS
           WITH RECURSIVE up(n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM up WHERE n < {max_count}) SELECT n FROM up;
         CREATE TEMP TABLE copies (number INTEGER PRIMARY KEY, source BLOB NOT NULL, id BLOB NOT NULL);"
    ))?;
    add_members(&connection, organization, members)?;
    // Plan decided requests first, so that the pending ones are the newest.
    plan_copies(&connection, organization, DECIDED, decided)?;
    plan_copies(&connection, organization, PENDING, pending)?;
    copy_requests(&connection, organization)?;
    add_events(&connection, organization, events)?;
    for (_, statement) in &indexes {
        connection.execute_batch(statement)?;
    }
    connection.execute_batch("COMMIT")?;
    connection.close().map_err(|(_, error)| error)?;
    // Flush now, so that the kernel doesn't write during the measurement.
    File::open(database)?.sync_all()?;
    Ok(())
}

fn indexes(connection: &Connection) -> Result<Vec<(String, String)>> {
    let mut statement =
        connection.prepare("SELECT name, sql FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL")?;
    let rows = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
    Ok(rows.collect::<rusqlite::Result<_>>()?)
}

/// Returns the SQL expression for the id of row `number`. Ids with the same `kind` byte ascend, like the server's ids.
fn id(kind: u8, number: &str) -> String {
    format!("unhex(printf('01a00000000070{kind:02x}8%015x', {number}))")
}

/// Adds members, each with the role `member` and two teams, and one team for every ten members.
fn add_members(connection: &Connection, organization: Uuid, count: i64) -> Result<()> {
    if count < 1 {
        return Ok(());
    }
    let teams = count / 10 + 1;
    let (login, member, team) = (id(1, "n"), id(2, "n"), id(3, "n"));
    connection.execute(
        &format!(
            "INSERT INTO teams (id, organization_id, name) SELECT {team}, ?1, 'Team ' || n FROM numbers WHERE n <= ?2"
        ),
        params![organization, teams],
    )?;
    connection.execute(
        &format!(
            "INSERT INTO logins (id, email, name, password_hash, created_at)
             SELECT {login}, 'member' || n || '@northwind.example', 'Member ' || n, password_hash, created_at
             FROM numbers, (SELECT password_hash, created_at FROM logins LIMIT 1) WHERE n <= ?1"
        ),
        [count],
    )?;
    connection.execute(
        &format!(
            "INSERT INTO members (id, organization_id, login_id, name, email, active, joined_at)
             SELECT {member}, ?1, {login}, 'Member ' || n, 'member' || n || '@northwind.example', TRUE, created_at
             FROM numbers, (SELECT created_at FROM logins LIMIT 1) WHERE n <= ?2"
        ),
        params![organization, count],
    )?;
    connection.execute(
        &format!(
            "INSERT INTO member_roles (member_id, role_id)
             SELECT {member}, role.id FROM numbers, org_roles AS role
             WHERE n <= ?2 AND role.organization_id = ?1 AND role.name = 'member'"
        ),
        params![organization, count],
    )?;
    for team in ["n % ?2 + 1", "(n + 1 + n / ?2) % ?2 + 1"] {
        let team = id(3, team);
        connection.execute(
            &format!(
                "INSERT OR IGNORE INTO team_members (team_id, member_id)
                 SELECT {team}, {member} FROM numbers WHERE n <= ?1"
            ),
            [count, teams],
        )?;
    }
    Ok(())
}

/// Plans `count` copies in the table `copies`, cycling through the requests that match `condition`.
fn plan_copies(connection: &Connection, organization: Uuid, condition: &str, count: i64) -> Result<()> {
    let first: i64 = connection.query_row(
        "SELECT max(request_sequence, coalesce((SELECT max(number) FROM copies), 0)) FROM organizations WHERE id = ?1",
        [organization],
        |row| row.get(0),
    )?;
    let id = id(4, "?2 + n");
    connection.execute(
        &format!(
            "WITH sources AS (
               SELECT id, row_number() OVER (ORDER BY number) - 1 AS place, count(*) OVER () AS all_of_them
               FROM requests WHERE organization_id = ?1 AND {condition}
             )
             INSERT INTO copies (number, source, id)
             SELECT ?2 + n, sources.id, {id} FROM numbers JOIN sources ON place = n % all_of_them WHERE n <= ?3"
        ),
        params![organization, first, count],
    )?;
    Ok(())
}

fn copy_requests(connection: &Connection, organization: Uuid) -> Result<()> {
    for (table, key) in REQUEST_TABLES {
        let mut statement = connection.prepare("SELECT name FROM pragma_table_info(?1)")?;
        let columns: Vec<String> = statement.query_map([table], |row| row.get(0))?.collect::<rusqlite::Result<_>>()?;
        let values = columns.iter().map(|column| match column.as_str() {
            column if column == key => "copies.id".to_owned(),
            "number" => "copies.number".to_owned(),
            column if CLEARED_COLUMNS.contains(&column) => "NULL".to_owned(),
            column => format!("old.\"{column}\""),
        });
        let values: Vec<String> = values.collect();
        connection.execute_batch(&format!(
            "INSERT INTO {table} (\"{}\") SELECT {} FROM copies CROSS JOIN {table} AS old ON old.{key} = copies.source",
            columns.join("\", \""),
            values.join(", ")
        ))?;
    }
    // Copy the notifications too, so that the demo's members have thousands of unread ones.
    connection.execute_batch(
        "INSERT INTO notifications (id, organization_id, member_id, request_id, kind, at)
         SELECT randomblob(16), organization_id, member_id, copies.id, kind, at
         FROM copies JOIN notifications ON request_id = copies.source WHERE kind = 'waiting' AND handled_at IS NULL",
    )?;
    connection.execute(
        "UPDATE organizations SET request_sequence = coalesce((SELECT max(number) FROM copies), request_sequence)
         WHERE id = ?1",
        [organization],
    )?;
    Ok(())
}

/// The parts of an event that are reused for each copy of its request.
struct EventTemplate {
    actor: Option<Uuid>,
    token: Option<Uuid>,
    kind: String,
    /// The event's subject line, without the leading request number.
    subject: String,
    /// The event's data as JSON text. `detail` is the parsed field of that name.
    happening: String,
    detail: Value,
    project: Option<Uuid>,
    environment: Option<Uuid>,
    cluster: Option<Uuid>,
}

impl EventTemplate {
    fn read(row: &Row<'_>) -> rusqlite::Result<Self> {
        let (subject, happening): (String, String) = (row.get("subject")?, row.get("happening")?);
        let mut read: Value = serde_json::from_str(&happening).unwrap_or_default();
        Ok(Self {
            actor: row.get("actor_id")?,
            token: row.get("token_id")?,
            kind: row.get("kind")?,
            subject: subject.split_once(' ').map(|(_, rest)| rest.to_owned()).unwrap_or_default(),
            happening,
            detail: read.get_mut("detail").map(Value::take).unwrap_or_default(),
            project: row.get("project_id")?,
            environment: row.get("environment_id")?,
            cluster: row.get("cluster_id")?,
        })
    }
}

/// Adds `count` events to the copied requests, cycling through each source request's events. Continues the hash chain,
/// or the server would warn on every page. Events are one second apart, and end at the newest event's time.
fn add_events(connection: &Connection, organization: Uuid, count: i64) -> Result<()> {
    let mut templates_by_request: HashMap<Uuid, Vec<EventTemplate>> = HashMap::new();
    let mut statement = connection.prepare(
        "SELECT * FROM events WHERE request_id IN (SELECT source FROM copies) AND session_id IS NULL ORDER BY sequence",
    )?;
    let mut rows = statement.query([])?;
    while let Some(row) = rows.next()? {
        templates_by_request.entry(row.get("request_id")?).or_default().push(EventTemplate::read(row)?);
    }
    let mut statement = connection.prepare("SELECT number, source, id FROM copies ORDER BY number")?;
    let copies = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)))?;
    let copies: Vec<(i64, Uuid, Uuid)> = copies.collect::<rusqlite::Result<_>>()?;

    let (last, newest): (i64, String) = connection.query_row(
        "SELECT event_sequence, event_at FROM organizations WHERE id = ?1",
        [organization],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    let newest: Timestamp = newest.parse()?;
    let hash: String = connection.query_row(
        "SELECT hash FROM events WHERE organization_id = ?1 AND sequence = ?2",
        params![organization, last],
        |row| row.get(0),
    )?;
    let mut hash: Hash = hash.parse()?;

    let mut insert = connection.prepare(
        "INSERT INTO events (id, organization_id, sequence, at, actor_id, token_id, kind, subject, request_id, happening,
                             prominent, project_id, environment_id, cluster_id, hash)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, FALSE, ?11, ?12, ?13, ?14)",
    )?;
    let all = i64::try_from(copies.len())?;
    let mut written = 0;
    for (place, (number, source, request)) in (1..).zip(&copies) {
        let templates = templates_by_request.get(source).context("a request without events")?;
        for template in templates.iter().cycle().take(usize::try_from(count * place / all - written)?) {
            written += 1;
            let sequence = last + written;
            let at = newest - Duration::from_secs(u64::try_from(count - written)?);
            let target = Target {
                project: template.project.map(ProjectId),
                environment: template.environment.map(EnvironmentId),
                cluster: template.cluster.map(ClusterId),
            };
            let entry = SealedEntry {
                actor: template.actor.map(MemberId),
                at,
                detail: template.detail.clone(),
                id: EventId(Uuid::now_v7()),
                kind: template.kind.clone(),
                organization: OrganizationId(organization),
                prominent: false,
                request: Some(RequestId(*request)),
                sequence: u64::try_from(sequence)?,
                session: None,
                subject: format!("#{number} {}", template.subject),
                target: (target != Target::ORGANIZATION).then_some(target),
                token: template.token.map(TokenId),
                // The salt column stays empty, as in events that predate salts.
                seal: Seal::Plain,
            };
            hash = link(hash, entry.digest());
            insert.execute(params![
                entry.id.0,
                organization,
                sequence,
                at.to_rfc3339(),
                template.actor,
                template.token,
                template.kind,
                entry.subject,
                request,
                template.happening,
                template.project,
                template.environment,
                template.cluster,
                hash.to_string(),
            ])?;
        }
    }
    connection
        .execute("UPDATE organizations SET event_sequence = ?2 WHERE id = ?1", params![organization, last + written])?;
    Ok(())
}
