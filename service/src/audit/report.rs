//! Builds the audit report from the organization's own export, as the command does from a file.

use super::AuditFilter;
use super::checked_logs::{CachedLog, LogBasis, WholeVerification};
use super::export::{Export, Format, begin_as};
use super::verification::run_round;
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
    /// Present if the start of the log was verified for an earlier view, and only the rest since.
    pub verified_earlier: Option<WholeVerification>,
}

/// Verifies the whole log, and checks the selected requests. Needs `audit.read`, and is recorded as an export. The report
/// has the organization's time zone.
///
/// Fails with [`Error::Conflict`] if a signed export would, or if the server is busy with other reports.
#[operation]
pub async fn report(system: &System, caller: &Caller, selection: Selection) -> Result<AuditReport, Error> {
    build(system, caller, selection, ReportUse::Exported).await
}

/// Like [`report`], for a page. The log says that the report was viewed. Within an hour of another view, verifies only the
/// events since.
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
    let (mut basis, mut cached) = (None, None);
    if kind == ReportUse::Viewed {
        basis = LogBasis::load(&tx, caller.organization).await?;
        cached = system.checked_logs.find(&tx, caller.organization, basis.as_ref(), system.now()).await?;
    }
    drop(tx);
    if selection.from.zip(selection.until).is_some_and(|(from, until)| from > until) {
        return Err(Error::field("from", t!(insights.from_after_until)));
    }

    let _turn = system.reports.try_acquire().map_err(|_| Error::Conflict(t!(audit.reports_busy).to_owned()))?;
    let after = cached.as_ref().map(|cached| cached.log.head());
    let mut export = begin_as(system, caller, &AuditFilter::default(), Format::Jsonl, kind.format(), after).await?;
    let cached = cached.filter(|_| export.after > 0);
    let verified_earlier = cached.as_ref().map(|cached| cached.whole);
    let lines = ExportStream::new(Some(audit::known_keys(&system.store.read().await?).await?), Vec::new());

    let report = match basis {
        None => {
            let stream = read(&mut export, ReportStream::new(lines, selection)).await?;
            blocking(move || stream.finish()).await?.map_err(unreadable)?
        }
        Some(basis) => {
            let stream =
                blocking(move || ReportStream::continuing(lines, cached.map(|cached| cached.log.clone()))).await?;
            let stream = read(&mut export, stream).await?;
            let (report, log) = blocking(move || stream.finish_and_keep(selection)).await?.map_err(unreadable)?;
            if let Some(log) = log {
                let whole =
                    verified_earlier.unwrap_or(WholeVerification { through: log.head().sequence, at: log.head().at });
                system.checked_logs.insert(CachedLog { basis, log, whole });
            }
            report
        }
    };
    // A download can find a fault in the part that pages no longer read. Once it's recorded, every process knows.
    if !report.is_log_intact() {
        system.checked_logs.remove(caller.organization);
        let progress = audit::load_progress(&system.store.read().await?, caller.organization).await?;
        if progress.fault.is_none() {
            run_round(system, caller.organization, u64::MAX, None).await?;
        }
    }

    let file_stem = export.file_name.trim_end_matches(".jsonl").replacen("audit", "report", 1);
    Ok(AuditReport { report: report.with_actions(actions), file_stem, verified_earlier })
}

async fn read(export: &mut Export, mut stream: ReportStream) -> Result<ReportStream, Error> {
    while !stream.has_fault()
        && let Some(bytes) = export.next().await?
    {
        stream = blocking(move || stream.push(&bytes).map(|()| stream)).await?.map_err(unreadable)?;
    }
    Ok(stream)
}

fn unreadable(why: UnreadableExport) -> Error {
    Error::internal(format!("failed to read our own export: {why:?}"))
}
