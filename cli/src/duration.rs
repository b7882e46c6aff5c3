//! The value of every flag that takes a duration.

use std::time::Duration;

/// Ignores letter case. The library would read `30M` as 30 months.
pub fn parse_duration(text: &str) -> Result<Duration, humantime::DurationError> {
    humantime::parse_duration(&text.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letter_case_changes_nothing() {
        let minutes = ["30M", "30m", "2H", "1H 30Min"].map(|text| parse_duration(text).unwrap().as_secs() / 60);
        assert_eq!(minutes, [30, 30, 120, 90]);
    }
}
