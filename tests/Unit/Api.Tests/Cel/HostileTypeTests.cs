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
        Assert.Contains(compilation.Issues, i => i.Message.StartsWith("undeclared reference to 'f'", StringComparison.Ordinal));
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

    private static string Nest(string value) => new string('[', 190) + value + new string(']', 190);

    private static string DeepList(string value) => Nest(value) + string.Concat(Enumerable.Repeat($".map(x, {Nest("x")})", 4));
}
