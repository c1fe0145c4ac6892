using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Api.Tests.Patterns;

public sealed class ValuePatternTests
{
    [Theory]
    [InlineData("^a$", "a", "a")]
    [InlineData("^a$", "a\n", null)]
    [InlineData("(?m)^a$", "b\na\n", "a")]
    [InlineData(@"\Aa\z", "a", "a")]
    [InlineData(@"^\d+$", "٣", null)]
    [InlineData(@"\pN\p{Lu}\PL\p{^L}\P{^L}", "٣Ä--ß", "٣Ä--ß")]
    [InlineData("[[:alpha:][:^ascii:]]+", "1abä2", "abä")]
    [InlineData("^[]a]+$", "]a", "]a")]
    [InlineData("[^]a]", "]ab", "b")]
    [InlineData("^(?P<x>b)(?<y>c)$", "bc", "bc")]
    [InlineData(@"^[\w-.]+$", "a_b.c-d", "a_b.c-d")]
    [InlineData(@"[\W\d]+", "a-1é_", "-1é")]
    [InlineData(@"^[a\_-]\_$", "__", "__")]
    [InlineData(@"\x41\x{1F600}\101\0\t", "A😀A\0\t", "A😀A\0\t")]
    [InlineData("^.$", "😀", "😀")]
    [InlineData(".(?s).", "\na\n", "a\n")]
    [InlineData("(?i:ä[^b])c", "ÄBc ÄaC Äac", "Äac")]
    [InlineData("(?i)a(?-i)b", "AB Ab", "Ab")]
    [InlineData(@"(?i)\P{Ll}|[[:^upper:]]", "aA1", "1")]
    [InlineData("(?i)σςΣ", "ςσς", "ςσς")]
    [InlineData("(?i)\u017F\u212Ask", "Sk\u017F\u212A", "Sk\u017F\u212A")]
    [InlineData("(?i)\u00B5\u03D1\u00DF\U00010400", "\u039C\u03F4\u1E9E\U00010428", "\u039C\u03F4\u1E9E\U00010428")]
    [InlineData("(?i)i", "\u0130\u0131", null)]
    [InlineData(@"(?i)\W|[[:^alpha:]]", "sK\u017F\u212A-", "-")]
    [InlineData(@"(?i)\D\PL", "\u03B9\u03B9\u017F-", "\u017F-")]
    [InlineData("(?U)a+b+?", "aabb", "aabb")]
    [InlineData("(?U)a+", "aa", "a")]
    [InlineData(@"\Qa.\E+", "ab a..", "a..")]
    [InlineData("a{,2}b{01}{", "a{,2}b{01}{", "a{,2}b{01}{")]
    [InlineData("(|a)*", "aa", "")]
    [InlineData("(a*)+b{0}", "aab", "aa")]
    [InlineData("((a{1000}){0}){1000}b", "ab", "b")]
    [InlineData("((((((((((((a{1000}){0}){1000}){0}){1000}){0}){1000}){0}){1000}){0}){1000}){0}){5}b", "ab", "b")] // its size is small
    public void Patterns_are_those_of_go(string pattern, string text, string? match) => Assert.Equal(match, Find(pattern, text));

    [Theory]
    [InlineData("a(b", "missing closing ): `a(b`")]
    [InlineData("a)", "unexpected ): `a)`")]
    [InlineData("a[b", "missing closing ]: `[b`")]
    [InlineData("[b-a]", "invalid character class range: `b-a`")]
    [InlineData("[[:foo:]]", "invalid character class range: `[:foo:]`")]
    [InlineData(@"\p{Foo}", @"invalid character class range: `\p{Foo}`")]
    [InlineData(@"(a)\1", @"invalid escape sequence: `\1`")]
    [InlineData(@"\x{110000}", @"invalid escape sequence: `\x{110000}`")]
    [InlineData(@"a\", "trailing backslash at end of expression: ``")]
    [InlineData("a|*", "missing argument to repetition operator: `*`")]
    [InlineData("a*+", "invalid nested repetition operator: `*+`")]
    [InlineData("a{2,1}", "invalid repeat count: `{2,1}`")]
    [InlineData("a{1001}", "invalid repeat count: `{1001}`")]
    [InlineData("((a{100})[)]){100}", "invalid repeat count: `{100}`")]
    [InlineData("(?!a)", "invalid or unsupported Perl syntax: `(?!`")]
    [InlineData("(?x)a", "invalid or unsupported Perl syntax: `(?x`")]
    [InlineData("(?P<a-b>c)", "invalid named capture: `(?P<a-b>`")]
    public void Malformed_patterns_are_refused_in_the_words_of_go(string pattern, string complaint) =>
        Assert.Equal($"error parsing regexp: {complaint}", new ValuePattern(pattern).Complaint);

    [Theory]
    [InlineData("(", 100_000, "nests too deeply")]
    [InlineData("a{1000}", 200, "too large")]
    [InlineData("(){1000}", 200, "too large")]
    [InlineData("a", 300_000, "too large")]
    public void Size_and_depth_are_limited(string part, int count, string complaint) =>
        Assert.Contains(complaint, new ValuePattern(string.Concat(Enumerable.Repeat(part, count))).Complaint, StringComparison.Ordinal);

    [Fact]
    public void Repetitions_that_nest_without_groups_are_limited() => Assert.Contains("nests too deeply",
        new ValuePattern("a" + string.Concat(Enumerable.Repeat("(?)?", 1100))).Complaint, StringComparison.Ordinal);

    [Fact]
    public void A_search_ends_with_its_steps()
    {
        var steps = 10_000L;
        Assert.False(new ValuePattern("a[ab]{900}c").Matches(new string('a', 10_000) + "c", ref steps));
        Assert.InRange(steps, -2000, -1);
    }

    [Fact]
    public void New_texts_add_nothing_to_a_pattern()
    {
        var (pattern, random, steps) = (new ValuePattern("a[ab]{20}c"), new Random(1), long.MaxValue);
        var texts = Enumerable.Range(0, 10).Select(_ => new string(random.GetItems<char>("ab", 1000))).ToArray();
        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var text in texts) pattern.Matches(text, ref steps);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Random_patterns_find_what_dotnet_finds()
    {
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var (pattern, text) = (RandomPattern(random, depth: 2), new string(random.GetItems<char>("aab-", random.Next(12))));
            Assert.Equal((pattern, text, new Regex(pattern).Match(text) is { Success: true } m ? m.Value : null),
                (pattern, text, Find(pattern, text)));
        }
    }

    [Fact]
    public void Any_text_is_a_pattern_or_is_refused()
    {
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var text = new string(random.GetItems<char>(@"\\\[[]](){}{}?*+|^$.-:,<>01aipxPQE", random.Next(1, 9)));
            if (new ValuePattern(text).Complaint is null) Find(text, text);
        }
    }

    /// <summary>It never matches the empty text, because engines differ in how they repeat that.</summary>
    private static string RandomPattern(Random random, int depth)
    {
        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
        string Atom() => depth > 0 && random.Next(3) == 0 ? $"({RandomPattern(random, depth - 1)})" : Pick("a", "b", ".", "[^a]", @"\w");
        string Sequence() => Pick("", "", "", "^", @"\b", @"\B") + Atom() + Pick("", "+", "+?", "{2}", "{1,3}", "{2,}?")
            + Atom() + Pick("*", "*?", "?", "??", "{0,2}") + Pick("", "", "", "$");
        return random.Next(2) == 0 ? Sequence() : $"{Sequence()}|{Sequence()}";
    }

    private static string? Find(string pattern, string text)
    {
        var (steps, compiled) = (long.MaxValue, new ValuePattern(pattern));
        var match = compiled.Find(text, 0, ref steps);
        Assert.Equal(match is not null, compiled.Matches(text, ref steps));
        return match is { } range ? text[range] : null;
    }
}
