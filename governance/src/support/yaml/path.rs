//! Paths to values in a YAML document.

use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum PathSegment {
    Key(String),
    Index(usize),
}

/// The path from a document's root to a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Path(Vec<PathSegment>);

impl Path {
    pub(crate) fn from_key(key: &str) -> Self {
        Self::default().key(key)
    }

    /// Appends a mapping key.
    pub(crate) fn key(&self, key: &str) -> Self {
        self.with_segment(PathSegment::Key(key.to_owned()))
    }

    /// Appends a list index.
    pub(crate) fn index(&self, index: usize) -> Self {
        self.with_segment(PathSegment::Index(index))
    }

    /// Appends a dotted field name, in the format of [`crate::FieldError`].
    pub(crate) fn field(&self, dotted: &str) -> Self {
        Self::parse(dotted).0.into_iter().fold(self.clone(), |path, step| path.with_segment(step))
    }

    /// Parses a path such as `policies[2].quorum.requiredTeamIds`. Stops at the first invalid part.
    pub(crate) fn parse(text: &str) -> Self {
        let mut path = Self::default();
        for part in text.split('.').filter(|part| !part.is_empty()) {
            let (key, indexes) = part.split_once('[').unwrap_or((part, ""));
            path = path.key(key);
            for index in indexes.split('[').map_while(|index| index.strip_suffix(']')) {
                let Ok(index) = index.parse() else { return path };
                path = path.index(index);
            }
        }
        path
    }

    /// Returns `("policies", 2)` for a path that starts with `policies[2]`.
    pub(crate) fn list_entry(&self) -> Option<(&str, usize)> {
        match self.0.as_slice() {
            [PathSegment::Key(list), PathSegment::Index(index), ..] => Some((list, *index)),
            _ => None,
        }
    }

    /// Replaces the index of [`Self::list_entry`].
    pub(crate) fn with_list_index(&self, index: usize) -> Self {
        let mut path = self.clone();
        if let Some(PathSegment::Index(own)) = path.0.get_mut(1) {
            *own = index;
        }
        path
    }

    /// Returns the last segment if it's a key.
    pub(super) fn last_key(&self) -> Option<&str> {
        match self.0.last() {
            Some(PathSegment::Key(key)) => Some(key),
            _ => None,
        }
    }

    pub(super) fn segments(&self) -> &[PathSegment] {
        &self.0
    }

    fn with_segment(&self, step: PathSegment) -> Self {
        let mut steps = self.0.clone();
        steps.push(step);
        Self(steps)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, step) in self.0.iter().enumerate() {
            match step {
                PathSegment::Key(key) if number == 0 => f.write_str(key)?,
                PathSegment::Key(key) => write!(f, ".{key}")?,
                PathSegment::Index(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}
