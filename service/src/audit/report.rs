//! Builds the audit report from the organization's own export, as the command does from a file.

use super::AuditFilter;
use super::export::{Format, begin_as};
use crate::blocking::blocking;
use crate::store::audit;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::audit::{ExportStream, UnreadableExport};
use governance::event::ReportUse;
use governance::reporting::report::{Report, ReportStream, Selection};

#[derive(Debug)]
pub struct AuditReport {
    pub report: Report,
    /// A file name without its extension, such as "countersign-report-acme-2026-01-07".
    pub file_stem: String,
}

/// Verifies the whole log, and checks the selected requests. Needs `audit.read`, and is recorded as an export. The report
/// has the organization's time zone.
///
/// Fails with [`Error::Conflict`] if a signed export would, or if the server is busy with other reports.
#[operation]
pub async fn report(system: &System, caller: &Caller, selection: Selection) -> Result<AuditReport, Error> {
    build(system, caller, selection, ReportUse::Exported).await
}

/// Like [`report`], for a page. The log says that the report was viewed.
#[operation]
pub async fn view_report(system: &System, caller: &Caller, selection: Selection) -> Result<AuditReport, Error> {
    build(system, caller, selection, ReportUse::Viewed).await
}

async fn build(
    system: &System,
    caller: &Caller,
    mut selection: Selection,
    kind: ReportUse,
) -> Result<AuditReport, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    selection.timezone = facts::settings(&tx, caller.organization).await?.timezone;
    let actions = facts::resources(&tx, caller.organization).await?.actions().clone();
    drop(tx);
    if selection.from.zip(selection.until).is_some_and(|(from, until)| from > until) {
        return Err(Error::field("from", t!(insights.from_after_until)));
    }
    let _turn = system.reports.try_acquire().map_err(|_| Error::Conflict(t!(audit.reports_busy).to_owned()))?;
    let mut export = begin_as(system, caller, &AuditFilter::default(), Format::Jsonl, kind.format()).await?;
    let keys = audit::known_keys(&system.store.read().await?).await?;
    let mut stream = ReportStream::new(ExportStream::new(Some(keys), Vec::new()), selection);
    let unreadable = |why: UnreadableExport| Error::internal(format!("failed to read our own export: {why:?}"));
    while !stream.has_fault()
        && let Some(bytes) = export.next().await?
    {
        stream = blocking(move || stream.push(&bytes).map(|()| stream)).await?.map_err(unreadable)?;
    }
    let report = blocking(move || stream.finish()).await?.map_err(unreadable)?.with_actions(actions);
    Ok(AuditReport { report, file_stem: export.file_name.trim_end_matches(".jsonl").replacen("audit", "report", 1) })
}
