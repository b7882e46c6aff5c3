//! Writes an audit export as CSV: RFC 4180 in UTF-8, with a header row.
//!
//! Spreadsheets treat a cell that starts with `=`, `+`, `-`, `@`, a tab or a line break as a formula, and user input
//! such as comments can start that way. Such cells get a leading apostrophe (OWASP, "CSV Injection"). A program that
//! reads the file should strip an apostrophe before these characters, or use another format.

use super::{ExportWriter, SequenceRange, events_in_range};
use crate::audit::filter::AuditContext;
use crate::store::Tx;
use crate::store::audit::log::EventCriteria;
use crate::{Error, OrInternal};
use governance::ids::MemberId;
use governance::policy::Place;
use governance::reporting::report::escape_formula;
use governance::wire::events::EventView;

const COLUMNS: [&str; 14] = [
    "sequence",
    "at",
    "actor",
    "actorEmail",
    "token",
    "kind",
    "subject",
    "sentence",
    "text",
    "resource",
    "request",
    "session",
    "prominent",
    "detail",
];

pub(super) struct CsvExportWriter {
    context: AuditContext,
    /// `None` if the filter can't match any event.
    criteria: Option<EventCriteria>,
}

impl CsvExportWriter {
    pub(super) fn new(context: AuditContext, criteria: Option<EventCriteria>) -> Self {
        Self { context, criteria }
    }

    fn name(&self, place: Place) -> String {
        self.context.history.name(place).unwrap_or_else(|| place.name(&self.context.resources))
    }

    fn row(&self, event: &EventView) -> [String; COLUMNS.len()] {
        let actor = event.actor.as_ref();
        let email = actor.and_then(|actor| self.context.roster.member(MemberId(actor.id)));
        let owned = |text: Option<&str>| text.unwrap_or_default().to_owned();
        [
            event.sequence.to_string(),
            event.at.to_rfc3339_opts(chrono::SecondsFormat::Micros, true),
            event.actor_name(),
            owned(email.map(|member| member.email.as_str())),
            owned(event.token.as_deref()),
            event.kind.map(|kind| kind.key().to_owned()).unwrap_or_default(),
            event.subject.clone(),
            event.sentence.clone(),
            owned(event.text.as_deref()),
            event.resource.map(|resource| self.name(Place::new(resource.kind, resource.id))).unwrap_or_default(),
            event.request.as_ref().map(|request| request.number.to_string()).unwrap_or_default(),
            event.session.as_ref().map(|session| session.id.to_string()).unwrap_or_default(),
            event.prominent.to_string(),
            if event.detail.is_null() { String::new() } else { event.detail.to_string() },
        ]
    }
}

#[async_trait::async_trait]
impl ExportWriter for CsvExportWriter {
    async fn header(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        encode_rows([COLUMNS])
    }

    async fn lines(&mut self, tx: &Tx, range: SequenceRange) -> Result<Vec<u8>, Error> {
        let Some(criteria) = &self.criteria else { return Ok(Vec::new()) };
        let events = events_in_range(tx, &self.context, criteria, range).await?;
        encode_rows(events.iter().map(|event| self.row(event).map(escape_formula)))
    }

    async fn footer(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        Ok(Vec::new())
    }
}

pub(crate) fn encode_rows<R: IntoIterator<Item: AsRef<[u8]>>>(
    rows: impl IntoIterator<Item = R>,
) -> Result<Vec<u8>, Error> {
    let mut table = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new());
    for row in rows {
        table.write_record(row).or_internal()?;
    }
    table.into_inner().or_internal()
}
