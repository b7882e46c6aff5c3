//! Numbers within sentences.

/// Formats a count with thousands separators: "1,234,567".
pub fn format_thousands(count: impl ToString) -> String {
    let mut text = count.to_string();
    for at in (1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated_by_commas() {
        let texts = [0, 999, 1000, 12_345, 123_456, 1_000_000].map(format_thousands);
        assert_eq!(texts, ["0", "999", "1,000", "12,345", "123,456", "1,000,000"]);
    }
}
