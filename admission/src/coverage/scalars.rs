//! Compares a manifest's value with the form that the API server gives it.

use serde_json::Value;

pub(crate) fn are_same(path: &[&str], new: &Value, wanted: &Value) -> bool {
    match (new, wanted) {
        _ if new == wanted => true,
        _ if is_quantity(path) => nanos(new).is_some_and(|amount| nanos(wanted) == Some(amount)),
        // 1.0 arrives as 1.
        (Value::Number(new), Value::Number(wanted)) => wanted.is_f64() && new.as_f64() == wanted.as_f64(),
        // Kubernetes reads YAML 1.1, which has octal numbers and more words for true and false.
        (Value::Number(new), Value::String(wanted)) => wanted
            .strip_prefix('0')
            .and_then(|digits| u64::from_str_radix(digits, 8).ok())
            .is_some_and(|number| new.as_u64() == Some(number)),
        (Value::Bool(true), Value::String(wanted)) => matches!(wanted.to_lowercase().as_str(), "y" | "yes" | "on"),
        (Value::Bool(false), Value::String(wanted)) => matches!(wanted.to_lowercase().as_str(), "n" | "no" | "off"),
        _ => false,
    }
}

fn is_quantity(path: &[&str]) -> bool {
    matches!(
        path,
        [.., "resources", "requests" | "limits", _]
            | ["spec", "hard" | "capacity", _]
            | ["spec", "limits", _, _]
            | [.., "emptyDir", "sizeLimit"]
            | [.., "resourceFieldRef", "divisor"]
            | [.., "target", "value" | "averageValue"]
    )
}

/// Returns a quantity such as `500m`, `0.5` or `1Gi` in billionths, or `None` if it's finer or isn't one.
fn nanos(quantity: &Value) -> Option<u128> {
    let text = quantity.as_str().map(str::to_owned).or_else(|| quantity.as_number().map(ToString::to_string))?;
    let (number, suffix) =
        text.split_at(text.find(|letter: char| !letter.is_ascii_digit() && letter != '.').unwrap_or(text.len()));
    let position = |units: &[&str]| (0..).zip(units).find(|(_, unit)| **unit == suffix).map(|(at, _)| at);
    let (binary, decimal) = match position(&["Ki", "Mi", "Gi", "Ti", "Pi", "Ei"]) {
        Some(at) => (1 << (10 * (at + 1)), 0),
        None => match position(&["n", "u", "m", "", "k", "M", "G", "T", "P", "E"]) {
            Some(at) => (1, 3 * (at - 3)),
            None => (1, i32::from(suffix.strip_prefix(['e', 'E'])?.parse::<i8>().ok()?)),
        },
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = format!("{whole}{fraction}").parse::<u128>().ok()?.checked_mul(binary)?;
    let exponent = 9 + decimal - i32::from(u8::try_from(fraction.len()).ok()?);
    let scale = 10_u128.checked_pow(exponent.unsigned_abs())?;
    if exponent >= 0 { digits.checked_mul(scale) } else { digits.is_multiple_of(scale).then_some(digits / scale) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn quantities_are_compared_by_value() {
        let path = ["resources", "limits", "memory"];
        let same = [
            ("500m", json!(0.5)),
            ("1Gi", json!("1024Mi")),
            ("1536Mi", json!("1.5Gi")),
            ("1k", json!("1e3")),
            ("2", json!(2)),
        ];
        for (new, wanted) in same {
            assert!(are_same(&path, &json!(new), &wanted), "{new} {wanted}");
        }
        for (new, wanted) in
            [("1G", "1Gi"), ("1m", "1M"), ("1", "1.0000000001"), ("x", "y"), ("1e99", "2e99"), ("", "0")]
        {
            assert!(!are_same(&path, &json!(new), &json!(wanted)), "{new} {wanted}");
        }
        assert!(!are_same(&["data", "size"], &json!("1Gi"), &json!("1024Mi")));
    }
}
