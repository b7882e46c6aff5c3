//! Makes a request's title from its reason.

use governance::reporting::report::Line;
use governance::support::visible::cut;

use crate::components::plain_text::one_line;

/// A longer first line of a reason is cut in the title.
const MAX_TITLE_CHARS: usize = 100;

/// Returns the first line of a reason, and whether the reason has nothing else, not even a link.
pub(crate) fn title_from_reason(reason: &str) -> Option<(String, bool)> {
    let line = one_line(reason.trim().lines().next()?);
    if line.is_empty() {
        return None;
    }
    let title = cut(&line, MAX_TITLE_CHARS);
    let is_whole = title == reason.trim() && !title.contains("://");
    Some((title, is_whole))
}

/// Returns a request's title in the audit log and the report: the reason on one line, as in the inbox.
pub(crate) fn row_title(reason: &str) -> String {
    cut(&one_line(reason), Line::MAX_TITLE_CHARS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_is_the_whole_reason_only_if_it_loses_nothing() {
        assert_eq!(title_from_reason(" Fix checkout\n"), Some(("Fix checkout".to_owned(), true)));
        assert_eq!(title_from_reason("Fix checkout\n\nIt hangs."), Some(("Fix checkout".to_owned(), false)));
        assert_eq!(title_from_reason("See https://example.com/1").map(|(_, is_whole)| is_whole), Some(false));
        assert_eq!(title_from_reason(&"é".repeat(101)), Some((format!("{}…", "é".repeat(99)), false)));
        assert_eq!(title_from_reason(" \n"), None);
    }
}
