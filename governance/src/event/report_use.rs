//! Tells reports apart from other exports of the audit log.

use super::EventDetail;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportUse {
    /// Shown on a page. No file left the server.
    Viewed,
    /// Before 0.8.0, viewing a report was recorded like this, too.
    Exported,
}

impl ReportUse {
    /// Returns the `format` of [`EventDetail::AuditExported`].
    pub const fn format(self) -> &'static str {
        match self {
            Self::Viewed => t!(events.format_viewed_report),
            Self::Exported => t!(events.format_report),
        }
    }
}

impl EventDetail {
    /// Returns `None` unless this is the export of a report.
    pub fn report_use(&self) -> Option<ReportUse> {
        let Self::AuditExported { format, .. } = self else { return None };
        [ReportUse::Viewed, ReportUse::Exported].into_iter().find(|kind| kind.format() == format)
    }
}
