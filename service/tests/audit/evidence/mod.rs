//! The evidence in events, the history of requests, and the audit report.

mod answers;
mod arranged;
mod cached;
mod columns;
mod company;
mod doubts;
mod edits;
mod entries;
mod faulty_server;
mod filters;
mod history;
mod lists;
mod log;
mod losses;
mod month;
mod moves;
mod quarter;
mod undo;

use crate::break_glass::BreakGlassFixture;
use crate::support::changes::Approved;
use governance::ids::{RequestId, TemplateId};
use governance::policy::PolicyBody;
use governance::reporting::report::{Report, ReportFormat, ReportRow, Selection};
use governance::wire::requests::RequestView;
use governance::{Digest, samples};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::audit::AuditFilter;
use service::audit::export::Format;
use service::page::PageRequest;
use service::{Caller, Error, System, audit, policies, requests};

fn body<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// Runs an operation, and confirms its impact if it asks.
async fn confirmed<T>(operation: impl AsyncFn(Option<Digest>) -> Result<T, Error>) -> Result<T, Error> {
    match operation(None).await {
        Err(Error::Unconfirmed(impact)) => operation(Some(impact.digest())).await,
        other => other,
    }
}

pub async fn export(system: &System, caller: &Caller, filter: AuditFilter) -> Vec<u8> {
    let mut export = audit::export::begin(system, caller, &filter, Format::Jsonl).await.unwrap();
    let mut file = Vec::new();
    while let Some(chunk) = export.next().await.unwrap() {
        file.extend(chunk);
    }
    file
}

fn row(report: &Report, id: RequestId) -> ReportRow {
    report.rows().find(|row| row.id == id).unwrap()
}

fn written(report: &Report, format: ReportFormat) -> String {
    let mut file = Vec::new();
    report.write(format, &mut file).unwrap();
    String::from_utf8(file).unwrap()
}

impl BreakGlassFixture {
    /// Runs El's deployment to production, which Ana (SRE, tech-lead) and Cy (platform) approve.
    async fn run_approved(&self) -> RequestId {
        let id = self.deploy(&self.cast.el).await.id;
        self.approve(&self.cast.ana, id).await;
        self.approve(&self.cast.cy, id).await;
        self.claim(&self.cast.el, id).await.unwrap();
        id
    }

    async fn open(&self, by: &Caller, action: &str, target: Value) -> RequestId {
        let opened = requests::open(
            &self.world.system,
            by,
            requests::Submission::new(body(json!({ "action": action, "target": target }))),
            None,
        );
        opened.await.unwrap().request.id
    }

    async fn view(&self, id: RequestId) -> RequestView {
        requests::show(&self.world.system, &self.cast.di, id).await.unwrap()
    }

    async fn report(&self) -> Report {
        self.report_on(|_| {}).await
    }

    async fn report_on(&self, select: impl FnOnce(&mut Selection)) -> Report {
        let mut selection = Selection::default();
        select(&mut selection);
        audit::report(&self.world.system, &self.cast.di, selection).await.unwrap().report
    }

    async fn gate_id(&self) -> TemplateId {
        let all = policies::list(&self.world.system, &self.cast.di, false, &PageRequest::first()).await.unwrap();
        all.items[0].id
    }

    /// Saves a new version of the production policy, which starts from its first one.
    async fn save_gate(&self, id: TemplateId, edit: impl FnOnce(&mut PolicyBody)) -> Result<(), Error> {
        let mut policy = samples::production_gate_body();
        edit(&mut policy);
        policies::save(&self.world.system, &self.cast.di, id, &body(json!({ "policy": policy })), None)
            .approved(&self.world.system, &self.cast.di)
            .await
            .map(drop)
    }
}
