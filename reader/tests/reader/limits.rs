use super::*;

#[test]
fn deep_aliased_and_endless_yaml_is_refused() {
    let level = |n: usize| format!("a{n}: &a{n} [{}]\n", vec![format!("*a{}", n - 1); 9].join(", "));
    let bomb = format!("a0: &a0 lol\n{}", (1..30).map(level).collect::<String>());
    let chain: String = (1..200).map(|n| format!("a{n}: &a{n} [*a{}]\n", n - 1)).collect();
    for (text, reason) in [
        (bomb, "its aliases repeat too much"),
        (format!("a0: &a0 x\n{chain}# {}", " ".repeat(100_000)), "it's nested too deeply"),
        ("[]\n---\n".repeat(50_001), "there are too many values"),
        ("[".repeat(1_000_000), "it's nested too deeply"),
        ("- ".repeat(500_000), "it's nested too deeply"),
        ("a: {".repeat(250_000), "it's nested too deeply"),
    ] {
        let summary = summary(YAML, None, &text);
        assert!(summary.notes.iter().any(|note| note.contains(reason)), "{:?}", summary.notes);
        assert_eq!(verdict(&summary), "?");
    }
}

#[test]
fn deep_and_endless_sql_is_a_doubt_that_still_shows_its_dangers() {
    for deep in [
        "(".repeat(10_000),
        "1 + ".repeat(10_000),
        "NOT ".repeat(1_000),
        "1 UNION SELECT ".repeat(5_000),
        "1, ".repeat(30_000),
    ] {
        assert_eq!(verdict(&summary(SQL, None, &format!("SELECT {deep}1;\nDROP TABLE a;"))), "destroy ?");
    }
    let longest = format!("SELECT {}1;", "1 + ".repeat(1_400));
    assert_eq!(verdict(&summary(SQL, None, &longest)), "");
}

#[test]
fn many_changes_of_one_kind_hide_no_other_kind() {
    let text = format!(
        "{}GRANT ALL ON a TO b;\nSELECT 1;",
        (0..200).map(|n| format!("DROP TABLE t{n};\n")).collect::<String>()
    );
    let summary = summary(SQL, None, &text);
    assert_eq!((summary.lines.len(), summary.more), (50, 152));
    assert_eq!(
        summary.to_text(3),
        [
            "Destroys 200, changes 1",
            "[destroy] DROP TABLE t0",
            "[destroy] DROP TABLE t1",
            "[privilege] GRANT ALL ON a TO b",
            "and 199 more",
        ]
    );
}
