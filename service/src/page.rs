//! Cursor (seek) pagination: each page starts after the last item of the previous one.

use crate::Error;
use std::str::FromStr;

pub const MAX_PAGE_SIZE: u64 = 200;

/// The cursor and size of a requested page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PageRequest {
    /// The `next` cursor of the previous page.
    pub after: Option<String>,
    /// The page size. Defaults to 50, and is capped at [`MAX_PAGE_SIZE`].
    pub limit: Option<u64>,
}

impl PageRequest {
    /// Requests the first page, at the maximum size.
    pub fn first() -> Self {
        Self { after: None, limit: Some(MAX_PAGE_SIZE) }
    }

    pub fn limit(&self) -> u64 {
        self.limit.unwrap_or(50).clamp(1, MAX_PAGE_SIZE)
    }

    pub fn parse_cursor<T: FromStr>(&self) -> Result<Option<T>, Error> {
        let parse = |text: &str| text.parse().map_err(|_| Error::field("after", t!(errors.not_a_page)));
        self.after.as_deref().map(parse).transpose()
    }

    /// Truncates a list that was loaded with one item more than the page size. Returns the cursor of the next page, if
    /// there is one.
    pub fn truncate_to_page<T>(&self, items: &mut Vec<T>, cursor: impl Fn(&T) -> String) -> Option<String> {
        let limit = usize::try_from(self.limit()).unwrap_or(usize::MAX);
        let more = items.len() > limit;
        items.truncate(limit);
        if more { items.last().map(cursor) } else { None }
    }
}
