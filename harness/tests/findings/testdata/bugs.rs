//! Two bugs, whose messages stand below the line of the panic.
fn main() {
    let log: Vec<u32> = Vec::new();
    if std::env::args().any(|word| word == "cut") {
        println!("{}", log[std::process::id() as usize]);
    }
    log.first().expect("voted without a term");
}
