using MiniKube.Machinery.Api.Cel;

namespace MiniKube.Api.Tests.Cel;

/// <summary>Short expressions that have very deep or very large types.</summary>
public sealed class HostileTypeTests
{
    [Fact]
    public void Variables_that_are_bound_to_each_other_do_not_overflow_the_stack()
    {
        // Each link binds a variable to a list of 950 levels around the next variable.
        var links = Enumerable.Range(0, 150).Select(i => $"[a, type(v{i + 1})], t.map(x, [v{i}, x])");
        var text = $"f({string.Join(", ", links)}, v0.all(x, true))";
        for (var i = 0; i <= 150; i += 2) text = $"{{}}.all(v{i}, v{i + 1}, {text})";
        var compilation = CelEnvironment.Kubernetes.Compile($"[].all(a, [{DeepList("a")}].all(t, {text}))".PadRight(30_000));
        Assert.Contains("undeclared reference to 'f'", compilation.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void Inference_ends_at_a_fixed_depth(int links, bool isDynamic)
    {
        var link = $".map(v, [].map(w, [v, {DeepList("w")}] == [] ? w : w)[0])";
        var text = $"[].all(a, [a]{string.Concat(Enumerable.Repeat(link, links))}.size() == 0 && a.all(x, true))";
        Assert.Equal(isDynamic ? CelKind.Dyn : CelKind.Bool, CelEnvironment.Kubernetes.Compile(text).Program?.ResultType.Kind);
    }

    [Fact]
    public void A_large_type_is_cut_in_messages()
    {
        var issue = Assert.Single(CelEnvironment.Kubernetes.Compile($"{DeepList("1")}.a".PadRight(10_000)).Issues);
        Assert.StartsWith("type 'list(list(", issue.Message, StringComparison.Ordinal);
        Assert.InRange(issue.Message.Length, 500, 600);
    }

    [Fact]
    public void Long_names_are_cut_and_stay_different()
    {
        static CelType Named(char last) => CelType.Object(new string('n', 20_000) + last, _ => null);
        Assert.InRange(Named('a').Name.Length, 1, 500);
        Assert.True(Named('a').Matches(Named('a')));
        Assert.False(Named('a').Matches(Named('b')));
    }

    [Fact]
    public void A_long_line_is_not_quoted_for_every_error() =>
        Assert.InRange(CelEnvironment.Kubernetes.Compile(string.Join("||", Enumerable.Repeat("x", 3000))).Message.Length, 9000, 40_000);

    private static string Nest(string value) => new string('[', 190) + value + new string(']', 190);

    private static string DeepList(string value) => Nest(value) + string.Concat(Enumerable.Repeat($".map(x, {Nest("x")})", 4));
}
