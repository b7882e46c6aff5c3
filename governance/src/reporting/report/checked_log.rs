//! Continues a report with newer events, so that a log is verified and read only once for many selections.

use super::{LogState, Report, ReportStream, Selection};
use crate::audit::{Checkpoint, ExportStream, UnreadableExport};

/// What reports need of a whole log that is intact up to a signed event.
#[derive(Clone, Debug)]
pub struct CheckedLog {
    log: LogState,
    head: Checkpoint,
    erased_events: u64,
}

impl CheckedLog {
    pub const fn head(&self) -> &Checkpoint {
        &self.head
    }

    /// Estimates the memory that this takes.
    pub fn approximate_bytes(&self) -> usize {
        self.log.requests.approximate_bytes()
    }
}

impl ReportStream {
    /// Reads an export for any selection. If it begins after the first event, `earlier` must have all events before it.
    pub fn continuing(export: ExportStream, earlier: Option<CheckedLog>) -> Self {
        let Some(CheckedLog { log, head, erased_events }) = earlier else {
            return Self::new(export, Selection::default());
        };
        Self { export, log, earlier: Some((head, erased_events)) }
    }

    /// Ends a stream from [`Self::continuing`]. Also returns the log, unless it proves nothing.
    pub fn finish_and_keep(self, selection: Selection) -> Result<(Report, Option<CheckedLog>), UnreadableExport> {
        let (header, verified, log) = self.verify_end()?;
        let report = Report::new(header, verified, LogState { selection, ..log.clone() });
        let checked = CheckedLog { log, head: report.header.head, erased_events: report.erased_events };
        let checked = report.problem.is_none().then_some(checked);
        Ok((report, checked))
    }
}
