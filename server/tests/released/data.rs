//! Databases and exports of earlier releases.

use super::archive::{LAST_FORMAT, released_file};
use crate::site::database::Database;
use crate::site::{Site, sign_in, site_with_database, value};
use axum::http::{StatusCode, header};
use axum_test::TestServer;
use chrono::TimeDelta;
use governance::authoring::policy_file::PolicyFile;
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};

/// A release's data format and the expected contents of its databases.
pub(super) struct ReleaseFixture {
    pub(super) format: usize,
    /// The offset from the test clock's start to a few hours after the databases were created.
    clock_offset: TimeDelta,
    pub(super) sqlite: DatabaseContents,
    postgres: DatabaseContents,
}

#[derive(Clone, Copy)]
pub(super) struct DatabaseContents {
    /// An owner's email and password.
    owner: (&'static str, &'static str),
    pub(super) requests: usize,
    events: usize,
    /// A member to erase: a search term, their name, and their name after erasure.
    member_to_erase: [&'static str; 3],
    /// Whether the release's export and policy file come from this database.
    is_demo: bool,
    /// Whether the log has had evidence from its start, so that it needs no baseline.
    has_evidence: bool,
}

const DEMO_1: DatabaseContents = DatabaseContents {
    owner: ("olivia@northwind.example", "northwind-demo"),
    requests: 46,
    events: 263,
    member_to_erase: ["priya", "Priya Raman", "Erased person 1"],
    is_demo: true,
    has_evidence: false,
};
const DEMO_2: DatabaseContents = DatabaseContents {
    requests: 50,
    events: 303,
    member_to_erase: ["priya", "Priya Raman", "Erased person 2"],
    ..DEMO_1
};
const DEMO_3: DatabaseContents = DatabaseContents { requests: 57, events: 332, ..DEMO_2 };
const DEMO_4: DatabaseContents = DatabaseContents { requests: 58, events: 340, has_evidence: true, ..DEMO_3 };
const DEMO_5: DatabaseContents = DatabaseContents { requests: 60, events: 355, ..DEMO_4 };
const DEMO_6: DatabaseContents = DatabaseContents { requests: 64, events: 373, ..DEMO_5 };
const DEMO_7: DatabaseContents = DatabaseContents { requests: 66, events: 382, ..DEMO_6 };

pub(super) const RELEASES: [ReleaseFixture; LAST_FORMAT] = [
    ReleaseFixture {
        format: 1,
        clock_offset: TimeDelta::days(345),
        sqlite: DEMO_1,
        postgres: DatabaseContents {
            owner: ("olivia@acme.example", "acme-password-1"),
            requests: 11,
            events: 50,
            member_to_erase: ["r0", "R0", "Erased person 1"],
            is_demo: false,
            has_evidence: false,
        },
    },
    ReleaseFixture { format: 2, clock_offset: TimeDelta::days(353), sqlite: DEMO_2, postgres: DEMO_2 },
    ReleaseFixture {
        format: 3,
        // Within the hour in which the execution in `integrations.sql` is retried.
        clock_offset: TimeDelta::minutes(355 * 24 * 60 + 20),
        sqlite: DEMO_3,
        postgres: DEMO_3,
    },
    ReleaseFixture { format: 4, clock_offset: TimeDelta::days(358), sqlite: DEMO_4, postgres: DEMO_4 },
    ReleaseFixture { format: 5, clock_offset: TimeDelta::days(359), sqlite: DEMO_5, postgres: DEMO_5 },
    ReleaseFixture {
        format: 6,
        // In the last 17 minutes of the access that has started.
        clock_offset: TimeDelta::hours(361 * 24 + 2),
        sqlite: DEMO_6,
        postgres: DEMO_6,
    },
    ReleaseFixture {
        format: 7,
        // In the last 17 minutes of the access that has started.
        clock_offset: TimeDelta::minutes((362 * 24 + 2) * 60 + 22),
        sqlite: DEMO_7,
        postgres: DEMO_7,
    },
    ReleaseFixture {
        format: 8,
        // In the last 17 minutes of the access that has started.
        clock_offset: TimeDelta::minutes(363 * 24 * 60 - 16),
        sqlite: DEMO_7,
        postgres: DEMO_7,
    },
];

impl ReleaseFixture {
    pub(super) fn file_path(&self, name: &str) -> String {
        released_file(self.format, name)
    }

    pub(super) fn read_file(&self, name: &str) -> String {
        std::fs::read_to_string(self.file_path(name)).unwrap()
    }
}

/// Returns a copy of a release's database, without migrating it.
pub(super) async fn load_release(release: &ReleaseFixture) -> (Database, DatabaseContents) {
    let database = Database::empty().await;
    let contents = match database.url.strip_prefix("sqlite://") {
        Some(file) => {
            std::fs::write(file.split('?').next().unwrap(), std::fs::read(release.file_path("demo.db")).unwrap())
                .unwrap();
            release.sqlite
        }
        None => {
            let connection = sea_orm::Database::connect(&database.url).await.unwrap();
            // Lines that start with a backslash are commands of psql.
            let dump = release.read_file("postgres.sql");
            let statements: Vec<_> = dump.lines().filter(|line| !line.starts_with('\\')).collect();
            connection.execute_unprepared(&statements.join("\n")).await.unwrap();
            connection.close().await.unwrap();
            release.postgres
        }
    };
    (database, contents)
}

/// Migrates a release's database, and logs an owner in.
pub(super) async fn open_release(release: &ReleaseFixture) -> (Site, TestServer, DatabaseContents) {
    open_release_with(release, "", &[]).await
}

/// Like [`open_release`], but runs `statements` before migrating and starts the server with `flags`.
pub(super) async fn open_release_with(
    release: &ReleaseFixture,
    statements: &str,
    flags: &[&str],
) -> (Site, TestServer, DatabaseContents) {
    let (database, contents) = load_release(release).await;
    if !statements.is_empty() {
        let connection = sea_orm::Database::connect(&database.url).await.unwrap();
        let for_postgres = statements.replace("(X'", "('").replace(" X'", " '").replace(" x'", r" '\x");
        connection
            .execute_unprepared(if database.url.starts_with("sqlite") { statements } else { &for_postgres })
            .await
            .unwrap();
        connection.close().await.unwrap();
    }
    let (site, browser) = migrate_and_log_in(release, database, contents, flags).await;
    (site, browser, contents)
}

pub(super) async fn migrate_and_log_in(
    release: &ReleaseFixture,
    database: Database,
    contents: DatabaseContents,
    flags: &[&str],
) -> (Site, TestServer) {
    migration::up(&database.url).await.unwrap();
    let site = site_with_database(database, flags).await;
    site.clock.advance(release.clock_offset);
    let browser = site.browser();
    sign_in(&browser, contents.owner.0, contents.owner.1).await.assert_status(StatusCode::CREATED);
    (site, browser)
}

/// Logs a member of the demo organization in by their first name.
pub(super) async fn log_in_as(site: &Site, name: &str) -> TestServer {
    let browser = site.browser();
    sign_in(&browser, &format!("{name}@northwind.example"), "northwind-demo").await.assert_status(StatusCode::CREATED);
    browser
}

fn is_sqlite(site: &Site) -> bool {
    site.state.config.database_url.starts_with("sqlite")
}

pub(super) async fn get(browser: &TestServer, path: &str) -> Value {
    let answer = browser.get(&format!("/api/v1{path}")).await;
    assert_eq!(answer.status_code(), StatusCode::OK, "{path}: {}", answer.text());
    answer.json()
}

/// Fetches all pages of a list and returns their items.
pub(super) async fn list_all(browser: &TestServer, path: &str) -> Vec<Value> {
    let (mut items, mut after) = (Vec::new(), None::<String>);
    loop {
        let next = after.map(|after| format!("&after={after}")).unwrap_or_default();
        let separator = if path.contains('?') { '&' } else { '?' };
        let page = get(browser, &format!("{path}{separator}limit=100{next}")).await;
        items.extend(page["items"].as_array().unwrap().iter().cloned());
        match page["next"].as_str() {
            Some(cursor) => after = Some(cursor.to_owned()),
            None => return items,
        }
    }
}

#[tokio::test]
async fn database_of_each_release_is_fully_readable() {
    for release in &RELEASES {
        assert_fully_readable(release).await;
    }
}

async fn assert_fully_readable(release: &ReleaseFixture) {
    let (_site, browser, DatabaseContents { requests, events, .. }) = open_release(release).await;
    let listed = list_all(&browser, "/requests").await;
    assert_eq!(listed.len(), requests);
    for request in &listed {
        let id = request["id"].as_str().unwrap();
        get(&browser, &format!("/requests/{id}")).await;
        browser.get(&format!("/approvals/{id}")).await.assert_status_ok();
    }
    assert!(list_all(&browser, "/confirmations").await.is_empty());
    assert!(list_all(&browser, "/audit-events").await.len() >= events);
    let verified = browser.post("/api/v1/audit-events/verification").await.json::<Value>();
    assert_eq!(verified["status"], "intact", "{verified}");
    for list in ["/approval-policies", "/members", "/teams", "/environments", "/clusters", "/break-glass-sessions"] {
        for item in list_all(&browser, list).await {
            get(&browser, &format!("{list}/{}", item["id"].as_str().unwrap())).await;
        }
    }
    for page in
        ["/approvals", "/approval-policies", "/break-glass", "/audit", "/settings", "/notifications", "/account"]
    {
        browser.get(page).await.assert_status_ok();
    }
}

#[tokio::test]
async fn people_stay_signed_in_across_an_upgrade() {
    let (site, ..) = open_release(&RELEASES[0]).await;
    let id = if is_sqlite(&site) { "SS5ep4VRN335sKvGo_HXQQ" } else { "FkWlUmUdSMQRCjA5UiC2lA" };
    let cookie = value(&format!("countersign={id}"));
    site.browser().get("/api/v1/session").add_header(header::COOKIE, cookie).await.assert_status_ok();
}

#[tokio::test]
async fn data_of_features_added_in_release_2_is_preserved() {
    let (_site, browser, _) = open_release(&RELEASES[1]).await;
    assert!(get(&browser, "/actions/dns.change").await["payloadSchema"].is_object());
    for list in ["/webhooks", "/service-accounts", "/delegations"] {
        assert!(!list_all(&browser, list).await.is_empty(), "{list}");
    }
    assert_eq!(get(&browser, "/members?q=erased").await["items"][0]["name"], "Erased person 1");
}

#[tokio::test]
async fn a_new_export_changes_nothing_and_an_old_one_is_told_what_to_add() {
    for release in &RELEASES {
        let (_site, browser, contents) = open_release(release).await;
        if !contents.is_demo {
            continue;
        }
        let plan = async |file: &Value| browser.post("/api/v1/policy-set/plan").json(file).await.json::<Value>();
        let export = PolicyFile::read(&get(&browser, "/policy-set").await.to_string()).unwrap();
        assert_eq!(plan(&json!(export)).await["changes"], json!([]));

        let mut file = json!(PolicyFile::read(&release.read_file("policies.yaml")).unwrap());
        let first = plan(&file).await;
        for policy in file["policies"].as_array_mut().unwrap() {
            let told = |line: &str| first.to_string().contains(&format!("add `{line}`"));
            if told("exceptActions: []") && policy["exceptActions"].is_null() {
                policy["exceptActions"] = json!([]);
            }
            if told("timeMatch: all") && policy["conditions"]["timeMatch"].is_null() && policy["conditions"].is_object()
            {
                policy["conditions"]["timeMatch"] = json!("all");
            }
        }
        assert_eq!(plan(&file).await["changes"], json!([]), "{first}");
    }
}

/// Runs `countersign audit verify`, asserts that the export is intact, and returns the output.
pub(super) fn verify_export(export: &str, key: &str, extra_args: &[&str]) -> String {
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let line = ["countersign", "audit", "verify", export, "--public-key", key];
    let status = cli::run(line.iter().chain(extra_args), &mut out, &mut err);
    let out = String::from_utf8(out).unwrap();
    assert_eq!(status, 0, "{out}{}", String::from_utf8_lossy(&err));
    assert!(out.contains("Intact"), "{out}");
    out
}

#[test]
fn the_export_of_each_release_is_intact() {
    for release in &RELEASES {
        verify_export(&release.file_path("export.jsonl"), &release.file_path("key.pem"), &[]);
    }
}

#[tokio::test]
async fn audit_log_of_each_release_still_verifies_after_an_erasure() {
    for release in &RELEASES {
        assert_log_verifies_after_erasure(release).await;
    }
}

async fn assert_log_verifies_after_erasure(release: &ReleaseFixture) {
    let (_site, browser, contents) = open_release(release).await;
    let [who, name, alias] = contents.member_to_erase;
    let member = get(&browser, &format!("/members?q={who}")).await["items"][0]["id"].as_str().unwrap().to_owned();
    let (path, left) = (format!("/api/v1/members/{member}"), json!({ "active": false }));
    let refused = browser.patch(&path).json(&left).await.json::<Value>();
    if let Some(confirm) = refused["confirm"].as_str() {
        browser.patch(&path).add_query_param("confirm", confirm).json(&left).await.assert_status_ok();
    }
    let erasure = json!({ "memberName": name, "reason": "They asked for it" });
    let erased = browser.post(&format!("{path}/erasure")).json(&erasure).await;
    assert_eq!(erased.status_code(), StatusCode::OK, "{}", erased.text());
    assert_eq!(erased.json::<Value>()["name"], alias);

    let checked = browser.post("/api/v1/audit-events/verification").await.json::<Value>();
    assert_eq!(checked["status"], "intact", "{checked}");
    let folder = tempfile::tempdir().unwrap();
    let keep = |name: &str, text: &str| {
        let path = folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.to_str().unwrap().to_owned()
    };
    let export = browser.get("/api/v1/audit-events/export?format=jsonl").await.text();
    assert!(!export.contains(&format!("member {name}")));
    let export = keep("export.jsonl", &export);
    let key = keep("key.pem", &browser.get("/api/v1/audit-events/key.pem").await.text());
    // Use the release's checkpoints, except one for an export event that isn't in the saved database.
    let (old, later) = (release.read_file("export.jsonl"), format!("\"sequence\":{},", contents.events + 1));
    let signed = old.lines().filter(|line| line.starts_with("{\"checkpoint\"") && !line.contains(&later));
    let signed: Vec<_> = signed.collect();
    let said = if contents.is_demo {
        verify_export(&export, &key, &["--witness", &keep("signed.jsonl", &signed.join("\n"))])
    } else {
        verify_export(&export, &key, &[])
    };
    assert!(said.contains("personal data was erased from"), "{said}");
}

#[test]
fn an_export_that_was_saved_with_a_byte_order_mark_is_intact() {
    let (release, file) = (&RELEASES[1], tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, format!("\u{feff}{}", release.read_file("export.jsonl"))).unwrap();
    verify_export(file.path().to_str().unwrap(), &release.file_path("key.pem"), &[]);
}

#[test]
fn an_export_without_evidence_gives_a_report_in_which_nothing_passes() {
    for release in RELEASES.iter().filter(|release| !release.sqlite.has_evidence) {
        let (export, key, mut out) = (release.file_path("export.jsonl"), release.file_path("key.pem"), Vec::new());
        let line = ["countersign", "audit", "report", &export, "--public-key", &key, "--output", "json"];
        assert_eq!(cli::run(line, &mut out, &mut Vec::new()), 0, "{}", String::from_utf8_lossy(&out));
        let report: Value = serde_json::from_slice(&out).unwrap();
        let (counts, rows) = (&report["counts"], report["requests"].as_array().unwrap());
        for row in rows {
            assert!(row["number"] != 0 && row["action"].is_string(), "{row}");
            assert_eq!(row["sessionReason"].is_string(), row["basis"] == "break_glass", "{row}");
        }
        assert!(rows.iter().any(|row| row["sessionJustified"] == true));
        let has_unjustified = rows.iter().any(|row| row["sessionJustified"] == false);
        assert_eq!(report["exceptions"].to_string().contains("not justified"), has_unjustified);
        assert_eq!((&counts["passed"], &counts["notCheckable"]), (&json!(0), &counts["requests"]));
        assert!(counts["basis"]["approved"].as_u64() > Some(5) && counts["basis"]["break_glass"].as_u64() > Some(0));
    }
}

#[tokio::test]
async fn after_an_upgrade_an_older_log_has_one_baseline_and_new_requests_are_checked() {
    for release in &RELEASES {
        let (site, browser, contents) = open_release(release).await;
        for _ in 0..2 {
            service::audit::record_baselines(&site.system).await.unwrap();
        }
        let baselines = get(&browser, "/audit-events?q=bindings+in+force").await;
        assert_eq!(baselines["items"].as_array().unwrap().len(), usize::from(!contents.has_evidence));
        let older = get(&browser, "/audit-events/report").await;
        for (basis, count) in older["counts"]["basis"].as_object().unwrap() {
            let listed = get(&browser, &format!("/requests?basis={basis}")).await;
            assert_eq!(listed["items"].as_array().unwrap().len(), *count, "{basis}");
        }
        let policy = &list_all(&browser, "/approval-policies").await[0];
        browser
            .get(&format!("/approval-policies/{}", policy["id"].as_str().unwrap()))
            .await
            .assert_text_contains("created the policy");
        if !contents.is_demo {
            continue;
        }
        let command = json!({ "action": "command.execute", "target": { "cluster": "eu-1" }, "reason": "Check" });
        let id = browser.post("/api/v1/requests").json(&command).await.json::<Value>()["id"].clone();
        for name in ["priya", "sofia", "marcus"] {
            let approver = log_in_as(&site, name).await;
            approver
                .post(&format!("/api/v1/requests/{}/reviews", id.as_str().unwrap()))
                .json(&json!({ "verdict": "approve" }))
                .await;
        }
        let report = get(&browser, "/audit-events/report").await;
        let newest = report["requests"].as_array().unwrap().last().unwrap();
        assert_eq!(
            (&newest["id"], &newest["check"], &newest["basis"]),
            (&id, &json!("passed"), &json!("approved")),
            "{newest}"
        );
    }
}
