//! A canonical format for JSON numbers that preserves all digits.

use std::borrow::Cow;

/// Formats a JSON number like ECMAScript (RFC 8785 §3.2.2.3), but without first rounding it to a double. Numbers that a
/// double can represent match RFC 8785, and different numbers never get the same text.
pub fn canonical(number: &str) -> Cow<'_, str> {
    // Fast path: most numbers are short integers, which are already canonical.
    if number.len() <= 21 && number != "-0" && number.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-') {
        return number.into();
    }
    let (sign, unsigned) = number.strip_prefix('-').map_or(("", number), |unsigned| ("-", unsigned));
    let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let all = format!("{whole}{fraction}");
    let digits = all.trim_start_matches('0');
    let zeros = all.len() - digits.len();
    let digits = digits.trim_end_matches('0');
    if digits.is_empty() {
        return "0".into();
    }
    // An exponent this large has no practical use. Leaving the text unchanged still keeps different numbers distinct.
    let Ok(exponent) = exponent.parse::<i32>() else { return number.into() };
    let signed = |length: usize| i64::try_from(length).unwrap_or_default();
    let length = signed(digits.len());
    // The number is 0.DIGITS × 10^point.
    let point = signed(whole.len()) - signed(zeros) + i64::from(exponent);
    let repeated = |count: i64| "0".repeat(usize::try_from(count).unwrap_or_default());
    let split = |at: i64| digits.split_at(usize::try_from(at).unwrap_or_default());
    let laid_out = match point {
        _ if length <= point && point <= 21 => format!("{digits}{}", repeated(point - length)),
        1..=21 => {
            let (whole, fraction) = split(point);
            format!("{whole}.{fraction}")
        }
        -5..=0 => format!("0.{}{digits}", repeated(-point)),
        _ => {
            let (first, others) = split(1);
            let dot = if others.is_empty() { "" } else { "." };
            format!("{first}{dot}{others}e{:+}", point - 1)
        }
    };
    format!("{sign}{laid_out}").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn doubles_are_formatted_as_in_rfc_8785() {
        let doubles = [
            "0",
            "-0",
            "-0.0",
            "0e5",
            "1",
            "1.0",
            "100",
            "1e2",
            "10E1",
            "0.1",
            "0.10",
            "-1.5",
            "0.000001",
            "0.0000001",
            "1e-7",
            "1.5e-9",
            "100000000000000000000",
            "1e20",
            "1e21",
            "123456789012345680000",
            "1.5e300",
            "5e-324",
            "1.7976931348623157e308",
            "9007199254740991",
            "0.30000000000000004",
        ];
        for number in doubles {
            let double: f64 = number.parse().unwrap();
            assert_eq!(canonical(number), serde_json_canonicalizer::to_string(&double).unwrap(), "{number}");
        }
    }

    #[test]
    fn numbers_beyond_double_precision_keep_their_digits() {
        let table = [
            ("9007199254740993", "9007199254740993"),
            ("900719925474099301", "900719925474099301"),
            ("-900719925474099302.0", "-900719925474099302"),
            ("12345678901234567890123", "1.2345678901234567890123e+22"),
            ("12345678901234567890124", "1.2345678901234567890124e+22"),
            ("0.1000000000000000055511151231257827", "0.1000000000000000055511151231257827"),
            ("333333333.33333329", "333333333.33333329"),
            ("1e400", "1e+400"),
            ("10.0e399", "1e+400"),
            ("-12e-400", "-1.2e-399"),
            ("1e99999999999999999999", "1e99999999999999999999"),
        ];
        for (number, expected) in table {
            assert_eq!(canonical(number), expected, "{number}");
        }
    }
}
