pytest_plugins = ["pytest_cleave"]
