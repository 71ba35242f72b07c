"""How many titles hold each phrase, by Xapian: `search.py --peers` asks the system's Python for it (Debian: python3-xapian).

Reads a catalogue and phrases, one JSON value a line, and prints a count for each.
"""
import json
import re
import sys
import unicodedata

import xapian

# No phrase goes from one field to the next.
GAP = 100
SPELT = str.maketrans({"æ": "ae", "œ": "oe", "ß": "ss", "ø": "o", "ł": "l", "đ": "d", "ð": "d", "þ": "th", "ı": "i"})


def words_of(text):
    """Words as the index has them (Sources/Services/Content/Search/Tokenizer.swift)."""
    letters = unicodedata.normalize("NFD", text.lower()).translate(SPELT)
    letters = "".join(letter for letter in letters if unicodedata.category(letter) != "Mn")
    letters = re.sub(r"['’ʻʼ]", "", letters).replace("&", " and ")
    letters = re.sub(r"\b(?:[a-z]\.)+[a-z]\b", lambda initials: initials.group().replace(".", ""), letters)
    return re.findall(r"[^\W_]+", letters)


def short_names(text):
    """Names with an apostrophe as they are found besides, each with the whole that stands in the text."""
    for whole in re.findall(r"[^\W_]+['’ʻʼ][^\W_]+", text):
        before, after = re.split("['’ʻʼ]", whole)
        if after.lower() == "s" or (len(before) <= 2 and len(after) > 2):
            yield "".join(words_of(whole)), words_of(before if after.lower() == "s" else after)[0]


def index(path):
    database = xapian.WritableDatabase("", xapian.DB_BACKEND_INMEMORY)
    for line in open(path):
        film = json.loads(line)
        document = xapian.Document()
        position = 0
        for text in [film["title"], *film["cast"], film["synopsis"] or ""]:
            short = dict(short_names(text)) if text is not film["synopsis"] else {}
            for word in words_of(text):
                document.add_posting(word[:48], position)
                if word in short:
                    document.add_posting(short[word], position)
                position += 1
            position += GAP
        database.add_document(document)
    return database


def count(database, phrase):
    enquire = xapian.Enquire(database)
    words = words_of(phrase)
    enquire.set_query(xapian.Query(xapian.Query.OP_PHRASE, words, len(words)))
    total = database.get_doccount()
    return enquire.get_mset(0, 0, total).get_matches_estimated()


def main():
    database = index(sys.argv[1])
    for line in open(sys.argv[2]):
        print(count(database, json.loads(line)))


if __name__ == "__main__":
    main()
