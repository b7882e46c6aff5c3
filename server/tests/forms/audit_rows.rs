//! Random requests over several days: every sentence of a row in the audit log is true of the time beside it.

use axum::http::Method;
use chrono::{SecondsFormat, TimeDelta};
use governance::Timestamp;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::acme::{Installation, acme, merged, one_approval};
use crate::driver::Page;

const PEOPLE: [&str; 3] = ["Ana", "Bo", "Cy"];

/// The steps that the test took on a request, noted without reading the log.
struct Truth {
    id: String,
    number: u64,
    requester: &'static str,
    opened_at: Timestamp,
    state: &'static str,
    state_since: Timestamp,
    /// The last step, if it left the state as it was.
    later_step: Option<(String, Timestamp)>,
    approvers: Vec<&'static str>,
    /// Such as "Bo rejected".
    ending: Option<String>,
}

impl Truth {
    fn last_change(&self) -> Timestamp {
        self.later_step.as_ref().map_or(self.state_since, |(_, at)| *at)
    }

    fn when(&self, at: Timestamp) -> String {
        let format =
            if at.date_naive() == self.last_change().date_naive() { "at %H:%M" } else { "on %-d %b %Y, %H:%M" };
        at.format(format).to_string()
    }

    fn check(&self, page: &Page) {
        let row = page.find("li[id^=change-]").containing(&format!("#{} ", self.number));
        let time = row.find("time").nth(0).attribute("datetime");
        assert_eq!(time, self.last_change().to_rfc3339_opts(SecondsFormat::Secs, true), "{row}");
        let latest = self.later_step.as_ref().map_or(self.state, |(sentence, _)| sentence);
        let first_line = row.find(".event-sentence").nth(0).text();
        assert!(
            first_line.split_once(" · ").is_some_and(|(_, said)| said.starts_with(latest)),
            "{latest}: {first_line}"
        );
        assert!(first_line.starts_with("Hangs · "), "{first_line}");

        let mut parts = vec![format!("#{} Restart deployments on eu-1", self.number)];
        parts.push(format!("{} requested it {}", self.requester, self.when(self.opened_at)));
        if !self.approvers.is_empty() {
            parts.push(format!("{} approved", self.approvers.join(" and ")));
        }
        parts.extend(self.ending.clone());
        if self.later_step.is_some() && self.state != "Pending" {
            parts.push(format!("{} {}", self.state, self.when(self.state_since)));
        }
        assert_eq!(row.find("summary").nth(0).text(), parts.join(" · "));
    }
}

async fn open_request(page: &Page, requester: &'static str, now: Timestamp) -> Truth {
    // Restarts don't replace one another, so only the test's own steps touch a request.
    let body = json!({ "action": "cluster.restart", "target": { "cluster": "eu-1" }, "reason": "Hangs" });
    let opened = page.rest().post("/requests", body).await;
    Truth {
        id: opened["id"].as_str().unwrap().to_owned(),
        number: opened["number"].as_u64().unwrap(),
        requester,
        opened_at: now,
        state: "Pending",
        state_since: now,
        later_step: None,
        approvers: Vec::new(),
        ending: None,
    }
}

/// Tries one step, and notes it unless it's refused.
async fn try_step(truth: &mut Truth, step: &str, page: &Page, name: &'static str, now: Timestamp) {
    let (method, path, body) = match step {
        "approve" | "reject" => (Method::POST, "reviews", Some(json!({ "verdict": step, "comment": "Seen" }))),
        "retract" => (Method::DELETE, "reviews", None::<Value>),
        "cancel" => (Method::POST, "cancellation", Some(json!({}))),
        _ => (Method::POST, "comments", Some(json!({ "comment": "Any news?" }))),
    };
    // Repeating an approval succeeds, and records nothing.
    if step == "approve" && truth.approvers.contains(&name) {
        return;
    }
    let (status, _) = page.rest().call(method, &format!("/requests/{}/{path}", truth.id), body).await;
    if status >= 300 {
        return;
    }
    if matches!(step, "reject" | "retract") {
        truth.approvers.retain(|approver| *approver != name);
    }
    let before = truth.state;
    match step {
        "approve" => truth.approvers.push(name),
        "reject" => (truth.state, truth.ending) = ("Rejected", Some(format!("{name} rejected"))),
        "cancel" => (truth.state, truth.ending) = ("Cancelled", Some(format!("{name} cancelled"))),
        _ => {}
    }
    if truth.ending.is_none() {
        truth.state = if truth.approvers.len() == 2 { "Approved" } else { "Pending" };
    }
    if truth.state == before {
        let verb = match step {
            "approve" => "approved",
            "retract" => "withdrew",
            _ => "commented",
        };
        truth.later_step = Some((format!("{name} {verb}"), now));
    } else {
        truth.state_since = now;
        truth.later_step = None;
    }
}

async fn protected_cluster() -> Installation {
    let acme = acme().await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    let rule = json!({ "scope": "cluster", "actions": ["cluster.restart"], "quorum": { "minApprovals": 2 } });
    acme.bind(merged(one_approval(), rule), json!({ "cluster": "eu-1" })).await;
    acme
}

#[tokio::test]
async fn every_sentence_of_a_row_is_true_of_its_time() {
    let mut states = std::collections::BTreeSet::new();
    let mut cut_rows = 0;
    for seed in 0..3 {
        let mut random = StdRng::seed_from_u64(seed);
        let acme = protected_cluster().await;
        let mut pages = Vec::new();
        for name in PEOPLE {
            pages.push(acme.join(name).await);
        }
        let mut truths: Vec<Truth> = Vec::new();
        // The steps pass midnight, and end before any request expires.
        acme.site.clock.advance(TimeDelta::hours(6));
        for _ in 0..60 {
            acme.site.clock.advance(TimeDelta::minutes(random.random_range(1..25)));
            let now = acme.site.system.now();
            let person = random.random_range(0..PEOPLE.len());
            if truths.is_empty() || random.random_ratio(1, 6) {
                truths.push(open_request(&pages[person], PEOPLE[person], now).await);
                continue;
            }
            let step = ["approve", "approve", "approve", "comment", "comment", "retract", "reject", "cancel"];
            let step = step.choose(&mut random).unwrap();
            let request = random.random_range(0..truths.len());
            try_step(&mut truths[request], step, &pages[person], PEOPLE[person], now).await;
        }
        let owner = acme.owner().await;
        owner.open("/audit").await;
        for truth in &truths {
            truth.check(&owner);
            states.insert(truth.state);
        }
        // A period that begins after a request was opened doesn't change its row.
        let today = acme.site.system.now().date_naive();
        owner.open(&format!("/audit?from={today}")).await;
        for truth in truths.iter().filter(|truth| truth.last_change().date_naive() == today) {
            truth.check(&owner);
            cut_rows += usize::from(truth.opened_at.date_naive() != today);
        }
    }
    assert_eq!(states.len(), 4, "{states:?}");
    assert!(cut_rows > 0);
}
