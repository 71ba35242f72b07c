"""Another search engine on the same titles and queries, for `Tools/bench --search --peers`."""
import json
import re
import time

import tantivy

FIELDS = {"title": 8.0, "people": 3.0, "synopsis": 1.0}
PASSES = 3
MIN_FUZZY_LETTERS = 4


class Tantivy:
    """tantivy with the fields and weights of ours; a query is built beforehand, so that only the search is timed."""

    def __init__(self, films):
        builder = tantivy.SchemaBuilder()
        builder.add_text_field("id", stored=True, tokenizer_name="raw")
        for name in FIELDS:
            builder.add_text_field(name)
        builder.add_text_field("genre", fast=True, tokenizer_name="raw")
        builder.add_unsigned_field("decade", fast=True)
        self.schema = builder.build()
        self.index = tantivy.Index(self.schema)
        start = time.process_time()
        writer = self.index.writer(heap_size=200_000_000, num_threads=1)
        for film in films:
            document = tantivy.Document(
                id=str(film["id"]), title=film["title"], people=" ".join(film["cast"]), synopsis=film["synopsis"] or ""
            )
            for genre in film["genres"]:
                document.add_text("genre", genre)
            document.add_unsigned("decade", film["year"] // 10 * 10)
            writer.add_document(document)
        writer.commit()
        writer.wait_merging_threads()
        self.build_cpu_seconds = time.process_time() - start
        self.index.reload()
        self.searcher = self.index.searcher()

    def query(self, one):
        """Every word must stand in one of the fields: as it is, as a prefix, or with an edit."""
        words = re.findall(r"[^\W_]+", one["text"].lower())
        must = []
        for place, word in enumerate(words):
            is_prefix = not one["complete"] and place == len(words) - 1
            must.append((tantivy.Occur.Must, self.word(word, is_prefix, one["kind"] == "one typo")))
        return tantivy.Query.boolean_query(must)

    def word(self, word, is_prefix, may_be_misspelt):
        parts = []
        for field, weight in FIELDS.items():
            if is_prefix:
                part = tantivy.Query.fuzzy_term_query(self.schema, field, word, distance=0, prefix=True)
            elif may_be_misspelt and len(word) >= MIN_FUZZY_LETTERS:
                part = tantivy.Query.fuzzy_term_query(self.schema, field, word, distance=1)
            else:
                part = tantivy.Query.term_query(self.schema, field, word)
            parts.append((tantivy.Occur.Should, tantivy.Query.boost_query(part, weight)))
        return tantivy.Query.boolean_query(parts)

    def answers(self, asked):
        """For each query the microseconds of the fastest of some passes, and the ids found."""
        facets = json.loads(
            '{"genres": {"terms": {"field": "genre", "size": 100}}, "decades": {"terms": {"field": "decade", "size": 100}}}'
        )
        found = []
        queries = [self.query(one) for one in asked]
        best = [float("inf")] * len(asked)
        for _ in range(PASSES):
            found = []
            for place, (one, query) in enumerate(zip(asked, queries)):
                start = time.perf_counter_ns()
                result = self.searcher.search(query, 10, count=False)
                if one["facets"]:
                    self.searcher.aggregate(query, facets)
                best[place] = min(best[place], (time.perf_counter_ns() - start) / 1000)
                found.append(result.hits)
        return [
            {"us": us, "ids": [self.searcher.doc(address)["id"][0] for _, address in hits]}
            for us, hits in zip(best, found)
        ]
