//! redb setup|run|check DIR [LINES]: the workload and the check of keys.py, on the engine redb.
use redb::{Database, ReadableTable, TableDefinition};
use std::collections::BTreeMap;

const TABLE: TableDefinition<&str, &str> = TableDefinition::new("keys");
type Pairs = BTreeMap<String, String>;
type Outcome<T> = Result<T, Box<dyn std::error::Error>>;

fn changes(number: usize) -> (Pairs, String) {
    let mut puts = Pairs::from([("n".into(), number.to_string())]);
    for (i, size) in [100, 700, 5000].into_iter().enumerate() {
        let value = format!("{number}.").repeat(size);
        puts.insert(format!("k{}", (number * 5 + i) % 16), value[..size].into());
    }
    (puts, format!("k{}", (number * 5 + 9) % 16))
}

fn read(db: &Database) -> Outcome<Pairs> {
    let mut pairs = Pairs::new();
    let transaction = db.begin_write()?;
    for pair in transaction.open_table(TABLE)?.iter()? {
        let (key, value) = pair?;
        pairs.insert(key.value().into(), value.value().into());
    }
    transaction.abort()?;
    Ok(pairs)
}

fn commit(db: &Database, (puts, gone): (Pairs, String)) -> Outcome<()> {
    let transaction = db.begin_write()?;
    let mut table = transaction.open_table(TABLE)?;
    for (key, value) in &puts {
        table.insert(key.as_str(), value.as_str())?;
    }
    table.remove(gone.as_str())?;
    drop(table);
    Ok(transaction.commit()?)
}

fn check(pairs: &Pairs, held: usize, lines: &str) -> Outcome<()> {
    let promised = lines
        .split_whitespace()
        .filter_map(|word| word.parse().ok())
        .max();
    if Some(held) < promised {
        Err(format!(
            "commit {promised:?} was acknowledged, but the store is at {held}"
        ))?;
    }
    let mut right = Pairs::new();
    for (puts, gone) in (1..=held).map(changes) {
        right.extend(puts);
        right.remove(&gone);
    }
    if *pairs != right {
        Err(format!("the store is not as it was after commit {held}"))?;
    }
    Ok(())
}

fn main() -> Outcome<()> {
    let words: Vec<String> = std::env::args().collect();
    let file = format!("{}/db", words[2]);
    let mut db = Database::create(&file)?;
    let pairs = read(&db)?;
    let held = pairs.get("n").map_or(Ok(0), |number| number.parse())?;
    if words[1] == "check" {
        check(&pairs, held, &std::fs::read_to_string(&words[3])?)?;
    }
    for step in (1..=10).filter(|_| words[1] == "run") {
        commit(&db, changes(held + step))?;
        println!("committed {}", held + step);
        if step % 4 == 0 {
            db.compact()?;
        }
        if step == 6 {
            drop(db);
            db = Database::create(&file)?;
        }
    }
    Ok(())
}
