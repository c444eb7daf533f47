# SPDX-License-Identifier: Apache-2.0
"""The graphs that docs/user/data/recipes.md must make, and its inputs that are not text."""

import contextlib
import csv
import sqlite3
import zipfile

# Each graph has its number of nodes, a query and that query's rows.
RAIL = (3, "MATCH (a)-->(b) RETURN a.name, b.name", [("Oslo", "Bergen"), ("Oslo", "Hamar")])
CAPITAL = (2, "MATCH (a:City)-[:CapitalOf]->(b:Country) RETURN a.name, b.name",
           [("Oslo", "Norway")])
SHOP = (5, "MATCH (o:Order)-[:HasCustomer]->(c:Customer) RETURN c.name, o.customer_id, o.total",
        [("North", 1, 9.5), ("North", 1, 100), ("South", 2, 20.25)])
FROM_FILES = {
    "rail": RAIL, "network": RAIL, "map": RAIL, "draft": RAIL,
    "neo4j": CAPITAL, "neptune": CAPITAL,
    "sales": SHOP, "shop": SHOP, "book": SHOP,
    "months": (6, SHOP[1], [*SHOP[2], ("North", 1, 4.5)]),
    "customers": (2, "MATCH (c:Customer) RETURN c.name", [("North",), ("South",)]),
    "flights": (3, "MATCH (a:Node)-[f]->(b) RETURN a.id, b.id, f.seats",
                [("OSL", "BGO", 180), ("OSL", "TRD", 150), ("BGO", "TRD", 90)]),
    "stock": (4, "MATCH (a:Shop)-[:Sells]->(b:Product) RETURN a.id, b.id",
              [("North", "Kettle"), ("North", "Lamp"), ("South", "Lamp")]),
    "facts": (4, "MATCH (a)-[r]->(b) RETURN a.id, type(r), b.id",
              [("Oslo", "CapitalOf", "Norway"), ("Norway", "Borders", "Sweden"),
               ("Stockholm", "CapitalOf", "Sweden")]),
    "quakes": (2, "MATCH (q:Quake) RETURN q.properties.id, q.magnitude",
               [("a1", 4.5), ("b2", 2.5)]),
    "strong": (1, "MATCH (q:Quake) RETURN q.id, q.longitude", [("a1", 10.75)]),
    "cities": (2, "MATCH (c:City) RETURN c.name, c:Capital", [("Oslo", True), ("Bergen", False)]),
    "air": (3, "MATCH (a:Airport)-[r]->(b) RETURN a.city, b.city, r.seats",
            [("Oslo", "Bergen", 180), ("Oslo", "Trondheim", None)]),
}
FROM_OBJECTS = {
    "frames": RAIL,
    "path": (3, "MATCH (a)-->(b) RETURN a.id, b.id", [(0, 1), (1, 2)]),
}
SCHEMAS = "http://schemas.openxmlformats.org"
SHEET = f"{SCHEMAS}/spreadsheetml/2006/main"
RELATION = f"{SCHEMAS}/officeDocument/2006/relationships"


def write_database(path, tables):
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        database.executescript("""
            CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT);
            CREATE TABLE orders (id INTEGER PRIMARY KEY, customer_id INTEGER REFERENCES customers,
                                 total REAL);""")
        database.executemany("INSERT INTO customers VALUES (?, ?)", tables["customers"][1:])
        database.executemany("INSERT INTO orders VALUES (?, ?, ?)", tables["orders"][1:])


def relationships(kind, names):
    items = "".join(f'<Relationship Id="{name}" Type="{RELATION}/{kind}" Target="/xl/{name}.xml"/>'
                    for name in names)
    return f'<Relationships xmlns="{SCHEMAS}/package/2006/relationships">{items}</Relationships>'


def cell(text):
    if text[0].isdigit():
        return f"<c><v>{text}</v></c>"
    return f'<c t="inlineStr"><is><t>{text}</t></is></c>'


def write_workbook(path, tables):
    with zipfile.ZipFile(path, "w") as book:
        book.writestr("_rels/.rels", relationships("officeDocument", ["workbook"]))
        book.writestr("xl/_rels/workbook.xml.rels", relationships("worksheet", tables))
        sheets = "".join(f'<sheet name="{name}" sheetId="{number}" r:id="{name}"/>'
                         for number, name in enumerate(tables, 1))
        book.writestr("xl/workbook.xml", f'<workbook xmlns="{SHEET}" xmlns:r="{RELATION}">'
                                         f"<sheets>{sheets}</sheets></workbook>")
        for name, rows in tables.items():
            data = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in rows)
            book.writestr(f"xl/{name}.xml",
                          f'<worksheet xmlns="{SHEET}"><sheetData>{data}</sheetData></worksheet>')


def write_binary_files(folder):
    """Writes shop.db and shop.xlsx with the rows of the CSV files in `tables`."""
    tables = {path.stem: list(csv.reader(path.read_text().splitlines()))
              for path in sorted(folder.glob("tables/*.csv"))}
    write_database(folder / "shop.db", tables)
    write_workbook(folder / "shop.xlsx", tables)
